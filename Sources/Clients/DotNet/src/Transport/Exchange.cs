using Kho.Wire;

namespace Kho.Transport;

/// <summary>A request in flight, and the frames of its answer that have not been read yet.</summary>
/// <remarks>
/// The frames form a chain of tasks. The connection appends to it under its lock, and one caller reads it. A link
/// that is null means that the rest of the answer is lost.
/// </remarks>
internal sealed class Exchange
{
    private sealed class Link(Frame frame, Task<Link?>? next)
    {
        public Frame Frame { get; } = frame;

        public Task<Link?>? Next { get; set; } = next;
    }

    private TaskCompletionSource<Link?> _tail = NewTail();
    private Task<Link?>? _head;

    public Exchange(Connection connection, Opcode request, Bound? bound)
    {
        Connection = connection;
        Bound = bound;
        Answer = Request.AnswerTo(request);
        Credit = request == Opcode.Scan ? Limits.ScanCredit : 1;
        _head = _tail.Task;
    }

    public Connection Connection { get; }

    /// <summary>The handle that the request was sent with. BIND has none.</summary>
    public Bound? Bound { get; }

    public Opcode Answer { get; }

    public uint Stream { get; set; }

    /// <summary>The frames that the node may still send, beside an ERROR.</summary>
    public int Credit { get; set; }

    /// <summary>When a scan's latest batch arrived.</summary>
    public TimeSpan LastBatch { get; private set; }

    /// <summary>Whether the chain has ended, so that further frames are dropped.</summary>
    public bool HasEnded => _tail.Task.IsCompleted;

    public void Deliver(Frame frame, bool isLast)
    {
        if (HasEnded) return;
        var next = isLast ? null : NewTail();
        _tail.SetResult(new Link(frame, next?.Task));
        if (next is null) return;
        _tail = next;
        LastBatch = Clock.Now;
    }

    public void End() => _tail.TrySetResult(null);

    /// <summary>Returns the body of the next frame. Throws an ERROR, or the loss of the answer.</summary>
    public async ValueTask<ReadOnlyMemory<byte>> ReadAsync(CancellationToken cancellation)
    {
        var head = _head ?? throw new InvalidOperationException("the answer has no further frame");
        var link = await head.WaitAsync(cancellation).ConfigureAwait(false)
            ?? throw Connection.Failure(Retry.SameSequence);
        // While frames are ready, the caller runs in the continuation of an old link, which must not keep them all.
        (_head, link.Next) = (link.Next, null);
        return link.Frame.Opcode == Opcode.Error
            ? throw new KhoException(ErrorBody.Read(new BodyReader(link.Frame.Body)))
            : link.Frame.Body;
    }

    // An application's continuation must never run on the connection's reader.
    private static TaskCompletionSource<Link?> NewTail() => new(TaskCreationOptions.RunContinuationsAsynchronously);
}
