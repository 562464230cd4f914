import Records
import Tabular

/// Doubts: values that are read literally, though the writer may have meant something else. A refusal would hit correct
/// files, so each doubt is reported with its first line.
extension Survey {
    var doubts: [OptionText] {
        var doubts: [OptionText] = []
        // An export has only records, and its texts may be anything.
        let isExport = isOwn || layout.isExportedSheet
        let odd = (oddRows?.findings ?? []).filter { !isExport || $0.isSum && $0.isCertain }
        for row in odd.prefix(Self.oddRowsSaidMax) {
            doubts.append("line \(String(row.line)) as a record although it looks like a total or a heading")
        }
        if let shortLine {
            doubts.append("null for the missing cells of lines that are too short (first in line \(String(shortLine)))")
        }
        if swallowingLine > 0, !isOwn {
            doubts.append(
                "several lines that look like records as one quoted cell (first in line \(String(swallowingLine)))")
        }
        doubts += columns.flatMap(self.doubts(in:))
        if droppedCodeLine > 0 {
            let line: String = String(droppedCodeLine)
            doubts.append("the objects without their names for lack of a field object_key (first in line \(line))")
        }
        if let otherList { doubts.append("only one list and not the objects in the member \"\(otherList)\"") }
        if let pageMember { doubts.append("what may be one page of a longer list (member \"\(pageMember)\")") }
        return doubts
    }

    private func doubts(in found: ColumnSurvey) -> [OptionText] {
        let (title, field): (String, FieldDefinition?) = (found.column.name, found.column.target.field)
        let takesShortYears: Bool =
            !found.moments.hasUnclearYears || options.dates.value(title, field?.name ?? "") != nil
        var letterLine: Int = firstLine(found.numbers.letterLine, found.quotedNumbers.letterLine)
        if letterLine > 0, [title, field?.title ?? ""].contains(where: { ColumnTitle($0).isQuantity }) {
            letterLine = 0
        }
        let findings: [(text: String, line: Int)] = [
            ("tabs and line breaks in keys as spaces", found.wrappedKeyLine),
            ("JSON numbers like 500.000 as 500", found.groupedLine),
            ("dates of 1905 that may be years alone", found.yearLine),
            ("years of two digits as 1930 to 2029", takesShortYears ? found.moments.shortYearLine : 0),
            ("the letter đ as the currency symbol", letterLine),
            ("question marks that may be lost letters", LetterCheck(survey: self).lostLine(in: found)),
        ]
        let doubts: [OptionText] = findings.filter { $0.line > 0 }.map {
            "\($0.text) in column \"\(title)\" (first in line \(String($0.line)))"
        }
        return doubts + [ZeroCheck(found, in: self)?.doubt].compactMap { $0 }
    }

    private static let oddRowsSaidMax = 10

    /// Why the rows may not be all of the file's records, and what settles it.
    var omission: FileRefusal? {
        layout.omission
            ?? pageMember.map {
                FileRefusal(
                    "the member \"\($0)\" says that the file is one page of a longer list",
                    remedy: "put the records of all pages into one list, and remove this member")
            }
    }
}

extension FileRow {
    /// The lines of a row of CSV, each as its cells, if each would be a whole row without the quotation marks. Two
    /// stray marks, such as those for inches, make one cell of all that is between them.
    func swallowedLines(separator: Unicode.Scalar) -> [[ArraySlice<UInt8>]]? {
        func isLineEnd(_ byte: UInt8) -> Bool { byte == 0x0A || byte == 0x0D }
        var lines: [[ArraySlice<UInt8>]] = [[]]
        for cell in cells {
            let text = bytes[cell.start..<cell.end]
            guard text.contains(where: isLineEnd) else {
                lines[lines.count - 1].append(text)
                continue
            }
            for (index, line) in text.split(whereSeparator: isLineEnd).enumerated() {
                if index > 0 { lines.append([]) }
                lines[lines.count - 1] += line.split(separator: separator.utf8, omittingEmptySubsequences: false)
            }
        }
        return cells.count > 1 && lines.count > 1 && lines.allSatisfy { $0.count == cells.count } ? lines : nil
    }
}
