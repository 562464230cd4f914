import Core
import Testing

@testable import Records

@Suite struct FoldTests {
    private static let schema = Schema(
        version: 1,
        fields: [
            FieldDefinition(id: FieldID(1), name: "owner", kind: .string),
            FieldDefinition(id: FieldID(2), name: "age", kind: .int64),
            FieldDefinition(id: FieldID(3), name: "fold", kind: .string),
        ])

    /// Stored indexes hold folded texts, so this number never changes. FNV-1a of each character between two letters.
    @Test func folding1HasAFixedDigest() {
        var digest: UInt64 = 0xCBF2_9CE4_8422_2325
        for scalar in (Array(0..<0x2100) + [0xFFFD, 0x1F600]).compactMap({ Unicode.Scalar(UInt32($0)) }) {
            for byte in Fold.text("x\(scalar)y", by: .one).utf8 { digest = (digest ^ UInt64(byte)) &* 0x100_0000_01B3 }
        }
        #expect(digest == 0xB2FA_6F58_D64C_B034)
    }

    @Test(arguments: [
        ("Nguyễn Văn Đức", "nguyen van duc"), ("ÐẶNG  thị-Ơn.", "dang thi on"), ("e\u{323}\u{302}", "e"), (" ,; ", ""),
        ("Иван 陳", "Иван 陳"), ("a\u{0}b", "a\u{0}b"), ("", ""),
    ])
    func aTextLosesCapitalsMarksAndPunctuation(_ text: String, _ folded: String) {
        for folding in Folding.allCases { #expect(Fold.text(text, by: folding).utf8.elementsEqual(folded.utf8)) }
    }

    /// The digest was computed from Python's `unicodedata` 14.0.0, by the table in docs/internals/protocol.md.
    @Test func folding2HasAFixedDigestAlsoAfterFolding1() {
        var text: String = ""
        for value in [0..<0x20000, 0xE0000..<0xE0200].joined() {
            if let scalar = Unicode.Scalar(value) { text += "x\(scalar)" }
        }
        for given in [text, Fold.text(text, by: .one)] {
            let digest: UInt64 = Fold.text(given).utf8.reduce(0xCBF2_9CE4_8422_2325) {
                ($0 ^ UInt64($1)) &* 0x100_0000_01B3
            }
            #expect(digest == 0x5E20_6AB2_EAD6_A735)
        }
    }

    @Test(arguments: [
        ("Cư M’gar", "cu m gar"), ("H\u{2BC}Hoa", "h hoa"), ("Bà Rịa – Vũng Tàu", "ba ria vung tau"), ("ða", "da"),
        ("“Sen\u{3000}Vàng”…", "sen vang"), ("\u{FEFF}Tân\u{200B} Y\u{AD}ên", "tan yen"), ("❤️Hoa😀5₫", "hoa 5"),
    ])
    func onlyFolding2DropsTypographicAndInvisibleCharacters(_ text: String, _ folded: String) {
        #expect(Fold.text(text) == folded)
        #expect(Fold.text(text, by: .one) != folded)
    }

    /// A key need not be UTF-8.
    @Test(arguments: [[0x80], [0xC3], [0xE1, 0xBB], [0xED, 0xA0, 0x80], [0xFF, 0xFF, 0xFF, 0xFF]] as [[UInt8]])
    func anyBytesFoldToText(_ tail: [UInt8]) {
        var out: [UInt8] = []
        ([0x41] + tail).withUnsafeBytes { Fold.append($0, to: &out) }
        #expect(String(validating: out, as: UTF8.self)?.first == "a")
    }

    private func truth(_ filter: String, of owner: Value, shown: FieldMask = .all) throws -> Truth {
        let bytes = RecordCodec.encode(
            key: [1], schemaVersion: 1, modifiedAt: LogIndex(1), time: .zero, fields: [(FieldID(1), owner, .string)])
        let condition = try Condition.parse(filter: filter) { Self.schema.field(named: $0) }
        return condition.evaluate(try RecordView(bytes.span.bytes), shown: shown)
    }

    @Test(arguments: [
        ("fold(owner) = 'LE VAN AN'", true), ("fold(owner) = 'le van a'", false), ("fold(owner) = 'le van anh'", false),
        ("FOLD ( owner ) STARTS WITH 'Lê văn'", true), ("fold(owner) LIKE 'le van an%'", true),
        ("fold(owner) STARTS WITH 'le van anh'", false), ("fold(owner) STARTS WITH ''", true),
        ("fold(owner) NOT LIKE 'le%'", false), ("fold(owner) IN ('x', 'Le Van An')", true),
        ("fold(owner) NOT IN ('x')", true), ("fold(owner) > 'le van'", true), ("fold(owner) < 'le van ana'", true),
        ("fold(owner) >= 'le w'", false), ("fold(owner) IS NOT NULL", true), ("owner = 'le van an'", false),
    ])
    func aFilterFoldsFieldAndLiteral(_ filter: String, _ holds: Bool) throws {
        #expect(try truth(filter, of: .string("Lê Văn Ân")) == Truth(holds))
        #expect(try truth(filter, of: .string("Lê Văn Ân"), shown: .none) == .unknown)
    }

    @Test func nullIsUnknownAlsoUnderNot() throws {
        #expect(try truth("NOT fold(owner) = 'a'", of: .null) == .unknown)
        #expect(try truth("fold(owner) IS NULL", of: .null) == .true)
    }

    @Test func aFieldMayBeCalledFold() throws {
        #expect(try truth("fold IS NULL AND fold(fold) IS NULL", of: .null) == .true)
    }

    @Test(arguments: [
        "fold(age) = 1", "fold(nobody) = 'a'", "fold(owner = 'a'", "fold(", "fold", "fold() = 'a'",
        "fold(fold(owner)) = 'a'",
    ])
    func aBadFoldIsRefused(_ filter: String) {
        #expect(throws: ConditionError.self) { try truth(filter, of: .null) }
    }

    @Test func anAgreementsConditionCannotFold() {
        #expect(throws: ConditionError.self) {
            try Condition.parse("fold(owner) = 'a'") { Self.schema.field(named: $0) }
        }
    }
}
