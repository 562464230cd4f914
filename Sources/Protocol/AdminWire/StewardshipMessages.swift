import Core
import Wire

/// The request of `stewardship`: what STEWARD asks on the client port.
package struct StewardshipRequest: AdminRequestBody {
    /// A `StewardMethod`, or one of a newer release.
    package var method = ""
    package var body = Document.null

    package init() {}
    package init(method: StewardMethod, body: Document = .null) { (self.method, self.body) = (method.rawValue, body) }

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.text("method", &method)
        coder.required("document", &body)
    }

    package var isReadOnly: Bool { StewardMethod(rawValue: method)?.changes == false }
}

/// The request of the steward method `catalogue`.
package struct CatalogueQuery: AdminObject {
    /// Only datasets that have all these words, whatever their capitals and tone marks.
    package var words: String?
    /// Only the dataset of this code, and only those of this agency.
    package var code: String?, owner: String?
    /// Asks for some rows of the list, without fields, and with `total` and `owners`.
    package var rows: RowRange?
    /// `next` of the previous page.
    package var after: String?

    package init() {}
    package init(words: String, after: String? = nil) {
        (self.words, self.after) = (words.isEmpty ? nil : words, after)
    }

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.optional("words", &words)
        coder.optional("code", &code)
        coder.optional("owner", &owner)
        coder.optional("rows", &rows)
        coder.optional("after", &after)
    }
}

/// The request of the steward method `agreements`.
package struct AgreementQuery: AdminObject {
    /// Only the agreement of this code.
    package var code: String?
    /// Only those about the dataset of this code.
    package var dataset: String?
    /// `next` of the previous page.
    package var after: String?
    /// Only those of this agency and its systems, or with `group:CODE` of a group's.
    package var consumer: String?
    /// Leaves out those whose term has ended before this time, in milliseconds.
    package var endsAfter: Int64?
    /// Only those that wait or have a pause, or that were answered or will end within so many days.
    package var newsDays: Int64?
    /// Whether they come without `seen` and `fieldDetails`.
    package var isBrief: Bool = false
    /// Asks for some rows of the list, by standing, dataset and party, and with `total` and `extendable`.
    package var rows: RowRange?
    /// With `rows`: only those that have all these words in their dataset, party, standing, last day and code.
    package var words: String?
    /// What the reader calls each `SeenAgreement.Standing`, in their order, and then a term without an end.
    package var labels: [String]?

    package init() {}
    package init(code: String? = nil, dataset: String? = nil, after: String? = nil) {
        (self.code, self.dataset, self.after) = (code, dataset, after)
    }

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.optional("code", &code)
        coder.optional("dataset", &dataset)
        coder.optional("after", &after)
        coder.optional("consumer", &consumer)
        coder.optional("endsAfter", &endsAfter)
        coder.optional("newsDays", &newsDays)
        coder.flag("brief", &isBrief)
        coder.optional("rows", &rows)
        coder.optional("words", &words)
        coder.optional("labels", &labels)
    }
}

/// One page of a list that people leaf through.
package struct RowRange: AdminObject {
    /// The page's number, from 1. One beyond the end means the last.
    package var page: Int64 = 1
    /// The rows of a page: 1 to 100.
    package var size: Int64 = 50

    package init() {}

    /// - Parameter page: as an address has it.
    package init(page: String?) { self.page = page.flatMap { Int64($0) } ?? 1 }

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("page", &page)
        coder.required("size", &size)
    }

    /// The page's number, how many pages there are, and the page's rows, in a list of this length.
    package func place(in total: Int) -> (page: Int, pages: Int, rows: Range<Int>) {
        let size = Int(min(max(size, 1), 100))
        let pages = max(0, total - 1) / size + 1
        let page = Int(min(max(page, 1), Int64(pages)))
        return (page, pages, (page - 1) * size..<min(total, page * size))
    }
}

/// The request of the steward method `agency`.
package struct AgencyQuery: AdminObject {
    /// `next` of the previous page.
    package var after: String?
    /// The code of the only dataset that comes with its fields and `seen`; nil for all.
    package var opened: String?

    package init() {}
    /// Whether the answer has `groups`, if there are any.
    package var withGroups: Bool = false

    package init(after: String?) { self.after = after }

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.optional("after", &after)
        coder.optional("opened", &opened)
        coder.flag("groups", &withGroups)
    }
}

/// The request of the steward method `preview`.
package struct PreviewRequest: AdminObject {
    package var verb: StewardVerb = .approve
    /// What the verb itself would be sent.
    package var body: Document = .null

    package init() {}
    package init(verb: StewardVerb, body: Document) { (self.verb, self.body) = (verb, body) }

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("verb", &verb)
        coder.required("body", &body)
    }
}

extension StewardVerb: AdminValue {}
