import Core
import Glibc
import Records

extension Value {
    /// The value without what a spreadsheet or an import may lose of it: white space around a text, control characters,
    /// the difference between empty and null, and a number's digits after the 15th. A cell that nobody has edited is
    /// equal to its record's value in this form. Workbooks keep digests of it, so the rule never changes.
    package var afterSpreadsheet: Value {
        switch self {
        case .string(let text):
            let plain = Self.plain(text)
            return plain.isEmpty ? .null : .string(plain)
        case .list(let texts):
            let plain = texts.map(Self.plain).filter { !$0.isEmpty }
            return plain.isEmpty ? .null : .list(plain)
        case .bytes(let bytes): return bytes.isEmpty ? .null : self
        case .double(let number):
            var text = [CChar](repeating: 0, count: 32)
            _ = withVaList([number]) { vsnprintf(&text, 32, "%.15g", $0) }
            return .double(number == 0 ? 0 : strtod(text, nil))
        default: return self
        }
    }

    /// The times that become this one where a spreadsheet keeps hundredths of a second, as LibreOffice's own format does.
    package var unroundedTimes: [Value] {
        guard case .timestamp(let time) = self, time.isMultiple(of: 10) else { return [] }
        return (-9...9).map { .timestamp(time &+ $0) }
    }

    private static func plain(_ text: String) -> String {
        Array(text.utf8.filter { $0 >= 0x20 }).withUnsafeBytes { String(decoding: $0.trimmed, as: UTF8.self) }
    }
}
