import Core
import Glibc

/// Bytes that are written once and then read in any order. Up to 4 MiB stay in memory; of more, the pages that were
/// read lately do, and the rest is in a temporary file without a name.
///
/// Texts that are read in the order in which they were written cost a system call for some 500 of them.
struct PagedBytes: ~Copyable {
    /// The cached pages. A page's number decides its slot, from which it evicts another page.
    private var pages: [UInt8] = []
    /// The numbers of the pages that are there; empty as long as all are.
    private var numbers: [Int] = []
    private(set) var count = 0
    private var file: Int32 = -1
    private var path = ""

    private static let pageBytes = 1 << 14
    private static let memoryBytes = 1 << 22

    deinit { if file >= 0 { close(file) } }

    /// Appends bytes. All must be written before the first read.
    mutating func append(_ bytes: [UInt8]) throws(FileError) {
        var rest = bytes[...]
        while !rest.isEmpty {
            if pages.count == Self.memoryBytes { try flush() }
            let piece = rest.prefix(Self.memoryBytes - pages.count)
            pages.append(contentsOf: piece)
            count += piece.count
            rest = rest.dropFirst(piece.count)
        }
    }

    /// Ends the writing.
    mutating func finish() throws(FileError) {
        guard file >= 0 else { return }
        try flush()
        pages = [UInt8](repeating: 0, count: Self.memoryBytes)
        numbers = [Int](repeating: -1, count: Self.memoryBytes / Self.pageBytes)
    }

    /// Appends the bytes of the range to `bytes`.
    mutating func read(_ range: Range<Int>, into bytes: inout [UInt8]) throws(FileError) {
        guard file >= 0 else {
            append(range, to: &bytes)
            return
        }
        var position = range.lowerBound
        while position < range.upperBound {
            let (number, start) = position.quotientAndRemainder(dividingBy: Self.pageBytes)
            let slot = number % numbers.count
            if numbers[slot] != number { try load(number, slot) }
            let end = min(Self.pageBytes, start + range.upperBound - position)
            append((slot * Self.pageBytes + start)..<(slot * Self.pageBytes + end), to: &bytes)
            position += end - start
        }
    }

    private func append(_ range: Range<Int>, to bytes: inout [UInt8]) {
        pages.withUnsafeBytes { bytes.append(contentsOf: UnsafeRawBufferPointer(rebasing: $0[range])) }
    }

    private mutating func flush() throws(FileError) {
        if file < 0 { (file, path) = try Spool.unnamedFile() }
        try FileAccess.writeAll(pages, to: file, path: path)
        pages.removeAll(keepingCapacity: true)
    }

    private mutating func load(_ number: Int, _ slot: Int) throws(FileError) {
        numbers[slot] = -1
        let file = file
        let offset = number * Self.pageBytes
        let wanted = min(Self.pageBytes, count - offset)
        let got = pages.withUnsafeMutableBytes { pages in
            pread(file, pages.baseAddress.map { $0 + slot * Self.pageBytes }, wanted, off_t(offset))
        }
        guard got == wanted else { throw FileError(operation: "read", path: path, code: got < 0 ? errno : EIO) }
        numbers[slot] = number
    }
}
