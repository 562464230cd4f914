import Core
import Disclosures
import Dispatch
import SimulatedDisk
import Synchronization

/// A node's folder of disclosures on a simulated disk, its clock, and the marks that its cluster has taken.
final class DisclosureLife: Sendable {
    static let folder = "/node/disclosures"

    let disk: SharedDisk
    /// The process whose files have journals.
    private let journaling: String = "a"
    let marks = Mutex<[DisclosureMark]>([])
    /// What the log has reported as broken, and the marks that the cluster has refused.
    let complaints = Mutex<[String]>([])
    /// 08:15 in Vietnam.
    private let time = Atomic<Int64>(1_797_988_502_123)

    init(_ disk: SharedDisk) { self.disk = disk }

    /// One process, with files that close by size and by day, marks and compression.
    ///
    /// - Returns: the keys whose lines were confirmed.
    func live(_ name: String, _ random: inout SeededRandom) -> [String] {
        let log = open { options in
            (options.fileBytesMax, options.markSumsMax) = (1_500, 3)
            guard name == journaling else { return }
            // It is full after two or three lines.
            (options.fileBytesMax, options.journalBytes, options.batchesBeforeJournal) = (3_500, 1_600, 1)
        }
        defer { log.stop() }
        var confirmed: [String] = []
        let (periodEnd, dayEnd) = (Int(random.next() % 3), 3 + Int(random.next() % 2))
        for step in 0..<Self.steps {
            let key = "\(name)\(step)" + String(repeating: "x", count: 100 * step + Int(random.next() % 400))
            var line = DisclosureLine(.read, principal: "consumer/a/b")
            (line.dataset, line.right, line.keys) = ("people", ["g\(step)"], TextList([key]))
            let reader = UsageKey(owner: "o", dataset: "d\(step)", principal: line.principal)
            log.count([(reader, ReadCounts(requests: 2))])
            if Self.answer({ log.append([line], done: $0) }) { confirmed.append(key) }
            if step == periodEnd { time.add(600_000, ordering: .sequentiallyConsistent) }
            if step == dayEnd { time.add(86_400_000, ordering: .sequentiallyConsistent) }
            guard step % 3 == 2, Self.answer(log.cut) else { continue }
            // The planned fault may end either.
            try? propose(from: log)
            try? tidy(log)
        }
        return confirmed
    }

    /// Lines that a process appends.
    static let steps = 6

    /// A process that meets no fault, compresses every file and brings the cluster up to date.
    func recover() throws(DiskError) {
        let log = open()
        defer { log.stop() }
        try tidy(log)
        try propose(from: log)
    }

    func marks(of log: UInt64) -> [DisclosureMark] { marks.withLock { $0.filter { $0.log == log } } }

    private func open(_ change: (inout DisclosureLog.Options) -> Void = { _ in }) -> DisclosureLog {
        var options = DisclosureLog.Options(folder: Self.folder, node: "q1")
        options.disk = disk
        options.wallClock = { self.time.load(ordering: .sequentiallyConsistent) }
        // No call hangs, however slow the machine is.
        options.clock = { MonotonicTime(nanoseconds: 0) }
        options.broken = { _, what in self.complaints.withLock { $0.append(what) } }
        options.marked = { log, _ in
            var marked = DisclosureLog.Marked()
            marked.last = self.marks(of: log).last
            return marked
        }
        change(&options)
        return DisclosureLog(options)
    }

    private func propose(from log: DisclosureLog) throws(DiskError) {
        while let number = log.logThatLacksMarks {
            for mark in try log.missingMarks(ofLog: number, after: marks(of: number).last) {
                let last = marks(of: number).last?.position ?? .zero
                guard mark.previous == last, mark.position > last else {
                    return complaints.withLock { $0.append("the mark at \(mark.position) does not continue \(last)") }
                }
                marks.withLock { $0.append(mark) }
            }
        }
    }

    private func tidy(_ log: DisclosureLog) throws(DiskError) {
        let now = time.load(ordering: .sequentiallyConsistent)
        let today = LocalDay(at: now)
        try log.tidy(on: today) { number, position in
            marks(of: number).filter { $0.position > position }.prefix(2).map {
                KeptMark($0, sumsHash: [], days: today...today, time: now)
            }
        }
    }

    private static func answer(_ ask: (@escaping @Sendable (Bool) -> Void) -> Void) -> Bool {
        let answer = Atomic(false)
        let answered = DispatchSemaphore(value: 0)
        ask { done in
            answer.store(done, ordering: .sequentiallyConsistent)
            answered.signal()
        }
        answered.wait()
        return answer.load(ordering: .sequentiallyConsistent)
    }
}
