import Core

/// Another member's last report, and the round trips to it. Times are milliseconds of this node's monotonic clock.
struct PeerVitals {
    /// The time between two reports to a member.
    static let reportMilliseconds: Int64 = 200
    /// An older report says nothing of the present.
    private static let freshMilliseconds: Int64 = 1_000

    let id: NodeID
    private(set) var report: VitalsReport = VitalsReport()
    private(set) var heardAt: Int64 = 0
    /// The last three round trips, the newest last.
    private var roundTrips: [Int64] = [0, 0, 0]
    /// When the newest report was sent that the member has confirmed.
    private var confirmedAt: Int64?
    /// Since when reports have arrived in both directions.
    private(set) var reachedSince: Int64 = 0

    init(id: NodeID) { self.id = id }

    mutating func hear(_ new: VitalsReport, at now: Int64) {
        if !isReached(at: now) { reachedSince = now }
        report = new
        heardAt = now
        // An echo from the future is one of an earlier boot.
        guard let echo = new.echo, echo <= now, echo > confirmedAt ?? -1 else { return }
        confirmedAt = echo
        roundTrips.removeFirst()
        roundTrips.append(max(0, now - echo - new.echoAge))
    }

    func isFresh(at now: Int64) -> Bool { now - heardAt < Self.freshMilliseconds }

    /// The shortest of the last round trips, so that outliers do not count.
    var lastingRoundTrip: Int64 { roundTrips.min() ?? 0 }
    var latestRoundTrip: Int64 { roundTrips.last ?? 0 }

    /// The least that the round trip in progress takes. A report waits for its echo, and the echo for the next one.
    func pendingRoundTrip(at now: Int64) -> Int64 {
        confirmedAt.map { max(0, now - $0 - 3 * Self.reportMilliseconds) } ?? 0
    }

    func isReached(at now: Int64) -> Bool { confirmedAt != nil && pendingRoundTrip(at: now) <= latestRoundTrip }

    /// Whether the member has finished a sync that began after this moment.
    func hasSynced(since moment: Int64) -> Bool { report.syncAge.map { heardAt - $0 >= moment } ?? false }
}
