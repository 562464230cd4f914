import Core
import Records

extension Workbook {
    /// What `WorkbookRecords` has written on the sheet of the source.
    package struct Origin: Equatable, Sendable {
        /// The dataset's code.
        package var dataset: String?
        /// When the export began, in milliseconds since 1970.
        package var time: Int64?
    }

    /// Nil if the workbook has no such sheet.
    package var origin: Origin? {
        guard let sheet = sheets.firstIndex(where: { $0.name == "Nguồn" }), let rows = try? rows(of: sheet) else {
            return nil
        }
        var origin = Origin()
        var row = FileRow()
        while origin.time == nil, (try? rows.next(&row)) == true {
            guard row.cells.count > 1 else { continue }
            let text = row.text(row.cells[1])
            if row.text(row.cells[0]) == WorkbookRecords.codeLabel { origin.dataset = text }
            guard row.cells[1].kind == .date else { continue }
            origin.time = TimestampText.parse(text + "Z").map { $0 - LocalDay.zoneMilliseconds }
        }
        return origin
    }
}
