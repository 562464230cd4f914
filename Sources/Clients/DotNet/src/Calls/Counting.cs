using Kho.Wire;

namespace Kho.Calls;

/// <summary>Adds up the steps of a count, and starts again if the caller's rights change between them.</summary>
internal sealed class Counting(string code, KhoQuery? query, string group) : DatasetRead<long>(code)
{
    // Strings are ordered by their UTF-8, as in a node.
    private static readonly Comparer<object?> ByValue = Comparer<object?>.Create((first, second) =>
        (first, second) is (string left, string right)
            ? Texts.Encode(left).AsSpan().SequenceCompareTo(Texts.Encode(right))
            : Comparer<object?>.Default.Compare(first, second));

    private readonly Selection _selection = (query ?? new()).ToSelection();

    // A dictionary takes no null key, so DBNull stands for it.
    private readonly Dictionary<object, long> _sums = [];

    protected override string Filter => _selection.Filter;

    public async ValueTask<IReadOnlyList<(object? Value, long Count)>> GroupsAsync(Call call)
    {
        var rest = await RunAsync(call).ConfigureAwait(false) - _sums.Values.Sum();
        var groups = _sums.Select(sum => (Value: sum.Key is DBNull ? null : sum.Key, Count: sum.Value));
        var sorted = groups.OrderBy(each => each.Value, ByValue).ToList();
        // A node puts the records that withhold the field in no group.
        if (rest > 0) sorted.Add((KhoCaller.Withheld, rest));
        return sorted;
    }

    protected override async ValueTask<(long Value, Info? Info)> AskAsync(Call call, KhoDataset dataset)
    {
        while (true)
        {
            try
            {
                return await AddUpAsync(call, dataset).ConfigureAwait(false);
            }
            catch (KhoException refusal) when (refusal.Code == KhoErrorCode.InvalidToken)
            {
                await call.BackOffAsync(refusal).ConfigureAwait(false);
            }
        }
    }

    private async ValueTask<(long, Info)> AddUpAsync(Call call, KhoDataset dataset)
    {
        _sums.Clear();
        var total = 0L;
        var token = ReadOnlyMemory<byte>.Empty;
        while (true)
        {
            var request = Request.Count(new(call.Context, dataset.Number), _selection, token, group);
            var step = Counted.Read((await call.SendAsync(request).ConfigureAwait(false)).Body, group.Length > 0);
            total += step.Records;
            foreach (var (value, records) in step.Groups)
            {
                var key = value ?? DBNull.Value;
                _sums[key] = _sums.GetValueOrDefault(key) + records;
            }
            if (step.Token.IsEmpty) return (total, step.Info);
            token = step.Token;
            call.RenewDeadline();
        }
    }
}
