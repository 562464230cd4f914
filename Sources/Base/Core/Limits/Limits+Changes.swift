/// The feed of changes.
extension Limits {
    /// Milliseconds of the log's time for which changes are kept: 35 days, so that a monthly copy goes on.
    package static let changeMilliseconds: Int64 = 35 * 86_400_000
    /// Milliseconds for which a node keeps a WATCH that has nothing to tell: less than the 30 s of common proxies.
    public static let watchWaitMilliseconds = 25_000
    /// Bytes of every position: its length would tell that of a key which its bearer may not see.
    public static let positionBytes = 600
    /// WATCH requests that wait on one node: of one principal, and of all.
    package static let waitingWatchesPerPrincipal = 16, waitingWatches = 1_000
}
