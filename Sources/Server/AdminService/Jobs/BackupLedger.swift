import Core
import Synchronization

/// Which backups of this node count, and the moment of the newest one's data. That moment outlives the process in the
/// file `backup-time` of the data directory: the cluster's id, milliseconds since 1970 and a checksum, separated by
/// spaces. The files of older releases lack the checksum.
package final class BackupLedger: Sendable {
    /// A backup that has begun and is not known to be stored.
    private struct Pending {
        var number: UInt64
        var moment: Int64
        var isSent = false
    }

    private struct State {
        var pending: [Pending] = []
        var newest: Int64?
    }

    /// Milliseconds that a node's state may be old for its backup to count: many times what an election takes.
    static let staleMilliseconds: Int64 = 30_000
    /// A client may verify its file while others take theirs.
    private static let pendingMax = 8

    private let path: String
    private let cluster: ClusterID
    private let state: Mutex<State>
    /// Held while the file is written, so that nobody who only reads waits for the disk.
    private let writing = Mutex(())

    /// Reads the file, and blocks. One that cannot be read, or is of a cluster before a recovery, names no backup.
    package init(directory: String, cluster: ClusterID) {
        path = directory + "/backup-time"
        self.cluster = cluster
        let words = ((try? FileAccess.text(path)) ?? "").split(whereSeparator: \.isWhitespace)
        let isSound = words.count == 2 || words.count == 3 && words[2] == Self.checksum(of: "\(words[0]) \(words[1])")
        let isOwn = isSound && words[0].utf8.elementsEqual(cluster.description.utf8)
        state = Mutex(State(newest: isOwn ? Int64(words[1]) : nil))
    }

    private static func checksum(of text: String) -> String { String(CRC32C.of(Array(text.utf8))) }

    /// The moment, by this node's clock, up to which a state has everything; nil if that is too long ago.
    ///
    /// - Parameters:
    ///   - logTime: of the state's last entry. It decides where no leader has confirmed the state since the start.
    ///   - staleness: milliseconds since a leader did.
    static func moment(logTime: Int64, staleness: UInt64?, now: Int64) -> Int64? {
        let moment = staleness.map { now - Int64(clamping: $0) } ?? logTime
        return abs(now - moment) <= staleMilliseconds ? min(moment, now) : nil
    }

    /// Returns the newest backup's moment in milliseconds since 1970; nil if there is none, or it is far in the future.
    package func newest(now: Int64 = WallClock.now()) -> Int64? {
        state.withLock { $0.newest }.flatMap { $0 > now + Limits.logTimeStepMilliseconds ? nil : $0 }
    }

    /// Notes a backup that will count once it is stored.
    func begin(_ number: UInt64, moment: Int64) {
        state.withLock { state in
            state.pending = state.pending.suffix(Self.pendingMax - 1)
            state.pending.append(Pending(number: number, moment: moment))
        }
    }

    /// Notes that its last piece is sent.
    func sent(_ number: UInt64) {
        state.withLock { state in
            guard let place = state.pending.firstIndex(where: { $0.number == number }) else { return }
            state.pending[place].isSent = true
        }
    }

    /// Counts a backup that was sent whole; false for any other. Blocks on the disk. If that fails, the backup counts
    /// until the process ends.
    func count(_ number: UInt64, now: Int64 = WallClock.now()) throws(FileError) -> Bool {
        let found = state.withLock { $0.pending.first { $0.number == number && $0.isSent } }
        guard let found else { return false }
        try writing.withLock { _ throws(FileError) in
            let moment = max(found.moment, newest(now: now) ?? .min)
            state.withLock { $0.newest = moment }
            let text = "\(cluster) \(moment)"
            try FileAccess.exchange(path, Array("\(text) \(Self.checksum(of: text))\n".utf8))
        }
        return true
    }
}
