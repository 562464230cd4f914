import Core
import Tabular
import Testing

/// A downloaded workbook as texts, to be edited and saved as CSV. No text may have a comma.
struct EditedSheet {
    var header: [String] = []
    var rows: [[String]] = []

    init(of dataset: String, prefix: String = "", by person: Person) async throws {
        let page = try await person.post(
            "/en/catalogue/\(dataset)/records.xlsx", [("purpose", "Sửa"), ("prefix", prefix)])
        try #require(page.status == 200, "\(page.text)")
        let reader = try Workbook(InputFile(page.body, name: "")).rows(of: 0)
        var row = FileRow()
        while try reader.next(&row) { rows.append(row.cells.map(row.text)) }
        header = rows.removeFirst()
    }

    var csv: [UInt8] { Array(([header] + rows).map { $0.joined(separator: ",") + "\r\n" }.joined().utf8) }

    mutating func set(_ key: String, _ column: String, _ text: String) {
        guard let column = header.firstIndex(of: column) else { return }
        for index in rows.indices where rows[index][0] == key { rows[index][column] = text }
    }

    /// Gives its versions the form with one digest for a whole row, whose heading names no fields.
    mutating func makeOlder() {
        header[header.count - 1].replace(/:[0-9a-f]+\)/, with: ")")
        for index in rows.indices { rows[index][header.count - 1] = String(rows[index][header.count - 1].prefix(25)) }
    }

    mutating func remove(column: Int) {
        header.remove(at: column)
        for index in rows.indices { rows[index].remove(at: column) }
    }
}
