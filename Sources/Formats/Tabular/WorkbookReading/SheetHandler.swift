/// Gathers a sheet's rows, one after the other, and what appears after them.
final class SheetHandler: XMLHandler {
    // expat tells one thing after the other, so nothing is accessed twice at once. To check that costs a tenth of the
    // time.

    /// The row that is being read. It is handed over when it ends.
    @exclusivity(unchecked) var row = FileRow()
    @exclusivity(unchecked) private var cell = Cell()
    @exclusivity(unchecked) private var text = RichText()
    private(set) var hiddenRows = 0
    private(set) var mergedCells: [MergedCells] = []

    private enum Element { case outside, sheet, rows, row, cell, value, formula, inline, merged }
    private var element = Element.outside
    /// Elements that are open and of no interest.
    private var ignored = 0
    private var line = 0
    private var isHidden = false
    private let reader: SheetCell
    private let hasOldResults: Bool

    private struct Cell {
        var column = -1
        var style = 0
        var kind = SheetCell.Kind.number
        var hasFormula = false
        var hasValue = false
        /// The number of its text among those that cells share; negative if it is none.
        var sharedText: Int?
        /// Where its text begins among the row's bytes.
        var start = 0

        mutating func add(digits: UnsafeRawBufferPointer) {
            for byte in digits where byte > 0x20 {
                let number = sharedText ?? 0
                guard let digit = byte.decimalDigit, number >= 0, number < 1 << 40 else {
                    sharedText = -1
                    return
                }
                sharedText = number * 10 + Int(digit)
            }
        }
    }

    /// The most ranges of merged cells, at 32 bytes each.
    private static let mergedCellsMax = 100_000

    init(_ reader: SheetCell, hasOldResults: Bool) {
        self.reader = reader
        self.hasOldResults = hasOldResults
    }

    override func begin(_ name: XMLName, _ attributes: XMLAttributes) {
        if ignored > 0 {
            ignored += 1
            return
        }
        switch (element, name) {
        case (.row, "c"): beginCell(attributes)
        case (.cell, "v"): beginValue(.value)
        case (.cell, "f"):
            cell.hasFormula = true
            element = .formula
        case (.cell, "is"): beginValue(.inline)
        case (.inline, _): text.begin(name, attributes, at: row.bytes.count)
        case (.rows, "row"): beginRow(attributes)
        case (.sheet, "sheetData"): element = .rows
        case (.sheet, "mergeCells"): element = .merged
        case (.merged, "mergeCell"):
            merge(attributes)
            ignored = 1
        case (.outside, "worksheet"): element = .sheet
        default: ignored = 1
        }
    }

    override func end() {
        if ignored > 0 {
            ignored -= 1
            return
        }
        switch element {
        case .value, .formula: element = .cell
        case .cell:
            endCell()
            element = .row
        case .inline: if text.end(&row.bytes) { element = .cell }
        case .row:
            element = .rows
            guard !row.cells.isEmpty else { return }
            if isHidden { hiddenRows += 1 }
            pause()
        case .rows, .merged: element = .sheet
        case .sheet, .outside: element = .outside
        }
    }

    override func text(_ bytes: UnsafeRawBufferPointer) {
        guard element == .value || element == .inline && text.isOpen else { return }
        if cell.kind == .shared { return cell.add(digits: bytes) }
        row.bytes.append(contentsOf: bytes)
        if row.bytes.count - cell.start > InputLimits.cellBytes { refuse("a cell has more than 1 MiB") }
    }

    // MARK: Rows

    private func beginRow(_ attributes: XMLAttributes) {
        var number: Int? = line + 1
        isHidden = false
        cell = Cell()
        attributes.forEach { name, value in
            switch XMLName(name) {
            case "r": number = Int(String(cString: value))
            case "hidden": isHidden = value[0] == 0x31 || value[0] == 0x74
            default: break
            }
        }
        guard let number, number > line, number <= CellReference.rowsMax else {
            return refuse("the next row is out of order or repeated", .saveAgain)
        }
        line = number
        row.reset(line: number)
        element = .row
    }

    private func merge(_ attributes: XMLAttributes) {
        attributes.forEach { name, value in
            if case "ref" = XMLName(name), let cells = MergedCells(value) { mergedCells.append(cells) }
        }
        if mergedCells.count > Self.mergedCellsMax {
            refuse(FileRefusal("the sheet has more than 100,000 merged cells", remedy: "undo the merging"))
        }
    }

    // MARK: Cells

    private func beginCell(_ attributes: XMLAttributes) {
        var next = Cell(column: cell.column + 1, start: row.bytes.count)
        var isExpected = true
        attributes.forEach { name, value in
            // Other attributes have longer names.
            guard name[1] == 0 else { return }
            switch UInt8(bitPattern: name[0]) {
            case UInt8(ascii: "r"):
                var text = value
                guard let element = CellReference(&text), element.row == line, element.column > cell.column else {
                    isExpected = false
                    return
                }
                next.column = element.column
            case UInt8(ascii: "s"):
                var digits = value
                while let digit = UInt8(bitPattern: digits.pointee).decimalDigit, next.style < 1 << 20 {
                    next.style = next.style * 10 + Int(digit)
                    digits += 1
                }
            case UInt8(ascii: "t"): next.kind = SheetCell.Kind(value)
            default: break
            }
        }
        guard isExpected else { return refuse("the next cell is out of order or repeated", .saveAgain) }
        cell = next
        element = .cell
    }

    private func beginValue(_ element: Element) {
        guard !cell.hasValue else { return refuse("a cell has two values", .saveAgain) }
        cell.hasValue = true
        if element == .inline { cell.kind = .inline }
        self.element = element
    }

    private func endCell() {
        let isEmpty = row.bytes.count == cell.start && cell.sharedText == nil
        let isText = cell.kind == .string || cell.kind == .inline
        if cell.hasFormula, hasOldResults || !cell.hasValue || isEmpty && !isText {
            return refuse(
                "a formula has no result: a program has written it, and nobody has computed it",
                "open the workbook in Excel and save it")
        }
        guard cell.hasValue, !isEmpty || isText else { return }
        do throws(FileRefusal) {
            guard let number = cell.sharedText else {
                return add(reader.finish(cell.kind, style: cell.style, from: cell.start, in: &row.bytes))
            }
            guard try reader.texts.append(number, to: &row.bytes) else {
                return refuse("a cell has a text that the workbook does not have", .saveAgain)
            }
            add(reader.textKind(style: cell.style))
        } catch { refuse(error) }
    }

    private func add(_ kind: FileCell.Kind) {
        let end = row.bytes.count
        guard cell.column < InputLimits.cells else {
            if end > cell.start { refuse("there are more than 1,024 columns", "remove those that are not needed") }
            return
        }
        guard end <= InputLimits.lineBytes else { return refuse("a row has more than 4 MiB") }
        while row.cells.count < cell.column {
            row.cells.append(FileCell(kind: .null, start: cell.start, end: cell.start))
        }
        row.cells.append(FileCell(kind: kind, start: cell.start, end: end))
    }

    private func refuse(_ message: String, _ remedy: OptionText? = nil) {
        let column = CellReference(column: cell.column, row: line).columnName
        refuse(FileRefusal(message, column: column.isEmpty ? nil : column, line: line, remedy: remedy))
    }
}
