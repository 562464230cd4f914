import Core
import JSON

/// Compares what clients received with the text of the disclosure logs. It shares no code with the log's own readers.
package struct DisclosureCheck {
    /// The lines that have an id, by it, unless a `dropped` line has withdrawn them.
    private(set) var lines: [UInt64: [Line]] = [:]
    /// The ids of the `dropped` lines.
    private(set) var dropped: Set<UInt64> = []
    package private(set) var lineCount = 0
    /// The locations of lines that are not a whole JSON object.
    package private(set) var brokenLines: [String] = []
    /// The records of the `counts` lines, by `PersonalRead.account`.
    private(set) var counted: [String: Int] = [:]

    struct Line {
        let node: String
        let object: Document
        /// Each key with its person.
        let keys: [String: String]

        func texts(_ name: String) -> Set<String> { Set(object[name]?.array?.compactMap(\.string) ?? []) }
    }

    package init() {}

    /// Adds the text of all of a node's files.
    package mutating func add(_ text: [UInt8], of node: String) {
        for (index, bytes) in text.split(separator: UInt8(ascii: "\n")).enumerated() {
            lineCount += 1
            guard let object = try? JSONReader.document(Array(bytes), file: node), object["event"] != nil else {
                brokenLines.append("line \(index + 1) of \(node)")
                continue
            }
            func text(_ name: String) -> String { object[name]?.string ?? "" }
            func list(_ name: String) -> [String] { object[name]?.array?.map { $0.string ?? "" } ?? [] }
            if text("event") == "counts" {
                counted["\(text("principal")) in \(text("dataset"))", default: 0] += Int(object["records"]?.int ?? 0)
            }
            guard let id = UInt64(text("id"), radix: 16) else { continue }
            if text("event") == "dropped" { dropped.insert(id) }
            guard !dropped.contains(id) else {
                lines[id] = nil
                continue
            }
            let keys = Dictionary(zip(list("keys"), list("persons"))) { first, _ in first }
            lines[id, default: []].append(Line(node: node, object: object, keys: keys))
        }
    }

    /// The node that has the lines of this id.
    func node(of id: UInt64) -> String? { lines[id]?.first?.node }

    /// What the logs lack of this read, or have wrong.
    package func violations(_ read: PersonalRead) -> [String] {
        guard let records = read.records else { return [] }
        var found = records.compactMap { record in
            violation(record, of: read).map { "\(read), key \(record.key), id \(String(record.id, radix: 16)): \($0)" }
        }
        // Only a record tells its client the id.
        guard let id = records.first?.id else { return found }
        let own = lines(id, of: read)
        let hasPersonalKeys = read.dataset == PersonalRegisters.citizens
        if hasPersonalKeys, read.operation == .multiGet {
            let missing = Set(read.keys).subtracting(records.map(\.key))
            if missing != Set(own.flatMap { $0.texts("notFound") }) {
                found.append("\(read), id \(String(id, radix: 16)): notFound should be \(missing.sorted())")
            }
        }
        if !read.filterFields.isEmpty || hasPersonalKeys && !read.prefix.isEmpty {
            let selection = own.first { $0.object["event"] == "asked" || $0.object["askedFields"] != nil }?
                .object["selection"]
            if selection?["filter"]?.string ?? "" != read.filter || selection?["prefix"]?.string ?? "" != read.prefix {
                found.append("\(read), id \(String(id, radix: 16)): no `asked` line has its selection")
            }
        }
        return found
    }

    private func violation(_ record: PersonalRead.Record, of read: PersonalRead) -> String? {
        let fields = record.fields.union(read.filterFields)
        guard !fields.isEmpty || read.dataset == PersonalRegisters.citizens else {
            return record.id == 0 ? nil : "it has an id, but no personal data"
        }
        guard lines[record.id] != nil else { return "no line has this id" }
        let candidates = lines(record.id, of: read).filter { $0.keys[record.key] != nil }
        guard let line = candidates.first(where: { $0.texts("fields") == fields }) else {
            return "no line of this id has its principal, key and the fields \(fields.sorted())"
        }
        let rights = PersonalRegisters.rights(of: read.caller, to: record.key, in: read.dataset, fields: fields)
        guard line.texts("right") == rights else { return "right should be \(rights.sorted())" }
        let person = PersonalRegisters.person(PersonalRegisters.number(ofKey: record.key))
        return line.keys[record.key] == person ? nil : "its person should be \(person)"
    }

    /// The lines of the id that name the read's principal, gateway, dataset and operation.
    private func lines(_ id: UInt64, of read: PersonalRead) -> [Line] {
        let expected: [(name: String, value: String?)] = [
            ("principal", PersonalRegisters.principal(read.caller)), ("dataset", read.dataset),
            ("gateway", read.way == "http" ? "gateway/\(Register.agency)/\(PersonalRegisters.gateway)" : nil),
            ("operation", read.operation.rawValue.uppercased()),
        ]
        return (lines[id] ?? []).filter { line in expected.allSatisfy { line.object[$0.name]?.string == $0.value } }
    }
}

extension PersonalRead {
    /// The row of the statistics that counts it.
    var account: String { "\(PersonalRegisters.principal(caller)) in \(dataset)" }
}
