import Access
import Catalogue
import Console
import Core
import JSON
import KhoClient
import Localization

/// The cells of `kho audit` in the reader's language.
///
/// An audit file joins Kho's English words and users' codes into one text (docs/internals/disk-format.md). The text is
/// taken apart here, so that a code is never read as a word. What has no known form stays as it is.
package enum AuditWording {
    /// The command, if it has a word that is not typed: `node backup (sent)`.
    package static let stepOfBackup: @Sendable (_ row: Document) -> String? = { row in
        row["command"]?.string.flatMap { $0.hasPrefix("node backup (") ? $0 : nil }
    }

    /// `KIND CODE` or `6 objects` in the catalogue. Any other target is a name.
    package static let target: @Sendable (_ row: Document, Localization) -> String = { row, localization in
        let text = row["target"]?.string ?? ""
        let method = row["method"]?.string ?? ""
        guard method.hasPrefix("catalogue.") || StewardMethod(rawValue: method) != nil else { return text }
        let parts = words(of: text, atMost: 2)
        if parts.count == 2, Int(parts[0]) != nil, parts[1] == "objects" { return localization.sentence(text) }
        guard let kind = parts.first, ObjectKind(name: kind) != nil else { return text }
        return ([localization.word(kind)] + parts.dropFirst()).joined(separator: " ")
    }

    /// The differences and the terms, in one cell.
    package static let changes: @Sendable (_ row: Document, Localization) -> String = { row, localization in
        (differences(of: row, localization) + terms(of: row)).joined(separator: "; ")
    }

    /// The lines below an act on a terminal: its target, unless the others name it, the differences and the terms.
    package static let details: @Sendable (_ row: Document, Localization) -> [String] = { row, localization in
        var lines = differences(of: row, localization).map { HumanText.escaped($0) }
        lines += shownTerms(of: row).map { Table.text(ofData: $0, localization) }
        let name = HumanText.escaped(target(row, localization))
        return lines.first?.hasPrefix(name) ?? name.isEmpty ? lines : [name] + lines
    }

    /// The differences in the words of `kho diff`, and the level of an upgrade.
    private static func differences(of row: Document, _ localization: Localization) -> [String] {
        var texts = (row["changes"]?.array ?? []).compactMap(\.string).map { change($0, localization) }
        if case .int(let level)? = row["level"] { texts.append(localization.text("level \(String(level))")) }
        if case .int(let count)? = row["count"] { texts.append(localization.text("repetitions: \(String(count))")) }
        return texts
    }

    /// The shown terms as JSON.
    package static func terms(of row: Document) -> [String] { shownTerms(of: row).map { JSONWriter.compact($0) } }

    /// The terms of an act that has no list of differences, and those of agreements, also if they went with the target.
    private static func shownTerms(of row: Document) -> [Document] {
        (row["terms"]?.array ?? []).filter {
            row["changes"]?.array == nil || $0["actions"] != nil
                || $0["deleted"] != nil && $0["object"] != row["target"]
        }
    }

    /// `KIND CODE CHANGE [EFFECT [DETAIL]]`, or `and 20 more` after the last that the file holds.
    private static func change(_ text: String, _ localization: Localization) -> String {
        let parts = words(of: text, atMost: 3)
        guard parts.count == 3 else { return text }
        guard ObjectKind(name: parts[0]) != nil else { return parts[0] == "and" ? localization.sentence(text) : text }
        let (change, effect, detail) = consequence(in: parts[2])
        return "\(localization.word(parts[0])) \(parts[1]): \(localization.word(change))"
            + (effect.isEmpty ? "" : ", \(localization.word(effect))")
            + (detail.isEmpty ? "" : " (\(localization.word(detail)))")
    }

    /// Only a field that is removed has a detail after its effect.
    private static func consequence(in text: String) -> (change: String, effect: String, detail: String) {
        let loss = CatalogueDifference.Effect.losesData.rawValue
        if text.hasPrefix("- field "), let range = text.firstRange(of: " " + loss) {
            return (String(text[..<range.lowerBound]), loss, String(text[range.upperBound...].dropFirst()))
        }
        let effects = [CatalogueDifference.Effect.showsMore, .stopsWrites, .stopsLogging].map(\.rawValue)
        guard let effect = effects.first(where: { text.hasSuffix(" " + $0) }) else { return (text, "", "") }
        return (String(text.dropLast(effect.count + 1)), effect, "")
    }

    /// Splits a text at spaces. The last part is the rest of the text.
    private static func words(of text: String, atMost count: Int) -> [String] {
        text.utf8.split(separator: UInt8(ascii: " "), maxSplits: count - 1, omittingEmptySubsequences: false)
            .map { String(Substring($0)) }
    }
}
