import AdminWire
import Core
import Disclosures
import Records
import Store

/// The gaps that a node has noted and the state does not have yet: `CRC-32C u32 | KnownGap…`. Its methods block.
package struct GapFile: Sendable {
    static let name: String = "gaps"
    private let path: String
    private let node: String

    package init(directory: String, node: String) { (path, self.node) = (directory + "/" + Self.name, node) }

    /// Returns the gaps. A file that cannot be read is itself a gap of unknown extent.
    package func read() -> [KnownGap] {
        guard !FileAccess.isMissing(path) else { return [] }
        let bytes: [UInt8] = (try? FileAccess.bytes(path)) ?? []
        let gaps: [KnownGap]? = try? bytes.reading { reader throws(DecodingError) -> [KnownGap]? in
            guard try reader.readUInt32() == CRC32C.of(Array(bytes.dropFirst(4))) else { return nil }
            return try KnownGap.list(from: &reader)
        }
        return gaps ?? [KnownGap(id: SystemRandom.uint64(), .listDamaged, node: node, from: 0, until: WallClock.now())]
    }

    /// Replaces the gaps, durably.
    package func write(_ gaps: [KnownGap]) throws(FileError) {
        let body: [UInt8] = gaps.flatMap { $0.encoded() }
        var out = ByteWriter(capacity: 4)
        out.write(CRC32C.of(body))
        try FileAccess.replace(path, out.bytes + body)
    }

    /// Notes that a cluster begins with this state, and knows nothing of the reads and acts since.
    func noteRestoration(of header: SnapshotHeader, members: [Membership.Member]) throws(RestoreError) {
        let (isLogged, now): (Bool, Int64) = (header.level.logsDisclosures, WallClock.now())
        let gap = KnownGap(
            id: header.cluster.low, isLogged ? .restored : .notLogged, node: node,
            from: max(0, min(header.time.milliseconds, now) - KeptMark.delay), until: isLogged ? now : .max)
        var gaps: [KnownGap] = read().adding(gap)
        for member in members where member.name != node {
            let id: UInt64 = gap.id ^ member.incarnation.rawValue
            gaps = gaps.adding(KnownGap(id: id, .leftBehind, node: member.name, from: 0, until: now))
        }
        do throws(FileError) { try write(gaps) } catch { throw .node(.file(error)) }
    }
}

extension StoredMark {
    /// No later line of its log is older than this, in milliseconds since 1970.
    package var nextLineTimeMin: Int64 { min(days?.upperBound.start ?? .max, time.milliseconds - KeptMark.delay) }
}

extension KnownGap {
    /// Converts what a verification has found. The same loss always has the same id.
    package init(_ loss: LogLoss, _ cause: Cause, node: String) {
        let files: UInt64 = UInt64(loss.start.file) << 32 | UInt64(loss.lastFile)
        self.init(
            id: loss.log &+ files &* 0x9E37_79B9_7F4A_7C15 &+ loss.start.bytes, cause, node: node,
            from: loss.days?.lowerBound.start ?? 0, until: loss.days?.upperBound.start ?? WallClock.now())
        (log, start, lastFile) = (loss.log, loss.start, loss.lastFile)
    }

    /// Reads `ListedGap.token`; nil if it is malformed.
    package init?(token: String) {
        let gaps: [KnownGap]? = try? Hex.decode(token)?.reading { reader throws(DecodingError) in
            try KnownGap.list(from: &reader)
        }
        guard let gaps, gaps.count == 1 else { return nil }
        self = gaps[0]
    }

    /// The gap as administrators are told it.
    package var listed: ListedGap {
        var gap = ListedGap()
        (gap.id, gap.node, gap.text, gap.needsRecord) = (Hex.encode(id), node, sentence, needsRecord)
        gap.record = record.map { "\(TimestampText.write($0.time)) \($0.principal): \($0.reason)" }
        gap.token = Hex.encode(encoded())
        return gap
    }
}
