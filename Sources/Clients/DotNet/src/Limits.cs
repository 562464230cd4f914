namespace Kho;

/// <summary>The bounds of KHO/1, and those on the client's own memory.</summary>
internal static class Limits
{
    public const int FrameBytes = 8 << 20;
    public const int GreetingFrameBytes = 4_096;
    public const int KeyBytes = 507;
    public const int RecordBytes = 1 << 20;
    public const int FieldNumber = 255;
    public const int DecimalPlaces = 18;
    public const int ListElements = 4_096;
    public const int FilterBytes = 8_192;
    public const int TokenBytes = 8_192;
    public const int PositionBytes = 1_024;
    public const int MultiGetKeys = 1_024;
    public const int MatchValueBytes = 1_000;
    public const int BatchOperations = 4_096;
    public const int WatchRows = 4_096;
    public const int RequestsInFlight = 4_096;
    public const int DocumentDepth = 16;

    /// <summary>For a code, an order, a group, a purpose, a case, an end user and a program's name.</summary>
    public const int NameBytes = 200;

    /// <summary>Addresses kept beside the configured ones. A cluster has no more members.</summary>
    public const int LearnedNodes = 64;

    /// <summary>Cached descriptions, cached write sessions, and remembered host names.</summary>
    public const int CacheEntries = 4_096;

    /// <summary>Batches of a scan that may wait in memory, each of up to about 1 MiB.</summary>
    public const ushort ScanCredit = 4;

    public static readonly TimeSpan WatchWait = TimeSpan.FromSeconds(25);

    /// <summary>Returns a timeout, or throws if it is not positive or longer than a day.</summary>
    public static TimeSpan CheckTimeout(TimeSpan time, string what) =>
        time > TimeSpan.Zero && time <= TimeSpan.FromDays(1)
            ? time
            : throw Errors.Invalid($"{what} must be positive, and at most a day");
}
