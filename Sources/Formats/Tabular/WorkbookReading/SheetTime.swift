import Records

/// Days and times of cells, without a zone.
enum SheetTime {
    /// Excel numbers days so that 1970 begins with this one. Before March 1900 it is one less, since Excel has a 29
    /// February there, with the number 60.
    private static let dayOf1970 = 25_569
    /// Day 0 of workbooks that count from 1904.
    private static let dayOf1904 = 1_462
    /// 31 December 9999.
    private static let lastDay = 2_958_465

    /// Milliseconds since 1970, if the number is a time that Excel shows.
    static func milliseconds(of number: SheetNumber, from1904: Bool) -> Int64? {
        guard let (number, rest) = number.day else { return nil }
        let day = number + (from1904 ? dayOf1904 : 0)
        guard (1...lastDay).contains(day), day != 60 else { return nil }
        return Int64(day - dayOf1970 + (day < 60 ? 1 : 0)) * 86_400_000 + Int64(rest)
    }

    /// Appends `YYYY-MM-DD`, and `Thh:mm:ss` with milliseconds where there are any.
    ///
    /// - Parameter showsTime: also that of midnight.
    static func write(_ milliseconds: Int64, showsTime: Bool, to bytes: inout [UInt8]) {
        bytes.append(addingCapacity: 32) { (output: inout OutputSpan<UInt8>) in
            output.withUnsafeMutableBufferPointer { buffer, count in
                guard let start = buffer.baseAddress else { return }
                var out = TextOutput(start)
                out.write(timestamp: milliseconds)
                // Without the zone.
                count = out.end - start - 1
                if !showsTime, milliseconds % 86_400_000 == 0 { count = 10 }
            }
        }
    }

    /// Reads what some programs write instead of a number: `2026-03-31`, `2026-03-31T08:30:00.5`. Of `Z` at its end
    /// Excel takes no notice. Nil for anything else.
    static func milliseconds(ofText text: ArraySlice<UInt8>) -> Int64? {
        var rest = text
        guard let year = number(4, &rest), take(UInt8(ascii: "-"), &rest), let month = number(2, &rest),
            take(UInt8(ascii: "-"), &rest), let day = number(2, &rest),
            let date = CalendarDate(year: year, month: month, day: day)
        else { return nil }
        var time = 0
        if take(UInt8(ascii: "T"), &rest) || take(UInt8(ascii: " "), &rest) {
            guard let hour = number(2, &rest), hour < 24, take(UInt8(ascii: ":"), &rest),
                let minute = number(2, &rest), minute < 60
            else { return nil }
            time = (hour * 60 + minute) * 60_000
            if take(UInt8(ascii: ":"), &rest) {
                guard let second = number(2, &rest), second < 60 else { return nil }
                time += second * 1_000 + fraction(&rest)
            }
        }
        _ = take(UInt8(ascii: "Z"), &rest)
        return rest.isEmpty ? Int64(date.day) * 86_400_000 + Int64(time) : nil
    }

    private static func number(_ count: Int, _ rest: inout ArraySlice<UInt8>) -> Int? {
        guard rest.count >= count else { return nil }
        var number = 0
        for byte in rest.prefix(count) {
            guard let digit = byte.decimalDigit else { return nil }
            number = number * 10 + Int(digit)
        }
        rest = rest.dropFirst(count)
        return number
    }

    private static func take(_ byte: UInt8, _ rest: inout ArraySlice<UInt8>) -> Bool {
        guard rest.first == byte else { return false }
        rest = rest.dropFirst()
        return true
    }

    /// The milliseconds after a point, rounded: Excel writes 08:30 as 08:29:59.9999997.
    private static func fraction(_ rest: inout ArraySlice<UInt8>) -> Int {
        guard take(UInt8(ascii: "."), &rest) else { return 0 }
        var (tenths, unit) = (0, 1_000)
        while let digit = rest.first?.decimalDigit {
            tenths += Int(digit) * unit
            unit /= 10
            rest = rest.dropFirst()
        }
        return (tenths + 5) / 10
    }
}
