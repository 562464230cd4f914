import Core
import Disclosures
import JSON
import Records

/// The reference for a line's bytes: member by member, by the general JSON writer, with nothing shared between lines.
extension DisclosureLine {
    /// Appends the line, or several that differ only in their keys if one would exceed `Limits.disclosureLineBytes`.
    func writePlainly(into out: inout [UInt8]) {
        let head = head()
        var next = 0
        var (keyTexts, personTexts): ([UInt8], [UInt8]) = ([], [])
        let count = max(keys.count, persons.count)
        let capacity = event == .asked ? Int.max : Limits.disclosureLineBytes - head.count - Self.listsBytes
        repeat {
            keyTexts.removeAll(keepingCapacity: true)
            personTexts.removeAll(keepingCapacity: true)
            let first = next
            while next < count {
                let before = (keys: keyTexts.count, persons: personTexts.count)
                Self.append(keys, next, to: &keyTexts)
                Self.append(persons, next, to: &personTexts)
                if keyTexts.count + personTexts.count > capacity, next > first {
                    keyTexts.removeSubrange(before.keys...)
                    personTexts.removeSubrange(before.persons...)
                    break
                }
                next += 1
            }
            out += head
            Self.append(isNotFound ? #","notFound":["# : #","keys":["#, keyTexts, to: &out)
            Self.append(#","persons":["#, personTexts, to: &out)
            out += "}\n".utf8
        } while next < count
    }

    /// Bytes of the names and brackets of both lists, and of the line's end.
    private static let listsBytes = 32

    private static func append(_ list: TextList, _ position: Int, to out: inout [UInt8]) {
        guard position < list.count else { return }
        if !out.isEmpty { out.append(UInt8(ascii: ",")) }
        list.withText(at: position) { text in
            if let text { JSONEscaping.audit.quote(text, into: &out) } else { out += "null".utf8 }
        }
    }

    private static func append(_ opening: String, _ elements: [UInt8], to out: inout [UInt8]) {
        guard !elements.isEmpty else { return }
        out += opening.utf8
        out += elements
        out.append(UInt8(ascii: "]"))
    }

    /// The object without keys, persons and its closing brace.
    private func head() -> [UInt8] {
        var json = JSONText(.audit, capacity: 512)
        func text(_ name: String, _ value: String) { if !value.isEmpty { json.member(name, value) } }
        func number(_ name: String, _ value: UInt64) {
            json.name(name)
            json.unsigned(value)
        }
        func list(_ name: String, _ values: [String]) {
            guard !values.isEmpty else { return }
            json.name(name)
            json.beginArray()
            for value in values { json.string(value) }
            json.endArray()
        }
        json.begin()
        text("time", TimestampText.write(time, alwaysInMilliseconds: true))
        text("node", node)
        text("event", event.rawValue)
        if id != 0 { text("id", Hex.encode(id)) }
        if index != 0 { number("index", index) }
        text("principal", principal)
        text("gateway", gateway)
        text("owner", owner)
        text("dataset", dataset)
        text("operation", operation)
        list("right", right)
        list("fields", fields)
        text("purpose", purpose)
        text("case", caseNumber)
        text("endUser", endUser)
        list("signed", signed)
        if !selection.isEmpty {
            json.name("selection")
            json.begin()
            for part in selection { json.member(part.name, part.value) }
            json.end()
        }
        if let day {
            text("day", CalendarDate(day: day.rawValue).text)
            number("requests", counts.requests)
            number("records", counts.records)
            number("keysNotFound", counts.notFound)
            number("downloads", counts.downloads)
        }
        return json.bytes
    }
}
