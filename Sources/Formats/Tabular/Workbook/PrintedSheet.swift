import Core
import Records

/// A table with lines above it, as a sheet that prints on the width of A4.
package struct PrintedSheet: Sendable {
    /// A typed cell. No text becomes a formula.
    package enum Cell: Sendable {
        case empty
        case text(String)
        /// A short text in bold.
        case strong(String)
        case count(Int64)
        /// Thousandths, shown as a percentage.
        case permille(Int64)
        case day(CalendarDate)
        /// Milliseconds since 1970, shown as in Vietnam.
        case time(Int64)
    }

    /// A row of cells, or a line across all columns.
    package enum Row: Sendable {
        case title(String), heading(String), note(String)
        /// The names of the columns, which are repeated on each page. A sheet has at most one such row.
        case header([String])
        case group(String), groupNote(String)
        case cells([Cell]), total([Cell])
    }

    /// The sheet's name. The workbook shortens it and makes it unique.
    package var name: String
    /// The widths of the columns, in characters; 1 to 702 of them.
    package var widths: [Int]
    package var rows: [Row]
    package var isLandscape: Bool

    package init(name: String, widths: [Int], rows: [Row], isLandscape: Bool) {
        self.name = name
        self.widths = widths
        self.rows = rows
        self.isLandscape = isLandscape
    }

    /// The header's row, from 1.
    var headerRow: Int? { rows.firstIndex { if case .header = $0 { true } else { false } }.map { $0 + 1 } }

    /// The sheet's part.
    func xml(_ texts: inout SharedTexts) -> [UInt8] {
        var xml = Array(head.utf8)
        var merges: [String] = []
        var buffer = [UInt8](repeating: 0, count: (widths.count + 2) * SheetRow.cellBytes)
        for (index, row) in rows.enumerated() {
            let count = buffer.withUnsafeMutableBufferPointer { buffer -> Int in
                guard let start = buffer.baseAddress else { return 0 }
                var out = SheetRow(start, number: index + 1, height: height(of: row))
                write(row, to: &out, &texts)
                return out.end() - start
            }
            xml += buffer[..<count]
            if line(of: row) != nil, widths.count > 1 {
                merges.append(#"<mergeCell ref="A\#(index + 1):\#(lastColumn)\#(index + 1)"/>"#)
            }
        }
        let merged = merges.isEmpty ? "" : #"<mergeCells count="\#(merges.count)">\#(merges.joined())</mergeCells>"#
        return xml + Array("</sheetData>\(merged)\(pageSetup)</worksheet>".utf8)
    }

    private var head: String {
        // Many lines above a frozen header would fill the window.
        let pane = headerRow.flatMap { row in
            row > 6
                ? nil : #"<pane ySplit="\#(row)" topLeftCell="A\#(row + 1)" activePane="bottomLeft" state="frozen"/>"#
        }
        let columns = widths.enumerated().map {
            #"<col min="\#($0 + 1)" max="\#($0 + 1)" width="\#($1)" customWidth="1"/>"#
        }
        return [
            WorkbookParts.declaration, #"<worksheet xmlns="\#(WorkbookParts.namespace)">"#,
            #"<sheetPr><pageSetUpPr fitToPage="1"/></sheetPr>"#,
            #"<sheetViews><sheetView showGridLines="0" workbookViewId="0">\#(pane ?? "")</sheetView></sheetViews>"#,
            "<cols>\(columns.joined())</cols><sheetData>",
        ].joined()
    }

    /// Paper 9 is A4; margins are in inches. The footer has the page and the number of pages.
    private var pageSetup: String {
        let orientation = isLandscape ? "landscape" : "portrait"
        return #"<pageMargins left="0.6" right="0.6" top="0.6" bottom="0.75" header="0.3" footer="0.35"/>"#
            + #"<pageSetup paperSize="9" orientation="\#(orientation)" fitToWidth="1" fitToHeight="0"/>"#
            + "<headerFooter><oddFooter>&amp;C&amp;P / &amp;N</oddFooter></headerFooter>"
    }

    private var lastColumn: String {
        let last = widths.count - 1
        let letters = (last >= 26 ? [last / 26 - 1] : []) + [last % 26]
        return String(decoding: letters.map { UInt8(ascii: "A") + UInt8($0) }, as: UTF8.self)
    }

    private func line(of row: Row) -> (text: String, style: PrintedStyle)? {
        switch row {
        case .title(let text): (text, .title)
        case .heading(let text): (text, .heading)
        case .note(let text): (text, .note)
        case .group(let text): (text, .group)
        case .groupNote(let text): (text, .groupNote)
        case .header, .cells, .total: nil
        }
    }

    /// The row's height in points, of which Excel allows 409. Excel fits no merged row to its text, and LibreOffice not
    /// every other.
    private func height(of row: Row) -> Int {
        var (points, lines) = (15, 1)
        switch row {
        case .header(let names):
            // Bold letters are wider.
            lines = zip(names, widths).map { Self.lines(of: $0, width: ($1 - 2) * 6 / 7) }.max() ?? 1
        case .cells(let cells), .total(let cells):
            for (cell, width) in zip(cells, widths) {
                if case .text(let text) = cell { lines = max(lines, Self.lines(of: text, width: width - 2)) }
                if case .strong(let text) = cell { lines = max(lines, Self.lines(of: text, width: width - 3)) }
            }
        case .title, .heading, .note, .group, .groupNote:
            guard let line = line(of: row) else { break }
            points = line.style == .title ? 20 : line.style == .heading ? 18 : 15
            lines = Self.lines(of: line.text, width: (widths.reduce(0, +) - 2) * 15 / points)
        }
        return min(409, lines * points + 2)
    }

    /// A high estimate of the lines of a text that is wrapped at spaces. A width counts digits, and a capital takes up
    /// to 1.5.
    private static func lines(of text: String, width: Int) -> Int {
        let buffer = 2 * max(1, width)
        var lines = 0
        for paragraph in text.unicodeScalars.split(separator: "\n", omittingEmptySubsequences: false) {
            var used = 0
            lines += 1
            for word in paragraph.split(separator: " ") {
                let length = word.reduce(0) { $0 + ($1.properties.isUppercase ? 3 : 2) }
                if used > 0, used + 1 + length > buffer { (lines, used) = (lines + 1, 0) }
                used += (used > 0 ? 1 : 0) + length
                while used > buffer { (lines, used) = (lines + 1, used - buffer) }
            }
        }
        return lines
    }

    private func write(_ row: Row, to out: inout SheetRow, _ texts: inout SharedTexts) {
        switch row {
        case .header(let names):
            for name in names.prefix(widths.count) { out.write(text: texts.number(of: name), .header) }
        case .cells(let cells):
            for cell in cells.prefix(widths.count) { write(cell, isTotal: false, to: &out, &texts) }
        case .total(let cells):
            for cell in cells.prefix(widths.count) { write(cell, isTotal: true, to: &out, &texts) }
        case .title, .heading, .note, .group, .groupNote:
            guard let line = line(of: row) else { return }
            out.write(text: texts.number(of: line.text), .printed(line.style))
            for _ in widths.dropFirst() { out.write(blank: .printed(line.style)) }
        }
    }

    private func write(_ cell: Cell, isTotal: Bool, to out: inout SheetRow, _ texts: inout SharedTexts) {
        switch cell {
        case .empty: out.write(blank: .text)
        case .text(let text):
            let style: CellStyle = text.utf16.count > 255 ? .printed(.longText) : isTotal ? .printed(.totalText) : .text
            out.write(text: texts.number(of: text), style)
        case .strong(let text): out.write(text: texts.number(of: text), .printed(.totalText))
        case .count(let count) where count.magnitude >= SheetRow.numbersEnd:
            out.write(text: texts.number(of: "\(count)"))
        case .count(let count):
            out.write(number: DecimalValue(unscaled: count, scale: 0), .printed(isTotal ? .totalCount : .count))
        case .permille(let share):
            out.write(number: DecimalValue(unscaled: share, scale: 3), .printed(isTotal ? .totalPercent : .percent))
        case .day(let day): out.write(CellContent.date(day), &texts)
        case .time(let time): out.write(time: time, &texts)
        }
    }
}
