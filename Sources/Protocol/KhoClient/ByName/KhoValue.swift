/// What can be written to a field: texts, numbers, truth values, dates, lists of texts, and any `Value`.
public protocol KhoValue: Sendable {
    /// The value as Kho has it.
    var khoValue: Value { get }
}

/// Values by the names of their fields, such as `["name": "Quán Mai", "capital": 5_000_000, "telephone": nil]`.
public typealias KhoFields = [String: (any KhoValue)?]

extension Value: KhoValue {
    /// The value itself.
    public var khoValue: Value { self }
}

extension String: KhoValue {
    /// A `string`.
    public var khoValue: Value { .string(self) }
}

extension Bool: KhoValue {
    /// A `bool`.
    public var khoValue: Value { .bool(self) }
}

extension Int: KhoValue {
    /// An `int64`, which a field of the kind `double` or `decimal` takes too.
    public var khoValue: Value { .int64(Int64(self)) }
}

extension Int64: KhoValue {
    /// An `int64`, as for `Int`.
    public var khoValue: Value { .int64(self) }
}

extension Double: KhoValue {
    /// A `double`, which a `decimal` field takes too if it has at most 15 digits.
    public var khoValue: Value { .double(self) }
}

extension DecimalValue: KhoValue {
    /// A `decimal`.
    public var khoValue: Value { .decimal(self) }
}

extension CalendarDate: KhoValue {
    /// A `date`.
    public var khoValue: Value { .date(self) }
}

extension [String]: KhoValue {
    /// A `list`.
    public var khoValue: Value { .list(self) }
}

extension Value {
    /// The same value in the field's form: text in NFC, a number of the field's kind and scale. A number is never
    /// rounded: one that does not fit stays as it is, and the node refuses it.
    func fitted(to field: FieldDefinition) -> Value {
        switch (self, field.kind) {
        case (.string(let text), _): .string(text.composed)
        case (.list(let texts), _): .list(texts.map(\.composed))
        case (.int64(let number), .double): Double(exactly: number).map(Value.double) ?? self
        case (.int64, .decimal), (.decimal, .decimal): decimal(scale: field.scale) ?? self
        // A literal of up to 15 digits comes back from a `Double` as it was written.
        case (.double, .decimal) where significantDigits <= 15: decimal(scale: field.scale) ?? self
        default: self
        }
    }

    /// The value as MATCH sends it. The field's kind is unknown, so a number has no more places than it needs.
    func questionText(for name: String) throws(KhoError) -> String {
        switch self {
        case .withheld, .masked: throw .invalid("\(name): a withheld or masked value cannot be compared")
        case .list(let texts) where texts.contains(where: { $0.utf8.contains(UInt8(ascii: "|")) }):
            throw .invalid("\(name): in a question, no element of a list may contain |")
        case .decimal: return String(decoding: digits, as: UTF8.self)
        case .double(let number): return Int64(exactly: number).map { String($0) } ?? "\(number)"
        default: return (text ?? "").composed
        }
    }

    private var significantDigits: Int {
        digits.drop { $0 < UInt8(ascii: "1") }.count { $0 != UInt8(ascii: ".") }
    }

    /// A number's text without the zeros at the end of its fraction.
    private var digits: [UInt8] {
        var digits = Array((text ?? "").utf8)
        guard digits.contains(UInt8(ascii: ".")) else { return digits }
        while digits.last == UInt8(ascii: "0") { digits.removeLast() }
        if digits.last == UInt8(ascii: ".") { digits.removeLast() }
        return digits
    }

    private func decimal(scale: UInt8) -> Value? {
        try? Value(text: String(decoding: digits, as: UTF8.self), kind: .decimal, scale: scale)
    }
}

extension String {
    /// The text in NFC, as keys and values are stored.
    var composed: String { TextRules.isNFC(self) ? self : TextRules.normalised(self) }
    var composedBytes: [UInt8] { Array(composed.utf8) }
}
