import Archive
import Backup
import Core
import Store

/// A file of an archive that cannot be used, or that holds a wrong digest.
package struct ArchiveFault: Error, Equatable, Sendable {
    /// What is wrong with the file.
    package enum Cause: Equatable, Sendable {
        case piece(PieceError)
        case backup(BackupError)
        /// The backup's file is whole, but holds no sound state.
        case content(String)
        /// The piece is in the folder of another cluster than this one, its own.
        case otherCluster(ClusterID)
        /// The piece's digest at this index differs from the replayed state and from another node's.
        case digest(LogIndex)
    }

    package var path: String
    package var cause: Cause

    var isOfOtherKey: Bool { cause == .backup(.wrongKey) || cause == .piece(.frames(.wrongKey)) }
}

/// Why an archive cannot be read or replayed.
package enum ReplayError: Error, Sendable {
    /// A folder cannot be listed or made.
    case file(FileError)
    /// The folder has no backup, and no log that begins at index 1.
    case empty(folder: String)
    /// The key opens no file of the folder.
    case wrongKey(folder: String)
    /// None of these clusters has the id or name.
    case noSuchCluster(String, among: [ArchivedCluster])
    case severalClusters([ArchivedCluster])
    /// The moment is in no restorable period. The points are the nearest that are; `end` is the last entry of all.
    case outside(Moment, before: ArchivePoint?, after: ArchivePoint?, end: ArchivePoint)
    /// The log's time lagged or stood still at this moment: after the period's start, through its end.
    case misdated(Moment, ArchivePeriod)
    /// No other file can stand in for this one. The history is readable through `last`, if that is known.
    case damaged(ArchiveFault, last: LogIndex?)
    /// Two files tell different histories from this index on.
    case disagreement(LogIndex, paths: [String])
    /// No node's digest fits the replayed state at this index. One last did at `verified`.
    case wrongDigest(LogIndex, verified: LogIndex, paths: [String])
    /// The scratch folder's disk cannot hold the state.
    case diskFull(path: String)
    case shortage(ScratchShortage)
    /// The scratch state failed, or an entry is of a later release.
    case store(StoreError)
}
