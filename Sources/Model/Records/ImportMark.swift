import Core

/// Says that a batch has rows of an import, which never bring an erased record back.
///
///     load u64 | order u32 | line u32, for each operation; only the first if it is 0
package struct ImportMark: Equatable, Sendable {
    /// The load in which the rows are staged. With 0 they are written at once.
    package var load: LogIndex
    /// A load applies its batches by this number, and those with the same in the order of the log.
    package var order: UInt32
    /// The `order` of an owner's batches that are applied piece by piece, by the pieces' first keys. If each batch has
    /// neighbouring keys, the steps then pass through the dataset once, however the source is ordered.
    package static let keyOrder: UInt32 = 1 << 31
    /// The line of each operation, by which the load's outcome names a reject. Empty without a load.
    package var lines: [UInt32]

    package init(load: LogIndex = LogIndex(0), order: UInt32 = 0, lines: [UInt32] = []) {
        self.load = load
        self.order = order
        self.lines = lines
    }

    /// Whether the rows are staged.
    package var isStaged: Bool { load != LogIndex(0) }

    package func encode(into out: inout ByteWriter) {
        out.write(load.rawValue)
        guard isStaged else { return }
        out.write(order)
        for line in lines { out.write(line) }
    }

    /// - Parameter operations: the number that the batch has.
    package init(from reader: inout ByteReader, operations: Int) throws(DecodingError) {
        self.init(load: LogIndex(try reader.readUInt64()))
        guard isStaged else { return }
        order = try reader.readUInt32()
        lines.reserveCapacity(operations)
        for _ in 0..<operations { lines.append(try reader.readUInt32()) }
    }
}
