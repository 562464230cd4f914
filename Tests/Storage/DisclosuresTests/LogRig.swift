import Core
import Cryptography
import Glibc
import Synchronization
import Testing

@testable import Disclosures

/// A node's folder, its clocks, and the marks that its cluster has taken.
final class LogRig: Sendable {
    let disk: any Disk
    let folder: String
    /// 08:15 in Vietnam.
    let time = Atomic<Int64>(1_797_988_502_123)
    let nanoseconds = Atomic<UInt64>(0)
    let marks = Mutex<[DisclosureMark]>([])
    /// When it took each, by its hash.
    private let markTimes = Mutex<[[UInt8]: Int64]>([:])
    /// How far the node's clock is ahead of the cluster's.
    let skew = Atomic<Int64>(0)
    /// What `Options.broken` was told.
    let breaks = Mutex<[String]>([])

    init(_ disk: any Disk, folder: String = "/node/disclosures") { (self.disk, self.folder) = (disk, folder) }

    var today: LocalDay { LocalDay(at: time.load(ordering: .sequentiallyConsistent)) }
    func pass(minutes: Int64) { time.add(minutes * 60_000, ordering: .sequentiallyConsistent) }
    func pass(days: Int64) { pass(minutes: days * 1_440) }

    func open(_ change: (inout DisclosureLog.Options) -> Void = { _ in }) -> DisclosureLog {
        var options = DisclosureLog.Options(folder: folder, node: "q1")
        options.disk = disk
        options.wallClock = {
            self.time.load(ordering: .sequentiallyConsistent) + self.skew.load(ordering: .sequentiallyConsistent)
        }
        options.clock = { MonotonicTime(nanoseconds: self.nanoseconds.load(ordering: .sequentiallyConsistent)) }
        options.broken = { _, what in self.breaks.withLock { $0.append(what) } }
        options.marked = { log, days in
            var marked = DisclosureLog.Marked()
            marked.last = self.marks(of: log).last
            marked.charges = self.marks(of: log).flatMap(\.agreements).filter { days.contains($0.day) }
            return marked
        }
        change(&options)
        return DisclosureLog(options)
    }

    // MARK: The cluster

    func marks(of log: UInt64) -> [DisclosureMark] { marks.withLock { $0.filter { $0.log == log } } }

    /// As the state does.
    @discardableResult
    func take(_ mark: DisclosureMark) -> Bool {
        let last = marks(of: mark.log).last?.position ?? .zero
        guard mark.previous == last, mark.position > last else { return false }
        marks.withLock { $0.append(mark) }
        markTimes.withLock { $0[mark.hash] = time.load(ordering: .sequentiallyConsistent) }
        return true
    }

    /// As a node does.
    func propose(from log: DisclosureLog) throws {
        while let number = log.logThatLacksMarks {
            for mark in try log.missingMarks(ofLog: number, after: marks(of: number).last) { try #require(take(mark)) }
        }
    }

    /// As a node does.
    func tidy(_ log: DisclosureLog) throws(DiskError) { try log.tidy(on: today, marks: kept) }

    /// As a node does. Returns the numbers of the missing files.
    func check(_ log: DisclosureLog, lost: [UInt32] = []) throws(DiskError) -> [UInt32] {
        let logs: [UInt64] = Set(marks.withLock { $0.map(\.log) }).sorted()
        try log.checkFiles(ofLogs: logs, on: today, marks: kept) { file, _ in lost.contains(file.number) }
        return log.metrics.missing.map(\.number)
    }

    private func kept(of log: UInt64, after position: DisclosureMark.Position) -> [KeptMark] {
        marks(of: log).filter { $0.position > position }.prefix(2).map { mark in
            KeptMark(mark, sumsHash: [], days: today...today, time: markTimes.withLock { $0[mark.hash] ?? .max })
        }
    }

    // MARK: The files

    var files: [LogFile] { (try? LogFile.all(in: folder, on: disk)) ?? [] }

    func bytes(of file: LogFile) throws -> [UInt8] {
        let reader = try LogFileReader(file, in: folder, on: disk)
        var bytes: [UInt8] = []
        while try reader.next({ bytes += $0 }) != nil {}
        #expect(reader.restBytes == 0, "\(file.name) has a torn line")
        return bytes
    }

    func lines(_ bytes: some Collection<UInt8>) -> [DisclosureLine] {
        bytes.split(separator: 0x0A).compactMap { DisclosureLine(parsing: Array($0)) }
    }

    func lines() throws -> [DisclosureLine] { try files.flatMap { lines(try bytes(of: $0)) } }
    func keys() throws -> [String] { try lines().flatMap(\.keys.texts).compactMap(\.self) }

    /// Every byte of these logs' files has a mark, with its hash and the sums of its lines.
    func expectMarksEqualLines(_ note: Comment = "", of isMeant: (LogFile) -> Bool = { _ in true }) throws {
        for file in files where isMeant(file) {
            let bytes = try bytes(of: file)
            var start = 0
            for mark in marks(of: file.log) where mark.position.file == file.number {
                let end = Int(mark.position.bytes)
                try #require(end <= bytes.count, note)
                var sums = MarkSums()
                for line in lines(bytes[start..<end]) { sums.add(line) }
                #expect(mark.hash == SHA256.digest(of: Array(bytes[..<end])).bytes, note)
                #expect(mark.usage == sums.usage && mark.agreements == sums.agreements, note)
                start = end
            }
            #expect(start == bytes.count, note)
        }
    }

    func replace(_ file: LogFile, by bytes: [UInt8]) throws {
        try disk.remove(folder + "/" + file.name)
        try disk.open(folder + "/" + LogFile(log: file.log, number: file.number).name, .replace).write(bytes, at: 0)
    }

    // MARK: Calls

    static func read(_ keys: [String], by agreement: String = "thue") -> DisclosureLine {
        var line = DisclosureLine(.read, principal: "consumer/a/b")
        (line.dataset, line.right, line.keys) = ("people", [agreement], TextList(keys))
        return line
    }

    static func reads(_ requests: UInt64, of dataset: String = "people") -> [(key: UsageKey, counts: ReadCounts)] {
        [(UsageKey(owner: "o", dataset: dataset, principal: "consumer/a/b"), ReadCounts(requests: requests))]
    }

    static func wait(_ what: Comment, until condition: () -> Bool) throws {
        let end = MonotonicTime.now().adding(milliseconds: 30_000)
        while !condition(), MonotonicTime.now() < end { usleep(100) }
        try #require(condition(), what)
    }
}

extension DisclosureLog {
    /// Appends a `read` line and waits.
    @discardableResult
    func shows(_ keys: String..., by agreement: String = "thue") throws -> Bool {
        try answer { append([LogRig.read(keys, by: agreement)], done: $0) }
    }

    @discardableResult
    func cuts() throws -> Bool { try answer(cut) }

    func answer(_ ask: (@escaping @Sendable (Bool) -> Void) -> Void) throws -> Bool {
        let answer = Mutex<Bool?>(nil)
        ask { done in answer.withLock { $0 = done } }
        try LogRig.wait("the log answers") { answer.withLock { $0 != nil } }
        return answer.withLock { $0 == true }
    }
}
