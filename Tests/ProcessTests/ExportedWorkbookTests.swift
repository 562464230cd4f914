import Core
import Harness
import TestSupport
import Testing

/// A workbook of `kho export` that is imported again.
@Suite struct ExportedWorkbookTests {
    @Test func itTakesBackLaterWritesOnlyIfAsked() throws {
        let user = try StartedFolder()
        let workbook = user.home.path + "/shops.xlsx"
        func stored() throws -> String { try user.expect(user.run("get", "shops", "K1")).output }
        try user.expect(user.start())
        try user.expect(user.run("put", "shops", "K1", "owner=Exported"))
        try user.expect(user.run("export", "shops", "-f", workbook))
        try user.expect(user.run("import", "shops", "-f", workbook))
        try user.expect(user.run("put", "shops", "K1", "owner=Corrected"))
        let refusal = try user.run("import", "shops", "-f", workbook)
        #expect(refusal.status == 65 && refusal.errors.contains("--overwrite"), "\(refusal.errors)")
        #expect(try stored().contains("Corrected"))
        try user.expect(user.run("import", "shops", "-f", workbook, "--overwrite"))
        #expect(try stored().contains("Exported"))
    }
}
