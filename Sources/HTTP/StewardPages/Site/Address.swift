import HTTPGateway
import Localization

/// The parts of the site, by the first part of their paths, in the order of the menu.
enum Section: String, CaseIterable {
    case home = ""
    case catalogue, agreements, datasets, usage, readers
}

/// A page's address, taken apart: `[/BASE][/TOKEN][/en]/PATH?QUERY`.
struct Address: Sendable {
    /// The path of the configured `url`.
    let base: String
    private(set) var token: String?
    private(set) var language: Language = .vietnamese
    /// Empty for the home page.
    private(set) var path: [String] = []
    private(set) var query: [RequestTarget.Parameter] = []

    /// The home page, for a request whose target cannot be read.
    init(below base: String) { self.base = base }

    /// - Parameter target: without the base.
    init(_ target: RequestTarget, below base: String, hasToken: Bool) {
        self.base = base
        query = target.query
        // An empty part would turn the link to the other language into one to another host.
        path = target.path.filter { !$0.isEmpty && $0 != "." && $0 != ".." }
        if hasToken, path.first?.utf8.split(separator: UInt8(ascii: ".")).count == 3 { token = path.removeFirst() }
        if path.first == "en" { (language, path) = (.english, Array(path.dropFirst())) }
    }

    var section: Section? { Section(rawValue: path.first ?? "") }

    /// Whether the path is a section, an object's code and a verb.
    var isForm: Bool { path.count == 3 && section != nil }

    /// Whether the path is below a dataset, and that of its table, of a record, of a field's values or of a file.
    var isRecords: Bool {
        guard path.count >= 3, section == .catalogue || section == .datasets else { return false }
        return ["record", "records", "values"].contains(path[2].prefix { $0 != "." })
    }

    /// Whether it is that of a dataset's page of this name.
    func isPage(_ name: String) -> Bool {
        [.datasets, .catalogue].contains(section) && path.count == 3 && path[2] == name
    }

    func parameter(_ name: String) -> String? { query.first { $0.name == name }?.value }

    /// The link to a path that begins with a slash and is escaped already.
    func link(_ path: String, in language: Language? = nil) -> String {
        let token: String = self.token.map { "/" + PercentEncoding.encoded($0) } ?? ""
        return base + token + (language ?? self.language).path + path
    }

    /// The escaped path, as `link` takes it.
    var page: String { "/" + path.map(PercentEncoding.encoded).joined(separator: "/") }

    /// The link to this page in the other language.
    var translation: String {
        let kept: [String] = ["q", "owner", "page", "month", "outcome", "dataset", "file"].compactMap { name in
            // A form has a field `page` too, which no link may carry.
            if name == "page", parameter(name).flatMap({ Int($0) }) == nil { return nil }
            return parameter(name).map { "\(name)=\(PercentEncoding.encoded($0))" }
        }
        return link(page, in: language.other) + (kept.isEmpty ? "" : "?" + kept.joined(separator: "&"))
    }
}
