import CZlib
import Core

/// The bytes of one part of a container, inflated piece by piece. Takes some 100 KB.
struct InflatedPart: ~Copyable {
    private let file: InputFile
    private let checksum: UInt32
    private let isDeflated: Bool
    /// What is not read yet.
    private var place: Int
    private let end: Int
    /// On the heap, since zlib's state points back to it.
    private let stream: UnsafeMutablePointer<z_stream>
    private let input: UnsafeMutableRawBufferPointer
    private var inflatedBytes = 0
    private var inflatedChecksum: uLong = 0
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
        place = start
        end = start + entry.compressedBytes
        self.file = file
        self.bytesMax = bytesMax
        checksum = entry.checksum
        isDeflated = entry.method == 8
        input = .allocate(byteCount: Self.pieceBytes, alignment: 16)
        stream = .allocate(capacity: 1)
        stream.initialize(to: z_stream())
        let code = inflateInit2_(stream, -MAX_WBITS, ZLIB_VERSION, Int32(MemoryLayout<z_stream>.size))
        invariant(code == Z_OK, "inflateInit2 gives \(code)")
    }

    deinit {
        inflateEnd(stream)
        stream.deallocate()
        input.deallocate()
    }

    /// Fills the room with the next bytes, and gives how many there were; fewer than there is room only at the end, where
    /// the checksum is looked at.
    mutating func read(into room: UnsafeMutableRawBufferPointer) throws(FileRefusal) -> Int {
        guard !isWhole, let start = room.baseAddress else { return 0 }
        let count = isDeflated ? try inflate(into: room) : try copy(into: room)
        inflatedBytes += count
        guard inflatedBytes <= bytesMax else {
            throw FileRefusal("a part of the workbook has more than 4 GiB", remedy: "divide it")
        }
        inflatedChecksum = crc32_z(inflatedChecksum, start.assumingMemoryBound(to: UInt8.self), count)
        guard !isWhole || inflatedChecksum == checksum else {
            throw FileRefusal("the workbook is damaged: a part has another checksum", remedy: .fetchAgain)
        }
        return count
    }

    private mutating func inflate(into room: UnsafeMutableRawBufferPointer) throws(FileRefusal) -> Int {
        stream.pointee.next_out = room.baseAddress?.assumingMemoryBound(to: UInt8.self)
        stream.pointee.avail_out = UInt32(room.count)
        while stream.pointee.avail_out > 0 {
            if stream.pointee.avail_in == 0 {
                let count = try file.read(
                    at: place, into: UnsafeMutableRawBufferPointer(rebasing: input[..<min(input.count, end - place)]))
                guard count > 0 else { throw .damaged("a part is cut off") }
                place += count
                stream.pointee.next_in = input.baseAddress?.assumingMemoryBound(to: UInt8.self)
                stream.pointee.avail_in = UInt32(count)
            }
            let code = CZlib.inflate(stream, Z_NO_FLUSH)
            if code == Z_STREAM_END {
                isWhole = true
                break
            }
            guard code == Z_OK || code == Z_BUF_ERROR else { throw .damaged("a part cannot be inflated") }
        }
        return room.count - Int(stream.pointee.avail_out)
    }

    /// The bytes of a part that is not compressed.
    private mutating func copy(into room: UnsafeMutableRawBufferPointer) throws(FileRefusal) -> Int {
        let wanted = min(room.count, end - place)
        let count = try file.read(at: place, into: UnsafeMutableRawBufferPointer(rebasing: room[..<wanted]))
        guard count == wanted else { throw .damaged("a part is cut off") }
        place += count
        isWhole = place == end
        return count
    }
}
