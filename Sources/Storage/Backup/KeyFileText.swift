import Core
import Cryptography
import Glibc

extension Limits {
    /// The bytes of a key file: 1,008 keys. A reader may try each key on each file.
    package static let keyFileBytes: Int = 64 << 10
}

/// Parses a key file as editors save it: UTF-8 or UTF-16, any line ends, blank lines, and comments after `#`. Any other
/// line makes the file invalid, since skipping a damaged first line would seal with a retired key.
struct KeyFileText {
    private(set) var keys: [BackupKey.Line] = []
    private(set) var firstBadLine: Int?
    /// The lines as UTF-8, each with a line feed.
    private(set) var normalized: [UInt8] = []

    var isValid: Bool { !keys.isEmpty && firstBadLine == nil && normalized.count <= Limits.keyFileBytes }

    init(_ bytes: [UInt8]) {
        guard bytes.count <= Limits.keyFileBytes else { return }
        var lines: [Substring] = Self.decode(bytes).split(omittingEmptySubsequences: false) {
            $0 == "\n" || $0 == "\r\n" || $0 == "\r"
        }
        if lines.last == "" { lines.removeLast() }
        for (number, line) in zip(1..., lines) {
            normalized += Array(line.utf8) + [UInt8(ascii: "\n")]
            let words: [Substring] = line.prefix { $0 != "#" }.split(whereSeparator: \.isWhitespace)
            guard let word = words.first else { continue }
            guard words.count == 1, let key = Hex.decode(word), key.count == AESGCM.keyBytes else {
                firstBadLine = number
                return
            }
            keys.append(BackupKey.Line(number: number, bytes: key))
        }
    }

    /// Stops reading at the limit, since the path may be that of a backup.
    init(path: String) throws(FileError) {
        let file: Int32 = open(path, O_RDONLY | O_CLOEXEC)
        guard file >= 0 else { throw FileError(operation: "open", path: path, code: errno) }
        defer { close(file) }
        var (bytes, block): ([UInt8], [UInt8]) = ([], .init(repeating: 0, count: 4_096))
        while bytes.count <= Limits.keyFileBytes, case let count = read(file, &block, block.count), count != 0 {
            guard count > 0 || errno == EINTR else { throw FileError(operation: "read", path: path, code: errno) }
            bytes += block.prefix(max(0, count))
        }
        self.init(bytes)
    }

    /// Drops every byte order mark, of which joined files have several, and the end-of-file mark of DOS.
    private static func decode(_ bytes: [UInt8]) -> String {
        var text = String(decoding: UnicodeForm.text(of: bytes), as: UTF8.self)
        text.unicodeScalars.removeAll { $0 == "\u{FEFF}" || $0 == "\u{1A}" }
        return text
    }
}
