/// Who a node is: the answer of `node.identify`, and the first part of `NodeStatus`.
///
/// Times are milliseconds since 1970.
package struct NodeDescription: AdminObject {
    package var name = ""
    /// `storage` or `query`.
    package var role = ""
    package var version = ""
    /// The cluster's name in the node's certificate.
    package var clusterName = ""
    /// Identifies its data directory: 16 hexadecimal digits.
    package var incarnation = ""
    package var peer = ""
    package var admin = ""
    /// The client port's address; empty for a storage node.
    package var client = ""
    /// The newest level that its release knows.
    package var knownLevel: Int64 = 0
    /// How often a process has started on its data directory.
    package var starts: Int64 = 0
    package var certificateEnd: Int64 = 0
    package var certificateStart: Int64 = 0
    package var authorityEnd: Int64 = 0
    /// The number of authorities that it trusts.
    package var authorities: Int64 = 0
    package var authorityStart: Int64 = 0
    /// The authorities that it trusts, in the order of its file.
    package var trusted: [Authority] = []
    /// The fingerprint of the authority that issued its certificate; nil if it trusts that one no longer.
    package var issuedBy: String?
    /// The time on the node's clock.
    package var time: Int64 = 0
    /// Why it does not use its new certificate files.
    package var certificateFault: String?
    /// The cluster's level as this node has applied it; nil before it joins a cluster.
    package var level: Int64?
    /// The node's cluster and number; nil before it joins a cluster.
    package var place: Place?

    package init() {}

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("name", &name)
        coder.required("role", &role)
        coder.required("version", &version)
        coder.required("cluster", &clusterName)
        coder.required("incarnation", &incarnation)
        coder.required("peer", &peer)
        coder.required("admin", &admin)
        coder.required("client", &client)
        coder.required("knownLevel", &knownLevel)
        coder.required("starts", &starts)
        coder.required("certificateEnd", &certificateEnd)
        coder.required("certificateStart", &certificateStart)
        coder.required("authorityEnd", &authorityEnd)
        coder.required("authorities", &authorities)
        coder.required("authorityStart", &authorityStart)
        coder.required("trusted", &trusted)
        coder.optional("issuedBy", &issuedBy)
        coder.required("time", &time)
        coder.required("certificateFault", &certificateFault)
        coder.optional("level", &level)
        coder.group(&place, marker: "clusterID")
    }

    /// A certificate authority.
    package struct Authority: AdminObject {
        /// The SHA-256 of its certificate: 64 hexadecimal digits.
        package var fingerprint = ""
        package var start: Int64 = 0
        package var end: Int64 = 0

        package init() {}
        package init(fingerprint: String, start: Int64, end: Int64) {
            (self.fingerprint, self.start, self.end) = (fingerprint, start, end)
        }

        package mutating func codeMembers(_ coder: inout MemberCoder) {
            coder.required("fingerprint", &fingerprint)
            coder.required("start", &start)
            coder.required("end", &end)
        }

        /// The fingerprint as tables and metrics show it.
        package var shortFingerprint: String { Self.short(fingerprint) }

        /// The first eight digits of a fingerprint.
        package static func short(_ fingerprint: String) -> String { String(fingerprint.prefix(8)) }
    }

    /// A node's cluster and its number there.
    package struct Place: AdminObject {
        package var clusterID = ""
        package var number: Int64 = 0

        package init() {}
        package init(clusterID: String, number: Int64) {
            (self.clusterID, self.number) = (clusterID, number)
        }

        package mutating func codeMembers(_ coder: inout MemberCoder) {
            coder.required("clusterID", &clusterID)
            coder.required("node", &number)
        }
    }
}
