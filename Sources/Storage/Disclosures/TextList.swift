/// Short texts in one buffer, so that adding a key allocates nothing. An element may be null.
package struct TextList: Equatable, Sendable {
    private var bytes: [UInt8] = []
    /// Where each element ends; the complement of that for a null.
    private var ends: [Int32] = []

    package init() {}

    package init(_ texts: [String?]) {
        for text in texts { if let text { append(text) } else { appendNull() } }
    }

    package var count: Int { ends.count }
    package var isEmpty: Bool { ends.isEmpty }
    /// Bytes of all elements.
    package var byteCount: Int { bytes.count }
    /// The elements as strings. Allocates for each.
    package var texts: [String?] {
        (0..<count).map { index in withText(at: index) { $0.map { String(decoding: $0, as: UTF8.self) } } }
    }

    /// Adds UTF-8, which is not checked.
    package mutating func append(_ text: UnsafeRawBufferPointer) {
        bytes.append(contentsOf: text)
        ends.append(Int32(bytes.count))
    }

    package mutating func append(_ text: String) {
        var text = text
        text.withUTF8 { append(UnsafeRawBufferPointer($0)) }
    }

    package mutating func appendNull() { ends.append(~Int32(bytes.count)) }

    /// Calls with the element's bytes, or with nil for a null.
    package func withText<T>(at index: Int, _ body: (UnsafeRawBufferPointer?) -> T) -> T {
        guard ends[index] >= 0 else { return body(nil) }
        let start = index == 0 ? 0 : Int(max(ends[index - 1], ~ends[index - 1]))
        return bytes.withUnsafeBytes { body(UnsafeRawBufferPointer(rebasing: $0[start..<Int(ends[index])])) }
    }
}
