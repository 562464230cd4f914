using System.Text.Json.Nodes;
using Kho.Calls;
using static Kho.Tests.Received;

namespace Kho.Tests;

/// <summary>A write is applied once, and its error says whether it may have been.</summary>
internal static class WriteTests
{
    private static readonly Action<Received> Ended = Refusal(KhoErrorCode.SessionEnded, ErrorClass.SessionEnded);

    public static async Task OnlyAWriteThatDidNothingGetsANewNumber()
    {
        using var test = new Fixture();
        test.Node.Script(
            Opcode.Put, Drop, Refusal(KhoErrorCode.OutcomeUnknown, ErrorClass.Unavailable, Retry.SameSequence),
            Refusal(KhoErrorCode.CatalogueChanged, ErrorClass.Conflict), Ended);
        Check.Equal(7, await test.PutAsync());
        Check.Lists("1/1 1/1 1/1 1/2 2/1", test.Node[Opcode.Put].Select(put => put.Ticket));
    }

    public static async Task OnlyAFinalRefusalSettlesALostAnswer()
    {
        using var test = new Fixture();
        var denied = Refusal(KhoErrorCode.Denied, ErrorClass.Denied);
        var conflict = Refusal(KhoErrorCode.Conflict, ErrorClass.Conflict);
        test.Node.Script(Opcode.Put, denied, Drop, denied, Drop, Ended, Drop, conflict, put => put.Reply(put.Info));
        await Check.FailsAsync(KhoErrorCode.Denied, test.PutAsync());
        await Check.FailsAsync(KhoErrorCode.OutcomeUnknown, test.PutAsync());
        await Check.FailsAsync(KhoErrorCode.OutcomeUnknown, test.PutAsync());
        await Check.FailsAsync(KhoErrorCode.Conflict, test.PutAsync());
        await Check.FailsAsync(KhoErrorCode.OutcomeUnknown, test.PutAsync());
    }

    public static async Task ACancelledWriteSaysWhetherItWasSent()
    {
        foreach (var at in (Opcode[])[Opcode.OpenSession, Opcode.Put])
        {
            using var test = new Fixture();
            using var cancellation = new CancellationTokenSource();
            test.Node.Script(at, _ => cancellation.CancelAfter(0));
            var error = await Check.ThrowsAsync<OperationCanceledException>(test.PutAsync(cancellation.Token));
            Check.Equal(at == Opcode.Put, error.InnerException is KhoException { Kind: KhoErrorKind.OutcomeUnknown });
            await test.PutAsync();
        }
    }

    public static async Task WritesStayWithinTheSessionsWindow()
    {
        using var test = new Fixture();
        test.Node.SessionAnswers = 3;
        test.Node.Script(Opcode.Put, Hold);
        var held = test.PutAsync();
        await Check.UntilAsync(() => test.Node[Opcode.Put].Length == 1);
        await test.PutAsync();
        await test.PutAsync();
        var all = Task.WhenAll(held, test.PutAsync(), test.PutAsync());
        await test.GetAsync();
        Check.Equal(3, test.Node[Opcode.Put].Length);
        test.Node[Opcode.Put][0].Answer();
        await all;
        Check.Lists("1/1 1/2 1/3 1/4 1/5", test.Node[Opcode.Put].Select(put => put.Ticket).Order());
    }

    public static async Task ALargeBatchIsSentAndAnOversizedOneIsNot()
    {
        using var test = new Fixture();
        var fields = new Dictionary<string, object?> { ["name"] = new string('x', 1_000_000) };
        var writes = Enumerable.Range(0, 9).Select(key => KhoWrite.Put("shops", $"{key}", fields)).ToArray();
        await test.Client.WriteAsync(writes[..8]);
        await Check.FailsAsync(KhoErrorCode.TooLarge, test.Client.WriteAsync(writes));
        Check.Equal(1, test.Node[Opcode.Batch].Length);
    }

    public static void AnErasureIsArchivedWhenEveryArchiveHasIt()
    {
        const string Stored = """{"archiveDays": 7, "archivedIndex": 5}""";
        static bool? State(string members, string silent = "") =>
            ArchiveWait.IsArchived(JsonNode.Parse($$"""{"members": [{{members}}], "silent": [{{silent}}]}"""), 5);
        Check.Equal(false, State("{}"));
        Check.Equal(true, State(Stored + ", {}"));
        Check.Equal(null, State(Stored, silent: "\"n2\""));
        Check.Equal(null, State(Stored + """, {"archiveDays": 7, "archivedIndex": 4}"""));
        Check.Equal(null, State("""{"archiveDays": 7, "archivedIndex": 5, "cannotArchive": true}"""));
    }
}
