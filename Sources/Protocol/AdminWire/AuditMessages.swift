import Core

/// The request of `node.audit`. Times are milliseconds since 1970.
package struct AuditRequest: AdminRequestBody {
    /// Commands before this time are left out.
    package var since: Int64?
    /// Commands at this time or later are left out.
    package var until: Int64?
    /// `AuditPage.next` of the previous page.
    package var from: AuditPosition?

    package init() {}
    package init(since: Int64?, until: Int64?) { (self.since, self.until) = (since, until) }

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.optional("since", &since)
        coder.optional("until", &until)
        coder.optional("from", &from)
    }
}

/// The start of a line in one of a node's audit files.
package struct AuditPosition: AdminObject {
    /// The file's inode, which survives a rotation.
    package var file: Int64 = 0
    /// Bytes before the line, uncompressed.
    package var offset: Int64 = 0

    package init() {}
    package init(file: Int64, offset: Int64) { (self.file, self.offset) = (file, offset) }

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("file", &file)
        coder.required("offset", &offset)
    }
}

/// The answer of `node.audit`.
package struct AuditPage: AdminObject {
    /// The commands, in the order in which the node wrote them. May be empty although more pages follow.
    package var acts: [AuditAct] = []
    /// Where commands may be missing, as sentences: files that cannot be read, lines that were lost.
    package var gaps: [String] = []
    /// The gaps of the period in the files of former members, on the first page. Their texts are in `gaps` too.
    package var known: [ListedGap]?
    /// How many acts the node has numbered, on the first page.
    package var count: Int64?
    /// The numbers of all acts that were read for this page, whatever their time.
    package var runs: [Run]?
    /// Where the next page begins; nil on the last page.
    package var next: AuditPosition?

    package init() {}

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("acts", &acts)
        coder.required("gaps", &gaps)
        coder.optional("known", &known)
        coder.optional("count", &count)
        coder.optional("runs", &runs)
        coder.optional("next", &next)
    }

    /// Acts with consecutive numbers.
    package struct Run: AdminObject {
        package var first: Int64 = 0
        package var last: Int64 = 0
        /// The latest time that the first act can have, and the earliest of the last, in milliseconds since 1970.
        package var from: Int64 = 0
        package var until: Int64 = 0

        package init() {}

        package mutating func codeMembers(_ coder: inout MemberCoder) {
            coder.required("first", &first)
            coder.required("last", &last)
            coder.required("from", &from)
            coder.required("until", &until)
        }
    }
}

/// An `administration` or `stewardship` line of an audit file (docs/internals/disk-format.md).
package struct AuditAct: AdminObject {
    /// The time, as ISO 8601 in UTC with milliseconds, so the texts sort as the times do.
    package var time = ""
    package var node = ""
    /// The caller, as `role/agency/system`.
    package var principal = ""
    package var method = ""
    package var target = ""
    package var verb: String?
    /// Only a refused dry run has a line.
    package var isDryRun = false
    package var changes: [String]?
    package var level: Int64?
    /// `done`, or an error such as `KHO-2003`.
    package var outcome = ""
    /// The index of the command's log entry.
    package var index: Int64?
    package var remote = ""
    /// The id of the cluster whose log that is. The files of release 0.3.0 lack it.
    package var clusterID: String?
    /// The letter that an administrator names in a steward method.
    package var reference: String?
    /// The gateway that forwarded a steward's command, and the person who gave it.
    package var gateway: String?
    package var endUser: String?
    /// How often a steward's request that changed nothing was repeated since its last line.
    package var count: Int64?
    /// What the act has made of each object that it changed.
    package var terms: [Document]?
    /// The cluster's log time, if it was far from the node's clock.
    package var logTime: String?

    package init() {}

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("time", &time)
        coder.required("node", &node)
        coder.required("principal", &principal)
        coder.required("method", &method)
        coder.required("target", &target)
        coder.nullable("verb", &verb)
        coder.flag("dryRun", &isDryRun)
        coder.nullable("changes", &changes)
        coder.nullable("level", &level)
        coder.required("outcome", &outcome)
        coder.nullable("index", &index)
        coder.required("remote", &remote)
        coder.nullable("clusterID", &clusterID)
        coder.optional("reference", &reference)
        coder.optional("gateway", &gateway)
        coder.optional("endUser", &endUser)
        coder.optional("count", &count)
        coder.optional("terms", &terms)
        coder.optional("logTime", &logTime)
    }
}
