using Kho.Transport;
using Kho.Wire;

namespace Kho.Calls;

/// <summary>A scan's position between its batches (protocol, section 13).</summary>
/// <remarks>
/// The page token and the last key advance only when a batch is returned. So a new SCAN, on any node and with any
/// handle, neither repeats nor skips a record. A change of fields or rights ends the token, and then the key is used.
/// </remarks>
internal sealed class Scanning(string code, KhoQuery query) : DatasetRead<ScanBatch>(code), IDisposable
{
    private readonly string _order = Texts.Bounded(query.Order ?? "", "an order");
    private Selection _selection = query.ToSelection();
    private int? _remaining = query.Limit is < 1 ? throw Errors.Invalid("a limit is at least 1") : query.Limit;
    private KhoDataset? _dataset;
    private int[]? _fields;
    private Exchange? _exchange;
    private ReadOnlyMemory<byte> _token;
    private byte[]? _lastKey;

    public bool IsComplete { get; private set; }

    protected override string Filter => _selection.Filter;

    /// <summary>Returns the next batch, which may be empty. Its records are decoded as they are enumerated.</summary>
    public async ValueTask<IEnumerable<KhoRecord>> NextAsync(Call call)
    {
        var (info, rows, progress, token) = await RunAsync(call).ConfigureAwait(false);
        // A scan that has restarted at its last key gets that record again.
        if (_order.Length == 0 && rows.Length > 0 && rows[0].Key.Span.SequenceEqual(_lastKey)) rows = rows[1..];
        if (rows.Length > 0) _lastKey = rows[^1].Key.ToArray();
        _token = token;
        _remaining -= rows.Length;
        IsComplete = progress == Progress.Complete || _remaining <= 0;
        if (progress == Progress.More) _exchange?.Connection.Grant(_exchange);
        else _exchange = null;
        return rows.Select(row => new KhoRecord(row.Key, row.Record.GetValueOrDefault(), _dataset!, _fields, info));
    }

    public void Dispose() => LeaveStream();

    protected override async ValueTask<(ScanBatch Value, Info? Info)> AskAsync(Call call, KhoDataset dataset)
    {
        if (_dataset is null || !dataset.HasLayoutOf(_dataset))
        {
            RestartAtLastKey();
            _fields = dataset.Numbers(query.Fields);
            _dataset = dataset;
        }
        while (true)
        {
            var preamble = new Preamble(call.Context, dataset.Number, _fields);
            var request = Request.Scan(preamble, _selection, (uint)(_remaining ?? 0), _token, _order);
            try
            {
                var reply = await call.SendAsync(request, _exchange).ConfigureAwait(false);
                _exchange = reply.Exchange;
                var batch = ScanBatch.Read(reply.Body);
                return (batch, batch.Info);
            }
            catch (KhoException refusal) when (refusal.Code == KhoErrorCode.InvalidToken && !_token.IsEmpty)
            {
                RestartAtLastKey();
            }
        }
    }

    private void RestartAtLastKey()
    {
        LeaveStream();
        if (_lastKey is not null && _order.Length > 0)
        {
            throw Errors.InvalidToken("fields or rights have changed during an ordered scan: begin it again");
        }
        _token = default;
        _selection = _selection with { From = _lastKey ?? _selection.From };
    }

    private void LeaveStream()
    {
        _exchange?.Connection.Cancel(_exchange);
        _exchange = null;
    }
}
