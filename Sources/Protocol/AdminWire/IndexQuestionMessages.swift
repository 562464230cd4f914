/// The request of `index.explain`: a SCAN or a COUNT as a principal would send it.
package struct IndexQuestion: AdminRequestBody {
    /// The principal, as `agency/system`, or `anonymous` for the public.
    package var principal = ""
    package var dataset = ""
    package var filter: String?
    package var order: String?
    package var group: String?

    package init() {}

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.text("as", &principal)
        coder.text("dataset", &dataset)
        coder.optional("where", &filter)
        coder.optional("order", &order)
        coder.optional("by", &group)
    }
}

/// The answer of `index.explain`. It is made of the catalogue, and of whether indexes are built.
package struct IndexExplanation: AdminObject {
    package var dataset = ""
    /// `scan` or `count`.
    package var action = ""
    /// Why the request would fail; nil if it would be answered.
    package var refusal: String?
    package var indexes: [Index] = []
    /// The columns of an index that would be permitted, if none is.
    package var needs: [String] = []
    /// Whether each batch is sorted because no index serves the order.
    package var sorts: Bool = false

    package init() {}

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("dataset", &dataset)
        coder.required("action", &action)
        coder.required("refused", &refusal)
        coder.required("indexes", &indexes)
        coder.required("needs", &needs)
        coder.flag("sorts", &sorts)
    }

    /// Whether one index may serve the query, and why.
    package struct Index: AdminObject {
        package var fields: [String] = []
        package var isPermitted = false
        /// The ranges of the index that the query would read.
        package var ranges: Int64?
        package var because = ""

        package init() {}

        package mutating func codeMembers(_ coder: inout MemberCoder) {
            coder.required("fields", &fields)
            coder.required("permitted", &isPermitted)
            coder.required("ranges", &ranges)
            coder.required("because", &because)
        }
    }
}

/// A row of `index.advise`: requests to one node that no index has served, and that differ in their literals only.
package struct CostlyQuestion: AdminObject {
    package var dataset = ""
    /// Fields and operators of the query and of the caller's row conditions, without literals.
    package var question = ""
    package var requests: Int64 = 0
    /// The time that the node spent on these requests.
    package var microseconds: Int64 = 0
    /// The columns of an index that would be permitted; empty if there is none.
    package var needs: [String] = []

    package init() {}

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("dataset", &dataset)
        coder.required("question", &question)
        coder.required("requests", &requests)
        coder.required("microseconds", &microseconds)
        coder.required("needs", &needs)
    }
}
