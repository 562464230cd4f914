import Core
import Testing

@testable import Records

/// Retired codes, and conditions that count them as their successors.
@Suite struct CodeSuccessorsTests {
    private static let district: FieldID = FieldID(2)

    private static func successors(_ pairs: [(String, String)]) -> CodeSuccessors? {
        CodeSuccessors(pairs.map { CodeSuccessors.Pair($0, $1) })
    }

    /// 11 and 31 become 21, which becomes 22. 25 becomes 12.
    private func merger() throws -> CodeSuccessors {
        try #require(Self.successors([("31", "21"), ("11", "21"), ("21", "22"), ("25", "12")]))
    }

    private func counted(_ text: String) throws -> Condition {
        try Condition.parse(text) { ConditionTests.schema.field(named: $0) }.counting([(Self.district, try merger())])
    }

    private func truth(of condition: Condition, for code: Value, shown: FieldMask = .all) throws -> Truth {
        let bytes = RecordCodec.encode(
            key: [1], schemaVersion: 1, modifiedAt: LogIndex(1), time: .zero,
            fields: [(FieldID(1), code, .string), (Self.district, code, .string)])
        let view = try RecordView(bytes.span.bytes)
        return condition.evaluate(view, shown: shown)
    }

    @Test func aChainLeadsToItsEnd() throws {
        let codes = try merger()
        #expect(["11", "21", "22", "25", "99"].map(codes.current) == ["22", "22", "22", "12", "99"])
        #expect(codes.family(of: "31") == ["22", "11", "21", "31"] && codes.family(of: "99") == ["99"])
        var out = ByteWriter()
        codes.encode(into: &out)
        #expect(try out.bytes.reading { reader throws(DecodingError) in try CodeSuccessors(from: &reader) } == codes)
    }

    @Test func aCycleASplitAndALongChainAreRefused() {
        func chain(_ steps: Int) -> CodeSuccessors? { Self.successors((0..<steps).map { ("\($0)", "\($0 + 1)") }) }
        #expect(chain(Limits.successorSteps)?.current(of: "0") == "\(Limits.successorSteps)")
        #expect(chain(Limits.successorSteps + 1) == nil)
        for pairs in [[("a", "a")], [("a", "b"), ("b", "a")], [("a", "b"), ("a", "c")]] {
            #expect(Self.successors(pairs) == nil)
        }
    }

    @Test(arguments: [
        ("district = '22'", "11 21 22 31"), ("district = '11'", "11 21 22 31"), ("district <> '21'", "12 25 99"),
        ("district IN ('25', '12', '99')", "12 25 99"), ("district NOT IN ('12')", "11 21 22 31 99"),
        ("district < '2'", "12 25"), ("district >= '22'", "11 21 22 31 99"),
        ("district STARTS WITH '2'", "11 21 22 31"),
        ("NOT district STARTS WITH '1'", "11 21 22 31 99"), ("name = '22'", "22"),
    ])
    func aRetiredCodeCountsAsItsSuccessor(_ text: String, _ expected: String) throws {
        let condition = try counted(text)
        let found = try ["11", "12", "21", "22", "25", "31", "99"].filter {
            try truth(of: condition, for: .string($0)) == .true
        }
        #expect(found.joined(separator: " ") == expected)
        #expect(try truth(of: condition, for: .null) == .unknown)
        #expect(try truth(of: condition, for: .string("11"), shown: .none) == .unknown)
    }

    /// A load keeps the conditions of its grants, where each comparison has grown.
    @Test func theLargestConditionsCanBeReadAgain() throws {
        let test = Condition.Node.startsWith(Self.district, .literal(.string("2")))
        let wide = Condition.Node.or(Array(repeating: test, count: Limits.conditionNodes - 1))
        let deep = (1..<Limits.conditionTreeDepth).reduce(test) { node, _ in .not(node) }
        for plain in [Condition(wide), Condition(deep)] {
            #expect(try Condition(decoding: plain.encoded()) == plain)
            let grown = plain.counting([(Self.district, try merger())])
            #expect(try Condition(decoding: grown.encoded(), isSubstituted: true) == grown)
        }
    }
}
