import Core
import Testing

/// Reads what `curl --include` prints, and keeps what programs rely on.
enum HTTPAnswer {
    /// The header fields that are compared. One that a release did not send must still be absent.
    private static let fields = [
        "access-control-allow-headers", "access-control-allow-methods", "access-control-allow-origin", "allow",
        "cache-control", "content-disposition", "content-type", "etag", "www-authenticate", "x-content-type-options",
    ]

    /// An object of `status`, the header fields and `body`.
    static func document(_ bytes: [UInt8], file: String) throws -> Document {
        let end = try #require(bytes.firstRange(of: Array("\r\n\r\n".utf8)), "\(file) has no head")
        let head = String(decoding: bytes[..<end.lowerBound], as: UTF8.self).split(separator: "\r\n")
        let rest = Array(bytes[end.upperBound...])
        let status = try #require(head.first?.split(separator: " ").dropFirst().first, "\(file) has no status")
        if status == "100" { return try document(rest, file: file) }

        func value(_ name: String) -> String? {
            head.first { $0.lowercased().hasPrefix(name + ": ") }.map { String($0.dropFirst(name.count + 2)) }
        }
        // A tag's value is opaque.
        let members = fields.map { name in
            Document.Member(name, value(name).map { .string(name == "etag" ? "" : $0) } ?? .null)
        }
        let type = (value("content-type") ?? "").prefix { $0 != ";" }
        let body = rest.isEmpty ? .null : try body(rest, type: type, file: file)
        return .object([.init("status", .string(String(status)))] + members + [.init("body", body)])
    }

    private static func body(_ bytes: [UInt8], type: Substring, file: String) throws -> Document {
        let text = String(decoding: bytes, as: UTF8.self)
        switch type {
        case "application/problem+json":
            let problem = try Answer.document(bytes, file: file + ".json")
            return Answer.blank(["title", "titleVi", "detail", "detailVi", "remedy"], in: problem)
        case "application/json", "application/ld+json":
            let json = try Answer.document(bytes, file: file + ".json")
            return json["rejects"] == nil ? json : Answer.blank(["assumed", "message"], in: json)
        case "application/x-ndjson": return try Answer.document(bytes, file: file + ".jsonl")
        case "text/turtle":
            // A line's last character only says whether more follows of the same subject.
            return .array(text.split(separator: "\n").map { .string(String($0.dropLast())) })
        case "text/html":
            // A page is for people. Others rely on where it leads.
            let links = text.split(separator: "<a ").dropFirst().compactMap {
                $0.split(separator: "href=\"", omittingEmptySubsequences: false).dropFirst().first?.prefix {
                    $0 != "\""
                }
            }
            return .array(links.filter { !$0.hasPrefix("#") }.map { .string(String($0)) })
        default: return .string(text)
        }
    }
}
