import Core
import Cryptography
import Disclosures
import Glibc
import SimulatedDisk

/// Ends a disclosure log's process at each call of its disk in each way. Afterwards every confirmed line must be in the
/// files, and the cluster's marks must equal the files.
package struct DisclosureRig: Sendable {
    let seed: UInt64
    /// Power cuts tried at each point.
    let cuts: Int

    package init(seed: UInt64, cuts: Int) { (self.seed, self.cuts) = (seed, cuts) }

    package func run(_ faults: [SimulatedDisk.Fault] = [.kill, .fail(EIO), .fail(ENOSPC)]) -> Figures {
        var figures = Figures()
        for call in 1... {
            let before = figures.points
            for fault in faults {
                let came = (0...cuts).count { cut in point(call, fault, cut, &figures) }
                if came > 0 { figures.points += 1 }
            }
            if figures.points == before { break }
        }
        return figures
    }

    /// Two processes and a recovery. The second repairs what the first has left, or is itself ended while it does so.
    ///
    /// - Returns: whether the call came.
    private func point(_ call: Int, _ fault: SimulatedDisk.Fault, _ cut: Int, _ figures: inout Figures) -> Bool {
        let name = "disclosures seed \(seed) call \(call) \(fault), " + (cut == 0 ? "restarted" : "power cut \(cut)")
        let life = DisclosureLife(SharedDisk(seed: seed &* 1_000_003 &+ UInt64(call) << 10 &+ UInt64(cut)))
        var random = SeededRandom(seed: seed)
        var (confirmed, hasFaulted) = ([String](), false)
        do {
            try life.disk.with { $0.plan(fault, atCall: call) }
            for process in ["a", "b"] {
                confirmed += life.live(process, &random)
                try life.disk.with { disk in
                    hasFaulted = hasFaulted || disk.faulted != nil
                    if cut > 0 { disk.cutPower() } else { disk.restart(evictingAll: true) }
                }
            }
            guard hasFaulted else {
                if confirmed.count != 2 * DisclosureLife.steps {
                    figures.violations.append("\(name): without a fault only \(confirmed.count) lines were confirmed")
                }
                return false
            }
            figures.images += 1
            figures.confirmedLines += confirmed.count
            try life.recover()
            figures.violations += try objections(to: life, confirmed).map { "\(name): \($0)" }
        } catch {
            figures.refusals += 1
            figures.violations.append("\(name): refused: \(error)")
        }
        return hasFaulted
    }

    private func objections(to life: DisclosureLife, _ confirmed: [String]) throws -> [String] {
        var objections = life.complaints.withLock { $0 }
        let files = try LogFile.all(in: DisclosureLife.folder, on: life.disk)
        if Set(files.map(\.log)).count != 1 { objections.append("the files are not of one log") }
        let names = try life.disk.names(in: DisclosureLife.folder)
        for name in names where !name.hasSuffix(".jsonl.gz") {
            let isSummary = name.hasSuffix(".summary") && names.contains(name.dropLast("summary".count) + "jsonl.gz")
            if !isSummary { objections.append("\(name) is neither compressed nor the summary of a compressed file") }
        }
        var keys: [String] = []
        for file in files {
            let reader = try LogFileReader(file, in: DisclosureLife.folder, on: life.disk)
            var bytes: [UInt8] = []
            while try reader.next({ bytes += $0 }) != nil {}
            if reader.restBytes > 0 { objections.append("\(file.name) has a torn line") }
            keys += Self.lines(bytes[...]).flatMap(\.keys.texts).compactMap(\.self)
            if !Self.cover(life.marks(of: file.log).filter { $0.position.file == file.number }, bytes) {
                objections.append("the marks of \(file.name) do not equal its lines")
            }
        }
        if keys.filter(confirmed.contains) != confirmed { objections.append("a confirmed line is lost or misplaced") }
        return objections
    }

    /// Whether every byte of a file has a mark, with its hash and the sums of its lines.
    private static func cover(_ marks: [DisclosureMark], _ bytes: [UInt8]) -> Bool {
        var start = 0
        for mark in marks {
            let end = Int(mark.position.bytes)
            guard end <= bytes.count, mark.hash == SHA256.digest(of: Array(bytes[..<end])).bytes else { return false }
            var sums = MarkSums()
            for line in lines(bytes[start..<end]) { sums.add(line) }
            guard mark.usage == sums.usage, mark.agreements == sums.agreements else { return false }
            start = end
        }
        return start == bytes.count
    }

    private static func lines(_ bytes: ArraySlice<UInt8>) -> [DisclosureLine] {
        bytes.split(separator: 0x0A).compactMap { DisclosureLine(parsing: Array($0)) }
    }
}
