/// A number of a cell in decimal, so that nothing is lost or gained on the way: `digits` × 10^`exponent`.
struct SheetNumber: Equatable {
    private(set) var isNegative = false
    /// The significant digits, at most 18.
    private(set) var digits: UInt64 = 0
    private(set) var exponent = 0

    /// Excel keeps 15 digits; the others of a cell's number are where its last bits differ.
    private static let digitsMax = 15

    /// Parses a stored number: `-12`, `0.30000000000000004`, `1.5E-7`. Nil if it is written otherwise.
    init?(_ text: ArraySlice<UInt8>) {
        var rest = text
        if let sign = rest.first, sign == UInt8(ascii: "-") || sign == UInt8(ascii: "+") {
            isNegative = sign == UInt8(ascii: "-")
            rest.removeFirst()
        }
        var (hasDigits, hasPoint) = (false, false)
        while let byte = rest.first, byte | 0x20 != UInt8(ascii: "e") {
            rest.removeFirst()
            if byte == UInt8(ascii: "."), !hasPoint {
                hasPoint = true
                continue
            }
            guard let digit = byte.decimalDigit else { return nil }
            hasDigits = true
            if digits < 100_000_000_000_000_000 {
                digits = digits * 10 + UInt64(digit)
                exponent -= hasPoint ? 1 : 0
            } else {
                exponent += hasPoint ? 0 : 1
            }
        }
        guard hasDigits else { return nil }
        if !rest.isEmpty {
            guard let power = Self.power(rest.dropFirst()) else { return nil }
            exponent += power
        }
    }

    private static func power(_ text: ArraySlice<UInt8>) -> Int? {
        let isNegative = text.first == UInt8(ascii: "-")
        let digits = isNegative || text.first == UInt8(ascii: "+") ? text.dropFirst() : text
        // Those of Excel go to 308.
        guard (1...4).contains(digits.count) else { return nil }
        var power = 0
        for byte in digits {
            guard let digit = byte.decimalDigit else { return nil }
            power = power * 10 + Int(digit)
        }
        return isNegative ? -power : power
    }

    /// The number as Excel shows it, without zeros at the end.
    ///
    /// - Parameter places: it has at most so many after the point.
    func rounded(places: Int? = nil) -> SheetNumber {
        var number = self
        let surplus = max(count - Self.digitsMax, places.map { -exponent - $0 } ?? 0)
        if surplus >= Self.powers.count {
            number.digits = 0
        } else if surplus > 0 {
            let power = Self.powers[surplus]
            number.digits = (digits + power / 2) / power
            number.exponent += surplus
        }
        while number.digits > 0, number.digits % 10 == 0 {
            number.digits /= 10
            number.exponent += 1
        }
        if number.digits == 0 { (number.isNegative, number.exponent) = (false, 0) }
        return number
    }

    /// Whether it is a whole number of which Excel has lost the last digits, or may have. Round the number first.
    var hasLostDigits: Bool { exponent >= 0 && count + exponent > Self.digitsMax }

    /// The digits before the point; 0 or less for a number below 1.
    var wholeDigits: Int { count + exponent }

    /// How many digits it has.
    private var count: Int {
        var count = 1
        while count < Self.powers.count, digits >= Self.powers[count] { count += 1 }
        return count
    }

    private static let powers: [UInt64] = (0...18).map { (0..<$0).reduce(1) { power, _ in power * 10 } }

    /// Writes a rounded number as JSON has it: with all its places up to 21 digits, otherwise with an exponent.
    ///
    /// - Parameter digits: zeros fill up a whole number that has fewer.
    func write(to bytes: inout [UInt8], digits width: Int = 1) {
        let whole = wholeDigits
        let (isLarge, isSmall) = (whole > 21, whole < -17)
        // The longest number has 21 digits before the point, or 18 zeros after it, and 15 digits.
        bytes.append(addingCapacity: width + 40) { (output: inout OutputSpan<UInt8>) in
            output.withUnsafeMutableBufferPointer { buffer, count in
                guard let start = buffer.baseAddress else { return }
                var out = TextOutput(start)
                if isNegative { out.write(UInt8(ascii: "-")) }
                if isLarge || isSmall {
                    write(to: &out, places: self.count - 1)
                    out.write("e")
                    out.write(Int64(whole - 1))
                } else if exponent < 0 {
                    write(to: &out, places: -exponent)
                } else {
                    out.write(digits: digits, atLeast: max(1, width - exponent))
                    for _ in 0..<exponent { out.write(UInt8(ascii: "0")) }
                }
                count = out.end - start
            }
        }
    }

    /// Writes the digits with so many after the point, 32 at most.
    private func write(to out: inout TextOutput, places: Int) {
        guard places > 0 else { return out.write(digits: digits) }
        guard places < Self.powers.count else {
            out.write("0.")
            return out.write(digits: digits, atLeast: places)
        }
        let (whole, fraction) = digits.quotientAndRemainder(dividingBy: Self.powers[places])
        out.write(digits: whole)
        out.write(".")
        out.write(digits: fraction, atLeast: places)
    }

    /// The number of a day, and the milliseconds of its time. Nil below zero and beyond 9,999,999 days.
    var day: (number: Int, milliseconds: Int)? {
        guard !isNegative || digits == 0 else { return nil }
        var (digits, exponent) = (digits, exponent)
        // A hundred thousandth of a millisecond is enough, and fits below.
        if exponent < -11 {
            let surplus = min(-11 - exponent, 18)
            digits = (digits + Self.powers[surplus] / 2) / Self.powers[surplus]
            exponent = -11
        }
        guard exponent <= 6 else { return digits == 0 ? (0, 0) : nil }
        guard exponent < 0 else {
            let (number, isTooLarge) = digits.multipliedReportingOverflow(by: Self.powers[exponent])
            return isTooLarge || number > 9_999_999 ? nil : (Int(number), 0)
        }
        let (number, rest) = digits.quotientAndRemainder(dividingBy: Self.powers[-exponent])
        let milliseconds = (rest * 86_400_000 + Self.powers[-exponent] / 2) / Self.powers[-exponent]
        guard number <= 9_999_999 else { return nil }
        // Half a millisecond before midnight is midnight.
        return milliseconds < 86_400_000 ? (Int(number), Int(milliseconds)) : (Int(number) + 1, 0)
    }
}

extension UInt8 {
    /// The value of an ASCII digit; nil for any other byte.
    @inlinable package var decimalDigit: UInt8? {
        let digit = self &- UInt8(ascii: "0")
        return digit < 10 ? digit : nil
    }
}
