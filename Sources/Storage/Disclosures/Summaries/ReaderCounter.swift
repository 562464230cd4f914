import Core
import Glibc
import Synchronization

/// Adds up who has read, from the summaries of a node's files and from the lines of those without one.
///
/// It remembers the sums of the plain files, and the offsets up to which they go. So each line of the open file is read
/// once.
package final class ReaderCounter: Sendable {
    /// Which lines count, and by which parts.
    package struct Choice: Sendable {
        package var days: ClosedRange<LocalDay>
        /// The codes of the datasets, each with its first day. Earlier lines are of another dataset with that code.
        package var datasets: [(code: String, since: LocalDay)]
        package var parts: ReaderSums.Parts

        package init(
            days: ClosedRange<LocalDay>, datasets: [(code: String, since: LocalDay)], parts: ReaderSums.Parts
        ) {
            self.days = days
            self.datasets = datasets
            self.parts = parts
        }
    }

    private struct Progress {
        var identity: FileStamp.Identity?
        var offset: UInt64 = 0
        var sums: ReaderSums = ReaderSums()
        var isRegular: Bool = true
    }

    private let plainFiles: Mutex<[LogFile: Progress]> = Mutex([:])

    package init() {}

    /// Returns the sums, and what they lack, as sentences. Blocks, at most for one file after the deadline.
    ///
    /// - Parameters:
    ///   - marked: as for `LogSearch`, and so is `copied`.
    package func sums(
        of choice: Choice, in folder: LogFolder, marked: [LogFile: UInt64], copied: (logs: Set<UInt64>, node: String),
        until deadline: MonotonicTime
    ) -> (sums: ReaderSums, gaps: [String]) {
        let datasets = Dictionary(
            choice.datasets.map { (Array($0.code.utf8).withUnsafeBytes(\.hash64), (Array($0.code.utf8), $0.since)) }
        ) { first, _ in first }
        plainFiles.withLock { $0 = $0.filter { folder.files.contains($0.key) } }
        var total = ReaderSums()
        var gaps = folder.missingFiles(on: choice.days, marked: marked)
        // Where time runs out, the newest days matter most.
        for file in folder.files.reversed() {
            guard .now() < deadline else { return (total, gaps + ["the files could not be read in time"]) }
            guard total.count <= Limits.readerRows else { return (total, gaps + ["there are too many sums"]) }
            do throws(DiskError) {
                guard try folder.mayHaveLines(of: choice.days, in: file) else { continue }
                let found = try progress(through: file, in: folder)
                if !found.isRegular { gaps.append("the file \(file.name) has unreadable lines") }
                if found.offset < marked[file.plain] ?? 0 { gaps.append("the file \(file.name) is cut off") }
                let isCopied = copied.logs.contains(file.log)
                total.add(found.sums, by: choice.parts) { day, dataset, node in
                    guard choice.days.contains(day), let (code, since) = datasets[dataset.hash64] else { return false }
                    return day >= since && code.withUnsafeBytes(dataset.hasSameBytes)
                        && (!isCopied || node.elementsEqual(copied.node.utf8))
                }
            } catch {
                guard error.errno != ENOENT || marked[file.plain] != nil else { continue }
                gaps.append("the file \(file.name) cannot be read: \(error.reason)")
            }
        }
        return (total, gaps)
    }

    private func progress(through file: LogFile, in folder: LogFolder) throws(DiskError) -> Progress {
        if let summary = folder.summary(of: file), let sums = summary.sums() {
            return Progress(offset: summary.contents.end.inLines, sums: sums)
        }
        let lines = try folder.lines(of: file)
        let identity = try lines.plainIdentity()
        // Taken out, so that adding copies nothing.
        var progress = plainFiles.withLock { $0.removeValue(forKey: file) } ?? Progress()
        if identity == nil || progress.identity != identity { progress = Progress(identity: identity) }
        if progress.offset > 0 { lines.seek(to: .init(inFile: Int(progress.offset), inLines: progress.offset)) }
        while let isCounted = try lines.next({ RawLine($0).map { progress.sums.add($0) } == true }) {
            if !isCounted { progress.isRegular = false }
        }
        progress.offset = lines.offset
        // An unreadable line may be one that is being written again.
        if identity != nil, progress.isRegular { plainFiles.withLock { $0[file] = progress } }
        return progress
    }
}
