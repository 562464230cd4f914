import Core
import Testing

@testable import Disclosures

@Suite struct LineTests {
    private func lines(of line: DisclosureLine) -> [[UInt8]] {
        var out: [UInt8] = []
        line.write(into: &out)
        #expect(out.last == 0x0A)
        return out.split(separator: 0x0A).map(Array.init)
    }

    private func read() -> DisclosureLine {
        var line = DisclosureLine(.read, principal: "consumer/chi-cuc-thue/quan-ly-thue")
        (line.time, line.node, line.id, line.index) = (1_797_988_502_123, "q1", 0x5F0C_6E1B_42A0_9D37, 4_711)
        (line.gateway, line.dataset, line.operation) = ("gateway/so-khcn/lgsp", "ho-kinh-doanh", "GET")
        (line.right, line.fields, line.signed) = (["thue-dia-ban"], ["owner"], ["endUser"])
        (line.purpose, line.caseNumber, line.endUser) = ("đối chiếu hồ sơ thuế", "HS-118", "h02.0173")
        (line.keys, line.persons) = (TextList(["2400001476", "2"]), TextList(["024888694543", nil]))
        return line
    }

    @Test func aLineHasTheMembersOfTheManual() {
        let expected = """
            {"time":"2026-12-23T01:15:02.123Z","node":"q1","event":"read","id":"5f0c6e1b42a09d37","index":4711,\
            "principal":"consumer/chi-cuc-thue/quan-ly-thue","gateway":"gateway/so-khcn/lgsp",\
            "dataset":"ho-kinh-doanh","operation":"GET","right":["thue-dia-ban"],"fields":["owner"],\
            "purpose":"đối chiếu hồ sơ thuế","case":"HS-118","endUser":"h02.0173","signed":["endUser"],\
            "keys":["2400001476","2"],"persons":["024888694543",null]}
            """
        #expect(lines(of: read()) == [Array(expected.utf8)])
        #expect(DisclosureLine(parsing: Array(expected.utf8)) == read())
    }

    @Test func aLineFeedOrABidiSignInAPurposeStaysInOneEscapedLine() {
        var line = read()
        line.purpose = "a\n{\"event\":\"read\"}\u{202E}b"
        let written = lines(of: line)
        #expect(written.count == 1)
        #expect(String(decoding: written[0], as: UTF8.self).contains(#"a\u000a{\"event\":\"read\"}\u202eb"#))
        #expect(DisclosureLine(parsing: written[0]) == line)
    }

    @Test func manyKeysGoIntoSeveralLinesWithTheirPersons() {
        var line = read()
        let keys: [String?] = (0..<4_096).map { String(repeating: "\"", count: $0 % 200) + "\($0)" }
        let persons: [String?] = (0..<4_096).map { $0 % 3 == 0 ? nil : "p\($0)" }
        (line.keys, line.persons) = (TextList(keys), TextList(persons))
        let written = lines(of: line)
        #expect(written.count > 10 && written.allSatisfy { $0.count < Limits.disclosureLineBytes })
        let parsed = written.compactMap { DisclosureLine(parsing: $0) }
        #expect(parsed.flatMap(\.keys.texts) == keys && parsed.flatMap(\.persons.texts) == persons)
        #expect(parsed.allSatisfy { $0.keys.count == $0.persons.count && $0.id == line.id })
    }

    @Test func anAgreementWithTheCodeOwnerIsNotTheOwner() {
        var line = read()
        line.right = [DisclosureLine.ownerRight, DisclosureLine.right(ofAgreement: "owner"), "x"]
        #expect(line.agreements == ["owner", "x"])
    }
}
