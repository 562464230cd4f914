/// A period for which an answer about the past may be incomplete.
package struct ListedGap: AdminObject {
    /// The same in the answers of all nodes.
    package var id: String = ""
    package var node: String = ""
    /// The days and the cause, as a sentence.
    package var text: String = ""
    /// Whether a verification fails until the loss is recorded.
    package var needsRecord: Bool = false
    /// When, by whom and why it was recorded.
    package var record: String?
    /// The gap as `disclosure.record` takes it.
    package var token: String = ""

    package init() {}

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("id", &id)
        coder.required("node", &node)
        coder.required("text", &text)
        coder.flag("needsRecord", &needsRecord)
        coder.optional("record", &record)
        coder.required("token", &token)
    }
}

extension [ListedGap] {
    /// Each gap once, in its recorded form if any node has that.
    package var distinct: [ListedGap] {
        var seen: Set<String> = []
        return (filter { $0.record != nil } + self).filter { seen.insert($0.id).inserted }
    }
}

/// The request of `disclosure.record`.
package struct RecordLossRequest: AdminRequestBody {
    /// The tokens of losses that `disclosure.verify` has returned.
    package var losses: [String] = []
    package var reason: String = ""

    package init() {}
    package init(losses: [String], reason: String) { (self.losses, self.reason) = (losses, reason) }

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("losses", &losses)
        coder.text("reason", &reason)
    }
}

/// The answer of `disclosure.record`.
package struct RecordLossAnswer: AdminObject {
    /// The index of the log entry.
    package var index: Int64 = 0

    package init() {}

    package mutating func codeMembers(_ coder: inout MemberCoder) { coder.required("index", &index) }
}
