import Core
import Glibc
import Tabular

/// The text of a file of keys or filters. It stays in memory, so keys from a pipe reach no disk.
///
/// No refusal quotes the file's content.
package struct ListFile: Sendable {
    /// A row with some content. Its cells have no white space at their ends.
    struct Row {
        let line: Int
        var cells: [[UInt8]]
        /// Whether the first cell is in quotation marks that only say that it is meant literally.
        let isQuoted: Bool
    }

    /// Enough for 10,000,000 keys. It ends a pipe that never does.
    private static let bytesMax: Int = 256 << 20
    private let text: InputFile

    /// Reads a file or a pipe; `-` is standard input.
    package init(path: String) throws {
        let name: String = path == "-" ? "standard input" : path
        let descriptor: Int32 = path == "-" ? dup(STDIN_FILENO) : open(path, O_RDONLY | O_CLOEXEC)
        guard descriptor >= 0 else { throw FileError(operation: "open", path: name, code: errno) }
        defer { close(descriptor) }
        text = try Self.text(of: TextBlocks(stream: descriptor, name: name), name: name)
    }

    /// Takes UTF-8, or UTF-16 with a byte order mark.
    package init(_ bytes: [UInt8], name: String) throws {
        text = try Self.text(of: TextBlocks(InputFile(bytes, name: name)), name: name)
    }

    private static func text(of blocks: consuming TextBlocks, name: String) throws -> InputFile {
        var bytes: [UInt8] = []
        do throws(FileRefusal) { while bytes.count <= bytesMax, try blocks.append(to: &bytes) {} } catch {
            throw BenchError("\(name): \(error.message)", remedy: "save it as CSV UTF-8")
        }
        guard bytes.count <= bytesMax else {
            throw BenchError(
                "\(name) has more than \(ByteSize.text(bytesMax))", remedy: "take a sample: shuf -n 1000000")
        }
        return InputFile(bytes, name: name)
    }

    var name: String { text.name }

    func refusal(line: Int, _ cause: String, remedy: String) -> BenchError {
        BenchError("\(name), line \(line): \(cause)", remedy: remedy)
    }

    /// Visits the rows until `visit` returns false. Comments and rows without content are left out.
    ///
    /// - Parameter separator: nil makes each line one cell.
    func forEachRow(separator: UInt8?, _ visit: (Row) throws -> Bool) throws {
        let reader = CSVRows(TextBlocks(text), separator: Unicode.Scalar(separator ?? 0))
        var row = FileRow()
        do {
            while try reader.next(&row) {
                let cells: [[UInt8]] = row.cells.map { cell in
                    row.bytes[cell.start..<cell.end].withUnsafeBytes { Array($0.trimmed) }
                }
                let isQuoted: Bool = row.cells[0].kind == .quoted
                let isEmpty: Bool = cells.joined().allSatisfy(",; \t".utf8.contains)
                let isComment: Bool = !isQuoted && ["# ", "```"].contains { cells[0].starts(with: $0.utf8) }
                if isEmpty || isComment { continue }
                guard try visit(Row(line: row.line, cells: cells, isQuoted: isQuoted)) else { return }
            }
        } catch let error as FileRefusal {
            throw refusal(line: error.line, error.message, remedy: "write one key or filter on each line")
        }
    }

    /// The text of a cell. Throws if its letters are not those that its author wrote.
    func string(_ cell: [UInt8], line: Int) throws -> String {
        guard let string = String(validating: cell, as: UTF8.self) else {
            throw refusal(line: line, "the text is not UTF-8", remedy: "save the file as UTF-8 or UTF-16")
        }
        guard cell.withUnsafeBytes(LetterDamage.of) == nil else {
            throw refusal(
                line: line, "letters are damaged, or are those of an old font",
                remedy: "export the file again from its source, as UTF-8")
        }
        return string
    }
}
