import HTTPGateway
import Localization
import NIOHTTP1
import Reports

/// A link to a page above the current one.
struct Crumb: Sendable {
    let title: String
    /// Such as `/agreements`.
    let path: String
}

/// What all pages share: the head, who is signed in, the menu and the other language.
struct Frame: Sendable {
    let site: Site
    let settings: StewardSettings
    let address: Address
    /// Nil until the steward is known.
    var agency: Agency?
    /// Whether the page needs the whole window.
    var isWide: Bool = false
    /// The query of this page in the other language; nil for the usual parameters of its address.
    var query: String?
    /// What was typed into the form of a record, for an error page to give back.
    var typed: TypedRecord?

    var words: Words { Words.of(address.language) }

    /// A whole page. `content` begins with its heading.
    ///
    /// - Parameter switchesByForm: the other language is a button of the form with the id `form`, so that the answers
    ///   are kept.
    func page(
        _ title: String, status: HTTPResponseStatus = .ok, trail: [Crumb] = [], switchesByForm: Bool = false,
        _ content: HTML
    ) -> WebResponse {
        let page = html(title, trail: trail, switchesByForm: switchesByForm, content)
        return WebResponse(status: status, type: "text/html; charset=utf-8", bytes: page.bytes)
    }

    func html(_ title: String, trail: [Crumb], switchesByForm: Bool, _ content: HTML) -> HTML {
        let body: HTML = isWide ? "<body class=\"full\">" : "<body>"
        let name: String = site.name(in: address.language)
        // Enter in a field presses the first button of its form, so this one comes after the content.
        let (link, button): (HTML, HTML) = switchesByForm ? ("", languageButton) : (languageLink, "")
        return """
            <!doctype html>
            <html lang="\(address.language.rawValue)">
            <head>
            <meta charset="utf-8">
            <meta name="viewport" content="width=device-width, initial-scale=1">
            <title>\(title) – \(name)</title>
            <link rel="stylesheet" href="\(address.base)/style.css">
            </head>
            \(body)
            <a class="skip" href="#main">\(words.say("Skip to the main content"))</a>
            <header><a class="home" href="\(address.link("/"))">\(site.brand.heading(name, below: address.base))</a>
            \(account)\(link)\(menu)</header>
            <main id="main">
            \(breadcrumb(trail))\(unknownOutcome)\(content)
            </main>
            <footer><p>\(isolated: site.publisher)</p>\(button)</footer>
            </body>
            </html>

            """
    }

    /// The warning after a change whose answer was lost. Error pages have it too, since the node may still be away.
    private var unknownOutcome: HTML {
        guard address.parameter("outcome") == "unknown" else { return "" }
        let text: String = words.say(
            """
            Your change may not have been made (KHO-5005). Reload this page in a minute, and repeat the change \
            if it is not shown.
            """)
        return "<p class=\"notice\" role=\"alert\"><b>\(text)</b></p>\n"
    }

    private var translation: String {
        query.map { address.link(address.page, in: address.language.other) + $0 } ?? address.translation
    }

    private var languageLink: HTML {
        let other: Language = address.language.other
        return "<a class=\"language\" href=\"\(translation)\" lang=\"\(other.rawValue)\">\(other.ownName)</a>"
    }

    private var languageButton: HTML {
        let other: Language = address.language.other
        return """
            <button class="language" form="form" name="step" value="language" formaction="\(translation)" \
            formnovalidate lang="\(other.rawValue)">\(other.ownName)</button>
            """
    }

    private var account: HTML {
        var parts: [HTML] = []
        if let agency { parts = ["<b>\(isolated: agency.person)</b>", "\(isolated: agency.name)"] }
        if let signOut = settings.signOut { parts.append("<a href=\"\(signOut)\">\(words.say("Sign out"))</a>") }
        return parts.isEmpty ? "" : "<p class=\"account\">\(parts.joined(by: " · "))</p>\n"
    }

    private var menu: HTML {
        guard agency != nil else { return "" }
        let links: [HTML] = Section.allCases.map { section -> HTML in
            let crumb: Crumb = words.crumb(section)
            let current: HTML = section == address.section ? " aria-current=\"true\"" : ""
            return "<a href=\"\(address.link(crumb.path))\"\(current)>\(crumb.title)</a>\n"
        }
        return "\n<nav class=\"menu\" aria-label=\"\(words.say("Menu"))\">\(links)</nav>"
    }

    private func breadcrumb(_ trail: [Crumb]) -> HTML {
        guard !trail.isEmpty else { return "" }
        let links: [HTML] = trail.map { "<li><a href=\"\(address.link($0.path))\">\(isolated: $0.title)</a></li>" }
        return "<nav class=\"trail\" aria-label=\"\(words.say("Breadcrumb"))\"><ol>\(links)</ol></nav>\n"
    }
}
