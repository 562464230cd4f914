import HTTPGateway
import Records

/// The answers of a form, as `application/x-www-form-urlencoded` carries them.
///
/// Values are in normalisation form C and have a space for each run of control characters. So a browser returns a
/// hidden input unchanged, and the button of a check page sends exactly what was checked.
struct FormData: Sendable {
    /// The most values in a body. The largest valid form has 255 fields and three conditions of 256 codes.
    static let valuesMax: Int = 4_096

    private(set) var items: [(name: String, value: String)] = []

    init() {}

    /// Parses a body; nil if an escape is malformed, a text is not UTF-8, or there are more than `valuesMax` values.
    init?(body: [UInt8]) {
        let parts: [ArraySlice<UInt8>] = body.split(separator: UInt8(ascii: "&"))
        guard parts.count <= Self.valuesMax else { return nil }
        for part in parts {
            let middle: Int = part.firstIndex(of: UInt8(ascii: "=")) ?? part.endIndex
            guard let name = PercentEncoding.decoded(part[..<middle], plusIsSpace: true),
                let value = PercentEncoding.decoded(part[middle...].dropFirst(), plusIsSpace: true)
            else { return nil }
            items.append((name, Self.plain(value)))
        }
    }

    /// All values of a name, such as the ticked boxes of a group.
    subscript(all name: String) -> [String] {
        get { items.filter { $0.name.utf8.elementsEqual(name.utf8) }.map(\.value) }
        set {
            items.removeAll { $0.name.utf8.elementsEqual(name.utf8) }
            for value in newValue { items.append((name, value)) }
        }
    }

    /// The first value of a name, without spaces around it; empty if there is none.
    subscript(name: String) -> String {
        get {
            var bytes: ArraySlice<UInt8> = Array((self[all: name].first ?? "").utf8).drop { $0 == 0x20 }
            while bytes.last == 0x20 { bytes.removeLast() }
            return String(decoding: bytes, as: UTF8.self)
        }
        set { self[all: name] = newValue.isEmpty ? [] : [newValue] }
    }

    /// The text as a form returns it.
    static func plain(_ value: String) -> String {
        let lines: [ArraySlice<UInt8>] = Array(value.utf8).split { $0 < 0x20 || $0 == 0x7F }
        let text = String(decoding: Array(lines.joined(separator: [UInt8(ascii: " ")])), as: UTF8.self)
        return TextRules.isNFC(text) ? text : TextRules.normalised(text)
    }
}
