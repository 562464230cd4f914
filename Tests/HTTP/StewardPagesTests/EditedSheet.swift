import Core
import KhoClient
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

    /// Gives it the versions that 0.7.0 would have written. Its columns must be texts, with the numbers from 1 on.
    mutating func makeOlder(_ dataset: String, by client: KhoClient) async throws {
        let id = try #require(try await client.describe(code: dataset)).id
        let secret = VersionKey(try #require(try await client.describeForImport(id).importTerms).versionKey)
        header[header.count - 1] = "Phiên bản (kho:\(dataset):\(secret.tag):0)"
        for (index, row) in rows.enumerated() {
            let values = row.indices.dropFirst().dropLast().map { (FieldID(UInt16($0)), Value.string(row[$0])) }
            rows[index][row.count - 1] = secret.wholeRowVersion(of: Array(row[0].utf8), values).text
        }
    }

    mutating func remove(column: Int) {
        header.remove(at: column)
        for index in rows.indices { rows[index].remove(at: column) }
    }
}
