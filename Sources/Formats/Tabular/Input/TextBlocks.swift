import Core
import Glibc

/// The text of a file from its beginning to its end, block by block: in UTF-8, and without a byte order mark.
///
/// This is the one step in which a file's bytes become text. The reader of the text validates it, and names the line.
package struct TextBlocks: ~Copyable {
    private enum Source {
        case file(InputFile)
        /// A descriptor that the caller closes.
        case stream(Int32, name: String)
    }

    private let source: Source
    private let blockBytes: Int
    private var form: TextForm?
    /// The bytes of the source that were read.
    private var offset: Int
    /// Bytes that were read and not yet appended.
    private var held: [UInt8] = []
    private var raw: [UInt8] = []
    private var isEnded: Bool = false

    /// - Parameter form: nil for UTF-8, or for what a byte order mark says.
    package init(_ file: InputFile, _ form: TextForm? = nil, blockBytes: Int = 1 << 18) {
        source = .file(file)
        self.form = form
        offset = form?.start ?? 0
        self.blockBytes = blockBytes
    }

    /// A pipe, which is read only once: UTF-8, or what a byte order mark says.
    package init(stream: Int32, name: String) {
        source = .stream(stream, name: name)
        offset = 0
        blockBytes = 1 << 18
    }

    /// The text of a whole file that is in memory.
    package static func text(of bytes: [UInt8]) throws(FileRefusal) -> [UInt8] {
        var blocks = TextBlocks(InputFile(bytes, name: ""))
        var text: [UInt8] = []
        while try blocks.append(to: &text) {}
        return text
    }

    /// Whether the file begins with a byte order mark. It is known after the first `append`.
    var hasMark: Bool { form?.start ?? 0 > 0 }

    /// Appends the next bytes, about a block or as many as are asked for; false at the end.
    package mutating func append(to text: inout [UInt8], atLeast wanted: Int = 0) throws(FileRefusal) -> Bool {
        let form = if let form { form } else { try begin() }
        let capacity = max(blockBytes, wanted)
        if form.encoding == .utf8, held.isEmpty {
            let count = try read(capacity)
            text += raw[..<count]
            return count > 0
        }
        var searched = 0
        while true {
            // A row without a break in so many bytes is refused by its reader.
            let takesAll = isEnded || form.encoding == .utf8 || held.count > InputLimits.rowBytes
            if let end = takesAll ? held.count : held.withUnsafeBytes({ form.lastBreak(in: $0, from: searched) }) {
                held[..<end].withUnsafeBytes { form.decode($0, into: &text) }
                held.removeFirst(end)
                return end > 0
            }
            searched = held.count
            try hold(capacity)
        }
    }

    /// Decides on the form, and passes the mark.
    private mutating func begin() throws(FileRefusal) -> TextForm {
        let found: TextForm
        if case .file(let file) = source {
            found = try TextForm(file)
            offset = found.start
        } else {
            while !isEnded, held.count < TextForm.headBytes, !held.contains(0x0A) { try hold(blockBytes) }
            found = try TextForm(head: Array(held.prefix(TextForm.headBytes)), given: nil)
            held.removeFirst(found.start)
        }
        form = found
        return found
    }

    private mutating func hold(_ capacity: Int) throws(FileRefusal) {
        let count = try read(capacity)
        held += raw[..<count]
    }

    /// Reads into `raw`, and returns the count; 0 at the end.
    private mutating func read(_ capacity: Int) throws(FileRefusal) -> Int {
        guard !isEnded else { return 0 }
        if raw.count < capacity { raw = [UInt8](repeating: 0, count: capacity) }
        var count: Int
        switch source {
        case .file(let file):
            var refusal: FileRefusal?
            let offset = offset
            count = raw.withUnsafeMutableBytes { raw -> Int in
                do throws(FileRefusal) {
                    return try file.read(at: offset, into: UnsafeMutableRawBufferPointer(rebasing: raw[..<capacity]))
                } catch {
                    refusal = error
                    return 0
                }
            }
            if let refusal { throw refusal }
        case .stream(let file, let name):
            repeat { count = Glibc.read(file, &raw, capacity) } while count < 0 && errno == EINTR
            guard count >= 0 else { throw FileRefusal(FileError(operation: "read", path: name, code: errno)) }
        }
        offset += count
        isEnded = count == 0
        return count
    }
}
