using System.Diagnostics;
using System.Diagnostics.Metrics;

namespace Kho.Diagnostics;

/// <summary>Metrics and traces, named by OpenTelemetry's conventions for database clients.</summary>
/// <remarks>
/// An error is reported by its name, because a message may quote a filter. Metrics omit the dataset: behind a gateway,
/// consumers choose its code, and could create any number of series.
/// </remarks>
internal static class Telemetry
{
    public static readonly string Version = typeof(Telemetry).Assembly.GetName().Version!.ToString(3);

    private static readonly ActivitySource Source = new(KhoClient.DiagnosticsName, Version);
    private static readonly Meter Meter = new(KhoClient.DiagnosticsName, Version);

    private static readonly Histogram<double> Duration =
        Meter.CreateHistogram<double>("db.client.operation.duration", "s", "Duration of calls, with their retries");

    private static readonly Counter<long> Retries =
        Meter.CreateCounter<long>("kho.client.retries", "{retry}", "Attempts that followed a failure");

    private static readonly Counter<long> NodeChanges =
        Meter.CreateCounter<long>("kho.client.node_changes", "{change}", "Moves to another query node");

    public static Activity? Start(string operation, string? dataset) =>
        Source.StartActivity(operation, ActivityKind.Client)?.SetTag("db.system.name", "kho")
            .SetTag("db.operation.name", operation).SetTag("db.collection.name", dataset);

    public static void Finish(Activity? activity, string operation, TimeSpan time, string? node, Exception? failure)
    {
        if (activity is null && !Duration.Enabled) return;
        var tags = new TagList { { "db.system.name", "kho" }, { "db.operation.name", operation } };
        if (failure is not null)
        {
            var name = (failure as KhoException)?.Name ?? failure.GetType().Name;
            tags.Add("error.type", name);
            activity?.SetTag("error.type", name).SetStatus(ActivityStatusCode.Error);
        }
        activity?.SetTag("kho.node", node);
        Duration.Record(time.TotalSeconds, tags);
    }

    public static void Retried(KhoException failure)
    {
        if (Retries.Enabled) Retries.Add(1, new KeyValuePair<string, object?>("error.type", failure.Name));
    }

    public static void NodeChanged(string from, string to, string reason)
    {
        NodeChanges.Add(1);
        ClientEvents.Log.NodeChanged(from, to, reason);
    }
}
