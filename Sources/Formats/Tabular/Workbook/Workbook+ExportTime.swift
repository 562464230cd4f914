import Core
import Records

extension Workbook {
    /// The time that `WorkbookRecords` has written on the sheet of the source, in milliseconds since 1970. Nil if the
    /// workbook has no such sheet.
    package var exportTime: Int64? {
        guard let sheet = sheets.firstIndex(where: { $0.name == "Nguồn" }), let rows = try? rows(of: sheet) else {
            return nil
        }
        var row = FileRow()
        while (try? rows.next(&row)) == true {
            if let cell = row.cells.first(where: { $0.kind == .date }) {
                return TimestampText.parse(row.text(cell) + "Z").map { $0 - LocalDay.zoneMilliseconds }
            }
        }
        return nil
    }
}
