import Core
import Records
import Testing

@testable import StewardPages

/// What is typed, before a node sees it.
@Suite struct FormInputTests {
    @Test(arguments: [
        ("31/12/2027", "2027-12-31"), ("1/2/2027", "2027-02-01"), ("01.02.2027", "2027-02-01"),
        ("2027-02-01", "2027-02-01"),
        ("29/2/2027", ""), ("12/31/2027", ""), ("31/12/27", ""), ("+1/2/2027", ""), ("1/2/2027/", ""),
    ])
    func aDayComesBeforeItsMonth(_ typed: String, _ meant: String) {
        #expect((Typed.day(typed).map { CalendarDate(day: $0.rawValue).text } ?? "") == meant)
    }

    /// For a whole number, and for two and three decimal places.
    @Test(arguments: [
        ("1250", ["1250", "1250.00", "1250.000"]), ("1.250", ["1250", "1250.00", ""]),
        ("1,250", ["1250", "1250.00", ""]),
        ("-1.250.000", ["-1250000", "-1250000.00", "-1250000.000"]), ("1,25", ["", "1.25", "1.250"]),
        ("0.125", ["", "", "0.125"]), ("1,2340", ["", "", "1.234"]), ("1.250,000", ["", "", ""]),
        ("1e3", ["", "", ""]),
    ])
    func aNumberHasOneMeaningOrNone(_ typed: String, _ meant: [String]) {
        let fields: [FieldDefinition] = [UInt8(0), 2, 3].map {
            FieldDefinition(id: FieldID(1), name: "f", kind: $0 == 0 ? .int64 : .decimal, scale: $0)
        }
        #expect(fields.map { Typed.number(typed, for: $0)?.text ?? "" } == meant)
    }

    @Test func aRangeOfTimesCoversWholeDaysInVietnam() {
        let field = FieldDefinition(id: FieldID(1), name: "f", kind: .timestamp)
        let nodes: [Condition.Node] = Criterion.offered(for: field).compactMap { $0.node(["2/1/2027"], of: field) }
        let text: String = Condition(.and(nodes)).text { _ in "f" }
        #expect(text == "(f >= '2027-01-01T17:00:00Z' AND f <= '2027-01-02T16:59:59.999Z')")
    }

    @Test func aValueIsComposedAndOnOneLine() throws {
        let data: FormData = try #require(FormData(body: Array("a=+Thue%CC%82%CC%81%0D%0Ax+&b=1&b=2".utf8)))
        #expect(Array(data["a"].utf8) == Array("Thuế x".utf8) && data[all: "b"] == ["1", "2"])
    }

    @Test(arguments: [("a=%FF", 1, false), ("a=%2", 1, false), ("a&", 4_096, true), ("a&", 4_097, false)])
    func aBodyIsWellFormedAndLimited(_ part: String, _ count: Int, _ isTaken: Bool) {
        #expect((FormData(body: Array(String(repeating: part, count: count).utf8)) != nil) == isTaken)
    }
}
