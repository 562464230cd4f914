import Scenarios
import Testing

/// The judge of disclosure logs notices what is missing or wrong.
@Suite struct DisclosureCheckTests {
    private static let line = """
        {"event":"read","id":"00000000000000a1","principal":"consumer/co-quan-doc/thue","dataset":"cong-dan",\
        "operation":"MULTIGET","right":["thue-cong-dan"],"fields":["holder"],"keys":["024000001001"],\
        "persons":["024000001001"]}
        {"event":"read","id":"00000000000000a1","principal":"consumer/co-quan-doc/thue","dataset":"cong-dan",\
        "operation":"MULTIGET","notFound":["024000001777"]}

        """

    private func violations(_ text: String) -> [String] {
        var read = PersonalRead(way: "java", caller: "thue", dataset: "cong-dan", operation: .multiGet)
        read.keys = ["024000001001", "024000001777"]
        read.records = [.init(key: "024000001001", fields: ["holder"], id: 0xA1)]
        var check = DisclosureCheck()
        check.add(Array(text.utf8), of: "n1")
        return check.violations(read) + check.brokenLines
    }

    @Test func theRightLinesPass() { #expect(violations(Self.line) == []) }

    @Test(arguments: [
        ("a1", "a2"), ("doc/thue", "doc/xa"), ("MULTIGET", "GET"), ("thue-cong-dan", "owner"), ("holder", "health"),
        (#"keys":["024000001001"#, #"keys":["024000001002"#), (#"sons":["024000001001"#, #"sons":["024000001002"#),
        ("1777", "1778"), ("1777\"]}\n", "1777\"]}\n{\"time\":"),
    ])
    func aChangedLineIsNoticed(right: String, wrong: String) {
        #expect(violations(Self.line.replacing(right, with: wrong)) != [])
    }
}
