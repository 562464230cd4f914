import Core
import Glibc
import Records

/// A column of a query's result.
package struct TypedColumn: Equatable, Sendable {
    package var name: String
    /// The kind of field that its type calls for. `list` stands for any type that may be an array.
    package var kind: ValueKind
    /// The places of a decimal; nil if its type leaves them open.
    package var scale: Int?

    package init(_ name: String, _ kind: ValueKind, scale: Int? = nil) {
        self.name = name
        self.kind = kind
        self.scale = scale
    }
}

/// The whole result of a query, in a temporary file without a name. It can be read any number of times.
///
/// A cell is `null`, `other` for a value that is longer than any field, or a `string` in one notation for each kind:
/// numbers with a point, `1` or `true`, dates and times by ISO 8601, bytes in hexadecimal, and arrays as JSON.
///
///     row   length of its texts u32 | for each cell: kind u8, end of its text u32 | texts
package struct TypedTable: Sendable {
    package let columns: [TypedColumn]
    /// The columns of the primary key; empty if the result has none.
    package let primaryKey: [Int]
    package let rowCount: Int
    private let file: InputFile

    private static let blockBytes: Int = 1 << 18

    /// Stores rows until `next` returns false. `next` gets an empty row, and gives it a cell for each column.
    package init(_ columns: [TypedColumn], primaryKey: [Int], next: (inout FileRow) throws -> Bool) throws {
        let (descriptor, path) = try Spool.unnamedFile()
        var (row, block, count) = (FileRow(), ByteWriter(capacity: 2 * Self.blockBytes), 0)
        do {
            while try next(&row) {
                invariant(row.cells.count == columns.count, "a row of a query lacks cells")
                block.write(UInt32(row.bytes.count))
                for cell in row.cells {
                    block.write(cell.kind.rawValue)
                    block.write(UInt32(cell.end))
                }
                block.write(raw: row.bytes)
                row.reset(line: 0)
                count += 1
                guard block.count >= Self.blockBytes else { continue }
                try FileAccess.writeAll(block.bytes, to: descriptor, path: path)
                block.bytes.removeAll(keepingCapacity: true)
            }
            try FileAccess.writeAll(block.bytes, to: descriptor, path: path)
        } catch {
            close(descriptor)
            throw error
        }
        self.columns = columns
        self.primaryKey = primaryKey
        rowCount = count
        file = try InputFile(unnamed: descriptor, name: path)
    }

    /// The rows from the first on. The line of a row is its number, from 1.
    package func rows() -> any RowReader { Reader(self) }

    private final class Reader: RowReader {
        private let table: TypedTable
        private var block: [UInt8] = []
        /// The offset of the block in the file, and that of the next row in the block.
        private var start: Int = 0, offset: Int = 0
        private var line: Int = 0

        init(_ table: TypedTable) { self.table = table }

        func next(_ row: inout FileRow) throws(FileRefusal) -> Bool {
            guard line < table.rowCount else { return false }
            line += 1
            row.reset(line: line)
            let head = 4 + 5 * table.columns.count
            try need(head)
            let length = number(at: offset)
            try need(head + length)
            for place in stride(from: offset + 4, to: offset + head, by: 5) {
                let kind = FileCell.Kind(rawValue: block[place]) ?? .other
                row.cells.append(FileCell(kind: kind, start: row.cells.last?.end ?? 0, end: number(at: place + 1)))
            }
            row.bytes += block[(offset + head)..<(offset + head + length)]
            offset += head + length
            return true
        }

        private func number(at offset: Int) -> Int {
            Int(UInt32(bigEndian: block.withUnsafeBytes { $0.loadUnaligned(fromByteOffset: offset, as: UInt32.self) }))
        }

        private func need(_ count: Int) throws(FileRefusal) {
            guard offset + count > block.count else { return }
            start += exchange(&offset, with: 0)
            block = try table.file.bytes(at: start, count: max(count, blockBytes))
            guard block.count >= count else {
                throw FileRefusal(FileError(operation: "read", path: table.file.name, code: EIO))
            }
        }
    }
}
