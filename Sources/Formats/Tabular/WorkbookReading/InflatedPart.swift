import Compression

/// The bytes of one part of a container, inflated piece by piece. Takes some 100 KB.
struct InflatedPart: ~Copyable {
    private let file: InputFile
    private let checksum: UInt32
    private let isDeflated: Bool
    /// The range of the file that is not read yet.
    private var offset: Int
    private let end: Int
    private var stream: ZlibStream
    private let input: UnsafeMutableRawBufferPointer
    /// The bytes of `input` that are not inflated yet.
    private var pending: Range<Int> = 0..<0
    private var inflatedBytes = 0
    private var inflatedChecksum: UInt32 = 0
    private var isWhole = false
    private let bytesMax: Int

    /// A sheet of 1,048,576 rows and 60 columns has as many.
    static let bytesMax = 4 << 30
    private static let pieceBytes = 1 << 16

    init(_ file: InputFile, _ entry: ZIPContainer.Entry, bytesMax: Int) throws(FileRefusal) {
        guard entry.flags & 1 == 0 else {
            throw FileRefusal("the workbook is encrypted", remedy: "save it without a password")
        }
        guard entry.method == 0 || entry.method == 8 else {
            throw FileRefusal("the workbook is compressed in a way that Excel does not read", remedy: .saveAgain)
        }
        let header = try file.bytes(at: entry.start, count: 30)
        guard header.count == 30, header.little(4, at: 0) == 0x0403_4B50 else {
            throw .damaged("a part is not where it should be")
        }
        let start = entry.start + 30 + header.little(2, at: 26) + header.little(2, at: 28)
        guard start + entry.compressedBytes <= entry.limit else { throw .damaged("its parts overlap") }
        offset = start
        end = start + entry.compressedBytes
        self.file = file
        self.bytesMax = bytesMax
        checksum = entry.checksum
        isDeflated = entry.method == 8
        input = .allocate(byteCount: Self.pieceBytes, alignment: 16)
        stream = ZlibStream(inflating: .raw)
    }

    deinit { input.deallocate() }

    /// Fills the buffer and returns the count. The count is short only at the end, where the checksum is verified.
    mutating func read(into buffer: UnsafeMutableRawBufferPointer) throws(FileRefusal) -> Int {
        guard !isWhole, !buffer.isEmpty else { return 0 }
        let count = isDeflated ? try inflate(into: buffer) : try copy(into: buffer)
        inflatedBytes += count
        guard inflatedBytes <= bytesMax else {
            throw FileRefusal("a part of the workbook has more than 4 GiB", remedy: "divide it")
        }
        CRC32.update(&inflatedChecksum, with: UnsafeRawBufferPointer(rebasing: buffer[..<count]))
        guard !isWhole || inflatedChecksum == checksum else {
            throw FileRefusal("the workbook is damaged: a part has another checksum", remedy: .fetchAgain)
        }
        return count
    }

    private mutating func inflate(into buffer: UnsafeMutableRawBufferPointer) throws(FileRefusal) -> Int {
        var written: Int = 0
        while written < buffer.count, !isWhole {
            if pending.isEmpty {
                let count = try file.read(
                    at: offset, into: UnsafeMutableRawBufferPointer(rebasing: input[..<min(input.count, end - offset)]))
                guard count > 0 else { throw .damaged("a part is cut off") }
                offset += count
                pending = 0..<count
            }
            let step: ZlibStream.Step = stream.step(
                .init(rebasing: input[pending]), into: .init(rebasing: buffer[written...]))
            guard step.outcome != .damaged else { throw .damaged("a part cannot be inflated") }
            pending = pending.dropFirst(step.read)
            written += step.written
            isWhole = step.outcome == .ended
        }
        return written
    }

    /// The bytes of a part that is not compressed.
    private mutating func copy(into buffer: UnsafeMutableRawBufferPointer) throws(FileRefusal) -> Int {
        let wanted = min(buffer.count, end - offset)
        let count = try file.read(at: offset, into: UnsafeMutableRawBufferPointer(rebasing: buffer[..<wanted]))
        guard count == wanted else { throw .damaged("a part is cut off") }
        offset += count
        isWhole = offset == end
        return count
    }
}
