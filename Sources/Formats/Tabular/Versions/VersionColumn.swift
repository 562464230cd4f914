import Core
import Records

/// The last column of a workbook for editing, which has each row's `RowVersion`. Its heading describes the download, so
/// that also a copy of the sheet, or the sheet saved as CSV, does: `Phiên bản (kho:tro-cap:1f3a:5120:e1)`.
package struct VersionColumn: Equatable, Sendable {
    /// The dataset's code.
    package let dataset: String
    /// `VersionKey.tag`.
    package let keyTag: String
    /// The log index at which the download began; 0 unless the reader sees every record whole.
    package let index: LogIndex
    /// The fields whose cells have digests; nil if the heading lists none, so that its versions cannot be compared. The
    /// heading has a hexadecimal digit for every four field numbers, from 0 on, with the lowest bit first: `e1` stands
    /// for the fields 1 to 4.
    package private(set) var fields: FieldMask?

    private static let mark: String = "kho"

    /// The column of a download.
    package init(dataset: String, key: VersionKey, index: LogIndex, fields: FieldMask) {
        self.dataset = dataset
        self.fields = fields
        keyTag = key.tag
        self.index = index
    }

    /// Nil for any other heading. Only the brackets count, which survive every encoding.
    package init?(heading: String) {
        let bytes = heading.lowercased().utf8
        guard bytes.last == UInt8(ascii: ")"), let start = bytes.lastIndex(of: UInt8(ascii: "(")) else { return nil }
        let parts = bytes[start...].dropFirst().dropLast().split(separator: UInt8(ascii: ":")).map {
            String(decoding: $0, as: UTF8.self)
        }
        guard (4...5).contains(parts.count), parts[0] == Self.mark, let index = UInt64(parts[3]) else { return nil }
        dataset = parts[1]
        keyTag = parts[2]
        self.index = LogIndex(index)
        guard parts.count == 5 else { return }
        let digits = parts[4].compactMap(\.hexDigitValue)
        guard digits.count == parts[4].count, digits.count * 4 <= Int(Limits.fieldID) + 1 else { return nil }
        let numbers = (0..<digits.count * 4).filter { digits[$0 / 4] >> ($0 % 4) & 1 == 1 }
        fields = FieldMask(numbers.map { FieldID(UInt16($0)) })
    }

    /// The same in every language.
    package var heading: String {
        let parts = [Self.mark, dataset, keyTag, String(index.rawValue)] + (fields.map { [Self.text(of: $0)] } ?? [])
        return "Phiên bản (\(parts.joined(separator: ":")))"
    }

    private static func text(of fields: FieldMask) -> String {
        let numbers = fields.fields.map { Int($0.rawValue) }
        var digits = [Int](repeating: 0, count: (numbers.last ?? 0) / 4 + 1)
        for number in numbers { digits[number / 4] |= 1 << (number % 4) }
        return digits.map { String($0, radix: 16) }.joined()
    }
}
