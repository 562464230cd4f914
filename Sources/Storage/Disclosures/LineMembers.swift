import Core
import JSON

/// The pieces of a line's JSON. Every member follows another, so it begins with a comma.
extension [UInt8] {
    /// Appends text that is JSON already.
    mutating func append(json text: StaticString) { text.withUTF8Buffer { append(contentsOf: $0) } }

    /// Appends a JSON string.
    mutating func append(quoting text: String) {
        var text: String = text
        text.withUTF8 { JSONEscaping.audit.quote(UnsafeRawBufferPointer($0), into: &self) }
    }

    /// Appends a member's name, which needs no escape. Its value comes next.
    mutating func appendName(_ name: StaticString) {
        append(bytesMax: name.utf8CodeUnitCount + 4) { $0.put(name: name) }
    }

    /// Appends a string member, unless it is empty.
    mutating func appendMember(_ name: StaticString, _ value: String) {
        guard !value.isEmpty else { return }
        append(bytesMax: name.utf8CodeUnitCount + 4 + value.quotedBytesMax) { end in
            end.put(name: name)
            end.put(quoting: value)
        }
    }

    /// Appends what `write` puts at a pointer. Each append to an array takes a hundred instructions, however short.
    @inline(__always)
    mutating func append(bytesMax: Int, _ write: (inout UnsafeMutablePointer<UInt8>) -> Void) {
        withUnsafeTemporaryAllocation(of: UInt8.self, capacity: bytesMax) { space in
            guard let start = space.baseAddress else { return }
            var end: UnsafeMutablePointer<UInt8> = start
            write(&end)
            invariant(end - start <= bytesMax, "a part of a line is longer than its bound")
            append(contentsOf: UnsafeBufferPointer(start: start, count: end - start))
        }
    }

    /// Appends an array member, unless it is empty.
    mutating func appendMember(_ name: StaticString, _ values: [String]) {
        guard !values.isEmpty else { return }
        appendName(name)
        for (index, value) in values.enumerated() {
            append(index == 0 ? UInt8(ascii: "[") : UInt8(ascii: ","))
            append(quoting: value)
        }
        append(UInt8(ascii: "]"))
    }

    /// Appends a number member.
    mutating func appendMember(_ name: StaticString, _ value: UInt64) {
        appendName(name)
        appendDigits(of: value, radix: 10, width: 1)
    }

    /// Appends decimal or hexadecimal digits, with leading zeros up to `width`, which is at most 20.
    @inline(__always)
    mutating func appendDigits(of value: UInt64, radix: UInt64, width: Int) {
        withUnsafeTemporaryAllocation(byteCount: 20, alignment: 1) { digits in
            var (rest, start): (UInt64, Int) = (value, digits.count)
            while rest > 0 || digits.count - start < width {
                let digit: UInt8 = UInt8(rest % radix)
                (rest, start) = (rest / radix, start - 1)
                digits[start] = digit < 10 ? UInt8(ascii: "0") + digit : UInt8(ascii: "a") + digit - 10
            }
            append(contentsOf: UnsafeRawBufferPointer(rebasing: digits[start...]))
        }
    }
}

/// The same pieces, where there is space for them. Each advances the pointer.
extension UnsafeMutablePointer<UInt8> {
    @inline(__always)
    mutating func put(json text: StaticString) {
        update(from: text.utf8Start, count: text.utf8CodeUnitCount)
        self += text.utf8CodeUnitCount
    }

    @inline(__always)
    mutating func put(name: StaticString) {
        put(json: ",\"")
        put(json: name)
        put(json: "\":")
    }

    mutating func put(quoting text: String) {
        var text: String = text
        text.withUTF8 { JSONEscaping.audit.quote(UnsafeRawBufferPointer($0), at: &self) }
    }
}

extension String {
    /// The most bytes that it has as a JSON string.
    var quotedBytesMax: Int { JSONEscaping.growthMax * utf8.count + 2 }
}
