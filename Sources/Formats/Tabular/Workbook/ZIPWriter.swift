/// Writes a ZIP container (PKWARE's APPNOTE 6.3.3) from its beginning to its end and never goes back: a part's sizes
/// appear after it. Has no ZIP64, of which Excel takes one variant only.
struct ZIPWriter: ~Copyable {
    private var deflater = Deflater()
    /// The entries of the parts that are whole, for the container's end.
    private var directory: [UInt8] = []
    private var count: UInt16 = 0
    /// Bytes written so far.
    private var bytes = 0
    private var name: [UInt8] = []
    private var start = 0

    /// The most bytes of a part and of the container.
    private let bytesMax: Int

    init(bytesMax: Int = WorkbookLimits.bytes) { self.bytesMax = bytesMax }

    /// Begins a part.
    mutating func begin(_ name: String, into out: inout [UInt8]) throws(RecordWriterError) {
        self.name = Array(name.utf8)
        start = bytes
        let before = out.count
        out.append(little: 0x0403_4B50 as UInt32)
        out += Self.kind
        // Checksum and sizes come after the part.
        out += [UInt8](repeating: 0, count: 12)
        out.append(little: UInt16(self.name.count))
        out.append(little: 0 as UInt16)
        out += self.name
        try add(out.count - before)
    }

    /// Appends bytes of the part.
    mutating func write(_ part: [UInt8], into out: inout [UInt8]) throws(RecordWriterError) {
        let before = out.count
        deflater.write(part, into: &out)
        try add(out.count - before)
        try check(deflater.summary.bytes)
    }

    /// Appends bytes of a part that another deflater has compressed.
    mutating func write(compressed part: [UInt8], into out: inout [UInt8]) throws(RecordWriterError) {
        out += part
        try add(part.count)
    }

    /// Ends the part.
    mutating func end(into out: inout [UInt8]) throws(RecordWriterError) {
        let before = out.count
        let summary = deflater.finish(into: &out)
        try add(out.count - before)
        try end(summary, into: &out)
    }

    /// Ends a part that another deflater has compressed.
    mutating func end(_ summary: Deflater.Summary, into out: inout [UInt8]) throws(RecordWriterError) {
        try check(summary.bytes)
        var sums: [UInt8] = []
        sums.append(little: summary.checksum)
        sums.append(little: UInt32(summary.compressedBytes))
        sums.append(little: UInt32(summary.bytes))
        out.append(little: 0x0807_4B50 as UInt32)
        out += sums
        directory.append(little: 0x0201_4B50 as UInt32)
        // The version that it was made by.
        directory.append(little: 20 as UInt16)
        directory += Self.kind + sums
        directory.append(little: UInt16(name.count))
        // No extra field, no comment, first disk, no attributes.
        directory += [UInt8](repeating: 0, count: 12)
        directory.append(little: UInt32(start))
        directory += name
        count += 1
        try add(4 + sums.count)
    }

    /// Ends the container.
    func finish(into out: inout [UInt8]) {
        out += directory
        out.append(little: 0x0605_4B50 as UInt32)
        out.append(little: 0 as UInt32)
        out.append(little: count)
        out.append(little: count)
        out.append(little: UInt32(directory.count))
        out.append(little: UInt32(bytes))
        out.append(little: 0 as UInt16)
    }

    /// Version 2.0 is needed; sizes appear after the part; deflate; midnight of 1 January 1980.
    private static let kind: [UInt8] = [20, 0, 8, 0, 8, 0, 0, 0, 0x21, 0]

    private mutating func add(_ written: Int) throws(RecordWriterError) {
        bytes += written
        try check(bytes)
    }

    private func check(_ bytes: Int) throws(RecordWriterError) {
        guard bytes <= bytesMax else { throw .workbookTooLarge }
    }
}

extension [UInt8] {
    /// Appends the number, its lowest byte first.
    fileprivate mutating func append(little number: some FixedWidthInteger) {
        Swift.withUnsafeBytes(of: number.littleEndian) { append(contentsOf: $0) }
    }
}
