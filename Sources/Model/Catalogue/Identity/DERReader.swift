/// Takes DER apart (X.690), one element after the other: what every node has to read alike, without a library that a
/// later release may change. Takes definite and shortest lengths alone, and never reads past the end.
struct DERReader {
    struct Element {
        let tag: UInt8
        /// The element with its tag and length.
        let whole: ArraySlice<UInt8>
        let content: ArraySlice<UInt8>
    }

    enum Tag {
        static let integer: UInt8 = 0x02, bitString: UInt8 = 0x03, null: UInt8 = 0x05, identifier: UInt8 = 0x06
        static let utcTime: UInt8 = 0x17, generalizedTime: UInt8 = 0x18
        static let sequence: UInt8 = 0x30, set: UInt8 = 0x31
        /// The explicit tag `[0]` of a certificate's version.
        static let version: UInt8 = 0xA0
    }

    private var rest: ArraySlice<UInt8>

    init(_ bytes: ArraySlice<UInt8>) { rest = bytes }

    var isAtEnd: Bool { rest.isEmpty }
    /// The next element's tag; nil at the end.
    var nextTag: UInt8? { rest.first }

    /// The next element, which must have this tag.
    mutating func next(_ tag: UInt8) throws(KeyError) -> Element {
        guard let element = element(), element.tag == tag else { throw .damaged }
        rest = rest[element.whole.endIndex...]
        return element
    }

    /// The next element, whatever it is.
    mutating func next() throws(KeyError) -> Element {
        guard let tag = nextTag else { throw .damaged }
        return try next(tag)
    }

    func expectEnd() throws(KeyError) { guard isAtEnd else { throw .damaged } }

    private func element() -> Element? {
        let start = rest.startIndex
        // A certificate's structure has no tags longer than a byte.
        guard rest.count >= 2, rest[start] & 0x1F != 0x1F else { return nil }
        var (length, content) = (Int(rest[start + 1]), start + 2)
        if length >= 0x80 {
            let digits = length & 0x7F
            guard (1...3).contains(digits), rest.endIndex - content >= digits, rest[content] != 0 else { return nil }
            length = rest[content..<content + digits].reduce(0) { $0 << 8 | Int($1) }
            guard length >= 0x80 else { return nil }
            content += digits
        }
        guard rest.endIndex - content >= length else { return nil }
        let end = content + length
        return Element(tag: rest[start], whole: rest[start..<end], content: rest[content..<end])
    }
}

/// Why a text is no key that checks tokens.
struct KeyError: Error, Equatable {
    let message: String

    static let damaged = KeyError(message: "this PEM block is damaged, or is not a certificate or public key")
}
