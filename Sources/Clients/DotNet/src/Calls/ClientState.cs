using System.Collections.Concurrent;
using Kho.Transport;
using Kho.Wire;

namespace Kho.Calls;

/// <summary>Who asks, and how.</summary>
internal sealed record CallerSettings(ClientState Client, string Token, RequestContext Context, TimeSpan Deadline)
{
    /// <summary>Writes and watches ignore a max age, and so their descriptions must.</summary>
    public CallerSettings Linearizable =>
        Context.MaxAgeMilliseconds == 0 ? this : this with { Context = Context with { MaxAgeMilliseconds = 0 } };
}

/// <summary>What all callers of a client share. It is thread-safe.</summary>
internal sealed class ClientState(Connector connector)
{
    private readonly ConcurrentDictionary<string, WriteSession> _sessions = new();

    public Connector Connector => connector;

    public Descriptions Descriptions { get; } = new();

    /// <summary>A session belongs to a principal, whichever token names it.</summary>
    public WriteSession SessionOf(string principal)
    {
        if (_sessions.TryGetValue(principal, out var session)) return session;
        // Writes in flight keep their session, and the cluster ends it once it is idle.
        if (_sessions.Count >= Limits.CacheEntries) _sessions.TryRemove(_sessions.First());
        return _sessions.GetOrAdd(principal, _ => new WriteSession());
    }
}
