import Core
import JSON
import Records

/// A line as bytes: one JSON object and a line feed. The members have a fixed order, and `time` is the first.
extension DisclosureLine {
    /// Appends the line, or several that differ only in their keys if one would exceed `Limits.disclosureLineBytes`.
    package func write(into out: inout [UInt8]) {
        let batch: LineBatch = LineBatch([self])
        var renderer: LineRenderer = LineRenderer(node: node)
        renderer.write(batch.lines[0], of: batch, at: time, into: &out)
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
        askedFields = list("askedFields").compactMap { $0 }
        signed = list("signed").compactMap { $0 }
        selection = object["selection"]?.members?.map { Criterion($0.name, $0.value.string ?? "") } ?? []
        isUnstated = object["unstated"] != nil
        isNotFound = object["notFound"] != nil
        keys = TextList(list(isNotFound ? "notFound" : "keys"))
        persons = TextList(list("persons"))
        day = CalendarDate(text: text("day")).map { LocalDay(rawValue: $0.day) }
        counts = ReadCounts(
            requests: number("requests"), records: number("records"), notFound: number("keysNotFound"),
            downloads: number("downloads"))
    }
}
