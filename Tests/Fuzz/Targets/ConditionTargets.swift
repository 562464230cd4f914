import Core
@testable import Records

/// Row conditions and filters, as text and as bytes.
let conditionTargets = [
    FuzzTarget(
        name: "condition-text",
        run: { bytes in
            guard let text = String(validating: bytes, as: UTF8.self), let condition = try? parse(text) else { return }
            try expectStable("Condition", condition.encoded(), decode: { try Condition(decoding: $0) }, encode: { $0.encoded() })
            guard let decoded = try? Condition(decoding: condition.encoded()) else { throw FuzzFinding(what: "what was parsed does not decode") }
            // As text again it means the same, except that a text has no word for every condition.
            let written = decoded.text { names[$0] ?? "f1" }
            if let again = try? parse(written), again.encoded() != condition.encoded() { throw FuzzFinding(what: "\(written) means something else") }
        },
        seeds: {
            [
                "a = 'x'", "b >= 12 AND NOT (a IN ('x', 'y''z') OR c = 1.50)", "a LIKE 'x%' OR a STARTS WITH $principal.district", "d IS NOT NULL",
                "d <= '2026-01-01' and e = TRUE", "((((a <> 'Bắc Giang'))))",
            ].map { Array($0.utf8) }
        }),
    FuzzTarget(
        name: "filter-text", run: { try checkFilter($0) },
        seeds: {
            [
                "a CONTAINS WORDS 'Nguyễn an'",
                "(a, key) NOT CONTAINS WORDS 'M’gar 24' OR b NOT BETWEEN 1 AND 5",
                "key IN ('x', 'y') AND fold(key) BETWEEN 'A' AND 'z'",
                "f > '2026-12-31T15:00:00+07:00' OR key LIKE 'f%'",
            ].map { Array($0.utf8) }
        }),
    FuzzTarget(
        name: "words", run: checkWords,
        seeds: { ["an NGUYEN\nNguyễn Văn An", "an anh\nanh, Ân-a", "m’gar 2\nCư M'gar 24"].map { Array($0.utf8) } }),
    FuzzTarget(
        name: "filter-template", run: checkTemplate,
        seeds: {
            [
                "a = 'x'\na = 'y''z'", "fold(a)='x' AND b=1\nfold(a)='Đà' AND b=-20",
                "(e = TRUE AND g = 1) AND d = '2026-01-01'\n(e = false AND g = 1e3) AND d = '2026-02-28'",
            ].map { Array($0.utf8) }
        }),
    FuzzTarget(
        name: "condition-codec",
        run: { try expectStable("Condition", $0, decode: { try Condition(decoding: $0) }, encode: { $0.encoded() }) },
        seeds: {
            try ["a = 'x'", "b >= 12 AND NOT (a IN ('x', 'y') OR c = 1.50)", "a STARTS WITH $principal.district OR d IS NULL"].map { try parse($0).encoded() }
        }),
]

private let fields = [
    FieldDefinition(id: FieldID(1), name: "a", kind: .string), FieldDefinition(id: FieldID(2), name: "b", kind: .int64),
    FieldDefinition(id: FieldID(3), name: "c", kind: .decimal, scale: 2), FieldDefinition(id: FieldID(4), name: "d", kind: .date),
    FieldDefinition(id: FieldID(5), name: "e", kind: .bool), FieldDefinition(id: FieldID(6), name: "f", kind: .timestamp),
    FieldDefinition(id: FieldID(7), name: "g", kind: .double), FieldDefinition(id: FieldID(8), name: "h", kind: .bytes),
]
private let names = [FieldID: String](uniqueKeysWithValues: fields.map { ($0.id, $0.name) })

private func column(_ name: String) -> FieldDefinition? {
    let schema: Schema = Schema(version: 1, fields: fields)
    return schema.field(named: name) ?? KeyColumn.resolve(name, keyName: "key", beside: schema)
}

/// Evaluates the text as a filter on a record that has this text as its key and its field `a`, and looks for its words.
private func checkFilter(_ bytes: [UInt8]) throws {
    guard let text = String(validating: bytes, as: UTF8.self), TextRules.isNFC(text) else { return }
    let record: [UInt8] = RecordCodec.encode(
        key: [65], schemaVersion: 1, modifiedAt: LogIndex(1), time: .zero, fields: [(FieldID(1), .string(text), .string)])
    func truth(_ text: String) throws -> Truth? {
        guard let filter = try? Condition.parse(filter: text, resolve: column) else { return nil }
        var foldedBytes: Int = 0
        return filter.evaluate(try RecordView(record.span.bytes), key: bytes.span.bytes, shown: .all, foldedBytes: &foldedBytes)
    }
    let unquoted: String = String(decoding: bytes.map { $0 == UInt8(ascii: "'") ? 0x20 : $0 }, as: UTF8.self)
    if try truth("a CONTAINS WORDS '\(unquoted)'") == .false { throw FuzzFinding(what: "a text lacks its own words") }
    guard try truth(text) != nil else { return }
    let respelt: String = try Condition.respelt(filter: text, resolve: column)
    guard try Condition.parse(filter: respelt, resolve: column) == Condition.parse(filter: text, resolve: column) else {
        throw FuzzFinding(what: "\(respelt) means something else")
    }
}

/// The search in one pass agrees with splitting both texts into their words.
private func checkWords(_ bytes: [UInt8]) throws {
    guard let (literal, text) = twoTexts(bytes), let words = SearchWords(literal) else { return }
    let present: Set<[UInt8]> = Set(SearchWords.split(text).map { Array($0.utf8) })
    let missing: SearchWords.Subset = Array(text.utf8).withUnsafeBytes { words.missing(words.all, in: $0) }
    for (bit, word) in SearchWords.split(literal).enumerated() {
        let isFound: Bool = missing >> bit & 1 == 0
        guard isFound == present.contains(Array(word.utf8)) else { throw FuzzFinding(what: "\(word): found is \(isFound)") }
    }
}

/// What the first filter's template reads in a filter is what the parser reads in it.
private func checkTemplate(_ bytes: [UInt8]) throws {
    func terms(_ node: Condition.Node) -> [Condition.Node] {
        if case .and(let nodes) = node { nodes.flatMap(terms) } else { [node] }
    }
    guard let (first, second) = twoTexts(bytes), let filter = try? Condition.parse(filter: first, resolve: column),
        let template = FilterTemplate(first, parsed: filter, schema: Schema(version: 1, fields: fields))
    else { return }
    for text in [first, second] {
        guard let bound = template.filter(in: text) else { continue }
        let parsed: Condition = try Condition.parse(filter: text, resolve: column)
        guard terms(bound.root) == terms(parsed.root) else {
            throw FuzzFinding(what: "a template reads another filter than the parser")
        }
    }
}

private func parse(_ text: String) throws(ConditionError) -> Condition {
    try Condition.parse(text) { name in fields.first { $0.name.utf8.elementsEqual(name.utf8) } }
}
