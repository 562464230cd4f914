/// A member of a cluster. The addresses are `host:port`.
package struct ClusterMember: AdminObject {
    package var node: Int64 = 0
    package var name = ""
    package var isVoter = false
    package var peer = ""
    package var admin = ""
    /// The client port's address; empty for a storage node.
    package var client = ""
    /// Identifies its data directory: 16 hexadecimal digits.
    package var incarnation = ""

    package init() {}
    package init(
        node: Int64, name: String, isVoter: Bool, peer: String, admin: String, client: String, incarnation: String
    ) {
        (self.node, self.name, self.isVoter, self.peer) = (node, name, isVoter, peer)
        (self.admin, self.client, self.incarnation) = (admin, client, incarnation)
    }

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("node", &node)
        coder.required("name", &name)
        coder.required("voter", &isVoter)
        coder.required("peer", &peer)
        coder.required("admin", &admin)
        coder.required("client", &client)
        coder.required("incarnation", &incarnation)
    }

    /// Whether it is a query node.
    package var servesClients: Bool { !client.isEmpty }
}

/// The request of `member.add`: what the new node says of itself in its `NodeDescription`.
package struct AddMemberRequest: AdminRequestBody {
    package var name = ""
    package var peer = ""
    package var admin = ""
    package var client: String?
    package var incarnation = ""
    /// The newest level that the node knows.
    package var knownLevel: Int64 = 0
    /// The administrator has reviewed the rights of a cluster that was restored to an earlier moment.
    package var areRightsReviewed: Bool = false

    package init() {}
    package init(
        name: String, peer: String, admin: String, client: String? = nil, incarnation: String, knownLevel: Int64
    ) {
        (self.name, self.peer, self.admin) = (name, peer, admin)
        (self.client, self.incarnation, self.knownLevel) = (client, incarnation, knownLevel)
    }

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.text("name", &name)
        coder.text("peer", &peer)
        coder.text("admin", &admin)
        coder.optional("client", &client)
        coder.text("incarnation", &incarnation)
        coder.required("level", &knownLevel)
        coder.flag("rightsReviewed", &areRightsReviewed)
    }
}

/// The answer of `member.add`: what `cluster.form` then tells the new node.
package struct AddMemberAnswer: AdminObject {
    package var clusterID = ""
    package var node: Int64 = 0
    package var name = ""
    package var members: [ClusterMember] = []
    /// The index of the log entry; nil if nothing changed.
    package var index: Int64?

    package init() {}
    package init(clusterID: String, node: Int64, name: String, members: [ClusterMember], index: Int64?) {
        (self.clusterID, self.node, self.name, self.members, self.index) = (clusterID, node, name, members, index)
    }

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("clusterID", &clusterID)
        coder.required("node", &node)
        coder.required("name", &name)
        coder.required("members", &members)
        coder.required("index", &index)
    }
}

/// The request of `member.promote` and `member.remove`.
package struct MemberRequest: AdminRequestBody {
    package var name = ""
    /// For a removal: the member has just marked all lines of its disclosure log.
    package var isMarked: Bool = false

    package init() {}
    package init(name: String, isMarked: Bool = false) { (self.name, self.isMarked) = (name, isMarked) }

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.text("name", &name)
        coder.flag("marked", &isMarked)
    }
}

/// The request of `member.replace`.
package struct ReplaceMemberRequest: AdminRequestBody {
    /// The voter that leaves.
    package var name = ""
    /// The learner that gets its vote.
    package var by = ""

    package init() {}
    package init(name: String, by: String) {
        (self.name, self.by) = (name, by)
    }

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.text("name", &name)
        coder.text("by", &by)
    }
}

/// The members after a change.
package struct MembersAnswer: AdminObject {
    package var members: [ClusterMember] = []
    /// The index of the log entry; nil if nothing changed.
    package var index: Int64?

    package init() {}
    package init(members: [ClusterMember], index: Int64?) {
        (self.members, self.index) = (members, index)
    }

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("members", &members)
        coder.required("index", &index)
    }
}

/// The request of `member.transfer`.
package struct TransferRequest: AdminRequestBody {
    /// The new leader's name; nil lets the leader choose.
    package var name: String?

    package init() {}
    package init(name: String? = nil) { self.name = name }

    package mutating func codeMembers(_ coder: inout MemberCoder) { coder.optional("name", &name) }
}

/// The answer of `member.transfer`: the new leader's name and number.
package struct TransferAnswer: AdminObject {
    package var leader = ""
    package var node: Int64 = 0

    package init() {}
    package init(leader: String, node: Int64) {
        (self.leader, self.node) = (leader, node)
    }

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("leader", &leader)
        coder.required("node", &node)
    }
}
