using System.Text.Json.Nodes;
using Kho.Transport;
using Kho.Wire;

namespace Kho.Calls;

/// <summary>Polls the steward method <c>erasure</c> until every archive has a log entry.</summary>
internal static class ArchiveWait
{
    public static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan PollPeriod = TimeSpan.FromMilliseconds(200);

    public static async Task<bool> RunAsync(
        CallerSettings caller, string dataset, long index, TimeSpan timeout, CancellationToken cancellation)
    {
        (string, object?)[] arguments = [("dataset", Texts.Name(dataset, "a dataset's code")), ("members", true)];
        var request = Request.Steward("", "erasure", arguments);
        var start = Clock.Now;
        while (true)
        {
            var reply = await Call.RunAsync(caller, "archive", dataset, call => call.SendAsync(request), cancellation)
                .ConfigureAwait(false);
            if (IsArchived(Document.Read(reply.Body), index) is { } result) return result;
            if (timeout != Timeout.InfiniteTimeSpan && Clock.Now - start >= timeout) return false;
            await Task.Delay(PollPeriod, cancellation).ConfigureAwait(false);
        }
    }

    /// <summary>Returns false if no member has an archive, and null if waiting may help.</summary>
    public static bool? IsArchived(JsonNode? answer, long index)
    {
        if (answer is not JsonObject terms || terms["silent"] is not JsonArray silent
            || terms["members"] is not JsonArray members)
        {
            throw Errors.Broken("the terms of an erasure lack the members");
        }
        var archives = members.OfType<JsonObject>().Where(member => member["archiveDays"] is not null).ToList();
        // Under the alarm, the archived index may belong to another history. A silent member may have an archive.
        var haveEntry = archives.TrueForAll(
            member => Member<bool>(member, "cannotArchive") != true && Member<long>(member, "archivedIndex") >= index);
        return haveEntry && silent.Count == 0 ? archives.Count > 0 : null;
    }

    private static T? Member<T>(JsonObject owner, string name) where T : struct =>
        owner[name] is JsonValue member && member.TryGetValue(out T value) ? value : null;
}
