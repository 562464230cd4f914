namespace Kho.Wire;

/// <summary>Splits a stream into frames, for one reader at a time.</summary>
/// <param name="stream">Stays open.</param>
/// <param name="onBytes">Called whenever bytes arrive, also in the middle of a large frame.</param>
internal sealed class FrameReader(Stream stream, Action? onBytes = null)
{
    private readonly byte[] _buffer = new byte[64 << 10];
    private Memory<byte> _unread;

    /// <summary>Returns the next frame, which owns its bytes.</summary>
    /// <exception cref="EndOfStreamException">The stream ends before the frame does.</exception>
    public async ValueTask<Frame> ReadAsync(int bytesMax, CancellationToken cancellation)
    {
        while (_unread.Length < Frame.HeaderBytes)
        {
            _unread.CopyTo(_buffer);
            var count = await ReceiveAsync(_buffer.AsMemory(_unread.Length), cancellation).ConfigureAwait(false);
            _unread = _buffer.AsMemory(0, _unread.Length + count);
        }
        var frame = new byte[Frame.Size(_unread.Span, bytesMax)];
        var filled = Math.Min(frame.Length, _unread.Length);
        _unread[..filled].CopyTo(frame);
        _unread = _unread[filled..];
        while (filled < frame.Length)
        {
            filled += await ReceiveAsync(frame.AsMemory(filled), cancellation).ConfigureAwait(false);
        }
        return Frame.Parse(frame);
    }

    private async ValueTask<int> ReceiveAsync(Memory<byte> target, CancellationToken cancellation)
    {
        var count = await stream.ReadAsync(target, cancellation).ConfigureAwait(false);
        if (count == 0) throw new EndOfStreamException("the node closed the connection");
        onBytes?.Invoke();
        return count;
    }
}
