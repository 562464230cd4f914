import HTTPGateway
import NIOCore
import NIOPosix
import Testing

/// Sends the requests of a browser as the proxy passes them on.
struct Person: Sendable {
    let port: Int
    let token: String?

    func get(_ target: String, headers: [String] = []) async throws -> ShownPage {
        try await send("GET", target, headers: headers)
    }

    func post(
        _ target: String, _ fields: [(String, String)], headers: [String] = ["Sec-Fetch-Site: same-origin"]
    ) async throws -> ShownPage {
        let pairs: [String] = fields.map { PercentEncoding.encoded($0.0) + "=" + PercentEncoding.encoded($0.1) }
        let type: String = "Content-Type: application/x-www-form-urlencoded"
        return try await send("POST", target, headers: headers + [type], body: pairs.joined(separator: "&"))
    }

    /// Sends the form of an update, and follows its redirection.
    func upload(
        _ file: [UInt8], to dataset: String, others: String = "keep", site: String = "same-origin"
    ) async throws -> OpenForm {
        let part = "--boundary\r\nContent-Disposition: form-data; name="
        let head = Array("\(part)\"file\"; filename=\"a\"\r\n\r\n".utf8)
        let tail = Array("\r\n\(part)\"others\"\r\n\r\n\(others)\r\n--boundary--\r\n".utf8)
        let headers = ["Sec-Fetch-Site: \(site)", "Content-Type: multipart/form-data; boundary=boundary"]
        let page = try await send("POST", "/en/datasets/\(dataset)/upload", headers: headers, bytes: head + file + tail)
        guard let next = page.header("Location") else { return OpenForm(person: self, path: "", page: page) }
        return try await open(next)
    }

    func send(_ method: String, _ target: String, headers: [String] = [], body: String = "") async throws -> ShownPage {
        try await send(method, target, headers: headers, bytes: Array(body.utf8))
    }

    /// Sends a request on a connection of its own.
    private func send(_ method: String, _ target: String, headers: [String], bytes: [UInt8]) async throws -> ShownPage {
        var head: [String] = ["\(method) \(target) HTTP/1.1", "Host: a", "Connection: close"] + headers
        if let token { head.append("Authorization: Bearer \(token)") }
        head.append("Content-Length: \(bytes.count)")
        let request = ByteBuffer(bytes: Array((head.joined(separator: "\r\n") + "\r\n\r\n").utf8) + bytes)
        let connection = try await ClientBootstrap(group: MultiThreadedEventLoopGroup.singleton)
            .channelOption(.allowRemoteHalfClosure, value: true)
            .connect(host: "127.0.0.1", port: port) { channel in
                channel.eventLoop.makeCompletedFuture {
                    try NIOAsyncChannel<ByteBuffer, ByteBuffer>(wrappingChannelSynchronously: channel)
                }
            }
        return try await connection.executeThenClose { inbound, outbound in
            try await outbound.write(request)
            var bytes: [UInt8] = []
            for try await piece in inbound { bytes += piece.readableBytesView }
            return try ShownPage(bytes)
        }
    }
}

/// An answer, taken apart as far as tests need it.
struct ShownPage: Sendable {
    let status: Int
    let body: [UInt8]
    let html: String
    private let head: [String]

    fileprivate init(_ bytes: [UInt8]) throws {
        let middle: Range<Int> = try #require(bytes.firstRange(of: [13, 10, 13, 10]))
        head = bytes[..<middle.lowerBound].split { $0 == 13 || $0 == 10 }.map { String(decoding: $0, as: UTF8.self) }
        status = Int(head[0].split(separator: " ")[1]) ?? 0
        let rest = bytes[middle.upperBound...]
        body =
            head.contains { $0.lowercased() == "transfer-encoding: chunked" }
            ? try Self.joined(chunks: rest) : Array(rest)
        html = String(decoding: body, as: UTF8.self)
    }

    private static func joined(chunks: ArraySlice<UInt8>) throws -> [UInt8] {
        let line = chunks.prefix { $0 != 13 }
        let size = try #require(Int(String(decoding: line, as: UTF8.self), radix: 16))
        let rest = chunks.dropFirst(line.count + 2)
        return size == 0 ? [] : Array(rest.prefix(size)) + (try joined(chunks: rest.dropFirst(size + 2)))
    }

    func header(_ name: String) -> String? {
        head.first { $0.hasPrefix(name + ": ") }.map { String($0.dropFirst(name.count + 2)) }
    }

    /// What a reader sees, with single spaces.
    var text: String {
        Self.unescaped(html.replacing(/<[^>]*>/, with: "")).split(whereSeparator: \.isWhitespace).joined(separator: " ")
    }

    var title: String { Self.unescaped(String(html.firstMatch(of: #/<title>(.*) – /#)?.1 ?? "")) }

    var links: [String] { html.matches(of: /href="([^"]*)"/).map { Self.unescaped(String($0.1)) } }

    /// What a browser would send of the page's `input` and `select` elements.
    var inputs: [(String, String)] {
        let lists = html.matches(of: /<select [^>]*name="(f\d+)".*?<option value="([^"]*)" selected/)
        return lists.map { (String($0.1), Self.unescaped(String($0.2))) }
            + html.matches(of: /<input [^>]*>/).compactMap { match -> (String, String)? in
                let tag: Substring = match.output
                let isChoice: Bool = tag.contains("type=\"checkbox\"") || tag.contains("type=\"radio\"")
                guard let name = tag.firstMatch(of: /\sname="([^"]*)"/)?.1, !tag.contains(" disabled"),
                    !isChoice || tag.contains(" checked")
                else { return nil }
                return (String(name), Self.unescaped(String(tag.firstMatch(of: /\svalue="([^"]*)"/)?.1 ?? "")))
            }
    }

    private static func unescaped(_ text: String) -> String {
        [("lt", "<"), ("gt", ">"), ("quot", "\""), ("#39", "'"), ("amp", "&")].reduce(text) {
            $0.replacing("&\($1.0);", with: $1.1)
        }
    }
}
