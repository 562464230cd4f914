import Archive
import ClusterAdmin
import Console
import Core
import Glibc
import Localization
import Recovery
import Replay

extension Limits {
    /// After this time a committed command is in a piece of a healthy node.
    static let openPieceTime: Duration = .milliseconds(pieceMilliseconds + 1_500)
    /// After this time a healthy transport has also taken that piece to the far store.
    package static let farPieceTime: Duration = .seconds(10)
}

/// Waits for the last writes of an archive that still grows.
package enum LiveArchive {
    /// For a wait that was in vain.
    static var lag: Message { "a running node may not have archived its last writes; see kho cluster health" }

    /// Blocks until healthy nodes have archived all that is committed now, such as an erasure. It trusts neither the
    /// files' times nor the log's: a node may just have started, and its clock may be ahead.
    package static func waitForOpenPieces(in path: String) {
        guard var wait = OpenPieceWait(in: path) else { return }
        StandardStreams.note("waiting for the archive to get the last writes")
        let begun: ContinuousClock.Instant = .now
        while !wait.isOver(after: begun.duration(to: .now)) { usleep(100_000) }
        if wait.isBehind { StandardStreams.doubt(lag) }
    }

    /// Returns the cluster with the writes of the last seconds, if a node is adding to the archive. Otherwise an import
    /// that has just ended would be listed in part. `isBehind` says that writes may still be missing.
    package static func settled(
        _ cluster: ArchivedCluster, in path: String, for period: WritePeriod, farWait: Duration = Limits.farPieceTime
    ) async throws -> (cluster: ArchivedCluster, isBehind: Bool) {
        guard cluster.fork == nil, isLive(cluster), !period.isOver(at: cluster.settledEnd) else {
            return (cluster, false)
        }
        StandardStreams.note("waiting for the archive to get the last writes")
        let time: Int64 = WallClock.now(), begun: ContinuousClock.Instant = .now
        // A log that is ahead of this clock has passed the time already, whatever it lacks.
        let isTimeComparable: Bool = cluster.end.time.milliseconds < time
        var (cluster, wait): (ArchivedCluster, OpenPieceWait?) = (cluster, OpenPieceWait(in: path))
        while true {
            try await Task.sleep(for: .milliseconds(250))
            let waited: Duration = begun.duration(to: .now)
            let isOver: Bool = wait?.isOver(after: waited) ?? (waited >= farWait)
            do throws(ReplayError) { cluster = try cluster.grown() ?? cluster } catch { throw CommandError(error) }
            if period.isOver(at: cluster.settledEnd) { return (cluster, false) }
            if isOver, let wait, wait.hasRunningNode { return (cluster, wait.isBehind) }
            // Without a node to ask, as in a far store, only the log's time tells.
            let hasPassed: Bool = isTimeComparable && cluster.end.time.milliseconds >= time
            if isOver || (hasPassed && wait == nil) { return (cluster, !hasPassed) }
        }
    }

    /// Whether a file was added lately. Even an idle node writes a piece every minute.
    static func isLive(_ cluster: ArchivedCluster) -> Bool {
        var status: stat = .init()
        return (cluster.pieces.suffix(1).map(\.path) + cluster.backups.suffix(1).map(\.path)).contains {
            stat($0, &status) == 0
                && WallClock.now() - Int64(status.st_mtim.tv_sec) * 1_000 < 2 * Limits.idlePieceMilliseconds
        }
    }
}
