import Core
import JSON
import Records

/// A line as bytes: one JSON object and a line feed. The members have a fixed order, and `time` is the first.
extension DisclosureLine {
    /// Appends the line, or several that differ only in their keys if one would exceed `Limits.disclosureLineBytes`.
    package func write(into out: inout [UInt8]) {
        let head = head()
        var next = 0
        var (keyTexts, personTexts): ([UInt8], [UInt8]) = ([], [])
        let count = max(keys.count, persons.count)
        let capacity = Limits.disclosureLineBytes - head.count - Self.listsBytes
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

    /// Nil for bytes that are no line of the log. The line feed may be left out.
    package init?(parsing bytes: [UInt8]) {
        guard let object = try? JSONReader.document(bytes, file: ""),
            let time = object["time"]?.string.flatMap(TimestampText.parse),
            let event = object["event"]?.string.flatMap(Event.init), let principal = object["principal"]?.string
        else { return nil }
        func text(_ name: String) -> String { object[name]?.string ?? "" }
        func number(_ name: String) -> UInt64 { UInt64(clamping: object[name]?.int ?? 0) }
        func list(_ name: String) -> [String?] { object[name]?.array?.map(\.string) ?? [] }
        self.init(event, principal: principal)
        (self.time, node, id, index) = (time, text("node"), UInt64(text("id"), radix: 16) ?? 0, number("index"))
        (gateway, owner, dataset, operation) = (text("gateway"), text("owner"), text("dataset"), text("operation"))
        (purpose, caseNumber, endUser) = (text("purpose"), text("case"), text("endUser"))
        right = list("right").compactMap { $0 }
        fields = list("fields").compactMap { $0 }
        signed = list("signed").compactMap { $0 }
        selection = object["selection"]?.members?.map { Criterion($0.name, $0.value.string ?? "") } ?? []
        isNotFound = object["notFound"] != nil
        keys = TextList(list(isNotFound ? "notFound" : "keys"))
        persons = TextList(list("persons"))
        day = CalendarDate(text: text("day")).map { LocalDay(rawValue: $0.day) }
        counts = ReadCounts(
            requests: number("requests"), records: number("records"), notFound: number("keysNotFound"),
            downloads: number("downloads"))
    }
}
