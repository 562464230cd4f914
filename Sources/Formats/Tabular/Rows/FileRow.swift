/// One cell of a file: its text in UTF-8, and what is certain about its type.
@usableFromInline package struct FileCell: Equatable, Sendable {
    @usableFromInline package enum Kind: UInt8, Sendable {
        /// The row lacks this column, as a JSON object may lack a member.
        case missing
        /// Expressly no value: JSON's null, an empty cell.
        case null
        /// Text that was typed by a user, or written by a program in a notation that has to be found out.
        case text
        /// Text in quotation marks, which CSV needs only around separators, line ends and marks.
        case quoted
        /// Certainly a text, such as a JSON string. A text field takes it literally.
        case string
        /// A number of JSON or a workbook: digits with a point, perhaps an exponent, perhaps zeros in front.
        case number
        /// A number of a workbook that has more digits than the 15 which Excel keeps.
        case roundedNumber
        /// A number of a workbook whose format shows it as something else, such as `CS-0001`: see `FormattedNumber`.
        case formattedNumber
        /// `true` or `false`.
        case bool
        /// A day or a time of a workbook: `YYYY-MM-DD` or `YYYY-MM-DDThh:mm:ss.mmm`, without a zone.
        case date
        /// A list of texts, written as JSON.
        case list
        /// What a spreadsheet writes where it could not compute: `#N/A`.
        case error
        /// A value of JSON that no field has, such as an object.
        case other
    }

    @usableFromInline package var kind: Kind
    /// The offsets of the cell's text in the row's bytes.
    @usableFromInline package var start: Int
    @usableFromInline package var end: Int

    /// A cell whose text is `start..<end` of its row's bytes.
    @inlinable package init(kind: Kind, start: Int, end: Int) { (self.kind, self.start, self.end) = (kind, start, end) }
}

/// A row of a file, whatever the format: one cell a column, in the file's order. One row is used again for all of them.
package struct FileRow: Sendable {
    /// The line that it begins in, or the row's number in its sheet, from 1.
    package var line = 0
    package var cells: [FileCell] = []
    /// The cells' texts, one after the other.
    package var bytes: [UInt8] = []
    /// Why this row alone cannot be read; the next one can.
    package var fault: String?

    package init() {}

    /// Empties the row and keeps its memory.
    package mutating func reset(line: Int) {
        self.line = line
        fault = nil
        cells.removeAll(keepingCapacity: true)
        bytes.removeAll(keepingCapacity: true)
    }

    package mutating func append(_ kind: FileCell.Kind, _ text: some Collection<UInt8>) {
        let start = bytes.count
        bytes.append(contentsOf: text)
        cells.append(FileCell(kind: kind, start: start, end: bytes.count))
    }

    package func text(_ cell: FileCell) -> String { String(decoding: bytes[cell.start..<cell.end], as: UTF8.self) }
}

/// Reads the rows of a file from its beginning to its end.
package protocol RowReader: AnyObject {
    /// What the rows themselves have named so far, a name a cell. Empty where a header names the columns.
    var names: [String] { get }
    /// Fills the row with the next one; false at the end. Throws where the file cannot be read any further.
    func next(_ row: inout FileRow) throws(FileRefusal) -> Bool
}

extension RowReader {
    package var names: [String] { [] }
}
