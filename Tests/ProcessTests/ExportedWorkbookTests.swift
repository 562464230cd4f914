import Core
import Harness
import TestSupport
import Testing

/// A workbook of `kho export` that is imported again.
@Suite struct ExportedWorkbookTests {
    /// The header and the rows of the keys that begin with K, as a spreadsheet saves them in CSV.
    private static func lines(of workbook: String) throws -> [[String]] {
        let rows = try WorkbookReader(try FileAccess.bytes(workbook)).sheets[0].rows.map { row in
            row.sorted { $0.key < $1.key }.map { cell -> String in
                if case .text(let text) = cell.value { text } else { "" }
            }
        }
        return [rows[0]] + rows.dropFirst().filter { $0[0].hasPrefix("K") }
    }

    @Test func itWritesOnlyEditedCellsUnlessItsVersionsAreIgnored() throws {
        let user = try StartedFolder()
        let (workbook, edited) = (user.home.path + "/shops.xlsx", user.home.path + "/edited.csv")
        func stored(_ key: String) throws -> String { try user.expect(user.run("get", "shops", key)).output }
        try user.expect(user.start())
        for key in ["K1", "K2", "K3"] { try user.expect(user.run("put", "shops", key, "owner=Exported")) }
        try user.expect(user.run("export", "shops", "--fields", "owner", "-f", workbook))
        try user.expect(user.run("put", "shops", "K2", "owner=Corrected"))
        try user.expect(user.run("delete", "shops", "K3", "--yes"))

        var lines = try Self.lines(of: workbook)
        lines[1][1] = "Edited"
        try FileAccess.replace(edited, Array(lines.map { $0.joined(separator: ",") + "\n" }.joined().utf8))
        try user.expect(user.run("import", "shops", "-f", edited))
        #expect(try stored("K1").contains("Edited"))
        #expect(try stored("K2").contains("Corrected"))
        #expect(try user.run("get", "shops", "K3").status == 1)

        let advice = "--ignore '\(lines[0][2])' and --overwrite"
        #expect(try user.expect(user.run("import", "shops", "-f", workbook, "--overwrite")).errors.contains(advice))
        #expect(try stored("K2").contains("Corrected"))

        try user.expect(user.run("delete", "shops", "--all", "--yes"))
        let refusal = try user.run("import", "shops", "-f", workbook, "--overwrite")
        #expect(refusal.status == 65)
        #expect(refusal.errors.contains(advice), "\(refusal.errors)")
        #expect(try user.run("import", "shops", "-f", workbook, "--ignore", lines[0][2]).status == 65)
        try user.expect(user.run("import", "shops", "-f", workbook, "--ignore", lines[0][2], "--overwrite"))
        #expect(try stored("K3").contains("Exported"))
    }
}
