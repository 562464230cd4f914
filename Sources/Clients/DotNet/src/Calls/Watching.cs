using Kho.Transport;
using Kho.Wire;

namespace Kho.Calls;

/// <summary>Reads one answer of the change feed. All attempts ask from the same position, and share the wait.</summary>
internal sealed class Watching : DatasetRead<KhoChanges>
{
    private readonly ReadOnlyMemory<byte> _position;
    private readonly KhoWatchOptions _options;
    private readonly byte[] _prefix;
    private readonly TimeSpan _waitEnd;

    public Watching(string code, ReadOnlyMemory<byte> position, TimeSpan wait, KhoWatchOptions options) : base(code)
    {
        if (wait < TimeSpan.Zero || wait > Limits.WatchWait) throw Errors.Invalid("a wait is 0 to 25 s");
        if (options.Rows is < 1 or > Limits.WatchRows) throw Errors.Invalid("an answer has 1 to 4,096 rows");
        if (position.Length > Limits.PositionBytes) throw Errors.InvalidToken("this is not the position of an answer");
        _position = position;
        _options = options;
        _prefix = Texts.KeyBound(options.Prefix);
        _waitEnd = Clock.Now + wait;
    }

    protected override async ValueTask<(KhoChanges Value, Info? Info)> AskAsync(Call call, KhoDataset dataset)
    {
        var fields = dataset.Numbers(_options.Fields);
        var preamble = new Preamble(call.Context, dataset.Number, fields);
        var request =
            Request.Watch(preamble, _prefix, _options.FromNow, MillisecondsLeft, _options.Rows ?? 0, _position);
        var answer = Changed.Read((await call.SendAsync(request).ConfigureAwait(false)).Body);
        var rows = Array.ConvertAll(answer.Rows, row => new KhoChange(
            BodyReader.Decode(row.Key),
            row.Record is { } bytes ? new KhoRecord(row.Key, bytes, dataset, fields, answer.Info) : null));
        var changes = new KhoChanges(
            answer.Begins, rows, answer.Whole, answer.Position.ToArray(), answer.Info.AppliedIndex,
            HasSkipped: answer.Begins && !_position.IsEmpty);
        // A new copy may have other fields under the same policy index, as after a pause.
        return (changes, answer.Begins ? null : answer.Info);
    }

    private int MillisecondsLeft() => (int)Math.Ceiling(Math.Max(0, (_waitEnd - Clock.Now).TotalMilliseconds));
}
