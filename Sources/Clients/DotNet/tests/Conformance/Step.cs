using System.Text.Json;
using System.Text.Json.Nodes;

namespace Kho.Conformance;

/// <summary>Does one step through the client's public interface.</summary>
internal sealed class Step(KhoCaller caller, JsonNode step, CancellationToken cancellation)
{
    private static readonly TimeSpan AbandonedMax = TimeSpan.FromSeconds(10);

    private string Dataset => (string)step["dataset"]!;

    private string[]? Fields => step["fields"].Deserialize<string[]>();

    private KhoQuery Query => new()
    {
        Prefix = (string?)step["prefix"],
        From = (string?)step["from"],
        To = (string?)step["to"],
        Where = (string?)step["where"],
        Order = (string?)step["order"],
        Limit = (int?)step["limit"],
        Fields = Fields,
    };

    public static async Task<object> AnswerAsync(KhoCaller caller, JsonNode step, CancellationToken cancellation)
    {
        if (Seconds(step["abandon"]) is not { } delay) return await TryAsync(caller, step, cancellation);
        using var abandonment = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var call = TryAsync(caller, step, abandonment.Token);
        abandonment.CancelAfter(delay);
        return new { ended = await Task.WhenAny(call, Task.Delay(AbandonedMax, cancellation)) == call };
    }

    private static TimeSpan? Seconds(JsonNode? number) => number is null ? null : TimeSpan.FromSeconds((double)number);

    private static async Task<object> TryAsync(KhoCaller caller, JsonNode step, CancellationToken cancellation)
    {
        try
        {
            if (Seconds(step["deadline"]) is { } deadline) caller = caller.WithDeadline(deadline);
            if ((string?)step["case"] is { } number) caller = caller.WithCase(number);
            if (Seconds(step["maxAge"]) is { } age) caller = caller.WithMaxAge(age);
            return await new Step(caller, step, cancellation).PerformAsync();
        }
        catch (KhoException error)
        {
            Console.Error.WriteLine($"{error.Message} {error.InnerException?.Message}");
            return StepJson.Error(error);
        }
    }

    private async Task<object> PerformAsync() => (string?)step["do"] switch
    {
        "describe" when step["dataset"] is null =>
            new { datasets = (await caller.DescribeAsync(cancellation)).Select(dataset => dataset.Code) },
        "describe" => StepJson.Description(await caller.DescribeAsync(Dataset, cancellation)),
        "get" => await GetAsync(),
        "match" => await MatchAsync(),
        "multiGet" => await GetManyAsync(),
        "scan" => await ScanAsync(),
        "count" => new { count = await caller.CountAsync(Dataset, Query, cancellation) },
        "countBy" => await CountByAsync(),
        "changes" => await ChangesAsync(),
        "put" or "update" or "delete" or "erase" => await WriteAsync([step]),
        "batch" => await WriteAsync(step["operations"]!.AsArray()),
        "together" => new { answers = await Task.WhenAll(step["steps"]!.AsArray().Select(StartAsync)) },
        _ => new { error = (int)KhoErrorCode.Unsupported },
    };

    private Task<object> StartAsync(JsonNode? inner) => Task.Run(() => AnswerAsync(caller, inner!, cancellation));

    private async Task<object> WriteAsync(IEnumerable<JsonNode?> writes) =>
        new { index = await caller.WriteAsync(writes.Select(write => StepJson.Write(write!)), cancellation) };

    private async Task<object> GetAsync()
    {
        var record = await caller.GetAsync(Dataset, (string)step["key"]!, Fields, cancellation);
        return new
        {
            record = StepJson.Record(record),
            index = record?.Index ?? 0,
            version = record?.Version ?? 0,
            disclosed = record?.Disclosure > 0,
            disclosures = new[] { StepJson.Disclosure(record) },
        };
    }

    private async Task<object> MatchAsync()
    {
        var answer = await caller.MatchAnswerAsync(Dataset, (string)step["key"]!, StepJson.Values(step), cancellation);
        return new { match = answer.IsYes, disclosed = answer.Disclosure > 0 };
    }

    private async Task<object> GetManyAsync()
    {
        var records = await caller.GetManyAsync(Dataset, step["keys"].Deserialize<string[]>()!, Fields, cancellation);
        return new { records = records.Select(StepJson.Record), disclosures = records.Select(StepJson.Disclosure) };
    }

    private async Task<object> ScanAsync()
    {
        var take = (int?)step["take"];
        var records = new List<KhoRecord>();
        await foreach (var record in caller.ScanAsync(Dataset, Query, cancellation))
        {
            if (take != 0) records.Add(record);
            if (records.Count == take) break;
        }
        return new
        {
            rows = records.Select(record => new { key = record.Key, record = StepJson.Record(record) }),
            count = records.Count,
            disclosed = records.Exists(record => record.Disclosure > 0),
            disclosures = records.Select(StepJson.Disclosure),
        };
    }

    private async Task<object> CountByAsync()
    {
        var groups = await caller.CountByAsync(Dataset, (string)step["by"]!, Query, cancellation);
        return new { groups = groups.Select(group => new[] { StepJson.Value(group.Value), group.Count }) };
    }

    private async Task<object> ChangesAsync()
    {
        var options = new KhoWatchOptions
        {
            Prefix = (string?)step["prefix"],
            Fields = Fields,
            FromNow = (bool?)step["fromNow"] ?? false,
            Rows = (int?)step["limit"],
        };
        var position = Convert.FromHexString((string?)step["since"] ?? "");
        var wait = Seconds(step["wait"]) ?? TimeSpan.Zero;
        var changes = await caller.GetChangesAsync(Dataset, position, wait, options, cancellation);
        return new
        {
            begins = changes.Begins,
            rows = changes.Rows.Select(row => new { key = row.Key, record = StepJson.Record(row.Record) }),
            whole = changes.IsWhole,
            since = StepJson.Hex(changes.Position.Span),
            disclosed = changes.Rows.Any(row => row.Record?.Disclosure > 0),
        };
    }
}
