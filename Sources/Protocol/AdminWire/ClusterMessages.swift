/// The request of `cluster.form`.
package struct FormRequest: AdminRequestBody {
    /// The cluster's id, as 32 hexadecimal digits.
    package var clusterID = ""
    /// The number of the node that is asked.
    package var node: Int64 = 0
    /// The voters of a new cluster; for a node that was added, the current members.
    package var members: [Member] = []

    package init() {}
    package init(clusterID: String, node: Int64, members: [Member]) {
        (self.clusterID, self.node, self.members) = (clusterID, node, members)
    }

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.text("clusterID", &clusterID)
        coder.required("node", &node)
        coder.required("members", &members)
    }

    /// A `ClusterMember` that may leave out whether it votes.
    package struct Member: AdminObject {
        package var node: Int64 = 0
        package var name = ""
        /// Whether the member votes; nil counts as true.
        package var isVoter: Bool?
        package var peer = ""
        package var admin = ""
        package var client = ""
        package var incarnation = ""

        package init() {}
        package init(
            node: Int64, name: String, isVoter: Bool?, peer: String, admin: String, client: String, incarnation: String
        ) {
            (self.node, self.name, self.isVoter, self.peer) = (node, name, isVoter, peer)
            (self.admin, self.client, self.incarnation) = (admin, client, incarnation)
        }

        package mutating func codeMembers(_ coder: inout MemberCoder) {
            coder.required("node", &node)
            coder.required("name", &name)
            coder.optional("voter", &isVoter)
            coder.required("peer", &peer)
            coder.required("admin", &admin)
            coder.required("client", &client)
            coder.required("incarnation", &incarnation)
        }
    }
}

/// The answer of `cluster.genesis`.
package struct GenesisAnswer: AdminObject {
    package var cluster = ""
    /// The first administrator, as `agency/system`.
    package var administrator = ""
    package var index: Int64 = 0

    package init() {}

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("cluster", &cluster)
        coder.required("administrator", &administrator)
        coder.required("index", &index)
    }
}

/// The request of `cluster.configure`.
package struct ConfigureRequest: AdminRequestBody {
    /// `read-index` or `lease`.
    package var readMode = ""

    package init() {}
    package init(readMode: String) { self.readMode = readMode }

    package mutating func codeMembers(_ coder: inout MemberCoder) { coder.text("readMode", &readMode) }
}

/// The answer of `cluster.configure`.
package struct ConfigureAnswer: AdminObject {
    package var readMode = ""
    /// The index of the log entry; nil if nothing changed.
    package var index: Int64?

    package init() {}
    package init(readMode: String, index: Int64?) {
        (self.readMode, self.index) = (readMode, index)
    }

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("readMode", &readMode)
        coder.required("index", &index)
    }
}

/// The request of `cluster.upgrade`.
package struct UpgradeRequest: AdminRequestBody {
    /// The new level; nil means the newest that the leader knows.
    package var level: Int64?
    /// Members that need not confirm that they know the level.
    package var without: [String]?

    package init() {}
    package init(level: Int64? = nil, without: [String]? = nil) {
        (self.level, self.without) = (level, without)
    }

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.optional("level", &level)
        coder.optional("without", &without)
    }
}

/// The answer of `cluster.upgrade`.
package struct UpgradeAnswer: AdminObject {
    package var level: Int64 = 0
    /// The level before.
    package var from: Int64 = 0
    package var index: Int64 = 0

    package init() {}

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("level", &level)
        coder.required("from", &from)
        coder.required("index", &index)
    }
}
