/// What can happen to a query node and the disk of its disclosure log. Each ends with SIGKILL and a new start.
package enum LogFault: String, Sendable, CaseIterable {
    case kill
    /// The disk is full until the node ends.
    case full
    /// Writes fail.
    case writeError = "write-error"
    /// Syncs fail, and what was not synced is lost.
    case syncError = "sync-error"
    /// The node ends during a sync, and what was not synced is lost.
    case powerCut = "power-cut"
    /// A sync hangs until the node raises its alarm, and what was not synced is lost.
    case hang
}

/// A stretch of load with at most one fault. The clients rest before and after it, while the report is read.
struct DisclosurePhase {
    var fault: LogFault?
    /// The node that was killed.
    var node: String?
    /// Whether the fault hit a log that was being written.
    var hasStruck = false
    /// Whether the log's disk failed and the node raised no alarm.
    var lacksAlarm = false
    var unsyncedBytes = 0
    var reads: [PersonalRead] = []
    /// For each client, the most records that it had asked for at one time.
    var inFlight: [String: Int] = [:]
    /// By how many records `kho disclosure report` grew, by `PersonalRead.account`.
    var reported: [String: Int] = [:]

    /// Without a fault the report grows by exactly what the clients received. With one it may lack what the killed node
    /// had counted, and may have what was in flight twice.
    func reportViolations(_ check: DisclosureCheck) -> [String] {
        var (least, most): ([String: Int], [String: Int]) = ([:], [:])
        for read in reads {
            most[read.account, default: 0] += read.records?.count ?? read.recordsMax
            least[read.account, default: 0] += (read.records ?? []).count { record in
                node == nil || check.node(of: record.id).map { $0 != node } == true
            }
        }
        let accounts = Set(most.keys).union(reported.keys).sorted()
        let name = fault?.rawValue ?? "no fault"
        var found = accounts.filter { reported[$0] ?? 0 < least[$0] ?? 0 }.map {
            "\(name): \(reported[$0] ?? 0) records of \($0) are reported, not at least \(least[$0] ?? 0)"
        }
        let excess = accounts.reduce(0) { $0 + max(0, (reported[$1] ?? 0) - (most[$1] ?? 0)) }
        if excess > (node == nil ? 0 : inFlight.values.reduce(0, +)) {
            found.append("\(name): \(excess) records are reported that no client received")
        }
        return found
    }
}
