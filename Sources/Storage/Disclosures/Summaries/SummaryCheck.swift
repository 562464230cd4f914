import Core

/// After another walk, compares each summary of a folder with its file. A summary that somebody has forged could
/// otherwise hide a line from searches, and break no mark. Those that differ or are damaged are removed.
package final class SummaryCheck: LogWalk {
    private var first: (any LogWalk)?
    private let folder: LogFolder
    private var waiting: ArraySlice<LogFile>

    package init(of folder: LogFolder, after first: any LogWalk) {
        self.first = first
        self.folder = folder
        waiting = folder.files.filter(\.isCompressed)[...]
    }

    /// A step checks at least one file, which takes up to a second.
    package func step() -> WalkStep {
        var step = first?.step() ?? checkSome()
        if step.isLast { first = nil }
        step.isLast = first == nil && waiting.isEmpty
        return step
    }

    private func checkSome() -> WalkStep {
        var step = WalkStep()
        let start = MonotonicTime.now()
        while MonotonicTime.now().milliseconds(since: start) < WalkStep.milliseconds, let file = waiting.popFirst() {
            guard let summary = folder.summary(of: file),
                let made = try? SummaryBuilder(reading: file, in: folder.path, on: folder.disk, isCancelled: { false }),
                made.agrees(with: summary) == false
            else { continue }
            summary.discard()
            // The verification has reported a damaged file.
            guard made.contents.isRegular else { continue }
            step.gaps.append("the summary of \(file.name) did not fit, and is made again: repeat earlier searches")
        }
        return step
    }
}
