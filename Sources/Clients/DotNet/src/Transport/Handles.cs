using System.Collections.Concurrent;
using Kho.Wire;

namespace Kho.Transport;

/// <summary>The handles of one connection, by token. The empty token stands for the certificate's principal.</summary>
/// <remarks>
/// Calls with the same token share one BIND, which none of them can cancel. A refusal is not remembered, and so
/// refused tokens never use up the connection's handles. Lookups take no lock.
/// </remarks>
internal sealed class Handles(Connection connection)
{
    private readonly object _lock = new();
    private readonly ConcurrentDictionary<string, Bound> _bound = new();
    private readonly Dictionary<string, Task<Bound>> _binding = [];

    public ValueTask<Bound> GetAsync(string token, CancellationToken cancellation) =>
        _bound.TryGetValue(token, out var bound) ? new(bound) : new(Share(token).WaitAsync(cancellation));

    /// <summary>Forgets a handle that has ended, unless another call has replaced it already.</summary>
    public void Forget(string token, Bound ended) => _bound.TryRemove(new(token, ended));

    /// <summary>If this machine's clock is ahead, a token is merely bound again, to the same handle.</summary>
    public void ForgetExpired()
    {
        var now = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        foreach (var (token, bound) in _bound)
        {
            if (bound.Ends != 0 && bound.Ends < now) Forget(token, bound);
        }
    }

    private Task<Bound> Share(string token)
    {
        lock (_lock)
        {
            if (_bound.TryGetValue(token, out var bound)) return Task.FromResult(bound);
            if (_binding.TryGetValue(token, out var binding) && !binding.IsCompleted) return binding;
            return _binding[token] = Background.Run(() => BindAsync(token));
        }
    }

    private async Task<Bound> BindAsync(string token)
    {
        try
        {
            if (_bound.Count >= connection.Welcome.Handles) connection.Retire("the connection has no free handle");
            var exchange = await connection.SendAsync(Opcode.Bind, Request.Bind(token), null, CancellationToken.None)
                .ConfigureAwait(false);
            var body = await exchange.ReadAsync(CancellationToken.None).ConfigureAwait(false);
            return _bound[token] = Bound.Read(new BodyReader(body));
        }
        finally
        {
            lock (_lock) _binding.Remove(token);
        }
    }
}
