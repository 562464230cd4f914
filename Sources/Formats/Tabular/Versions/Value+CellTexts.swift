import Core
import Glibc
import Records

extension Value {
    /// The texts whose digests a cell with this value may have. A download digests the first. The others are those of
    /// values that become this one without an edit. Workbooks keep these digests, so the first text never changes.
    ///
    /// A text does not name its kind, so that it outlasts a field's replacement by one of another kind.
    var cellTexts: [String] {
        if case .double(let number) = self, number.isNormal { return Self.cellTexts(of: number) }
        // No stored text has these control characters.
        let (withheld, separator) = ("\u{1}", "\u{2}")
        switch afterSpreadsheet {
        case .withheld, .masked: return [withheld]
        // Clearing the word for a withheld value is no edit.
        case .null: return ["", withheld]
        case .list(let texts): return [texts.joined(separator: separator)]
        case .double(let number): return [Self.withoutZeros("\(number)")]
        case .decimal(let number): return [Self.withoutZeros(number.text)]
        case let value: return [value.text ?? ""]
        }
    }

    /// A number of more than 15 digits stands for the gap between the two numbers of 15 digits around it. A spreadsheet
    /// may round it to either, so a number of 15 digits may also be that of the gap above or below it.
    private static func cellTexts(of number: Double) -> [String] {
        var buffer = [CChar](repeating: 0, count: 32)
        let length = withVaList([number.magnitude]) { vsnprintf(&buffer, 32, "%.14e", $0) }
        let parts = String(decoding: buffer.prefix(Int(length)).map(UInt8.init), as: UTF8.self).split(separator: "e")
        let digits = Int64(parts[0].filter { $0 != "." }) ?? 0
        let exponent = Int(parts[1]) ?? 0
        let sign = number < 0 ? "-" : ""
        let above = "\(sign)\(digits)e\(exponent)+"
        let isPower = digits == 100_000_000_000_000
        let below = isPower ? "\(sign)\(digits * 10 - 1)e\(exponent - 1)+" : "\(sign)\(digits - 1)e\(exponent)+"
        let rounded = strtod(buffer, nil)
        guard rounded == number.magnitude else { return [rounded < number.magnitude ? above : below] }
        return [withoutZeros("\(number)"), above, below]
    }

    /// `5` for `5.00`.
    private static func withoutZeros(_ number: String) -> String {
        guard number.contains("."), !number.contains("e") else { return number }
        var text = number[...]
        while text.last == "0" { text.removeLast() }
        return String(text.last == "." ? text.dropLast() : text)
    }
}
