import Core
import Records

extension Level {
    /// Whether a cluster can be closed.
    package var knowsClosings: Bool { self >= .eight }
}

/// Why a cluster may have forgotten erasures and withdrawals of rights. It is closed until that is accepted.
///
///     cause u8 | cluster 16 | end u64 | end time i64 | index u64 | time i64 | accepted u8
package struct Closing: Equatable, Sendable {
    /// What has happened. The raw value is stored.
    package enum Cause: UInt8, Sendable {
        /// The archive has entries that the cluster has lost. `end` is the last one that a node has found.
        case rewind = 1
        /// The cluster began with data that ends at `end`, and no archive showed what followed.
        case noArchive
        /// The same with an archive that lacks later entries.
        case gap
    }

    package let cause: Cause
    /// The cluster whose entries are lost.
    package let cluster: ClusterID
    package let end: LogIndex
    package let endTime: LogTime
    /// The entry that has closed the cluster, or the one at which the cluster began.
    package private(set) var index: LogIndex = LogIndex(0)
    package private(set) var time: LogTime = .zero
    package internal(set) var isAccepted: Bool = false

    package init(_ cause: Cause, of cluster: ClusterID, end: LogIndex, at endTime: LogTime) {
        self.cause = cause
        self.cluster = cluster
        self.end = end
        self.endTime = endTime
    }

    /// The same closing, made by this entry.
    package func made(at index: LogIndex, time: LogTime) -> Closing {
        var made = Closing(cause, of: cluster, end: end, at: endTime)
        made.index = index
        made.time = time
        return made
    }

    /// Whether another finding needs no closing of its own. Log time never runs backwards, so an entry that is older than
    /// an accepted closing was given up with it. Until then each end counts, since a recovery must read them all.
    func covers(_ other: Closing) -> Bool {
        cluster == other.cluster && (isAccepted && other.endTime < time || other.end == end && other.endTime == endTime)
    }

    /// What is lost, for administrators.
    package var sentence: String {
        let last = TimestampText.write(endTime.milliseconds)
        return switch cause {
        case .rewind: "it was put back to a snapshot, and has lost a history that lasted until \(last)"
        case .noArchive: "no archive has shown what was erased or revoked after \(last)"
        case .gap: "its archive lacked entries that were written after \(last)"
        }
    }

    package func encode(into out: inout ByteWriter) {
        out.write(cause.rawValue)
        for word in [cluster.high, cluster.low, end.rawValue] { out.write(word) }
        out.write(endTime.milliseconds)
        out.write(index.rawValue)
        out.write(time.milliseconds)
        out.write(isAccepted)
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        guard let known = Cause(rawValue: try reader.readUInt8()) else {
            throw .invalid(at: reader.position - 1, "unknown format")
        }
        cause = known
        cluster = try ClusterID(high: reader.readUInt64(), low: reader.readUInt64())
        end = LogIndex(try reader.readUInt64())
        endTime = LogTime(milliseconds: try reader.readInt64())
        index = LogIndex(try reader.readUInt64())
        time = LogTime(milliseconds: try reader.readInt64())
        isAccepted = try reader.readBool()
    }
}
