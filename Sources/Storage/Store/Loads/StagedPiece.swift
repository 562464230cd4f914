import Core
import Records

/// Some rows of one batch of a load: `(line u32 | operation) …`. No two have the same key.
///
/// Rows are staged in pieces, so staging writes whole pages, whatever the keys are.
struct StagedPiece {
    /// A row where it lies in `bytes`.
    struct Row {
        let line: UInt32
        let operation: EncodedOperation

        /// Whether it is `blankRow`.
        var isBlank: Bool { operation.key.isEmpty }

        /// All of its bytes.
        var range: Range<Int> { operation.range.lowerBound - 4..<operation.range.upperBound }
    }

    /// With its checksum, such a piece fills one page of LMDB. Longer values need adjacent free pages.
    static let bytesMax: Int = 4_096 - 16 - RowChecksum.bytes

    /// Stands for a row with an erased key, where its writer must not learn of the erasure: a deletion without a key.
    static let blankRow: [UInt8] = [0, 0, 0, 0, WriteOperation.Kind.delete.rawValue] + [UInt8](repeating: 0, count: 9)

    let key: [UInt8]
    let bytes: [UInt8]
    let rows: [Row]

    init(key: [UInt8], bytes: [UInt8]) throws(StoreError) {
        var rows: [Row] = []
        rows.reserveCapacity(bytes.count / 128)
        var reader = ByteReader(bytes.span.bytes)
        do throws(DecodingError) {
            while !reader.isAtEnd {
                rows.append(try Row(line: reader.readUInt32(), operation: EncodedOperation(from: &reader)))
            }
        } catch { throw Load.damage }
        self.key = key
        self.bytes = bytes
        self.rows = rows
    }

    func key(of row: Row) -> [UInt8] { Array(bytes[row.operation.key]) }

    /// The value of a piece with only these rows; nil for none.
    func value(of rows: [Row]) -> [UInt8]? { rows.isEmpty ? nil : rows.flatMap { bytes[$0.range] } }

    /// The value of a piece that deletes the records of these rows; nil for none.
    func deletions(of rows: [Row]) -> [UInt8]? {
        var out = ByteWriter(capacity: bytes.count / 2)
        for row in rows where row.operation.kind != .delete {
            out.write(row.line)
            out.write(WriteOperation.Kind.delete.rawValue)
            // The dataset and the key, and then neither a condition nor a field.
            out.write(
                raw: bytes.span.bytes.extracting(row.operation.range.lowerBound + 1..<row.operation.key.upperBound))
            out.write(UInt8(0))
            out.write(UInt16(0))
        }
        return out.count == 0 ? nil : out.bytes
    }

    func operation(of row: Row) throws(StoreError) -> WriteOperation {
        var reader = ByteReader(bytes.span.bytes.extracting(row.operation.range))
        do throws(DecodingError) { return try WriteOperation(from: &reader) } catch { throw Load.damage }
    }
}
