import Core

extension TimestampText {
    /// A time as RFC 3339 has it: `2026-12-31T08:00:00Z`, or the same moment as `2026-12-31T15:00:00.000000+07:00`.
    /// What is finer than a millisecond is left out: .NET and Python write it unasked.
    package static func parse(withOffset text: String) -> Int64? {
        if let time = parse(text) { return time }
        let bytes = Array(text.utf8)
        let places = bytes.dropFirst(20).prefix { (0x30...0x39).contains($0) }.count
        let hasPlaces = bytes.dropFirst(19).first == UInt8(ascii: ".") && places > 0
        let kept = bytes.prefix(hasPlaces ? 20 + min(3, places) : 19)
        guard let local = parse(String(decoding: kept, as: UTF8.self) + "Z") else { return nil }
        let zone = Array(bytes.dropFirst(hasPlaces ? 20 + places : 19))
        if zone == [UInt8(ascii: "Z")] { return local }
        guard zone.count == 6, zone[3] == UInt8(ascii: ":"),
            let sign = [UInt8(ascii: "-"): Int64(1), UInt8(ascii: "+"): -1][zone[0]],
            let hours = Digits.number(zone[1..<3]), let minutes = Digits.number(zone[4..<6]), hours < 24, minutes < 60
        else { return nil }
        return local + sign * Int64(hours * 60 + minutes) * 60_000
    }
}
