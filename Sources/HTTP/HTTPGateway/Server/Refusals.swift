import Core
import NIOHTTP1

// What is wrong with a request before anybody looks at what it asks for. Each ends its connection.
extension Problem {
    init(_ error: HTTPParserError) {
        switch error {
        case .headerOverflow: self = .headersTooLarge
        case .invalidURL: self = .unescapedURL
        // What follows a space in the URL is read as the protocol's name.
        case .invalidConstant: self = .firstLine
        default: self = .notHTTP
        }
    }

    static let unescapedURL = Problem.invalid(
        "the URL may have only ASCII: escape other characters, Vi%E1%BB%87t for Việt; curl does with -G --data-urlencode"
    )
    static let firstLine = Problem.invalid(
        "the first line must be a method, a URL and HTTP/1.1: escape each space in the URL as %20")
    static let notHTTP = Problem(
        .invalidRequest,
        detail: "the request is not HTTP/1.1 as RFC 9112 has it: lines end with CR and LF, and a body has one length")
    static let hosts = Problem(.invalidRequest, detail: "the header field Host must be there once")
    static let headersTooLarge = Problem(
        .tooLarge, status: .requestHeaderFieldsTooLarge,
        detail: "URL and header fields have more than \(Limits.webHeaderBytes) bytes")
    static let urlTooLong = Problem(
        .tooLarge, status: .uriTooLong,
        detail:
            "the URL has more than \(Limits.webURLBytes) bytes; POST /v1/datasets/{dataset}/query takes long conditions"
    )
    static let bodyTooLarge = Problem(.tooLarge, detail: "the body has more than \(Limits.webBodyBytes) bytes")
    static let overBudget = Problem(
        .throttled, status: .serviceUnavailable, detail: "too much is coming and going at a time")
    static let tooSlow = Problem(.tooSlow, status: .requestTimeout, detail: "the request did not come within the time")
}
