import ArgumentParser
import Catalogue
import Core
import Localization
import Testing

@testable import ClusterAdmin
@testable import kho

/// The action `export` allows nothing: `scan` decides on `kho export`.
@Suite struct IdleExportTests {
    @Test(arguments: [(["export"], 1), (["get", "export"], 1), (["scan", "export"], 0), (["get"], 0)])
    func anAgreementWithoutScanIsWarnedOf(_ actions: [String], _ count: Int) {
        let document: Document = ["code": "g", "actions": .array(actions.map(Document.string))]
        let warnings = [ObjectChange(kind: .agreement, document: document)].exportWarnings
        #expect(warnings.count == count)
        for warning in warnings { #expect(Localization(.vietnamese).text(warning).hasPrefix("thỏa thuận g: ")) }
    }

    @Test func explainAcceptsTheWordAndAsksForScan() throws {
        let command = try AccessCommand.Explain.parse(["--as", "a/s", "--dataset", "d", "--action", "export"])
        #expect(command.action?.deciding == .scan)
        #expect(!AccessCommand.Explain.Action.allValueStrings.contains("export"))
    }
}
