import Core
import Tabular

/// Records that were refused because another record had their unique values, which a later line or a removal may free.
/// They get one more try at the end of the file, all in one batch: a node judges a batch by its result.
///
/// What became of the lines after the first of them waits here too, so that rejects stay in the order of the file.
struct PostponedDuplicates {
    /// The outcome of all lines that wait. The duplicates are still among its rejects.
    private(set) var outcome = BatchOutcome()
    private var bytes = 0

    /// The records take at most half a frame. The rest is for the keys of removals, and for the nulls of whole records.
    private static let bytesMax = Limits.frameBytes / 2
    /// This many rejects take about 32 MiB.
    private static let rejectsMax = 1 << 17

    /// Takes the next outcome of the file, and returns what can be settled now. Duplicates that outgrow a batch stay
    /// rejected.
    mutating func pass(_ next: BatchOutcome) -> BatchOutcome? {
        guard !outcome.duplicates.isEmpty || !next.duplicates.isEmpty else { return next }
        outcome.add(next)
        bytes += next.duplicates.reduce(0) { $0 + $1.wireBytes }
        let fits =
            outcome.duplicates.count <= Limits.batchOperations && bytes <= Self.bytesMax
            && outcome.rejects.count <= Self.rejectsMax
        guard !fits else { return nil }
        defer { self = PostponedDuplicates() }
        return outcome
    }

    /// How many removals may join the last try. None if any other line that waits is rejected.
    var removalsMax: Int {
        outcome.rejects.count == outcome.duplicates.count ? Limits.batchOperations - outcome.duplicates.count : 0
    }

    /// Notes that the last try has written them all.
    mutating func accept(at index: LogIndex) {
        let lines = Set(outcome.duplicates.map(\.line))
        outcome.rejects.removeAll { lines.contains($0.line) && $0.rule != .conflict }
        outcome.written += outcome.duplicates.count
        outcome.index = max(outcome.index, index)
        outcome.duplicates = []
    }
}
