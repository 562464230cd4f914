import Core
import JSON
import Localization

/// Values of Kho's own members for which a report names no style. The member's name tells what they are.
///
/// In English on a pipe, all but times are as JSON has them. Records and other data of users never come here.
extension Table {
    /// Last words of members whose values name something or were written by somebody: they stay as they can be typed.
    private static let literal: Set<String> = [
        "id", "code", "number", "node", "leader", "port", "pid", "error", "errno", "status", "line", "year", "version",
        "key", "surplus", "name", "title", "purpose", "detail", "value", "file", "path", "directory", "data",
    ]
    /// Last words of members whose large numbers are milliseconds since 1970.
    private static let moments: Set<String> = ["time", "start", "end", "at", "until", "since"]
    /// A moment in 1973. No duration is as long.
    private static let momentMin: Int64 = 100_000_000_000

    /// The value of the member with this name.
    static func text(_ value: Document, of member: String, _ localization: Localization) -> String {
        let word = lastWord(of: member)
        // A record's index is typed in `--if index:N`.
        guard !literal.contains(word), member != "index" else { return text(value, .plain, localization) }
        guard localization.language != .english else {
            if localization.spellsOut, case .int(let number) = value {
                if moments.contains(word), number > momentMin { return text(value, .time, localization) }
                if word == "bytes" { return text(value, .bytes, localization) }
            }
            return text(value, value.string == nil ? .plain : .time, localization)
        }
        switch value {
        case .bool(let holds) where member == "ok": return localization.word(holds ? "passed" : "failed")
        case .int(let number) where moments.contains(word) && number > momentMin:
            return text(value, .time, localization)
        case .int: return text(value, member.hasSuffix("Bytes") ? .bytes : .count, localization)
        case .double(let number): return localization.number("\(number)")
        case .string(let time) where word == "until": return localization.end(ofTerm: HumanText.escaped(time))
        case .string(let text): return localization.measure(HumanText.escaped(text))
        case .array(let values): return values.map { text($0, of: member, localization) }.joined(separator: ", ")
        default: return text(value, .plain, localization)
        }
    }

    /// The value in a list of members, where objects are spelled out.
    ///
    /// - Parameter words: members whose texts are words of Kho's own.
    static func text(of member: Document.Member, words: Set<String>, _ localization: Localization) -> String {
        if words.contains(member.name) { return text(member.value, .words, localization) }
        let objects = (member.value.array ?? [member.value]).compactMap(\.members)
        guard localization.language != .english || localization.spellsOut, !objects.isEmpty else {
            return text(member.value, of: member.name, localization)
        }
        return objects.map { members in
            members.map { inner in
                let text = text(of: inner, words: ["state", "activity", "failure"], localization)
                return localization.word(HumanText.escaped(inner.name)) + ": " + (text.isEmpty ? "–" : text)
            }.joined(separator: ", ")
        }.joined(separator: "; ")
    }

    /// `end` of `certificateEnd`, `id` of `clusterID`, `index` of `last_index`.
    private static func lastWord(of member: String) -> String {
        let name = member.split { $0 == "." || $0 == "_" }.last ?? ""
        guard !name.hasSuffix("ID") else { return "id" }
        return name[(name.lastIndex(where: \.isUppercase) ?? name.startIndex)...].lowercased()
    }
}
