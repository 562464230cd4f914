import Core
import Store

/// What a member tells the voters of its space.
struct SpaceReport: Equatable, Sendable {
    var state: StateSpace
    /// Free disk space that ordinary writes must leave alone (`ReplicaOptions.keptDiskBytes`).
    var keptDiskBytes: Int = 0
    var isDiskLow: Bool = false

    /// Stands for what a low disk lacks, which only its own node knows.
    static let lowDiskMissingBytes: Int = 1

    /// Whether the member is within the reserve of its disk or of its map.
    var isLow: Bool { isDiskLow || state.roomBytes < 0 }

    /// The bytes that the member lacks for a command; 0 if it fits.
    ///
    /// - Parameters:
    ///   - pending: the admitted commands that the report does not include.
    ///   - lagBytes: data that the member has yet to receive besides.
    ///   - sharers: the members that may write the same to its disk, itself included.
    func missingBytes(for cost: SpaceCost, _ need: Command.Need, after pending: SpaceCost, lagBytes: Int, sharers: Int)
        -> Int
    {
        // The member frees copied pages by a checkpoint when it needs them (`SpaceKeeper`), unless an image keeps them.
        let before: Int = pending.growth(ofData: state.dataBytes) + (state.hasImage ? pending.copiedBytes : 0)
        let fileGrowth: Int = before + cost.peak(ofData: state.dataBytes + lagBytes) - state.freeBytes
        // Each need leaves something for the more urgent ones.
        let part: Int = need == .urgent ? 4 : 2
        let map: Int = state.mapBytes - state.fileBytes - state.reserveBytes / part - lagBytes
        let free: Int = max(0, state.diskFreeBytes - (need == .patient ? keptDiskBytes : 0)) / sharers
        let disk: Int = free - free / (2 * part)
        let missing: Int = max(0, fileGrowth - min(map, disk))
        guard need == .patient else { return missing }
        // The log cannot use the state's free pages, nor can a large record unless they are contiguous.
        let appended: Int = pending.addedBytes + cost.addedBytes
        return max(
            missing, appended - disk, before + lagBytes - state.roomBytes, isDiskLow ? Self.lowDiskMissingBytes : 0)
    }
}

extension SpaceReport {
    // Layout: applied index u64 · limit, map, file, data, free, disk free, disk kept, each u64 · image, disk low.

    func encode(into out: inout ByteWriter) {
        out.write(state.applied.rawValue)
        for bytes in [
            state.limitBytes, state.mapBytes, state.fileBytes, state.dataBytes, state.freeBytes, state.diskFreeBytes,
            keptDiskBytes,
        ] { out.write(byteCount: bytes) }
        out.write(state.hasImage)
        out.write(isDiskLow)
    }

    init(from reader: inout ByteReader) throws(DecodingError) {
        state = StateSpace()
        state.applied = LogIndex(try reader.readUInt64())
        (state.limitBytes, state.mapBytes) = (try reader.readByteCount(), try reader.readByteCount())
        (state.fileBytes, state.dataBytes) = (try reader.readByteCount(), try reader.readByteCount())
        (state.freeBytes, state.diskFreeBytes) = (try reader.readByteCount(), try reader.readByteCount())
        keptDiskBytes = try reader.readByteCount()
        (state.hasImage, isDiskLow) = (try reader.readBool(), try reader.readBool())
    }
}

/// More than any disk has, and so little that sums cannot overflow.
private let byteCountMax: UInt64 = 1 << 56

extension ByteWriter {
    mutating func write(byteCount: Int) { write(min(UInt64(clamping: byteCount), byteCountMax)) }
}

extension ByteReader {
    mutating func readByteCount() throws(DecodingError) -> Int {
        let count: UInt64 = try readUInt64()
        guard count <= byteCountMax else { throw .invalid(at: position - 8, "an impossible number of bytes") }
        return Int(count)
    }
}
