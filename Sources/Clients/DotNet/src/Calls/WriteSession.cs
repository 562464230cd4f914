using System.Diagnostics.CodeAnalysis;
using Kho.Wire;

namespace Kho.Calls;

/// <summary>A write's session and sequence number, which no other write ever gets.</summary>
internal readonly record struct Ticket(long Session, long Sequence);

/// <summary>Numbers the writes of one principal, and opens a session when there is none.</summary>
/// <remarks>
/// The numbers in flight span no more than the cluster keeps answers for. Writes queue at a semaphore, so only the
/// first of them opens the session or waits for that window. A lock guards the numbers.
/// </remarks>
[SuppressMessage("Design", "CA1001", Justification = "The semaphore has no wait handle.")]
internal sealed class WriteSession
{
    private readonly object _lock = new();
    private readonly SemaphoreSlim _turn = new(1);
    private readonly SortedSet<long> _inFlight = [];
    private OpenedSession? _session;
    private long _next;
    private TaskCompletionSource? _finished;

    /// <summary>Returns the next number. The caller must pass it to <see cref="Finish"/>.</summary>
    public async ValueTask<Ticket> BeginAsync(Call call)
    {
        await _turn.WaitAsync(call.Cancellation).ConfigureAwait(false);
        try
        {
            while (true)
            {
                if (TryBegin(out var finished) is { } ticket) return ticket;
                await (finished?.WaitAsync(call.Cancellation) ?? OpenAsync(call)).ConfigureAwait(false);
            }
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>The write was answered, or will not be sent again.</summary>
    public void Finish(Ticket ticket)
    {
        lock (_lock)
        {
            if (ticket.Session == _session?.Session) _inFlight.Remove(ticket.Sequence);
            _finished?.TrySetResult();
        }
    }

    /// <summary>The cluster has ended this ticket's session, so the next write opens another.</summary>
    public void Discard(Ticket ticket)
    {
        lock (_lock)
        {
            if (ticket.Session == _session?.Session) _session = null;
        }
    }

    /// <summary>Returns null without a session, or with a task to wait for if the window is full.</summary>
    private Ticket? TryBegin(out Task? finished)
    {
        lock (_lock)
        {
            finished = null;
            if (_session is null) return null;
            if (_inFlight.Count > 0 && _next - _inFlight.Min >= _session.Answers)
            {
                _finished = new(TaskCreationOptions.RunContinuationsAsynchronously);
                finished = _finished.Task;
                return null;
            }
            _inFlight.Add(_next);
            return new Ticket(_session.Session, _next++);
        }
    }

    private async Task OpenAsync(Call call)
    {
        var opened = OpenedSession.Read((await call.SendAsync(Request.OpenSession).ConfigureAwait(false)).Body);
        // A retry in session 0 would be applied twice.
        if (opened.Session == 0) throw Errors.Broken("a session has the number 0");
        lock (_lock)
        {
            _session = opened;
            _next = 1;
            _inFlight.Clear();
        }
    }
}
