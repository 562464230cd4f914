import Core

/// What a writer does with a load, besides staging its rows. The layout is the same in the protocol and in the log.
///
///     1 begin   count u16, key string16 …
///     2 commit  sum u64 | omits rows u8 | relies on the dataset u8
///     3 abort
///     4 status  first reject u32
package enum LoadVerb: Equatable, Sendable {
    /// The keys are erased ones that the owner brings back.
    case begin(readmitting: [[UInt8]])
    case commit(Commit)
    case abort
    /// Asks how far the load is, and for its rejects from this offset on. It is never in the log.
    case status(firstReject: UInt32)

    /// What the writer knows of its load when it commits.
    package struct Commit: Equatable, Sendable {
        /// The wrapping sum of the log indexes at which its batches were staged. If the cluster has another sum, it
        /// lacks a batch or has one that the writer does not know of, and refuses.
        package var sum: UInt64
        /// Whether unchanged rows were left out, which an undo must know.
        package var omitsRows: Bool
        /// Whether a node has left out rows that the dataset had. The commit is then refused if another load of this
        /// writer has committed since this one began: such a row could keep the other's value.
        package var reliesOnDataset: Bool

        package init(sum: UInt64 = 0, omitsRows: Bool = false, reliesOnDataset: Bool = false) {
            self.sum = sum
            self.omitsRows = omitsRows
            self.reliesOnDataset = reliesOnDataset
        }
    }

    package func encode(into out: inout ByteWriter) {
        switch self {
        case .begin(let keys):
            out.write(UInt8(1))
            out.write(UInt16(keys.count))
            for key in keys { out.write16(key) }
        case .commit(let commit):
            out.write(UInt8(2))
            out.write(commit.sum)
            out.write(commit.omitsRows)
            out.write(commit.reliesOnDataset)
        case .abort: out.write(UInt8(3))
        case .status(let first):
            out.write(UInt8(4))
            out.write(first)
        }
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        switch try reader.readUInt8() {
        case 1:
            let count = try reader.readCount16(minimumSize: 2)
            guard count <= Limits.readmittedKeys else { throw .invalid(at: reader.position - 2, "too many keys") }
            var keys: [[UInt8]] = []
            for _ in 0..<count { keys.append(try reader.copiedBytes16(max: Limits.recordKeyBytes)) }
            self = .begin(readmitting: keys)
        case 2:
            self = .commit(
                try Commit(sum: reader.readUInt64(), omitsRows: reader.readBool(), reliesOnDataset: reader.readBool()))
        case 3: self = .abort
        case 4: self = .status(firstReject: try reader.readUInt32())
        default: throw .invalid(at: reader.position - 1, "unknown verb of a load")
        }
    }
}
