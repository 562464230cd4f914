import Core

/// The committed entries that no transaction of the state has committed yet. One that fails for lack of space loses
/// its entries, and they are applied again from here. Owned by the apply lane; bounded by `unappliedBytesMax`.
struct ApplyBacklog {
    /// When to try again; nil unless applying waits for space.
    var retryAt: MonotonicTime?
    /// The reason of a mark of damage that has yet to be written.
    var damage: String?
    private var batches: [ArraySlice<LogEntry>] = []

    mutating func append(_ entries: [LogEntry]) { batches.append(entries[...]) }

    mutating func remove(through index: LogIndex) {
        batches.removeFirst(batches.prefix { $0.last?.index ?? index <= index }.count)
        if let first = batches.first { batches[0] = first.drop { $0.index <= index } }
    }

    /// The oldest entries, at most so many.
    func first(_ count: Int) -> [LogEntry] { Array(batches.joined().prefix(count)) }
}
