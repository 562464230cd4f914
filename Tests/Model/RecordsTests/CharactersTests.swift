import Core
import Records
import Testing

/// Replicas whose runtimes have different tables of Unicode must agree on which text is taken.
@Suite struct CharactersTests {
    @Test(arguments: [
        ("Nguyễn Văn Ứng", true), ("日本", true), ("\u{1FAE8}", true), ("\u{E000}", true),
        // Unicode 15.1, 16 and 17, and code points that are not assigned.
        ("\u{2FFC}", false), ("\u{1FAE9}", false), ("\u{105C0}", false), ("x\u{1E6C0}", false), ("\u{378}", false),
        ("日\u{E01F0}", false),
    ])
    func textHasNoCharacterThatSomeRuntimeDoesNotKnow(_ text: String, _ isKnown: Bool) throws {
        #expect(TextRules.isStorable(text, at: .completedDocuments) == isKnown)
        let bytes = Array(text.utf8)
        let areStorable = TextRules.isStorable(bytes.span.bytes, at: .completedDocuments)
        #expect(areStorable == isKnown)
        #expect(TextRules.isStorable(text, at: .first) == TextRules.isNFC(text), "as release 0.1.0")
        let fields = [
            FieldDefinition(id: FieldID(1), name: "text", kind: .string),
            FieldDefinition(id: FieldID(2), name: "texts", kind: .list),
        ]
        let schema = Schema(version: 1, fields: fields)
        for (field, value) in [(FieldID(1), Value.string(text)), (FieldID(2), .list(["a", text]))] {
            let expected = isKnown ? nil : SchemaViolation(field: field, rule: .notNFC)
            #expect(
                broken { () throws(SchemaViolation) in
                    try schema.check([(field, value)], complete: false)
                } == expected)
        }
    }

    private func broken(_ body: () throws(SchemaViolation) -> Void) -> SchemaViolation? {
        do throws(SchemaViolation) {
            try body()
            return nil
        } catch { return error }
    }

    @Test func decomposedTextIsRefusedAtEveryLevel() {
        for level in [Level.first, .completedDocuments] {
            #expect(!TextRules.isStorable("e\u{301}", at: level) && TextRules.isStorable("é", at: level))
        }
    }
}
