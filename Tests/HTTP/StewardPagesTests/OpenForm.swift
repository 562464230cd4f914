import Core
import Glibc
import Records
import Testing

/// A form or check page in a person's browser. A button sends only what the page holds and what is typed into it.
struct OpenForm: Sendable {
    let person: Person
    let path: String
    let page: ShownPage

    var status: Int { page.status }
    /// The text of the page's main part.
    var text: String { Self.text(between("<main id=\"main\">", "</main>")) }
    /// The inputs that the summary of faults links to.
    var faults: [String] { Self.pieces(between("class=\"faults\"", "</div>"), "href=\"#", "\"") }

    /// The values that a browser would send.
    var answers: [(String, String)] {
        let paragraphs: [(String, String)] = Self.pieces(page.html, "<textarea ", "</textarea>").map {
            (Self.pieces($0, "name=\"", "\"")[0], Self.text("<" + $0))
        }
        return page.inputs + paragraphs
    }

    subscript(name: String) -> [String] { answers.filter { $0.0 == name }.map(\.1) }

    func has(button step: String) -> Bool { !Self.pieces(page.html, "name=\"step\" value=\"\(step)\"", ">").isEmpty }

    /// Presses a button after replacing the values of some inputs, all of which the page must have.
    func press(_ step: String, _ typed: [String: [String]] = [:]) async throws -> OpenForm {
        try #require(has(button: step), "no button \(step): \(text)")
        var fields: [(String, String)] = answers.filter { typed[$0.0] == nil }
        for (name, values) in typed {
            try #require(!Self.pieces(page.html, " name=\"\(name)\"", ">").isEmpty, "no input \(name): \(text)")
            fields += values.map { (name, $0) }
        }
        let target: String = between(step == "language" ? "\"language\" formaction=\"" : " action=\"", "\"")
        return OpenForm(person: person, path: target, page: try await person.post(target, fields + [("step", step)]))
    }

    /// Presses a check page's button, and returns the page that the browser is sent to.
    @discardableResult func commit(_ typed: [String: [String]] = [:]) async throws -> OpenForm {
        let answer: OpenForm = try await press("commit", typed)
        try #require(answer.status == 303, "\(answer.text)")
        var next = try await person.open(try #require(answer.page.header("Location")))
        while next.page.header("Refresh") != nil { next = try await person.open(next.path) }
        return next
    }

    /// Sends the form of a record, and returns its check page.
    func check(step: String = "check", _ typed: [String: [String]] = [:]) async throws -> OpenForm {
        let answer = try await press(step, typed)
        return try await person.open(try #require(answer.page.header("Location"), "\(answer.text)"))
    }

    /// Follows the first link whose text begins so, or presses the button that stands for it.
    func follow(_ label: String) async throws -> OpenForm {
        let all = Self.pieces(page.html, "<a ", "</a>") + Self.pieces(page.html, "<button ", "</button>")
        let tag = try #require(all.first { Self.text("<" + $0).hasPrefix(label) }, "no link \(label): \(text)")
        func attribute(_ name: String) -> String? {
            Self.pieces(tag, name + "=\"", "\"").first?.replacing("&amp;", with: "&")
        }
        if let link = attribute("href") { return try await person.open(link) }
        let target = try #require(attribute("formaction"))
        let fields = answers.filter { ["purpose", "case"].contains($0.0) } + [("query", attribute("value") ?? "")]
        return OpenForm(person: person, path: target, page: try await person.post(target, Array(fields)))
    }

    /// The text beside a term of the check page.
    func fact(_ term: String) -> String { Self.text(between("<dt>\(term)</dt>", "</dd>")) }

    /// The texts of the cells of a table's body.
    func rows(_ table: String = "records") -> [[String]] {
        Self.pieces(between("<table class=\"\(table)\"", "</table>"), "<tr", "</tr>")
            .dropFirst().map { row in
                Self.pieces(row, "<t", "</t").map { Self.text("<" + $0) }
            }
    }

    func between(_ start: String, _ end: String) -> String { Self.pieces(page.html, start, end).first ?? "" }

    private static func pieces(_ html: String, _ start: String, _ end: String) -> [String] {
        html.withCString { all -> [String] in
            var (rest, found): (UnsafePointer<CChar>, [String]) = (all, [])
            while let first = strstr(rest, start)?.advanced(by: start.utf8.count), let last = strstr(first, end) {
                found.append(String(decoding: UnsafeRawBufferPointer(start: first, count: last - first), as: UTF8.self))
                rest = UnsafePointer(last)
            }
            return found
        }
    }

    private static func text(_ html: String) -> String {
        let words: [Substring] = pieces(">\(html)<", ">", "<").joined().split(whereSeparator: \.isWhitespace)
        return words.joined(separator: " ").replacing("&gt;", with: ">")
    }
}

extension Person {
    func open(_ path: String) async throws -> OpenForm { OpenForm(person: self, path: path, page: try await get(path)) }
}

/// The day so many days from today, as it is typed.
func typedDay(in days: Int32) -> String {
    CalendarDate(day: LocalDay(at: WallClock.now()).rawValue + days).text.split(separator: "-").reversed().joined(
        separator: "/")
}
