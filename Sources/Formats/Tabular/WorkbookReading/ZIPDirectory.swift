/// The location of a ZIP container's directory, as its end record states it.
struct ZIPDirectory {
    private(set) var start = 0
    private(set) var bytes = 0
    private(set) var entries = 0

    /// The most parts of a workbook. One of Excel has some 10, and a few more for each sheet.
    static let entriesMax = 10_000
    /// The largest directory: 10,000 entries with long names.
    private static let bytesMax = 8 << 20

    init(_ file: InputFile) throws(FileRefusal) {
        let (end, record) = try Self.end(of: file)
        entries = record.little(2, at: 10)
        bytes = record.little(4, at: 12)
        start = record.little(4, at: 16)
        if entries == 0xFFFF || bytes == .large || start == .large { try readLarge(file, before: end) }
        guard entries <= Self.entriesMax else {
            throw FileRefusal("the workbook has more than 10,000 parts", remedy: .saveAgain)
        }
        guard bytes <= Self.bytesMax, start <= end, bytes <= end - start else {
            throw .damaged("its list of parts is not where it should be")
        }
    }

    /// Finds the end record, which only a comment may follow.
    private static func end(of file: InputFile) throws(FileRefusal) -> (offset: Int, record: [UInt8]) {
        let tailStart = max(0, file.size - 22 - 0xFFFF)
        let tail = try file.bytes(at: tailStart, count: file.size - tailStart)
        var offset = tail.count - 22
        while offset >= 0 {
            if tail[offset] == 0x50, tail.little(4, at: offset) == 0x0605_4B50,
                offset + 22 + tail.little(2, at: offset + 20) <= tail.count
            {
                return (tailStart + offset, Array(tail[offset..<(offset + 22)]))
            }
            offset -= 1
        }
        throw FileRefusal("the workbook is cut off: its end is missing", remedy: .fetchAgain)
    }

    /// The numbers that do not fit the record at the end (ZIP64).
    private mutating func readLarge(_ file: InputFile, before end: Int) throws(FileRefusal) {
        let locator = try file.bytes(at: max(0, end - 20), count: 20)
        guard locator.count == 20, locator.little(4, at: 0) == 0x0706_4B50 else { return }
        let offset = locator.little(8, at: 8)
        guard offset >= 0, offset <= end - 56 else { throw .damaged("its end is broken") }
        let record = try file.bytes(at: offset, count: 56)
        guard record.count == 56, record.little(4, at: 0) == 0x0606_4B50 else { throw .damaged("its end is broken") }
        (entries, bytes, start) = (record.little(8, at: 32), record.little(8, at: 40), record.little(8, at: 48))
        guard entries >= 0, bytes >= 0, start >= 0 else { throw .damaged("its end is broken") }
    }
}

extension Int {
    /// The marker for a number that does not fit 32 bits.
    static let large = 0xFFFF_FFFF
}

extension [UInt8] {
    /// The little-endian number of `count` bytes at the offset. It is negative only if it has 8 bytes and does not fit.
    func little(_ count: Int, at offset: Int) -> Int {
        var number = 0
        for byte in self[offset..<(offset + count)].reversed() { number = number << 8 | Int(byte) }
        return number
    }
}

extension FileRefusal {
    /// - Parameter how: goes on "the workbook is damaged:".
    static func damaged(_ how: String) -> FileRefusal {
        FileRefusal("the workbook is damaged: \(how)", remedy: .saveAgain)
    }
}

extension OptionText {
    static let saveAgain: OptionText = "open it in Excel or LibreOffice and save it as .xlsx"
    static let fetchAgain: OptionText = "copy or download it again"
}
