import Core
import Testing

@testable import Records

/// `CONTAINS WORDS`, `BETWEEN` and the key, on one record.
@Suite struct WordFilterTests {
    private static let fields: [(name: String, kind: ValueKind, value: Value)] = [
        ("name", .string, .string("Nguyễn Văn An")), ("place", .string, .string("Xã Cư M’gar, Đắk Lắk")),
        ("age", .int64, .int64(30)), ("words", .string, .null), ("between", .int64, .int64(1)),
        ("contains", .string, .string("words")), ("open", .bool, .null), ("tags", .list, .null),
    ]
    private let schema: Schema = Schema(
        version: 1,
        fields: fields.enumerated().map { FieldDefinition(id: FieldID(UInt16($0 + 1)), name: $1.name, kind: $1.kind) })

    private func parse(_ filter: String) throws(ConditionError) -> Condition {
        try Condition.parse(filter: filter) {
            schema.field(named: $0) ?? KeyColumn.resolve($0, keyName: "code", beside: schema)
        }
    }

    private func evaluate(_ filter: String, shown: FieldMask = .all) throws -> (truth: Truth, foldedBytes: Int) {
        let key: [UInt8] = Array("24/HĐ-7".utf8)
        let bytes: [UInt8] = RecordCodec.encode(
            key: key, schemaVersion: 1, modifiedAt: LogIndex(1), time: .zero,
            fields: zip(schema.fields, Self.fields).map { ($0.id, $1.value, $1.kind) })
        var foldedBytes: Int = 0
        let truth: Truth = try parse(filter).evaluate(
            try RecordView(bytes.span.bytes), key: key.span.bytes, shown: shown, foldedBytes: &foldedBytes)
        return (truth, foldedBytes)
    }

    private static let holding: [String] = [
        "name CONTAINS WORDS 'nguyen an'", "name contains words ' AN, Nguyễn an'", "name NOT CONTAINS WORDS 'anh'",
        "name NOT CONTAINS WORDS 'a'", "name NOT CONTAINS WORDS 'guyen'", "name NOT CONTAINS WORDS 'an le'",
        "name CONTAINS WORDS 'va\u{306}n'", "place CONTAINS WORDS 'cu m''gar'", "fold(name) CONTAINS WORDS 'van'",
        "(name, place, code) CONTAINS WORDS 'hd dak an'", "(name, code) NOT CONTAINS WORDS 'dak an'",
        "((name) CONTAINS WORDS 'an')", "(words, name) CONTAINS WORDS 'an'", "age BETWEEN 30 AND 30 AND age > 1",
        "age NOT BETWEEN 31 AND 40", "age NOT BETWEEN 40 AND 20", "fold(name) BETWEEN 'NG' AND 'NH'",
        "code = '24/HĐ-7'", "code <> '24'", "code IN ('x', '24/HĐ-7')", "code LIKE '24/%'", "code IS NOT NULL",
        "code BETWEEN '24' AND '25'", "fold(code) = '24 hd 7'", "fold(code) NOT BETWEEN 'a' AND 'b'",
        "between BETWEEN 1 AND 2 AND contains CONTAINS WORDS 'words' AND words IS NULL",
    ]

    @Test(arguments: holding)
    func aFilterHoldsAndItsNegationDoesNot(_ filter: String) throws {
        #expect(try evaluate(filter).truth == .true)
        #expect(try evaluate("NOT (\(filter))").truth == .false)
        #expect(try parse(try parse(filter).text { schema.field($0)?.name ?? "code" }) == parse(filter))
    }

    @Test(arguments: holding)
    func anAgreementTakesNoneOfTheForms(_ filter: String) {
        #expect(throws: ConditionError.self) { try Condition.parse(filter) { schema.field(named: $0) } }
    }

