import Core

/// The request of `annex`.
package struct AnnexRequest: AdminRequestBody {
    /// Limits the answer to this agency's datasets.
    package var agency: String?
    /// `Annex.next` of the previous page.
    package var after: String?

    package init() {}
    package init(agency: String?, after: String?) { (self.agency, self.after) = (agency, after) }

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.text("agency", &agency)
        coder.text("after", &after)
    }
}

/// The answer of `annex`: a page of the listed datasets.
package struct Annex: AdminObject {
    /// The log time of the state, in milliseconds since 1970.
    package var time: Int64 = 0
    /// The log index of the state; nil in the published form.
    package var index: Int64?
    /// The datasets, ordered by code.
    package var datasets: [Entry] = []
    /// The codes of the datasets that are not listed. Nil in the published form, and after the first page.
    package var unlisted: [String]?
    /// Where the next page begins; nil on the last page.
    package var next: String?

    package init() {}

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("time", &time)
        coder.optional("index", &index)
        coder.required("datasets", &datasets)
        coder.optional("unlisted", &unlisted)
        coder.optional("next", &next)
    }

    /// Returns all pages as one. `page` answers the request with this `after`.
    package static func whole<Failure>(
        _ page: (_ after: String?) async throws(Failure) -> Annex
    ) async throws(Failure) -> Annex {
        var whole = try await page(nil)
        while let after = whole.next {
            let more = try await page(after)
            whole.datasets += more.datasets
            whole.next = more.next
        }
        return whole
    }

    /// Who reads something without an agreement: everybody, every registered system, or the owner alone.
    package enum Reach: String, AdminValue, CaseIterable {
        case open, sharedByDefault, sharedOnRequest
    }

    package struct Entry: AdminObject {
        package var code = ""
        package var name = ""
        package var nameEnglish: String?
        /// The agency's code and name: both are nil for an agency that is not named in public.
        package var owner: String?
        package var ownerName: String?
        /// The reach of the dataset's keys, which no field exceeds.
        package var reach = Reach.sharedOnRequest
        package var description: String?
        package var descriptionEnglish: String?
        package var source: String?
        package var frequency: String?
        /// The day of the last review, as `2026-11-30`.
        package var reviewed: String?
        /// The key, then the fields. The published form has only open ones.
        package var fields: [Field] = []

        package init() {}

        package mutating func codeMembers(_ coder: inout MemberCoder) {
            coder.required("code", &code)
            coder.required("name", &name)
            coder.optional("nameEnglish", &nameEnglish)
            coder.optional("owner", &owner)
            coder.optional("ownerName", &ownerName)
            coder.required("sharing", &reach)
            coder.optional("description", &description)
            coder.optional("descriptionEnglish", &descriptionEnglish)
            coder.optional("source", &source)
            coder.optional("frequency", &frequency)
            coder.optional("reviewed", &reviewed)
            coder.required("fields", &fields)
        }
    }

    package struct Field: AdminObject {
        package var name = ""
        /// The field's title, or its name if it has none.
        package var title = ""
        package var reach = Reach.sharedOnRequest

        package init() {}
        package init(name: String, title: String, reach: Reach) {
            (self.name, self.title, self.reach) = (name, title.isEmpty ? name : title, reach)
        }

        package mutating func codeMembers(_ coder: inout MemberCoder) {
            coder.required("name", &name)
            coder.required("title", &title)
            coder.required("sharing", &reach)
        }
    }
}

/// The answer of `published`: what the anonymous caller can ask for.
package struct Publication: AdminObject {
    package var hasCatalogue = false
    /// The months that have statistics, as `2026-11`, the newest first.
    package var months: [String] = []
    /// The month that closes next; nil unless statistics are published.
    package var openMonth: String?

    package init() {}

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("catalogue", &hasCatalogue)
        coder.required("months", &months)
        coder.optional("openMonth", &openMonth)
    }
}
