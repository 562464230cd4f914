/// Why a cluster is closed, as `node.status` says.
package struct ClosedStatus: AdminObject {
    /// Milliseconds since 1970.
    package var since: Int64 = 0
    /// The log index of the last closing.
    package var index: Int64 = 0
    /// A sentence for each loss.
    package var reasons: [String] = []
    /// Whether a node has found a lost history in the archive.
    package var isRewound: Bool = false

    package init() {}

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("since", &since)
        coder.required("index", &index)
        coder.required("reasons", &reasons)
        coder.flag("rewound", &isRewound)
    }
}

/// The request of `cluster.open`.
package struct OpenRequest: AdminRequestBody {
    /// `ClosedStatus.index`, as the administrator has seen it. A later loss is not accepted.
    package var through: Int64 = 0

    package init() {}

    package mutating func codeMembers(_ coder: inout MemberCoder) { coder.required("through", &through) }
}

/// The answer of `cluster.open`.
package struct OpenAnswer: AdminObject {
    /// A sentence for each loss.
    package var accepted: [String] = []
    /// Whether a later loss keeps the cluster closed.
    package var isClosed: Bool = false
    package var index: Int64 = 0

    package init() {}

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("accepted", &accepted)
        coder.required("closed", &isClosed)
        coder.required("index", &index)
    }
}
