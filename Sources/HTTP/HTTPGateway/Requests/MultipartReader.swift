import Core
import Glibc

/// Takes the body of a form, `multipart/form-data` (RFC 7578), apart while it comes, in blocks of any size. Holds a
/// block and at most a part's head more.
struct MultipartReader {
    enum Event: Equatable {
        case part(Part)
        /// The next bytes of the part's content.
        case content(ArraySlice<UInt8>)
        case endOfPart
    }

    struct Part: Equatable {
        var name = ""
        /// Whether the part has a file name. The name is ignored: it says little, and its encoding is unknown.
        var isFile = false
    }

    private enum State {
        /// The text before the first boundary, which is ignored.
        case preamble
        case afterBoundary
        case head
        case content
        /// The text after the last boundary, which is ignored.
        case epilogue
    }

    /// A line's end, two hyphens and the boundary.
    private let delimiter: [UInt8]
    /// The buffer, unparsed from `start` on. The line's end lets the first boundary be found like the others.
    private var bytes: [UInt8] = [13, 10]
    private var start = 0
    private var state = State.preamble
    private var part: Part?
    private var headBytes = 0
    /// Bytes from `start` on at which no line ends.
    private var searched = 0
    private var parts = 0

    /// - Parameter type: the header field `Content-Type`, which names the boundary.
    init(_ type: HeaderParameters) throws(RequestFault) {
        guard let boundary = type["boundary"], (1...70).contains(boundary.count),
            boundary.allSatisfy({ $0 >= 0x20 && $0 < 0x7F })
        else { throw .invalid("Content-Type must name the form's boundary, of 1 to 70 letters, digits and signs") }
        delimiter = Array("\r\n--".utf8) + boundary
    }

    mutating func add(_ block: some Collection<UInt8>) {
        bytes.removeFirst(start)
        start = 0
        bytes += block
    }

    /// What comes next; nil if that needs another block.
    mutating func next() throws(RequestFault) -> Event? {
        while true {
            switch state {
            case .preamble:
                let (end, isWhole) = nextDelimiter()
                start = end
                guard isWhole else { return nil }
                start += delimiter.count
                state = .afterBoundary
            case .afterBoundary: guard try skipBoundary() else { return nil }
            case .head:
                guard let part = try head() else { return nil }
                state = .content
                return .part(part)
            case .content:
                let (end, isWhole) = nextDelimiter()
                if end > start {
                    defer { start = end }
                    return .content(bytes[start..<end])
                }
                guard isWhole else { return nil }
                start += delimiter.count
                state = .afterBoundary
                return .endOfPart
            case .epilogue:
                start = bytes.count
                return nil
            }
        }
    }

    /// Checks that the form is complete. Call it after the last block.
    func finish() throws(RequestFault) {
        guard state == .epilogue else { throw .invalid("the form has no end: its last boundary is missing") }
    }

    /// Where the next delimiter begins, or the beginning of one that the next block may complete; else the end.
    private func nextDelimiter() -> (start: Int, isWhole: Bool) {
        bytes.withUnsafeBytes { bytes in
            var offset = start
            while offset < bytes.count, let base = bytes.baseAddress,
                let sign = memchr(base + offset, 13, bytes.count - offset)
            {
                offset = UnsafeRawPointer(sign) - base
                let known = min(delimiter.count, bytes.count - offset)
                if memcmp(sign, delimiter, known) == 0 { return (offset, known == delimiter.count) }
                offset += 1
            }
            return (bytes.count, false)
        }
    }

    /// Goes to the part after a boundary, or to the epilogue. False if that needs another block.
    private mutating func skipBoundary() throws(RequestFault) -> Bool {
        guard bytes.count - start >= 2 else { return false }
        switch (bytes[start], bytes[start + 1]) {
        case (UInt8(ascii: "-"), UInt8(ascii: "-")): state = .epilogue
        case (13, 10):
            start += 2
            parts += 1
            guard parts <= Limits.webFormParts else { throw .formTooLarge }
            (state, part, headBytes) = (.head, nil, 0)
        // Blanks may follow the boundary.
        case (0x20, _), (0x09, _): start += 1
        default: throw .invalid("behind a form's boundary a line must end, with CR and LF")
        }
        return true
    }

    /// Where the next CR LF is. Goes on where the last search ended, so that small blocks cost no more than large ones.
    private mutating func lineEnd() -> Int? {
        while start + searched + 1 < bytes.count {
            let offset = start + searched
            if bytes[offset] == 13, bytes[offset + 1] == 10 {
                searched = 0
                return offset
            }
            searched += 1
        }
        return nil
    }

    /// Parses a part's header lines, up to the empty one.
    private mutating func head() throws(RequestFault) -> Part? {
        while true {
            guard let end = lineEnd() else {
                guard headBytes + bytes.count - start <= Limits.webPartHeadBytes else { throw .formTooLarge }
                return nil
            }
            let line = bytes[start..<end]
            start = end + 2
            headBytes += line.count + 2
            guard headBytes <= Limits.webPartHeadBytes else { throw .formTooLarge }
            guard !line.isEmpty else {
                guard let part else { throw .invalid("a part of the form has no name, as in name=\"file\"") }
                return part
            }
            let name = line.prefix { $0 != UInt8(ascii: ":") }
            guard String(decoding: name, as: UTF8.self).equalsIgnoringCase("Content-Disposition") else { continue }
            let field = try HeaderParameters(line[name.endIndex...].dropFirst())
            guard part == nil, field.value == "form-data", let name = field["name"] else {
                throw .invalid("a part of the form must say Content-Disposition: form-data; name=\"…\" once")
            }
            part = Part(
                name: String(decoding: name, as: UTF8.self), isFile: (field["filename"] ?? field["filename*"]) != nil)
        }
    }
}

extension Limits {
    /// The most parts of a form, and the most bytes of each part's headers.
    package static let webFormParts = 1_000
    package static let webPartHeadBytes = 8 << 10
    /// Bytes of a form beside its file.
    package static let webFormBytes = 1 << 20
}

extension RequestFault {
    fileprivate static let formTooLarge = tooLarge(
        "the form has more than \(Limits.webFormParts) parts, or one whose header fields have more than \(Limits.webPartHeadBytes) bytes"
    )
}
