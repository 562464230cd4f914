import Console
import Core
import Records
import Testing
import Wire

@Suite struct FaultSearchTests {
    private let list = DatasetID(9)
    private var rules: [FaultSearch.Rule] {
        [
            .init(field: FieldID(1), whenEmpty: .required, list: nil),
            .init(field: FieldID(2), whenEmpty: nil, list: list),
        ]
    }

    private func row(_ key: String, name: Value? = .string("x"), code: Value) -> ScanBatch.Row {
        var fields = [(FieldID(2), code, ValueKind.string)]
        if let name { fields.append((FieldID(1), name, .string)) }
        let key = Array(key.utf8)
        return ScanBatch.Row(
            key: key,
            record: RecordCodec.encode(key: key, schemaVersion: 1, modifiedAt: LogIndex(1), time: .zero, fields: fields)
        )
    }

    /// The number of codes that were looked up.
    private func feed(_ rows: [ScanBatch.Row], to search: inout FaultSearch, codes: [String]) throws -> Int {
        let unknown = try search.unknownCodes(in: rows)[list] ?? []
        for key in unknown { search.learn(key, isIn: list, codes.contains { $0.utf8.elementsEqual(key) }) }
        try search.add(rows)
        return unknown.count
    }

    @Test func faultsAreFoundAndWhatIsWithheldIsNone() throws {
        let rows = [
            row("good", code: .string("ă")), row("absent", name: nil, code: .null),
            row("both", name: .null, code: .string("b")), row("hidden", name: .withheld, code: .withheld),
            row("spelled", code: .string("a\u{306}")), row("blank", code: .string("")),
            row("long", code: .string(String(repeating: "a", count: Limits.recordKeyBytes + 1))),
        ]
        var search = FaultSearch(rules: rules)
        let lookups = try [feed(rows, to: &search, codes: ["ă"]), feed([rows[0]], to: &search, codes: ["ă"])]
        #expect(lookups == [3, 0] && search.records == 8)
        let found = search.faults.map { "\(String(decoding: $0.key, as: UTF8.self)) \($0.kind)" }
        let codes = ["both", "spelled", "blank", "long"].map { $0 + " notInList" }
        #expect(found == ["absent required", "both required"] + codes)
    }

    @Test func aValueThatContradictsItsKeyIsAFault() throws {
        var search = FaultSearch(rules: [], keyRule: KeyRule(fields: [FieldID(1), FieldID(2)]))
        try search.add([
            row("x~1", code: .string("1")), row("x~2", code: .string("3")), row("x~4", code: .withheld),
            row("x-5", name: .null, code: .string("5")),
        ])
        let found = search.faults.map { "\(String(decoding: $0.key, as: UTF8.self)) \($0.field.rawValue) \($0.kind)" }
        #expect(found == ["x~2 2 notInKey", "x-5 2 notInKey"])
    }

    @Test func faultsBeyondTheLimitAreCountedAndNotKept() throws {
        var search = FaultSearch(rules: [rules[0]])
        try search.add(Array(repeating: row("k", name: nil, code: .null), count: Limits.listedFaults - 1))
        for _ in 0..<2 { try search.add(Array(repeating: row("k", name: nil, code: .null), count: 2)) }
        #expect(search.faults.count == Limits.listedFaults && search.faultCount == Limits.listedFaults + 3)
    }

    @Test func tooManyCodesAreForgottenAndLookedUpAgain() throws {
        var search = FaultSearch(rules: rules)
        for number in 1...Limits.rememberedCodes { search.learn(Array("\(number)".utf8), isIn: list, true) }
        let rows = [row("k", code: .string("1")), row("l", code: .string("new"))]
        let lookups = try (0..<2).map { _ in try feed(rows, to: &search, codes: ["1", "new"]) }
        #expect(lookups == [1, 2] && search.faultCount == 0)
    }
}
