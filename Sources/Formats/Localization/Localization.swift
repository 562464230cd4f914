import Glibc

/// Puts what people read into their language. A sentence without a translation stays English as a whole.
package struct Localization: Sendable {
    package let language: Language
    /// A file to which sentences without a translation are appended, for tests; nil for none.
    private let untranslated: String?
    /// Whether the times in sentences are shown as `local` shows them. Not for sentences that go into JSON.
    private let showsLocalTimes: Bool

    /// Whether tables spell out objects, times and sizes in English too. Off for a pipe, where a program may read them.
    package var spellsOut: Bool = false

    /// The words for truth values and hidden values. They are translated once, since a table may have a million rows.
    package let yes, no, withheld, masked: String

    package init(_ language: Language, untranslated: String? = nil, showsLocalTimes: Bool = false) {
        self.language = language
        self.untranslated = untranslated
        self.showsLocalTimes = showsLocalTimes
        func word(_ text: String) -> String {
            language == .english ? text : Vietnamese.words.translation(of: text) ?? text
        }
        (yes, no, withheld, masked) = (word("yes"), word("no"), word("‹withheld›"), word("‹masked›"))
    }

    /// The localization of this process, for its terminal.
    package static let current = Localization(
        Language(variable: variable), untranslated: variable("KHO_UNTRANSLATED"), showsLocalTimes: true)

    private static func variable(_ name: String) -> String? { getenv(name).map { String(cString: $0) } }

    private var isOn: Bool { language != .english || untranslated != nil }

    /// The message, with its values untranslated.
    package func text(_ message: Message) -> String {
        isOn ? shown(message.description, Vietnamese.sentences.translation(of: message)) : zoned(message.description)
    }

    /// Translates a finished sentence, by patterns. Prefer `text(_:)` wherever the sentence holds a user's text.
    package func sentence(_ text: String) -> String {
        isOn ? shown(text, Vietnamese.sentences.translation(of: text)) : zoned(text)
    }

    /// A word that stands alone, as the heading of a column or a state in it; or a cell of findings.
    package func word(_ text: String) -> String {
        guard isOn else { return zoned(text) }
        let whole = Vietnamese.cell(text)
        let findings = text.split(separator: "; ", omittingEmptySubsequences: false)
        guard whole == nil, findings.count > 1 else { return shown(text, whole) }
        // One finding of a newer node must not keep the others English.
        return findings.map { sentence(String($0)) }.joined(separator: "; ")
    }

    /// A quantity, given as `1234`, `1,234` or `0.8`. Not for numbers that name something or are typed back.
    package func number(_ text: String) -> String { language == .english ? text : Notation.number(text) ?? text }

    /// The number with a comma after every three digits, as code writes it in every language.
    package static func grouped(_ number: some BinaryInteger) -> String {
        var digits = String(number.magnitude)
        var index = digits.count - 3
        while index > 0 {
            digits.insert(",", at: digits.index(digits.startIndex, offsetBy: index))
            index -= 3
        }
        return (number < 0 ? "-" : "") + digits
    }

    /// A time, size, rate or duration, as `2026-12-31T08:00:00Z`, `2.1 GiB`, `1,500/s` or `2h 03m`. Other texts stay.
    package func measure(_ text: String) -> String {
        if let time = Notation.timeWithOffset(text, in: language) { return time }
        return language == .english ? text : Notation.measure(text) ?? text
    }

    /// A time such as `2026-12-31T08:00:00Z` as the clocks in Vietnam show it, with its offset. Other texts stay.
    package func local(_ time: String) -> String { Notation.timeWithOffset(time, in: language) ?? time }

    /// The time at which a term begins. A term of whole days is given by its first day.
    package func start(ofTerm time: String) -> String {
        Notation.lastDay(time) == nil ? local(time) : String(local(time).prefix { $0 != " " && $0 != "T" })
    }

    /// The time at which a term ends. A term of whole days is given by its last day.
    package func end(ofTerm time: String) -> String {
        guard let day = Notation.lastDay(time) else { return local(time) }
        return language == .english ? String(time.prefix { $0 != "T" }) : day
    }

    /// Whether the answer to a question is yes. `c` is so in Vietnamese only: in English it may mean "cancel".
    package func isYes(_ answer: String) -> Bool {
        let words = answer.lowercased().split(whereSeparator: \.isWhitespace)
        // Strings are equal whether their accents are composed or not.
        return words.count == 1
            && (["y", "yes", "có"] + (language == .english ? [] : ["c", "co", "vâng"])).contains(words[0])
    }

    /// Each line as a sentence, with the blanks around it. A line with a mark below it, as `^`, is quoted, and stays.
    package func lines(_ text: String) -> String {
        guard isOn else { return zoned(text) }
        // By bytes: to Swift CR LF is one character.
        let lines = text.utf8.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
        return lines.indices.map { index in
            let line = lines[index]
            let isQuoted = index + 1 < lines.count && lines[index + 1].trimmed.elementsEqual("^".utf8)
            let inner = line.trimmed
            guard !isQuoted, !inner.isEmpty else { return String(Substring(line)) }
            return String(Substring(line[..<inner.startIndex])) + sentence(String(Substring(inner)))
                + String(Substring(line[inner.endIndex...]))
        }.joined(separator: "\n")
    }

    private func shown(_ text: String, _ translation: String?) -> String {
        guard let translation else {
            if let untranslated, text.hasLetters { Self.append(text, to: untranslated) }
            return zoned(text)
        }
        return zoned(text, translation: language == .vietnamese ? translation : nil)
    }

    /// The translation, or else the English text, with its times as this localization shows them.
    package func zoned(_ english: String, translation: String? = nil) -> String {
        let text = translation ?? english
        return showsLocalTimes ? SentenceTimes(in: english).rewritten(in: text, language) : text
    }

    private static func append(_ text: String, to path: String) {
        let file = open(path, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0o644)
        guard file >= 0 else { return }
        defer { close(file) }
        let line = Array((text + "\n").utf8)
        _ = line.withUnsafeBytes { Glibc.write(file, $0.baseAddress, $0.count) }
    }
}

extension Substring.UTF8View {
    /// The bytes without the spaces around it.
    fileprivate var trimmed: Self {
        guard let first = firstIndex(where: { $0 != UInt8(ascii: " ") }),
            let last = lastIndex(where: { $0 != UInt8(ascii: " ") })
        else { return self[endIndex...] }
        return self[first...last]
    }
}
