import Localization
import Reports

/// The query of a link, unescaped.
package typealias LinkParameters = [(name: String, value: String)]

/// A page below a dataset's own, without its frame.
package struct TablePage {
    /// It may be a record's name.
    package let title: String
    /// What follows the dataset's address, such as `/records`.
    let path: String
    /// With its question mark; empty without parameters.
    package let query: String
    let isIndexed: Bool
    package let isWide: Bool
    package let content: HTML
}

/// A site that shows tables of records: that of open data, or that of stewards.
package protocol TableSite: Sendable {
    /// Whether everybody sees the same, so that counts are kept and later requests go on with them.
    var isPublic: Bool { get }
    /// Hidden inputs that every request needs. With them, links and forms send a POST, and no address has a query.
    /// The frame must then have a form with the id `form` and these inputs.
    var posted: HTML? { get }

    func address(of dataset: PublishedDataset, in language: Language) -> String
    /// The dataset's address below `/v1`. Without one, its files are below its own address.
    func api(of dataset: PublishedDataset) -> String?
    func frame(_ page: TablePage, of dataset: PublishedDataset, in language: Language) -> HTML
    /// A page that says why there is no other, and the link that leads on.
    func message(_ title: String, _ text: String, way: HTML?, in language: Language) -> HTML
    /// The links that change a record, or without a key the table.
    ///
    /// - Parameter back: the query of the table from which the reader has come.
    func editing(_ key: String?, back: String) -> HTML
}

extension TableSite {
    /// None.
    package func editing(_ key: String?, back: String) -> HTML { "" }

    /// The parameters of a query that a link has carried along; none if it is malformed.
    package func parameters(of query: String) -> LinkParameters {
        ((try? RequestTarget("/" + query))?.query ?? []).map { ($0.name, $0.value) }
    }

    /// A link, or a button that posts the link's query as `query`.
    package func link(
        _ path: String, _ parameters: LinkParameters = [], style: String = "", _ attributes: HTML = "", _ content: HTML
    ) -> HTML {
        let style: HTML = style.isEmpty ? "" : " class=\"\(style)\""
        guard posted != nil else { return "<a\(style) href=\"\(path)\(parameters.query)\"\(attributes)>\(content)</a>" }
        return """
            <button\(style) form="form" formaction="\(path)" name="query" value="\(parameters.query)"\(attributes)>\
            \(content)</button>
            """
    }

    /// The last attributes of a form.
    package var method: HTML { posted == nil ? "method=\"get\"" : "method=\"post\" autocomplete=\"off\"" }

    /// The attribute of a link that crawlers should not follow.
    var unfollowed: HTML { isPublic ? " rel=\"nofollow\"" : "" }
}
