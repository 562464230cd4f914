import Core
import Harness
import KhoClient
import NIOCore
import NIOHTTP1
import TestSupport
import Testing

@testable import HTTPGateway

/// Somebody who reads the open data pages of a `ServedCluster`, below the path `/mo`. The service runs in this process,
/// so that a test can choose its bounds.
final class Visitor: Sendable {
    private let client: KhoClient
    private let service: WebService

    /// Only steps bound its pages, never the time.
    init(
        _ served: ServedCluster, gate: QueryLimiter = QueryLimiter(),
        _ change: (inout QueryBounds) -> Void = { _ in }
    ) throws {
        var bounds = QueryBounds(countMilliseconds: 600_000, answerMilliseconds: 60_000)
        change(&bounds)
        client = try served.client("http")
        let callers = Callers(client: client, header: nil, gate: gate)
        let source = OpenDataSource(caller: callers.anonymous, bounds: bounds)
        service = WebService(url: "https://data.example.vn/mo", callers: callers, tokenHeader: nil, openData: source)
    }

    deinit { client.close() }

    func open(_ target: String) async throws -> SeenPage {
        let request = WebRequest(method: .GET, target: try RequestTarget(target), headers: [:])
        let response = await service.respond(to: request)
        guard case .bytes(let bytes) = response.body else { throw InVain("a stream") }
        return SeenPage(String(buffer: bytes), status: Int(response.status.code), headers: response.headers)
    }

    /// The page, and those that the links with these texts lead to, up to one without such a link.
    func walk(from target: String, by texts: String...) async throws -> [SeenPage] {
        var pages = [try await open(target)]
        while let next = pages.last?.links.first(where: { texts.contains($0.text) }) {
            try #require(pages.count < 50)
            pages.append(try await open(next.target))
        }
        return pages
    }
}

/// A page, taken apart as far as tests need it.
struct SeenPage {
    struct Link {
        let target: String
        /// Without tags.
        let text: String
        let isFollowed: Bool
    }

    let html: String
    let status: Int
    let headers: HTTPHeaders

    init(_ html: String, status: Int = 200, headers: HTTPHeaders = [:]) {
        (self.html, self.status, self.headers) = (html, status, headers)
    }

    var links: [Link] {
        Self.pieces(of: html, from: "<a ", to: "</a>").map { link in
            let target = Self.pieces(of: link, from: "href=\"", to: "\"").first ?? ""
            return Link(
                target: Self.text(target), text: Self.text("<" + link), isFollowed: !link.contains("rel=\"nofollow\""))
        }
    }

    func link(_ text: String) throws -> String { try #require(links.first { $0.text == text }, "\(text)").target }

    /// The keys of the table's rows.
    var keys: [String] { Self.pieces(of: html, from: " scope=\"row\"><a ", to: "</a>").map { Self.text("<" + $0) } }

    /// The values of all filters with their counts, as `Xã 1 40`.
    var bars: [String] {
        Self.pieces(of: html, from: "<ul class=\"bars\">", to: "</ul>").flatMap { SeenPage($0).links.map(\.text) }
    }

    /// What a reader sees.
    var text: String { Self.text(html) }

    /// By bytes: a combining mark would hide the character before it from a search in a `String`.
    static func pieces(of text: String, from start: String, to end: String) -> [String] {
        Array(text.utf8).split(separator: Array(start.utf8), omittingEmptySubsequences: false).dropFirst().map {
            String(decoding: $0[..<($0.firstRange(of: Array(end.utf8))?.lowerBound ?? $0.endIndex)], as: UTF8.self)
        }
    }

    private static func text(_ html: String) -> String {
        var (bytes, isInTag) = ([UInt8](), false)
        for byte in html.utf8 {
            if byte == UInt8(ascii: "<") || byte == UInt8(ascii: ">") {
                isInTag = byte == UInt8(ascii: "<")
            } else if !isInTag {
                bytes.append(byte)
            }
        }
        for (entity, plain) in [("lt", "<"), ("gt", ">"), ("quot", "\""), ("#39", "'"), ("nbsp", " "), ("amp", "&")] {
            bytes.replace(Array("&\(entity);".utf8), with: Array(plain.utf8))
        }
        return String(decoding: bytes, as: UTF8.self)
    }
}
