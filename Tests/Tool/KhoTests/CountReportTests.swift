import Testing

@testable import Console
@testable import KhoClient
@testable import Localization
@testable import kho

/// What `kho count --by` prints.
@Suite struct CountReportTests {
    private func report(_ values: [Value], list: DatasetID?) -> Report {
        let field = FieldDefinition(id: FieldID(1), name: "unit", kind: list == nil ? .bool : .string, codeList: list)
        let info = ReplyInfo(appliedIndex: LogIndex(9), policyIndex: LogIndex(1))
        let reply = KhoReply(value: values.map { KhoGroup(value: $0, records: 1_200) }, info: info)
        return CountCommand.report(reply, names: [Array("01".utf8): "Việt Yên"], by: field, in: FilterTests.dataset)
    }

    @Test func nullHasARowAndACodeItsNameIfThatIsSeen() {
        let report = report([.null, .string("01"), .string("02")], list: DatasetID(2))
        #expect(
            report.rendered(.table, in: Localization(.english)) == """
                UNIT  NAME      RECORDS
                –     –           1,200
                01    Việt Yên    1,200
                02    –           1,200

                """)
        #expect(report.body["records"] == 3_600 && report.body["by"] == "unit")
    }

    @Test func truthValuesHaveNoNames() {
        let lines = report([.bool(false), .bool(true)], list: nil).rendered(.csv).split(whereSeparator: \.isNewline)
        #expect(lines == ["value,records", "false,1200", "true,1200"])
    }

    @Test func codesAreNamedByAFieldThatCanBeRead() {
        let fields = ["level", "name", "full_name"].enumerated().map {
            FieldDefinition(id: FieldID(UInt16($0 + 1)), name: $1, kind: .string, sensitivity: .public)
        }
        var list = DatasetDescription(
            id: DatasetID(2), code: "units", name: "U", owner: "so", keyName: "code", sharing: .open,
            actions: [.get, .write], schema: Schema(version: 1, fields: fields))
        #expect(CountCommand.nameField(of: list)?.name == "full_name")
        list.writeOnly = [FieldID(3)]
        #expect(CountCommand.nameField(of: list)?.name == "name")
        list.actions = [.scan]
        #expect(CountCommand.nameField(of: list) == nil)
    }

    @Test(arguments: ["name", " name  desc", "name ASC", "fold(name) DESC", "FOLD ( name )", "VI ( name ) desc"])
    func anOrderNamesItsField(_ order: String) { #expect(WrittenOrder(order).name == "name") }
}
