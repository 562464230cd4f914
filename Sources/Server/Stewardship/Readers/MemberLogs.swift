import AdminWire
import Core
import Disclosures

/// The disclosure logs of a cluster, as one node reaches them.
package protocol MemberLogs: Sendable {
    /// Writes a line into this node's log. Returns false if it may not be on the disk.
    func record(_ line: DisclosureLine) async -> Bool

    /// The answers of those members that give one in time. This node may be among them.
    func answers(to question: LogQuestion, of members: [NodeID]) async -> [LogAnswer]
}

/// One node's answer to a `LogQuestion`.
package struct LogAnswer: Sendable {
    /// Its newest lines, one more than `Limits.recordReads` at most, and what it knows of logs and gaps.
    package var piece: LogPiece
    /// `ReaderSums.encoded`; empty for lines.
    package var sums: [UInt8]

    package init(_ piece: LogPiece, sums: [UInt8] = []) {
        self.piece = piece
        self.sums = sums
    }
}

extension Limits {
    /// Lines of one record that a steward gets at a time.
    package static let recordReads: Int = 2_000
    /// Rows of each list of `Readers`. Four lists of rows with the longest texts still fit a frame.
    package static let readerListRows: Int = 2_000
}
