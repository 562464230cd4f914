import NIOCore
import NIOHTTP1

/// Writes one answer as the bytes of HTTP/1.1 (RFC 9112), and decides how its end is known.
struct ResponseEncoder {
    static let goOn: ByteBuffer = ByteBuffer(string: "HTTP/1.1 100 Continue\r\n\r\n")
    static let lineEnd: ByteBuffer = ByteBuffer(string: "\r\n")
    static let lastChunk: ByteBuffer = ByteBuffer(string: "0\r\n\r\n")

    /// False for the answer to a HEAD.
    let hasBody: Bool
    let isChunked: Bool
    /// Whether the connection ends with this answer.
    let closes: Bool
    private let isOld: Bool

    /// - Parameters:
    ///   - request: nil if it could not be read.
    ///   - mustClose: whatever the request and the answer say.
    init(_ response: WebResponse, to request: HTTPRequestHead?, mustClose: Bool) {
        isOld = request?.version.minor == 0
        hasBody = request?.method != .HEAD
        let isStream = if case .stream = response.body { hasBody } else { false }
        // HTTP/1.0 has no chunks: such an answer ends with its connection.
        isChunked = isStream && !isOld
        closes = mustClose || response.closes || request?.isKeepAlive != true || isStream && isOld
    }

    /// The status line and the header fields, in a buffer with space for so many further bytes.
    func head(of response: WebResponse, reserving bytes: Int) -> ByteBuffer {
        var out = ByteBufferAllocator().buffer(capacity: 256 + bytes)
        if case .ok = response.status {
            out.writeStaticString("HTTP/1.1 200 OK\r\n")
        } else {
            out.writeString("HTTP/1.1 \(response.status.code) \(response.status.reasonPhrase)\r\n")
        }
        for (name, value) in response.headers { Self.write(name, value, to: &out) }
        Self.write("Date", HTTPDate.now(), to: &out)
        if isChunked { Self.write("Transfer-Encoding", "chunked", to: &out) }
        if closes || isOld { Self.write("Connection", closes ? "close" : "keep-alive", to: &out) }
        if case let .bytes(body) = response.body, response.status.code != 204, response.status.code != 304 {
            Self.write("Content-Length", String(body.readableBytes), to: &out)
        }
        out.writeStaticString("\r\n")
        return out
    }

    /// The line before a chunk of so many bytes.
    static func chunkHead(_ bytes: Int) -> ByteBuffer { ByteBuffer(string: String(bytes, radix: 16) + "\r\n") }

    /// A control character becomes a space, so no text can end its field or the head.
    private static func write(_ name: String, _ value: String, to out: inout ByteBuffer) {
        out.writeWithUnsafeMutableBytes(minimumWritableBytes: name.utf8.count + value.utf8.count + 4) { line in
            var count = 0
            func put(_ byte: UInt8) {
                line[count] = byte
                count += 1
            }
            func put(_ text: consuming String) { text.withUTF8 { for byte in $0 { put(max(byte, 0x20)) } } }
            put(name)
            put(": ")
            put(value)
            put(0x0D)
            put(0x0A)
            return count
        }
    }
}
