import Core
import Glibc
import JSON

/// A connection to a port of this machine that sends bytes as they are given and reads answers. Blocks, for at most
/// 30 s at a time.
final class HTTPSocket {
    private let descriptor: Int32
    /// What has come behind the answers that were read.
    private var rest: [UInt8] = []

    init(port: Int) throws {
        descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
        var limit = timeval(tv_sec: 30, tv_usec: 0)
        for option in [SO_RCVTIMEO, SO_SNDTIMEO] {
            setsockopt(descriptor, SOL_SOCKET, option, &limit, socklen_t(MemoryLayout<timeval>.size))
        }
        var address = sockaddr_in()
        address.sin_family = sa_family_t(AF_INET)
        address.sin_port = UInt16(port).bigEndian
        address.sin_addr.s_addr = UInt32(0x7F00_0001).bigEndian
        let status = withUnsafePointer(to: &address) {
            $0.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                connect(descriptor, $0, socklen_t(MemoryLayout<sockaddr_in>.size))
            }
        }
        guard status == 0 else { throw Failure("connecting to \(port): errno \(errno)") }
    }

    deinit { close(descriptor) }

    /// False if the other side took no more.
    @discardableResult func send(_ bytes: [UInt8]) -> Bool {
        var done = 0
        while done < bytes.count {
            let count = bytes.withUnsafeBytes {
                Glibc.send(descriptor, $0.baseAddress! + done, bytes.count - done, Int32(MSG_NOSIGNAL))
            }
            guard count > 0 else { return false }
            done += count
        }
        return true
    }

    @discardableResult func send(_ text: String) -> Bool { send(Array(text.utf8)) }

    /// Reads what there is; false at the end of the connection.
    @discardableResult func receive() throws -> Bool {
        var buffer = [UInt8](repeating: 0, count: 1 << 16)
        let count = recv(descriptor, &buffer, buffer.count, 0)
        guard count >= 0 || errno == ECONNRESET else { throw Failure("no answer within 30 s (errno \(errno))") }
        rest += buffer[..<max(0, count)]
        return count > 0
    }

    private func take(_ count: Int) throws -> [UInt8] {
        while rest.count < count { guard try receive() else { throw Failure("the answer ended too early") } }
        defer { rest.removeFirst(count) }
        return Array(rest[..<count])
    }

    private func line() throws -> String {
        while true {
            if let end = rest.firstRange(of: [13, 10]) {
                return String(decoding: try take(end.upperBound).dropLast(2), as: UTF8.self)
            }
            guard try receive() else { throw Failure("the connection ended without an answer") }
        }
    }

    /// The next answer.
    func answer(to method: String = "GET") throws -> HTTPAnswer {
        let first = try line().utf8.split(separator: 0x20)
        guard first.count > 1, let status = String(first[1]).flatMap({ Int($0) }) else {
            throw Failure("no status line")
        }
        var fields: [HTTPAnswer.Field] = []
        while case let text = try line(), !text.isEmpty {
            let middle = text.utf8.firstIndex(of: UInt8(ascii: ":")) ?? text.endIndex
            fields.append(.init(name: String(text[..<middle]), value: String(text[middle...].dropFirst(2))))
        }
        var answer = HTTPAnswer(status: status, fields: fields, body: [])
        if method == "HEAD" || status == 204 || status == 304 || status < 200 { return answer }
        if let length = answer["Content-Length"].flatMap({ Int($0) }) {
            answer.body = try take(length)
        } else {
            while let size = Int(try line(), radix: 16) {
                answer.body += try take(size)
                _ = try take(2)
                if size == 0 { break }
            }
        }
        return answer
    }

    /// Waits for the other side to end the connection. Throws if it sends anything else.
    func end() throws {
        while try receive() {}
        guard rest.isEmpty else { throw Failure("more came: \(String(decoding: rest.prefix(200), as: UTF8.self))") }
    }
}

struct HTTPAnswer {
    struct Field: Equatable {
        let name: String
        let value: String
    }

    var status: Int
    /// In their order.
    var fields: [Field]
    var body: [UInt8]

    subscript(name: String) -> String? { fields.first { $0.name.lowercased() == name.lowercased() }?.value }
    var text: String { String(decoding: body, as: UTF8.self) }
    var json: Document { get throws { try JSONReader.document(body, file: "answer") } }
    /// Everything but the time.
    var bytes: [UInt8] {
        Array("\(status)\n\(fields.filter { $0.name != "Date" }.map { "\($0.name): \($0.value)\n" }.joined())".utf8)
            + body
    }
}
