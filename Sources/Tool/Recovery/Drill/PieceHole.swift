import Archive
import Core
import Replay

/// Entries that one node's pieces skip: the node had a gap there, or pieces are missing.
struct PieceHole {
    let indexes: ClosedRange<LogIndex>
    /// The node's pieces before and after the hole.
    let previous: ArchivedPiece
    let next: ArchivedPiece
    private let firstPiece: ArchivedPiece
    private let laterPieces: Int

    /// A transport stores about so many pieces at once, in any order.
    private static let parallelPieces: Int = 4
    /// A store expires the pieces of its oldest days in any order.
    static let expiringDays: Int32 = 3

    /// The holes of all days, by node and index. Reads no file.
    static func all(in cluster: ArchivedCluster) -> [PieceHole] {
        Dictionary(grouping: cluster.pieces, by: \.node).sorted { $0.key < $1.key }.flatMap { _, own in
            var end: LogIndex = own[0].last
            return own.enumerated().compactMap { place, piece -> PieceHole? in
                defer { end = max(end, piece.last) }
                guard end < piece.first.previous else { return nil }
                return PieceHole(
                    indexes: end.next...piece.first.previous, previous: own[place - 1], next: piece, firstPiece: own[0],
                    laterPieces: own.count - place)
            }
        }
    }

    /// Whether pieces that the node wrote here may be absent without a fault of the transport or the store.
    ///
    /// - Parameters:
    ///   - span: that of `next`.
    ///   - isOld: the hole is before the drill's days.
    func isExcused(_ span: PieceSpan, isOld: Bool, now: Int64) -> Bool {
        let isAtEnd: Bool = laterPieces <= Self.parallelPieces
        guard isOld else { return isAtEnd && now - span.lastTime.milliseconds < Limits.archiveLagSecondsWarned * 1_000 }
        // At an old end, the node was lost with its outbox.
        let day: LocalDay = LocalDay(at: span.firstTime.milliseconds)
        return isAtEnd || !DrillPlan.isBefore(LocalDay(rawValue: day.rawValue - Self.expiringDays + 1), firstPiece.path)
    }
}
