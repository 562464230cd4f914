import Testing

@testable import KhoClient

@Suite struct LiteralTests {
    private func fitted(_ given: any KhoValue, _ kind: ValueKind) -> Value {
        given.khoValue.fitted(to: FieldDefinition(id: FieldID(1), name: "a", kind: kind, scale: 2))
    }

    @Test func literalsAndVariablesAreValues() {
        let (name, missing) = ("Mai", String?.none)
        let fields: KhoFields = ["a": name, "b": 5, "c": 0.5, "d": true, "e": ["x"], "f": nil, "g": missing]
        let values = fields.sorted { $0.key < $1.key }.map { $0.value?.khoValue ?? .null }
        #expect(values == [.string("Mai"), .int64(5), .double(0.5), .bool(true), .list(["x"]), .null, .null])
    }

    @Test func aValueTakesTheFormOfItsField() {
        #expect(fitted(100, .double) == .double(100))
        #expect(fitted(100, .decimal) == .decimal(DecimalValue(unscaled: 10_000, scale: 2)))
        #expect(fitted(100.0, .decimal) == .decimal(DecimalValue(unscaled: 10_000, scale: 2)))
        #expect(fitted(-19.99, .decimal) == .decimal(DecimalValue(unscaled: -1_999, scale: 2)))
        #expect(fitted(DecimalValue(unscaled: 1_500, scale: 3), .decimal).text == "1.50")
        #expect(fitted("a\u{301}", .string) == .string("\u{E1}"))
        #expect(fitted(["a\u{301}"], .list) == .list(["\u{E1}"]))
    }

    @Test func aNumberIsNeverRounded() {
        let decimals: [any KhoValue] = [
            0.125, 1_234_567_890_123_456.78, Double.nan, Int.max, DecimalValue(unscaled: 1_001, scale: 3),
        ]
        for number in decimals { #expect(fitted(number, .decimal) == number.khoValue) }
        #expect(fitted(Int.max, .double) == .int64(.max))
    }

    @Test(arguments: [("", "''"), ("x' OR 'a", "'x'' OR ''a'"), ("'\u{301}", "'''\u{301}'")])
    func aQuotedTextStaysOneLiteral(_ text: String, _ quoted: String) {
        #expect(KhoClient.quote(text).utf8.elementsEqual(quoted.utf8))
    }
}
