using Kho.Wire;

namespace Kho.Calls;

/// <summary>Reads one record by its key.</summary>
internal sealed class Lookup(string code, string key, IReadOnlyList<string>? names) : DatasetRead<KhoRecord?>(code)
{
    private readonly byte[] _key = Texts.Key(key);

    protected override async ValueTask<(KhoRecord? Value, Info? Info)> AskAsync(Call call, KhoDataset dataset)
    {
        var fields = dataset.Numbers(names);
        var request = Request.Get(new(call.Context, dataset.Number, fields), _key);
        var (info, record) = Found.Read((await call.SendAsync(request).ConfigureAwait(false)).Body);
        return (record is { } bytes ? new KhoRecord(_key, bytes, dataset, fields, info) : null, info);
    }
}

/// <summary>Reads any number of records by their keys, in as many requests as they need.</summary>
internal sealed class MultiLookup(string code, IEnumerable<string> keys, IReadOnlyList<string>? names)
    : DatasetRead<KhoRecord?[]>(code)
{
    private readonly byte[][] _keys = [.. keys.Select(Texts.Key)];
    private readonly List<KhoRecord?> _records = [];

    public async ValueTask<IReadOnlyList<KhoRecord?>> ReadAllAsync(Call call)
    {
        while (_records.Count < _keys.Length) _records.AddRange(await RunAsync(call).ConfigureAwait(false));
        return _records;
    }

    protected override async ValueTask<(KhoRecord?[] Value, Info? Info)> AskAsync(Call call, KhoDataset dataset)
    {
        var fields = dataset.Numbers(names);
        var part = _keys[_records.Count..Math.Min(_keys.Length, _records.Count + Limits.MultiGetKeys)];
        var request = Request.MultiGet(new(call.Context, dataset.Number, fields), part);
        var (info, found) = FoundMany.Read((await call.SendAsync(request).ConfigureAwait(false)).Body);
        if (found.Length == 0 || found.Length > part.Length) throw Errors.Broken("a wrong number of records");
        var records = part.Zip(
            found, (key, record) => record is { } bytes ? new KhoRecord(key, bytes, dataset, fields, info) : null);
        return (records.ToArray(), info);
    }
}
