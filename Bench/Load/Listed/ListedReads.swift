import Synchronization
import Wire

/// Reads of any dataset by a list of keys or filters. An operation's `record` is an index into the list.
package struct ListedReads: Sendable {
    /// The dataset, fields and purpose of every request. Each connection sets its own handle.
    package var preamble: RequestPreamble
    /// The keys of GETs or the filters of SCANs, in UTF-8.
    package let entries: [[UInt8]]

    /// Creates the reads of a list that is not empty.
    package init(preamble: RequestPreamble, entries: [[UInt8]]) { (self.preamble, self.entries) = (preamble, entries) }
}

/// Counts the answers that carry the id of a line in the disclosure log. All threads of a load share it.
package final class LoggedAnswers: Sendable {
    private let interruption: Interruption?
    private let answers: Atomic<UInt64> = Atomic(0)

    /// - Parameter interruption: of a load that must not be logged. The first such answer ends it.
    package init(ending interruption: Interruption? = nil) { self.interruption = interruption }

    /// The answers so far, those of the warm-up included.
    package var count: UInt64 { answers.load(ordering: .relaxed) }
    /// Whether an answer was logged although none may be. No request is sent after that.
    package var isViolated: Bool { interruption != nil && count > 0 }

    func add(_ count: UInt64 = 1) {
        answers.wrappingAdd(count, ordering: .relaxed)
        interruption?.request(because: "a read was logged without --allow-logged-reads")
    }
}
