import HTTPGateway
import KhoClient
import Localization
import Reports

/// The stewards' frame around the tables of the open data pages.
struct ClerkSite: TableSite {
    let visit: Visit
    let dataset: PublishedDataset
    /// Why the steward reads personal data; nil for other data.
    var context: RequestContext?
    /// Whether she may add and delete records, if she may change any.
    var mayAdd: Bool = true

    var isEditable: Bool { visit.mayUpdate && dataset.actions.contains(.write) }
    var isPublic: Bool { false }
    var isOwn: Bool { dataset.publisher.code == visit.agency.code }

    /// What is announced or in force. A pause of one agreement takes rows out of a table without any refusal.
    var pause: String? { isOwn ? nil : dataset.pause.map { "\(visit.words.pause($0)) \($0.reason)" } }

    var posted: HTML? {
        context.map { "\(Controls.hidden("purpose", $0.purpose))\(Controls.hidden("case", $0.caseNumber))" }
    }

    /// Another agency's dataset may be unlisted, and then has no page.
    var trail: [Crumb] {
        guard isOwn else { return [visit.words.crumb(.agreements)] }
        return [visit.words.crumb(.datasets), Crumb(title: dataset.name, path: "/datasets/\(dataset.code)")]
    }

    func address(of dataset: PublishedDataset, in language: Language) -> String {
        visit.link(toDataset: dataset.code, of: dataset.publisher.code)
    }

    func api(of dataset: PublishedDataset) -> String? { nil }

    func editing(_ key: String?, back: String) -> HTML {
        guard isEditable else { return "" }
        let start = address(of: dataset, in: visit.language)
        guard let key else {
            let add = link(start + "/edit", [("back", back)], "", "\(visit.say("Add a record"))")
            return " \(mayAdd ? add : "") <a href=\"\(start)/update\">\(visit.say("Update from a file"))</a>"
        }
        let label: HTML = "\(visit.say("Change this record"))"
        return
            "<p class=\"buttons\">\(link(start + "/edit", [("key", key), ("back", back)], style: "button", "", label))</p>"
    }

    func frame(_ page: TablePage, of dataset: PublishedDataset, in language: Language) -> HTML {
        var frame = visit.frame
        frame.isWide = page.isWide
        frame.query = context == nil ? page.query : ""
        // A browser's history keeps titles.
        return html(context == nil ? page.title : dataset.name, in: frame, query: page.query, page.content)
    }

    func message(_ title: String, _ text: String, way: HTML?, in language: Language) -> HTML {
        html(title, in: visit.frame, query: "", "<h1>\(title)</h1>\n<p>\(text)</p>\n<p>\(way ?? "")</p>")
    }

    /// - Parameter query: that of this page, which the button for the other language sends again.
    func html(_ title: String, in frame: Frame, query: String, _ content: HTML) -> HTML {
        let part = visit.say("You see only the records and fields that were given to you. There may be others.")
        let scope: HTML = isOwn || dataset.figures != nil ? "" : "<p class=\"soft\">\(part)</p>\n"
        let content: HTML = "\(scope)\(pause.map { Markup.warning($0) } ?? "")\(content)"
        guard let posted, let context else { return frame.html(title, trail: trail, switchesByForm: false, content) }
        let stated = [context.purpose, context.caseNumber].filter { !$0.isEmpty }.joined(separator: " · ")
        let start = address(of: dataset, in: visit.language) + "/records"
        let reminder: HTML = """
            <form id="form" method="post" action="\(start)" hidden>\(posted)\(Controls.hidden("shown", query))</form>
            <p class="soft">\(visit.say("Personal data. What you see is logged with your name and this purpose:")) \
            <b>\(isolated: stated)</b> · <a href="\(start)">\(visit.say("State another purpose"))</a></p>

            """
        return frame.html(title, trail: trail, switchesByForm: true, "\(reminder)\(content)")
    }
}

extension Visit {
    /// Whether these pages let her use a right to write.
    var mayUpdate: Bool { frame.settings.records == .write && agency.isClerk }

    /// The link below which a dataset's records are.
    func link(toDataset code: String, of owner: String) -> String {
        link((owner == agency.code ? "/datasets/" : "/catalogue/") + code)
    }
}
