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

    @Test func aWithdrawnLineDoesNotCount() {
        #expect(violations(Self.line + #"{"event":"dropped","id":"00000000000000a1"}"#) != [])
        #expect(violations(Self.line + #"{"event":"dropped","id":"00000000000000a2"}"#) == [])
    }

    @Test(arguments: [
        ("a1", "a2"), ("doc/thue", "doc/xa"), ("MULTIGET", "GET"), ("thue-cong-dan", "owner"), ("holder", "health"),
        (#"keys":["024000001001"#, #"keys":["024000001002"#), (#"sons":["024000001001"#, #"sons":["024000001002"#),
        ("1777", "1778"), ("1777\"]}\n", "1777\"]}\n{\"time\":"),
    ])
    func aChangedLineIsNoticed(right: String, wrong: String) {
        #expect(violations(Self.line.replacing(right, with: wrong)) != [])
    }

    @Test(arguments: [("a1", "a1"), ("asked", "read"), ("holder 1", "holder 0"), ("prefix", "to")])
    func aScanByAPersonalFieldNeedsItsAskedLine(right: String, wrong: String) {
        let start = #""id":"a1","principal":"consumer/co-quan-doc/thue","dataset":"ho-kinh-doanh","operation":"SCAN""#
        let text = """
            {"event":"asked",\(start),"selection":{"prefix":"h100","filter":"\(PersonalRead.personalFilter)"}}
            {"event":"read",\(start),"right":["thue-ho-kinh-doanh"],"fields":["holder"],"keys":["h1001"],\
            "persons":["024000001001"]}
            """
        var read = PersonalRead(way: "java", caller: "thue", dataset: "ho-kinh-doanh", operation: .scan)
        (read.prefix, read.filter) = ("h100", PersonalRead.personalFilter)
        read.records = [.init(key: "h1001", fields: [], id: 0xA1)]
        var check = DisclosureCheck()
        check.add(Array(text.replacing(right, with: wrong).utf8), of: "n1")
        #expect(check.violations(read).count == (right == wrong ? 0 : 1))
    }
}
