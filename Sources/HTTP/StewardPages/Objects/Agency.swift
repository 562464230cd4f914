import AdminWire
import Core
import HTTPGateway
import Wire

/// The steward's own agency, as the method `agency` describes it.
struct Agency: Sendable {
    /// The first page of the answer.
    let document: Document
    /// Unlisted ones too. Only the one that the address names has its fields.
    let datasets: [Dataset]

    /// Asks the node, which refuses anybody but an active steward.
    init(of caller: Caller, at address: Address) async throws(Problem) {
        var query = AgencyQuery()
        query.opened = address.section == .datasets ? address.path.dropFirst().first ?? "" : ""
        query.withGroups = address.section == .datasets && (address.path.count == 2 || address.isPage("offer"))
        let pages: [Document] = try await caller.pages(of: .agency, query.document)
        // A node that serves so low a level ignores parts of the queries that the pages send.
        guard Level(rawValue: UInt16(clamping: pages[0]["level"]?.int ?? 0)).isServed else { throw .awaitsUpgrade }
        document = pages[0]
        datasets = pages.flatMap { $0.list("datasets") }.map(Dataset.init)
    }

    var code: String { document.text("code") }
    var name: String { document.filled("name") ?? code }
    /// The steward's post, as `agency/code`.
    var principal: String { document.text("principal") }
    /// Whether the steward may upload, and open the agency's own personal data.
    var isClerk: Bool { document["clerk"] == true }
    /// The name that the token has; empty without one.
    var person: String { document.text("endUser") }
    /// The log's time, in milliseconds since 1970.
    var time: Int64 { document["time"]?.int ?? 0 }
    /// A gateway through which the token could read and write records.
    var otherGateway: String? { document.filled("otherGateway") }
    /// Each with `code`, `name`, `size` and `attributes`. Only a dataset's page and its offer have them.
    var groups: [Document] { document.list("groups") }
    /// The active consumers, each with `code` and `name`.
    var systems: [Document] { document.list("systems") }
}
