import JSON
import Records

/// Writes text into memory that the caller has made large enough for its longest form: no write checks for space, which
/// makes a record of 12 cells as CSV take 0.1 µs less.
struct TextOutput {
    /// Where the next byte goes.
    private(set) var end: UnsafeMutablePointer<UInt8>

    init(_ start: UnsafeMutablePointer<UInt8>) { end = start }

    @inline(__always) mutating func write(_ byte: UInt8) {
        end.pointee = byte
        end += 1
    }

    @inline(__always) mutating func write(_ text: StaticString) {
        end.update(from: text.utf8Start, count: text.utf8CodeUnitCount)
        end += text.utf8CodeUnitCount
    }

    mutating func write(_ text: String) {
        var text = text
        text.withUTF8 { write(UnsafeRawBufferPointer($0)) }
    }

    @inline(__always) mutating func write(_ bytes: UnsafeRawBufferPointer) {
        guard let start = bytes.baseAddress else { return }
        UnsafeMutableRawPointer(end).copyMemory(from: start, byteCount: bytes.count)
        end += bytes.count
    }

    /// Writes a JSON string: at most `JSONEscaping.growthMax` bytes a byte, and two quotation marks.
    mutating func writeJSON(text: UnsafeRawBufferPointer) { JSONEscaping.terminal.quote(text, at: &end) }

    /// Takes back what was written from there on.
    mutating func rewind(to start: UnsafeMutablePointer<UInt8>) { end = start }

    /// Skips `count` bytes, which the caller fills.
    mutating func skip(_ count: Int) { end += count }

    // MARK: Values, as `Value.text` has them

    /// Writes at most 20 bytes.
    mutating func write(_ number: Int64) {
        if number < 0 { write(UInt8(ascii: "-")) }
        write(digits: number.magnitude)
    }

    /// Writes at least `width` digits, and at most 20.
    mutating func write(digits number: UInt64, atLeast width: Int = 1) {
        var count = 1
        var rest = number / 10
        while rest > 0 {
            count += 1
            rest /= 10
        }
        count = max(count, width)
        var number = number
        for offset in stride(from: count - 1, through: 0, by: -1) {
            let (quotient, digit) = number.quotientAndRemainder(dividingBy: 10)
            end[offset] = UInt8(ascii: "0") + UInt8(truncatingIfNeeded: digit)
            number = quotient
        }
        end += count
    }

    /// Writes at most 22 bytes if the scale is one that a field can have.
    mutating func write(_ number: DecimalValue) {
        guard number.scale > 0, number.scale <= 18 else { return write(number.text) }
        if number.unscaled < 0 { write(UInt8(ascii: "-")) }
        let power = Self.powers[Int(number.scale)]
        let (whole, fraction) = number.unscaled.magnitude.quotientAndRemainder(dividingBy: power)
        write(digits: whole)
        write(UInt8(ascii: "."))
        write(digits: fraction, atLeast: Int(number.scale))
    }

    private static let powers: [UInt64] = (0...18).map { (0..<$0).reduce(1) { power, _ in power * 10 } }

    /// Writes `YYYY-MM-DD`.
    mutating func write(_ date: CalendarDate) {
        let (year, month, day) = date.components
        guard (0...9_999).contains(year) else { return write(date.text) }
        write(digits: UInt64(year), atLeast: 4)
        write(UInt8(ascii: "-"))
        write(digits: UInt64(month), atLeast: 2)
        write(UInt8(ascii: "-"))
        write(digits: UInt64(day), atLeast: 2)
    }

    /// Writes `YYYY-MM-DDThh:mm:ssZ`, with milliseconds where there are any.
    mutating func write(timestamp milliseconds: Int64) {
        let day = milliseconds >= 0 ? milliseconds / 86_400_000 : (milliseconds + 1) / 86_400_000 - 1
        guard let narrow = Int32(exactly: day) else { return write(TimestampText.write(milliseconds)) }
        let rest = UInt64(milliseconds - day * 86_400_000)
        write(CalendarDate(day: narrow))
        write(UInt8(ascii: "T"))
        write(digits: rest / 3_600_000, atLeast: 2)
        write(UInt8(ascii: ":"))
        write(digits: rest / 60_000 % 60, atLeast: 2)
        write(UInt8(ascii: ":"))
        write(digits: rest / 1_000 % 60, atLeast: 2)
        if rest % 1_000 > 0 {
            write(UInt8(ascii: "."))
            write(digits: rest % 1_000, atLeast: 3)
        }
        write(UInt8(ascii: "Z"))
    }

    /// Writes two lower-case digits a byte.
    mutating func write(hexadecimal bytes: UnsafeRawBufferPointer) {
        func digit(_ value: UInt8) -> UInt8 { value + (value < 10 ? UInt8(ascii: "0") : UInt8(ascii: "a") - 10) }
        for byte in bytes {
            write(digit(byte >> 4))
            write(digit(byte & 15))
        }
    }
}