    @Test func aNullOrWithheldValueIsUnknownAndIsNotFolded() throws {
        #expect(try evaluate("words NOT CONTAINS WORDS 'an'") == (.unknown, 0))
        #expect(try evaluate("(words, name) CONTAINS WORDS 'anh'") == (.unknown, 16))
        for word in ["an", "anh"] {
            #expect(try evaluate("name CONTAINS WORDS '\(word)'", shown: .none) == (.unknown, 0))
            #expect(try evaluate("(name, code) NOT CONTAINS WORDS '24 \(word)'", shown: .none) == (.unknown, 8))
        }
        #expect(try evaluate("age NOT BETWEEN 1 AND 2", shown: .none).truth == .unknown)
    }

    @Test func theSearchAgreesWithSplittingTheText() {
        var random: SeededRandom = SeededRandom(seed: 1)
        func text(_ length: Int) -> String {
            String((0..<length).compactMap { _ in "aÂb 陳-".randomElement(using: &random) })
        }
        var found: Int = 0
        for _ in 0..<2_000 {
            let (literal, searched): (String, String) = (text(4), text(24))
            guard let words = SearchWords(literal) else { continue }
            let isFound: Bool = Array(searched.utf8).withUnsafeBytes { words.missing(words.all, in: $0) == 0 }
            #expect(isFound == Set(SearchWords.split(literal)).isSubset(of: SearchWords.split(searched)))
            if isFound { found += 1 }
        }
        #expect(found > 100)
    }

    @Test(arguments: [
        ("name CONTAINS 'an'", 14, "WORDS"), ("name CONTAINS WORDS ' - '", 20, "1 to 16"),
        ("name CONTAINS WORDS an", 20, "quotation marks"), ("(name, age) CONTAINS WORDS '1'", 7, "only a string"),
        ("(name, nobody) CONTAINS WORDS 'a'", 7, "unknown field"), ("(name, place) = 'a'", 14, "CONTAINS WORDS"),
        ("(name,", 6, "name"), ("(name", 5, "comparison"), ("age BETWEEN 1 OR 2", 14, "AND"),
        ("open BETWEEN false AND true", 13, "no order"), ("tags BETWEEN 'a' AND 'b'", 13, "list"),
        ("code = 24", 7, "quotation marks"), ("key = '24'", 0, "unknown field"), ("age NOT 1", 8, "BETWEEN"),
    ])
    func aMistakeHasItsPositionAndReason(_ filter: String, _ position: Int, _ reason: String) {
        let error: ConditionError? = #expect(throws: ConditionError.self) { try parse(filter) }
        #expect(error?.position == position && error?.message.contains(reason) == true)
    }

    @Test func wordsColumnsAndKeysAreLimited() throws {
        func list(_ count: Int, _ item: (Int) -> String) -> String { (0..<count).map(item).joined(separator: ", ") }
        let filters: [(limit: Int, text: (Int) -> String)] = [
            (16, { "name CONTAINS WORDS '\(list($0) { "w\($0)" })'" }),
            (16, { "code CONTAINS WORDS 'x' OR (name, \(list($0 - 1) { _ in "code" })) CONTAINS WORDS 'x'" }),
            (256, { "code = 'x' OR code IN (\(list($0 - 1) { "'\($0)'" }))" }),
        ]
        for (limit, text) in filters {
            #expect(try evaluate(text(limit)).truth == .false)
            let error: ConditionError? = #expect(throws: ConditionError.self) { try parse(text(limit + 1)) }
            #expect(error?.message.contains(" \(limit) ") == true)
        }
    }

    @Test(arguments: ["mã trường", "a-b", "1st", "Not"])
    func aKeyWhoseNameCannotBeSpeltIsKey(_ keyName: String) {
        let taken: Schema = Schema(version: 1, fields: [FieldDefinition(id: FieldID(1), name: "key", kind: .string)])
        #expect(KeyColumn.resolve("key", keyName: keyName, beside: schema)?.id == KeyColumn.id)
        #expect(KeyColumn.resolve("key", keyName: keyName, beside: taken) == nil)
        #expect(KeyColumn.resolve("KEY", keyName: keyName, beside: taken)?.id == KeyColumn.id)
    }
}
