/// Numbers of bytes as people write them.
package enum ByteSize {
    private static let units: [(String, Int)] = [
        ("TiB", 1 << 40), ("GiB", 1 << 30), ("MiB", 1 << 20), ("KiB", 1 << 10), ("B", 1),
    ]

    package static func parse(_ text: String) -> Int? {
        for (unit, factor) in units where text.hasSuffix(unit) {
            let digits = text.dropLast(unit.count).filter { $0 != " " && $0 != "_" }
            guard let number = Int(digits), number >= 0 else { return nil }
            let (bytes, over) = number.multipliedReportingOverflow(by: factor)
            return over ? nil : bytes
        }
        return Int(text)
    }

    /// Formats a size with one decimal place, such as `2.1 GiB`. Exact sizes and those below a KiB have none.
    package static func text(_ bytes: Int) -> String {
        for (unit, factor) in units where bytes >= factor {
            if bytes % factor == 0 { return "\(bytes / factor) \(unit)" }
            let tenths = Int((Double(bytes) / Double(factor) * 10).rounded())
            return "\(tenths / 10).\(tenths % 10) \(unit)"
        }
        return "0 B"
    }
}
