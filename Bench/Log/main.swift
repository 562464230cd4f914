import Core
import SegmentLog
import SimulatedDisk

/// Appends and syncs `rounds` batches in a new log, and prints the rate. A simulated log is compacted as it grows.
func measure(in directory: String, on disk: any Disk, batch: Int, entryBytes: Int, rounds: Int) throws(LogError) {
    let isSimulated: Bool = disk is SimulatedDisk
    let options: LogOptions = isSimulated ? .init(segmentBytes: 16 << 10, reserveBytes: 0, lowSpaceBytes: 0) : .init()
    let identity: LogIdentity = .init(cluster: ClusterID(high: 1, low: 2), node: NodeID(3), incarnation: Incarnation(4))
    let (log, _) = try SegmentLog.open(directory: directory, identity: identity, options: options, disk: disk)
    try log.append([], hardState: HardState(term: Term(1)))
    let payload: [UInt8] = .init(repeating: 7, count: entryBytes)
    let start: MonotonicTime = .now()
    for round in 1...rounds {
        let entries: [LogEntry] = (1...batch).map {
            LogEntry(
                index: LogIndex(UInt64((round - 1) * batch + $0)), term: Term(1), kind: .command,
                time: LogTime(milliseconds: 0), payload: payload)
        }
        try log.append(entries)
        try log.sync()
        if isSimulated, round % 100 == 0 { try log.compact(through: log.last.index) }
    }
    let seconds: Double = MonotonicTime.now().milliseconds(since: start) / 1_000
    print(
        "\(isSimulated ? "simulated" : "real") disk, \(batch) × \(entryBytes) bytes a sync:",
        "\(Int(Double(batch * rounds) / seconds)) entries/s, \(Int(seconds * 1e6 / Double(rounds))) µs a sync")
}

for (batch, rounds) in [(1, 4_000), (64, 6_000)] {
    let folder: TemporaryFolder = try .init(prefix: "kho-log-bench")
    defer { folder.remove() }
    try measure(in: folder.path + "/log", on: SystemDisk.shared, batch: batch, entryBytes: 416, rounds: rounds)
}
try measure(in: "/log", on: SimulatedDisk(seed: 1), batch: 1, entryBytes: 64, rounds: 200_000)
