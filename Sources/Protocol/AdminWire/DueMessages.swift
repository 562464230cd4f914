import Core

/// The request of `due`.
package struct DueRequest: AdminRequestBody {
    /// Limits the answer to the duties for this agency's datasets.
    package var agency: String?
    /// Days before its end from which a term is listed; `Limits.termWarningDays` if nil.
    package var within: Int64?
    /// The most duties of the kind `decision` in the answer.
    package var decisionsMax: Int64?
    /// Whether a list that exceeds a frame comes in pages.
    package var isPaged: Bool = false
    /// The last duty of the page before.
    package var after: Duty?

    package init() {}
    package init(agency: String?, within: Int64?) { (self.agency, self.within) = (agency, within) }

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.text("agency", &agency)
        coder.optional("within", &within)
        coder.optional("decisionsMax", &decisionsMax)
        coder.flag("paged", &isPaged)
        coder.optional("after", &after)
    }
}

/// The answer of `due`.
package struct DueList: AdminObject {
    /// The log time of the state, in milliseconds since 1970.
    package var time: Int64 = 0
    package var index: Int64 = 0
    /// False if the catalogue has no rules, and so no deadlines.
    package var hasRules = false
    /// The duties, ordered by agency, then by day.
    package var duties: [Duty] = []
    /// How many duties are left out: those beyond `decisionsMax`, or on later pages. Nil for none.
    package var omitted: Int64?

    package init() {}

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("time", &time)
        coder.required("index", &index)
        coder.required("rules", &hasRules)
        coder.required("duties", &duties)
        coder.optional("omitted", &omitted)
    }
}

/// What the owner of a dataset has to do, and by when.
package struct Duty: AdminObject {
    package enum Kind: String, AdminValue, CaseIterable {
        /// Check the dataset's entry in the catalogue.
        case review
        /// Write to the dataset, or confirm that its records are current.
        case renewal
        /// Approve or refuse a proposal.
        case answer
        /// Put on record that the owner has agreed to an agreement in force.
        case decision
        /// An agreement's term ends.
        case end
    }

    package var kind = Kind.review
    package var agency = ""
    package var agencyName = ""
    /// The dataset's `about.contact`.
    package var contact: String?
    package var dataset = ""
    package var datasetName = ""
    package var agreement: String?
    /// The agreement's consumer, as `agency` or `agency/system`.
    package var consumer: String?
    /// The last day in time, as `2026-11-30`; nil if the duty is due at once.
    package var day: String?
    package var isOverdue = false
    /// Whether a renewal's dataset does not keep the time of its last change, so that only a confirmation counts.
    package var isChangeUnknown = false

    package init() {}

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("duty", &kind)
        coder.required("agency", &agency)
        coder.required("agencyName", &agencyName)
        coder.optional("contact", &contact)
        coder.required("dataset", &dataset)
        coder.required("datasetName", &datasetName)
        coder.optional("agreement", &agreement)
        coder.optional("consumer", &consumer)
        coder.optional("day", &day)
        coder.required("overdue", &isOverdue)
        coder.flag("unknownChange", &isChangeUnknown)
    }
}
