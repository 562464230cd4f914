import Core

/// Which piece of a search or a verification is asked for.
package struct JobPosition: AdminObject {
    package var job: Int64 = 0
    /// The piece's number, from 1; the request that begins the job is answered with piece 0. The last one given may be
    /// asked for again.
    package var piece: Int64 = 0

    package init() {}
    package init(job: Int64, piece: Int64) { (self.job, self.piece) = (job, piece) }

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("job", &job)
        coder.required("piece", &piece)
    }
}

/// The request of `disclosure.search`. With `from` it continues a search, and the other members are ignored.
package struct LogSearchRequest: AdminRequestBody {
    package var person: String?
    package var dataset: String?
    package var key: String?
    /// The consumer, as `agency` or `agency/system`.
    package var consumer: String?
    package var agreement: String?
    /// The id to search for, in hexadecimal.
    package var id: String?
    /// The first and the last day in Vietnam, as `2026-12-01`.
    package var since: String?
    package var until: String?
    package var from: JobPosition?

    package init() {}

    /// Only the first request of a search is audited.
    package var isReadOnly: Bool { from != nil }

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.text("person", &person)
        coder.text("dataset", &dataset)
        coder.text("key", &key)
        coder.text("consumer", &consumer)
        coder.text("agreement", &agreement)
        coder.text("id", &id)
        coder.text("since", &since)
        coder.text("until", &until)
        coder.optional("from", &from)
    }
}

/// The request of `disclosure.verify`.
package struct LogVerifyRequest: AdminRequestBody {
    /// The piece to continue with; nil begins a verification.
    package var from: JobPosition?

    package init() {}
    package init(from: JobPosition?) { self.from = from }

    package mutating func codeMembers(_ coder: inout MemberCoder) { coder.optional("from", &from) }
}

/// The answer of `disclosure.search` and `disclosure.verify`.
package struct LogPiece: AdminObject {
    /// Lines that were found, or logs that were verified (docs/reference/disclosure-log.md). May be empty although more
    /// follow.
    package var rows: [Document] = []
    /// What could not be read, as sentences.
    package var gaps: [String] = []
    /// The logs of which the node has files, and all that have marks in the period. Only the first piece has them.
    package var logs: [Log] = []
    /// The gaps of the period that the node knows of, in the first piece. A search has their texts in `gaps` too.
    package var known: [ListedGap]?
    /// What a verification has found lost or changed, unless it is recorded.
    package var losses: [ListedGap]?
    /// The position of the next piece; nil in the last piece.
    package var next: JobPosition?

    package init() {}

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("rows", &rows)
        coder.required("gaps", &gaps)
        coder.required("logs", &logs)
        coder.optional("known", &known)
        coder.optional("losses", &losses)
        coder.optional("next", &next)
    }

    package struct Log: AdminObject {
        /// The log's number, in hexadecimal.
        package var log = ""
        /// The node that wrote it.
        package var node = ""
        /// The answering node has files of it.
        package var isHere = false
        /// Only storage nodes that have left wrote it, so it has no reads.
        package var isOfFormerStorage: Bool = false
        /// The loss that it is if no node has files of it.
        package var loss: ListedGap?

        package init() {}
        package init(log: String, node: String, isHere: Bool) {
            (self.log, self.node, self.isHere) = (log, node, isHere)
        }

        package mutating func codeMembers(_ coder: inout MemberCoder) {
            coder.required("log", &log)
            coder.required("node", &node)
            coder.required("here", &isHere)
            coder.flag("formerStorage", &isOfFormerStorage)
            coder.optional("loss", &loss)
        }
    }
}

/// The request of `disclosure.usage`.
package struct UsageRequest: AdminRequestBody {
    package var year: Int64 = 0
    /// The month, from 1 to 12; nil for the whole year.
    package var month: Int64?
    /// Whether all principals' reads of a dataset are one sum.
    package var isByDataset: Bool = false
    /// The most sums in the answer, and the last one of the answer before.
    package var limit: Int64?, after: UsageSum?

    package init() {}
    package init(year: Int64, month: Int64?) { (self.year, self.month) = (year, month) }

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("year", &year)
        coder.optional("month", &month)
        coder.flag("byDataset", &isByDataset)
        coder.optional("limit", &limit)
        coder.optional("after", &after)
    }
}

/// What one principal has read of one dataset in the period.
package struct UsageSum: AdminObject {
    package var owner = ""
    package var dataset = ""
    /// The reader, as `role/agency/system`, or `anonymous`.
    package var principal = ""
    package var requests: Int64 = 0
    package var records: Int64 = 0
    package var keysNotFound: Int64 = 0
    package var downloads: Int64 = 0

    package init() {}

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("owner", &owner)
        coder.required("dataset", &dataset)
        coder.required("principal", &principal)
        coder.required("requests", &requests)
        coder.required("records", &records)
        coder.required("keysNotFound", &keysNotFound)
        coder.required("downloads", &downloads)
    }
}

/// The request of `disclosure.marks`. Times are milliseconds since 1970.
package struct MarksRequest: AdminRequestBody {
    /// Marks that the cluster took before this time are left out.
    package var since: Int64?
    /// Marks of this time or later are left out.
    package var until: Int64?
    /// `MarksPage.next` of the previous page.
    package var from: String?

    package init() {}
    package init(since: Int64?, until: Int64?) { (self.since, self.until) = (since, until) }

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.optional("since", &since)
        coder.optional("until", &until)
        coder.text("from", &from)
    }
}

/// The answer of `disclosure.marks`.
package struct MarksPage: AdminObject {
    /// The marks, ordered by log and position. May be empty although more pages follow.
    package var marks: [Mark] = []
    /// The first day of which the answering node keeps files, in days since 1970.
    package var keptFrom: Int64 = 0
    /// Where the next page begins; nil on the last page.
    package var next: String?

    package init() {}

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("marks", &marks)
        coder.required("keptFrom", &keptFrom)
        coder.optional("next", &next)
    }

    package struct Mark: AdminObject {
        /// The name of the uncompressed file.
        package var file = ""
        package var bytes: Int64 = 0
        /// The SHA-256 of the file's first `bytes` bytes, in hexadecimal.
        package var sha256 = ""
        package var sumsHash = ""
        package var node = ""
        /// When the cluster took it, in milliseconds since 1970.
        package var time: Int64 = 0
        /// The first day of its lines, in days since 1970.
        package var day: Int64 = 0

        package init() {}

        package mutating func codeMembers(_ coder: inout MemberCoder) {
            coder.required("file", &file)
            coder.required("bytes", &bytes)
            coder.required("sha256", &sha256)
            coder.required("sums", &sumsHash)
            coder.required("node", &node)
            coder.required("time", &time)
            coder.required("day", &day)
        }
    }
}

/// The answer of `disclosure.mark`.
package struct MarkAnswer: AdminObject {
    /// The cluster has a mark of all that the node had logged and counted.
    package var isMarked = false
    /// All gaps that the node knows of.
    package var known: [ListedGap]?

    package init() {}
    package init(isMarked: Bool) { self.isMarked = isMarked }

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("marked", &isMarked)
        coder.optional("known", &known)
    }
}
