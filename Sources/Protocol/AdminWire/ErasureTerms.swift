/// The request of the steward method `erasure`.
package struct ErasureQuestion: AdminObject {
    /// The dataset's code.
    package var dataset: String = ""
    /// Whether the members are asked for their terms.
    package var withMembers: Bool = false

    package init() {}
    package init(dataset: String, withMembers: Bool) { (self.dataset, self.withMembers) = (dataset, withMembers) }

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.text("dataset", &dataset)
        coder.flag("members", &withMembers)
    }
}

/// What a cluster would keep of a record that is erased now, and for how long.
package struct ErasureTerms: AdminObject {
    /// The cluster's time, in milliseconds since 1970.
    package var time: Int64 = 0
    /// The index of the dataset's last erasure; 0 if it had none.
    package var lastErasure: Int64 = 0
    /// The days for which the dataset's changes are stored; nil if it keeps none.
    package var changeDays: Int64?
    /// The days for which a digest of the key keeps the record out of imports; nil before level 8.
    package var digestDays: Int64?
    /// The fields whose values a change stores now.
    package var changeFields: [String] = []
    /// Whether reads of the dataset are in the disclosure log.
    package var isLogged: Bool = false
    /// The members that have answered.
    package var members: [MemberTerms] = []
    /// The names of the others.
    package var silent: [String] = []

    package init() {}

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("time", &time)
        coder.required("lastErasure", &lastErasure)
        coder.optional("changeDays", &changeDays)
        coder.optional("digestDays", &digestDays)
        coder.required("changeFields", &changeFields)
        coder.required("logged", &isLogged)
        coder.required("members", &members)
        coder.required("silent", &silent)
    }
}

/// For how many days one node keeps deleted data.
package struct MemberTerms: AdminObject {
    package var name: String = ""
    /// `[storage] rewrite_days`; 0 for never.
    package var rewriteDays: Int64 = 0
    /// Its rewrite is overdue, or it has a folder of old files that no rewrite removes.
    package var isBehind: Bool = false
    /// `[disclosures] keep_days`.
    package var disclosureDays: Int64 = 0
    /// `[archive] keep_days`; nil if it does not archive the replicated log.
    package var archiveDays: Int64?
    /// Its pieces are stored through this index.
    package var archivedIndex: Int64?
    /// It has the alarm `ARCHIVE`, and writes no pieces.
    package var cannotArchive: Bool = false
    /// Its archive's folder has a backup or pieces beyond their term.
    package var hasOverdueFiles: Bool = false
    /// Whether it has a backup key.
    package var canBackUp: Bool = false

    package init() {}

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("name", &name)
        coder.required("rewriteDays", &rewriteDays)
        coder.flag("behind", &isBehind)
        coder.required("disclosureDays", &disclosureDays)
        coder.optional("archiveDays", &archiveDays)
        coder.optional("archivedIndex", &archivedIndex)
        coder.flag("cannotArchive", &cannotArchive)
        coder.flag("overdueFiles", &hasOverdueFiles)
        coder.flag("backups", &canBackUp)
    }
}
