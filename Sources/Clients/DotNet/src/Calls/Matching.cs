using Kho.Wire;

namespace Kho.Calls;

/// <summary>Asks whether a record has given values.</summary>
internal sealed class Matching(string code, string key, IReadOnlyDictionary<string, object?> values)
    : DatasetRead<(bool IsYes, long Disclosure)>(code)
{
    private readonly byte[] _key = Texts.Key(key);

    private readonly (string, string)[] _texts = values.Count is > 0 and <= Limits.FieldNumber
        ? [.. values.Select(each => (Texts.Name(each.Key, "a field's name"), ValueEncoder.Text(each.Key, each.Value)))]
        : throw Errors.Invalid("a question has 1 to 255 values");

    // The node resolves the names, and would count a repeated no twice.
    protected override bool ReadsFields => false;

    protected override async ValueTask<((bool IsYes, long Disclosure) Value, Info? Info)> AskAsync(
        Call call, KhoDataset dataset)
    {
        var request = Request.Match(new(call.Context, dataset.Number), _key, _texts);
        var (info, isYes) = Matched.Read((await call.SendAsync(request).ConfigureAwait(false)).Body);
        return ((isYes, info.Disclosure), info);
    }
}
