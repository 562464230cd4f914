import HTTPGateway
import Records

/// The values of a text field that differ only in capitals, in blanks, or in the place of a tone mark: Hòa and Hoà.
struct Spellings: Equatable, Sendable {
    /// Each vowel without a tone, and with the five tones.
    private static let vowels: [Character: (plain: Character, tone: Int)] =
        "aàáảãạ ăằắẳẵặ âầấẩẫậ eèéẻẽẹ êềếểễệ iìíỉĩị oòóỏõọ ôồốổỗộ ơờớởỡợ uùúủũụ ưừứửữự yỳýỷỹỵ"
        .split(separator: " ").reduce(into: [:]) { table, row in
            for (tone, vowel) in row.enumerated() { table[vowel] = (row[row.startIndex], tone) }
        }

    var texts: [String]
    /// The records with any of them.
    var records: UInt64 = 0

    /// The texts as the value of one tick.
    var answer: String { texts.map(PercentEncoding.encoded).joined(separator: " ") }

    static func texts(of answer: String) -> [String] {
        answer.split(separator: " ").compactMap { PercentEncoding.decoded(String($0)) }
    }

    /// What all spellings have in common: small letters without blanks, with each tone after its run of vowels.
    static func key(_ text: String) -> String {
        var key = ""
        var tones = ""
        for character in text.lowercased() {
            if let vowel = vowels[character] {
                key.append(vowel.plain)
                if vowel.tone > 0 { tones += "\t\(vowel.tone)" }
            } else {
                key += tones + (character.isWhitespace ? "" : String(character))
                tones = ""
            }
        }
        return key + tones
    }
}

extension OwnRecords {
    /// The values of a field by the alphabet. None if it is personal, has a code list, or has too many to offer.
    func spellings(of field: FieldDefinition) async -> [Spellings] {
        guard field.kind == .string, field.codeList == nil, field.sensitivity < .personal,
            let tally = await counts([""], by: field.name)[0], tally.token.isEmpty,
            tally.groups.count <= Self.offeredCodes
        else { return [] }
        var found: [String: Spellings] = [:]
        for group in tally.groups {
            guard case .string(let text) = group.value, !text.isEmpty else { continue }
            let key = Spellings.key(text)
            found[key, default: Spellings(texts: [])].texts.append(text)
            found[key]?.records += UInt64(group.records)
        }
        return Alphabet.sorted(Array(found.values)) { $0.texts[0].split(separator: " ").joined(separator: " ") }
    }

    /// The stored spellings of a condition's values that it does not name, each with its field's title.
    func spellings(missedBy text: String?) async -> [(field: String, spelling: String)] {
        guard let root = text.flatMap(condition)?.root else { return [] }
        var parts = [root]
        if case .and(let nodes) = root { parts = nodes }
        var missed: [(field: String, spelling: String)] = []
        for case (.among, let id, let operands)? in parts.map(ConditionWords.parts) {
            guard let field = schema.field(id) else { continue }
            var named: Set<String> = []
            for case .literal(.string(let value)) in operands { named.insert(value) }
            let keys = Set(named.map(Spellings.key))
            for other in await spellings(of: field).flatMap(\.texts)
            where !named.contains(other) && keys.contains(Spellings.key(other)) {
                missed.append((field.label, other))
            }
        }
        return missed
    }
}
