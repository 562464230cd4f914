import NIOHTTP1

/// What a URL below `/v1` stands for.
package enum Route: Equatable, Sendable {
    case datasets
    case dataset(String)
    case openAPI(String)
    case records(String)
    case file(String, FileKind)
    case record(String, key: String)
    case count(String)
    case query(String)
    case match(String)
    case changes(String)
    case batch
    case serviceOpenAPI
    /// Files whose records are to be written.
    case files(String)
    case stewardship(StewardRoute)

    /// A dataset as a file, by the end of its name.
    package enum FileKind: String, Sendable, CaseIterable {
        case csv, ndjson, xlsx
    }

    /// Returns nil for an unknown URL.
    init?(_ target: RequestTarget) {
        guard target.path[0] == "v1" else { return nil }
        let parts = Array(target.path[1...])
        switch parts.count {
        case 1 where parts[0] == "batch": self = .batch
        case 1 where parts[0] == "openapi.json": self = .serviceOpenAPI
        case 1 where parts[0] == "datasets": self = .datasets
        case 2 where parts[0] == "datasets": self = parts[1].isEmpty ? .datasets : .dataset(parts[1])
        case 3 where parts[0] == "datasets":
            let dataset = parts[1]
            switch parts[2] {
            case "openapi.json": self = .openAPI(dataset)
            case "records": self = .records(dataset)
            // Java resolves a page's `next` by RFC 2396, which drops the last part of the path before a query alone.
            case "" where target.query.contains(where: { $0.name == "after" }): self = .records(dataset)
            case "count": self = .count(dataset)
            case "query": self = .query(dataset)
            case "match": self = .match(dataset)
            case "changes": self = .changes(dataset)
            case "files": self = .files(dataset)
            default:
                if parts[2].hasPrefix("records."), let kind = FileKind(rawValue: String(parts[2].dropFirst(8))) {
                    self = .file(dataset, kind)
                } else {
                    guard let route = StewardRoute(parts) else { return nil }
                    self = .stewardship(route)
                }
            }
        case 4... where parts[0] == "datasets" && parts[2] == "records":
            // Proxies decode the %2F of a key.
            let key = parts[3...].joined(separator: "/")
            // A slash at the end is a habit of callers, and must not name another record.
            guard parts.last != "" else { return nil }
            self = .record(parts[1], key: key)
        default:
            guard let route = StewardRoute(parts) else { return nil }
            self = .stewardship(route)
        }
    }

    /// The route's methods, beside HEAD and OPTIONS.
    var methods: [HTTPMethod] {
        switch self {
        case .datasets, .dataset, .openAPI, .serviceOpenAPI, .records, .changes: [.GET]
        case .file, .count: [.GET, .POST]
        case .record: [.GET, .PUT, .PATCH, .DELETE]
        case .query, .match, .batch, .files: [.POST]
        case let .stewardship(route): route.methods
        }
    }

    /// Whether caches may keep what the anonymous caller gets by GET.
    var mayBeKept: Bool {
        switch self {
        case .changes, .stewardship: false
        default: true
        }
    }

    /// The methods for the header field `Allow`.
    var allowed: [HTTPMethod] {
        (methods.contains(.GET) ? [.GET, .HEAD] : []) + methods.filter { $0 != .GET } + [.OPTIONS]
    }

    /// The dataset's code; empty for what is about several.
    var dataset: String {
        switch self {
        case .datasets, .batch, .serviceOpenAPI: ""
        case let .stewardship(route): route.dataset
        case let .dataset(code), let .openAPI(code), let .records(code), let .file(code, _), let .record(code, _),
            let .count(code), let .query(code), let .match(code), let .files(code), let .changes(code):
            code
        }
    }
}
