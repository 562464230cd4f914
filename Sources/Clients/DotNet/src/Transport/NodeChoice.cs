namespace Kho.Transport;

/// <summary>Decides which node to try next ("Choosing a node" in the protocol). It has no lock and no clock.</summary>
internal sealed class NodeChoice
{
    public static readonly TimeSpan FirstOverdue = TimeSpan.FromMilliseconds(250);

    private const int DoublingsMax = 8;
    private static readonly TimeSpan Memory = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan ReturnPeriod = TimeSpan.FromMinutes(5);

    private readonly string[] _configured;
    private readonly Dictionary<string, TimeSpan> _avoidedUntil = [];
    private string[] _all;
    private int _moves;
    private TimeSpan _movesExpire;
    private TimeSpan _nextReturn;

    public NodeChoice(IEnumerable<string> configured, bool spread)
    {
        _configured = [.. configured.Distinct()];
        if (spread) Random.Shared.Shuffle(_configured);
        _all = _configured;
    }

    public bool HasAlternatives => _all.Length > 1;

    /// <summary>Replaces the learned addresses with those of a WELCOME.</summary>
    public void Learn(string[] named)
    {
        _all = [.. _configured.Union(named.Where(node => Dialer.Parse(node) is not null).Take(Limits.LearnedNodes))];
        foreach (var gone in _avoidedUntil.Keys.Except(_all).ToArray()) _avoidedUntil.Remove(gone);
    }

    /// <summary>Returns all addresses. Those that failed in the last minute come last, the latest at the end.</summary>
    public string[] Order(TimeSpan now) =>
        [.. _all.OrderBy(node => Clock.Max(now, _avoidedUntil.GetValueOrDefault(node)))];

    public bool HasFailed(string node, TimeSpan now) => _avoidedUntil.GetValueOrDefault(node) > now;

    public void Failed(string node, TimeSpan now)
    {
        _avoidedUntil[node] = now + Memory;
        if (now >= _nextReturn) _nextReturn = now + ReturnPeriod;
    }

    /// <summary>When an answer or a PONG is overdue. Each move doubles it: the client's own link may be slow.</summary>
    public TimeSpan Overdue(TimeSpan now) =>
        HasAlternatives ? FirstOverdue * (1 << RecentMoves(now)) : TimeSpan.MaxValue;

    public void LeftSilentNode(TimeSpan now)
    {
        _moves = Math.Min(RecentMoves(now) + 1, DoublingsMax);
        _movesExpire = now + Memory;
    }

    /// <summary>Returns the addresses that precede this one, if it is time to try them again.</summary>
    public string[] TakePreferred(string current, TimeSpan now)
    {
        if (now < _nextReturn) return [];
        _nextReturn = now + ReturnPeriod;
        return [.. _configured.TakeWhile(node => node != current)];
    }

    private int RecentMoves(TimeSpan now) => now < _movesExpire ? _moves : 0;
}
