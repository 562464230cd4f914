import Core
import Glibc

/// How the text of a file is written.
package struct TextForm: Equatable, Sendable {
    /// The encoding of the letters. Those of an old font may appear as other letters in a file of UTF-8 or UTF-16.
    package var encoding = TextEncoding.utf8
    /// The file's encoding, if its first bytes prove it.
    package var certain: TextEncoding?
    /// The length of the byte order mark.
    package var start = 0

    package init() {}

    /// - Parameter given: what somebody says of the letters.
    package init(_ bytes: [UInt8], given: TextEncoding?) {
        let found = TextEncoding.certain(bytes)
        certain = found?.encoding
        start = found?.markBytes ?? 0
        encoding = given ?? certain ?? .utf8
    }
}

/// The text of a file from its beginning to its end, converted to UTF-8, block by block.
package struct TextBlocks: ~Copyable {
    private enum Source {
        case file(InputFile)
        /// A descriptor that the caller closes.
        case stream(Int32, name: String)
    }

    private let source: Source
    private let blockBytes: Int
    private var offset: Int
    private var decoder: TextDecoder?
    private var raw: [UInt8] = []

    package init(_ file: InputFile, _ form: TextForm = TextForm(), blockBytes: Int = 1 << 18) {
        source = .file(file)
        offset = form.start
        self.blockBytes = blockBytes
        decoder = form.encoding == .utf8 ? nil : TextDecoder(form.encoding, file: form.certain)
    }

    /// A pipe, which is read only once.
    package init(stream: Int32, name: String) {
        source = .stream(stream, name: name)
        offset = 0
        blockBytes = 1 << 18
    }

    /// Appends the next bytes, about a block or as many as are asked for; false at the end.
    package mutating func append(to text: inout [UInt8], atLeast wanted: Int = 0) throws(FileRefusal) -> Bool {
        let capacity = max(blockBytes, wanted)
        if raw.count < capacity { raw = [UInt8](repeating: 0, count: capacity) }
        let count = try read(capacity)
        offset += count
        guard count > 0 else {
            let before = text.count
            decoder?.finish(into: &text)
            decoder = nil
            return text.count > before
        }
        guard decoder != nil else {
            text += raw[..<count]
            return true
        }
        raw.withUnsafeBytes { decoder?.decode(UnsafeRawBufferPointer(rebasing: $0[..<count]), into: &text) }
        return true
    }

    private mutating func read(_ capacity: Int) throws(FileRefusal) -> Int {
        switch source {
        case let .file(file):
            var refusal: FileRefusal?
            let offset = offset
            let count = raw.withUnsafeMutableBytes { raw -> Int in
                do throws(FileRefusal) {
                    return try file.read(at: offset, into: UnsafeMutableRawBufferPointer(rebasing: raw[..<capacity]))
                } catch {
                    refusal = error
                    return 0
                }
            }
            if let refusal { throw refusal }
            return count
        case let .stream(file, name):
            while true {
                let count = Glibc.read(file, &raw, capacity)
                if count < 0, errno == EINTR { continue }
                guard count >= 0 else { throw FileRefusal(FileError(operation: "read", path: name, code: errno)) }
                return count
            }
        }
    }
}
