import CZlib
import Core
import Glibc

/// Reads the lines of a file that is plain or compressed with gzip, as its first bytes say. Blocks.
package struct GzipFile: ~Copyable {
    private let file: gzFile
    /// The offset of the next line in the uncompressed text.
    package private(set) var offset: Int64

    /// Opens the file at an offset of its text. A compressed file is inflated up to there.
    package init(_ path: String, at offset: Int64) throws(FileError) {
        guard let file = gzopen(path, "rbe") else { throw FileError(operation: "open", path: path, code: errno) }
        gzseek(file, Int(offset), SEEK_SET)
        self.file = file
        self.offset = offset
    }

    deinit { gzclose(file) }

    /// Reads the next line with its line feed, or as much as fits, and writes a zero after it. Returns the line's
    /// bytes in `buffer`; nil at the end of the file or after an error.
    package mutating func readLine(into buffer: UnsafeMutableBufferPointer<CChar>) -> UnsafeRawBufferPointer? {
        guard let text = gzgets(file, buffer.baseAddress, Int32(buffer.count)) else { return nil }
        let start: Int64 = offset
        offset = Int64(gztell(file))
        return UnsafeRawBufferPointer(start: text, count: Int(offset - start))
    }

    /// Whether a read failed, or met compressed data that is damaged or cut off.
    package var hasFailed: Bool {
        var code: Int32 = Z_OK
        gzerror(file, &code)
        return code != Z_OK
    }
}
