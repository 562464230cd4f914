import Core
import Records
import Tabular

/// A hash of each record's cell in some columns, from one more pass over the file: 8 bytes a record and column.
struct KeyCensus {
    /// The records that a key would lose: it is empty there, or an earlier record has it.
    struct Loss {
        var count: Int = 0
        /// The first few lines.
        var lines: [Int] = []
        /// Some cell has a text that no key may have, such as one that is too long or has hidden characters.
        var hasInvalid: Bool = false

        /// The lines as a message lists them.
        var listed: String { lines.map(String.init).joined(separator: ", ") + (count > lines.count ? ", …" : "") }
    }

    private static let linesMax: Int = 10
    /// The hashes of cells that cannot be a part of a key.
    private static let empty: UInt64 = 0
    private static let invalid: UInt64 = 1

    let columns: [Int]
    private var hashes: [[UInt64]]
    private var lines: [UInt32] = []

    /// Reads the first `limit` records.
    init(_ profile: TableProfile, columns: [Int], limit: Int = .max) throws(FileRefusal) {
        self.columns = columns
        hashes = columns.map { _ in [] }
        guard !columns.isEmpty else { return }
        for part in hashes.indices { hashes[part].reserveCapacity(min(limit, profile.records)) }
        // Words for no value are null among numbers and dates, and texts elsewhere.
        let nulls: [[String]?] = columns.map { index in
            let column: ColumnProfile = profile.columns[index]
            return column.values < profile.records && profile.rank(index) ?? .text >= .date ? column.placeholders : nil
        }
        let reader: any RowReader = try profile.layout.open()
        var row: FileRow = FileRow()
        while lines.count < limit, try reader.next(&row) {
            guard profile.isRecord(row) else { continue }
            lines.append(UInt32(clamping: row.line))
            for (part, index) in columns.enumerated() {
                hashes[part].append(Self.hash(row, at: index, nulls: nulls[part], profile.keyText))
            }
        }
    }

    /// What a key of these columns, which must be among `columns`, would lose.
    func loss(of key: [Int]) -> Loss {
        var loss: Loss = Loss()
        var joined: [UInt64] = Array(repeating: 1, count: lines.count)
        for (column, cells) in zip(columns, hashes) where key.contains(column) {
            for row in joined.indices where joined[row] != Self.empty {
                let mixed: UInt64 = (joined[row] ^ joined[row] >> 29 ^ cells[row]) &* 0xFF51_AFD7_ED55_8CCD
                if cells[row] == Self.invalid { loss.hasInvalid = true }
                joined[row] = cells[row] <= Self.invalid ? Self.empty : mixed | 1
            }
        }
        var seen: Set<UInt64> = Set(minimumCapacity: lines.count)
        for (row, hash) in joined.enumerated() where hash == Self.empty || !seen.insert(hash).inserted {
            loss.count += 1
            if loss.lines.count < Self.linesMax { loss.lines.append(Int(lines[row])) }
        }
        return loss
    }

    /// Reads the file once more, for the number of records that equal an earlier one in every cell.
    static func copies(in profile: TableProfile) throws(FileRefusal) -> Int {
        let reader: any RowReader = try profile.layout.open()
        var (row, seen): (FileRow, Set<UInt64>) = (FileRow(), [])
        while try reader.next(&row) {
            if profile.isRecord(row) { seen.insert(row.bytes.withUnsafeBytes { KeyExceptions.hash($0) }) }
        }
        return profile.records - seen.count
    }

    private static func hash(_ row: FileRow, at index: Int, nulls: [String]?, _ keyText: KeyText) -> UInt64 {
        row.withText(at: index) { text in
            guard !text.isEmpty, row.cells[index].kind != .error else { return empty }
            if KeyText.isKey(row.cells[index].kind, text), nulls == nil { return KeyExceptions.hash(text) }
            if row.cells[index].kind == .text, Words.isNull(text) || Words.isError(text) { return empty }
            if let nulls, Words.isNullOutsideTexts(text) || nulls.contains(where: { $0.utf8.elementsEqual(text) }) {
                return empty
            }
            let isPlain: Bool = text[0] != Apostrophe.byte && text.allSatisfy { $0 < 0x80 && $0 >= 0x20 }
            if isPlain, text.count <= Limits.recordKeyBytes { return KeyExceptions.hash(text) }
            return (try? keyText.key(.string, text)).map { key in key.withUnsafeBytes { KeyExceptions.hash($0) } }
                ?? invalid
        }
    }
}

extension TableProfile {
    fileprivate func isRecord(_ row: FileRow) -> Bool { row.fault == nil && row.hasContent && doubted[row.line] == nil }
}
