import Core
import JSON
import Records

/// Writes lines as the file has them: one JSON object and a line feed each. The members have a fixed order:
///
///     time, node | event, id, index | the head's members | the line's details | keys or notFound, persons
struct LineRenderer {
    private let node: String
    /// The opening brace with `time` and `node`, and the time that it has.
    private var opening: [UInt8] = []
    private var time: Int64?
    /// The elements of the two lists of the line at hand; kept for their memory.
    private var keys: [UInt8] = []
    private var persons: [UInt8] = []

    /// Bytes of the names and brackets of both lists, and of the line's end.
    private static let listsBytes: Int = 32

    init(node: String) { self.node = node }

    /// Appends the line, or several that differ only in their keys if one would exceed `Limits.disclosureLineBytes`.
    /// An `asked` line or a lookup's stays whole, since each part would be read back with a charge for the question. Its
    /// filter or `Limits.lookupEntries` bounds its keys.
    mutating func write(_ line: LineBatch.Line, of batch: LineBatch, at time: Int64, into out: inout [UInt8]) {
        if time != self.time { renderOpening(at: time) }
        var rest: Lists = (line.keys, line.persons)
        let staysWhole: Bool = line.head.event == .asked || line.head.isLookup
        repeat {
            let start: Int = out.count
            out += opening
            out.appendMember("event", line.head.event.rawValue)
            if line.id != 0 {
                out.append(json: ",\"id\":\"")
                out.appendDigits(of: line.id, radix: 16, width: 16)
                out.append(UInt8(ascii: "\""))
            }
            if line.index != 0 { out.appendMember("index", line.index) }
            out += line.head.members
            out += batch.details[line.details.start..<line.details.end]
            let capacity: Int = Limits.disclosureLineBytes - (out.count - start) - Self.listsBytes
            takeElements(from: &rest, in: batch.texts, bytesMax: staysWhole ? .max : capacity)
            Self.appendList(line.head.isNotFound ? #","notFound":["# : #","keys":["#, keys, to: &out)
            Self.appendList(#","persons":["#, persons, to: &out)
            out.append(json: "}\n")
        } while rest.keys.count + rest.persons.count > 0
    }

    private typealias Lists = (keys: LinkedTexts.List, persons: LinkedTexts.List)

    private mutating func renderOpening(at time: Int64) {
        self.time = time
        opening.removeAll(keepingCapacity: true)
        opening.append(json: #"{"time":"#)
        opening.append(quoting: TimestampText.write(time, alwaysInMilliseconds: true))
        opening.appendMember("node", node)
    }

    /// Sets `keys` and `persons` to as many pairs as fit, and at least to the first.
    private mutating func takeElements(from rest: inout Lists, in texts: LinkedTexts, bytesMax: Int) {
        keys.removeAll(keepingCapacity: true)
        persons.removeAll(keepingCapacity: true)
        while rest.keys.count + rest.persons.count > 0 {
            let before: (keys: Int, persons: Int) = (keys.count, persons.count)
            let next: Lists = (
                texts.withFirst(of: rest.keys) { Self.appendElement($0, to: &keys) },
                texts.withFirst(of: rest.persons) { Self.appendElement($0, to: &persons) }
            )
            if keys.count + persons.count > bytesMax, before != (0, 0) {
                keys.removeSubrange(before.keys...)
                return persons.removeSubrange(before.persons...)
            }
            rest = next
        }
    }

    private static func appendElement(_ text: UnsafeRawBufferPointer?, to out: inout [UInt8]) {
        if !out.isEmpty { out.append(UInt8(ascii: ",")) }
        if let text { JSONEscaping.audit.quote(text, into: &out) } else { out.append(json: "null") }
    }

    private static func appendList(_ opening: StaticString, _ elements: [UInt8], to out: inout [UInt8]) {
        guard !elements.isEmpty else { return }
        out.append(json: opening)
        out += elements
        out.append(UInt8(ascii: "]"))
    }
}
