import Core

/// The last column of a workbook for editing, which has each row's `RowVersion`. Its heading describes the download, so
/// that also a copy of the sheet, or the sheet saved as CSV, does: `Phiên bản (kho:tro-cap:1f3a:5120)`.
package struct VersionColumn: Equatable, Sendable {
    /// The dataset's code.
    package let dataset: String
    /// `VersionKey.tag`.
    package let keyTag: String
    /// The log index at which the download began; 0 unless the reader sees every record whole.
    package let index: LogIndex

    private static let mark: String = "kho"

    /// The column of a download.
    package init(dataset: String, key: VersionKey, index: LogIndex) {
        self.dataset = dataset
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
        guard parts.count == 4, parts[0] == Self.mark, let index = UInt64(parts[3]) else { return nil }
        dataset = parts[1]
        keyTag = parts[2]
        self.index = LogIndex(index)
    }

    /// The same in every language.
    package var heading: String { "Phiên bản (\(Self.mark):\(dataset):\(keyTag):\(index.rawValue))" }
}
