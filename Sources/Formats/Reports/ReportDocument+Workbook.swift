import Localization
import Tabular

extension ReportDocument {
    /// A workbook with a sheet for each section. Each sheet has the title and the stamp, the first also the notes.
    ///
    /// Throws `limit` if a text or a table is larger than Excel allows.
    package func workbook(in localization: Localization) throws(RecordWriterError) -> [UInt8] {
        let title = localization.text(title)
        let head: [PrintedSheet.Row] = [.title(title), .note(stamp(in: localization))]
        var sheets = sections.map { $0.sheet(in: localization) }
        if sheets.isEmpty { sheets = [PrintedSheet(name: title, widths: [90], rows: [], isLandscape: false)] }
        sheets[0].rows.insert(contentsOf: (footnotes + notes).map { .note(localization.text($0)) }, at: 0)
        for index in sheets.indices { sheets[index].rows.insert(contentsOf: head, at: 0) }
        return try PrintedWorkbook.bytes(of: sheets)
    }
}

extension ReportSection {
    fileprivate func sheet(in localization: Localization) -> PrintedSheet {
        let name = localization.text(title)
        var rows: [PrintedSheet.Row] = [.heading(name)]
        rows += notes.map { .note(localization.text($0)) }
        guard !isEmpty, !columns.isEmpty else {
            if !columns.isEmpty { rows.append(.note(localization.word("none").capitalisedFirst + ".")) }
            return PrintedSheet(name: name, widths: [90], rows: rows, isLandscape: false)
        }
        func cells(_ row: [ReportCell]) -> [PrintedSheet.Cell] { filled(row).map { $0.printed(in: localization) } }
        rows.append(.header(columns.map { $0.title(in: localization) }))
        for group in groups {
            if let title = group.title { rows.append(.group(localization.text(title))) }
            rows += group.notes.map { .groupNote(localization.text($0)) }
            rows += group.rows.map { .cells(cells($0)) }
        }
        if let total { rows.append(.total(cells(total))) }
        let layout = TableLayout(self, localization)
        return PrintedSheet(name: name, widths: layout.pageWidths, rows: rows, isLandscape: layout.isWide)
    }
}

extension ReportCell {
    fileprivate func printed(in localization: Localization) -> PrintedSheet.Cell {
        switch self {
        case .empty: .empty
        case .text, .link, .message: .text(text(in: localization))
        case .alert: .strong(text(in: localization))
        case .count(let count): .count(count)
        case .permille(let share): .permille(share)
        case .day(let day): .day(day)
        case .time(let time): .time(time)
        }
    }
}
