/// The request of `node.fence`: a signed statement.
package struct FenceRequest: AdminRequestBody {
    /// Whether the statement makes a fence or lifts one.
    package enum Verb: String, CaseIterable, AdminValue {
        case fence, unfence
    }

    package var verb: Verb = .fence
    /// The cluster that must not serve.
    package var clusterID: String = ""
    package var successor: String = ""
    /// The fence's time, in milliseconds since 1970.
    package var time: Int64 = 0
    /// The signer's certificates, as PEM.
    package var certificates: String = ""
    /// In hexadecimal.
    package var signature: String = ""

    package init() {}

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("verb", &verb)
        coder.text("clusterID", &clusterID)
        coder.text("successor", &successor)
        coder.required("time", &time)
        coder.text("certificates", &certificates)
        coder.text("signature", &signature)
    }
}

/// The answer of `node.fence`.
package struct FenceAnswer: AdminObject {
    package var name: String = ""
    /// Whether the node itself is fenced now.
    package var isFenced: Bool = false

    package init() {}

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("name", &name)
        coder.required("fenced", &isFenced)
    }
}

/// What a node's status says of fences.
package struct FenceStatus: AdminObject {
    /// A fence on the node's own cluster.
    package struct Successor: AdminObject {
        package var clusterID: String = ""
        /// The fence's time, in milliseconds since 1970.
        package var time: Int64 = 0

        package init() {}
        package init(_ clusterID: String, time: Int64) {
            self.clusterID = clusterID
            self.time = time
        }

        package mutating func codeMembers(_ coder: inout MemberCoder) {
            coder.required("clusterID", &clusterID)
            coder.required("time", &time)
        }
    }

    /// A cluster whose data this one began with.
    package struct Predecessor: AdminObject {
        package var clusterID: String = ""
        /// Its members' administration addresses.
        package var admin: [String] = []

        package init() {}
        package init(_ clusterID: String, admin: [String]) {
            self.clusterID = clusterID
            self.admin = admin
        }

        package mutating func codeMembers(_ coder: inout MemberCoder) {
            coder.required("clusterID", &clusterID)
            coder.required("admin", &admin)
        }
    }

    /// A node of another cluster.
    package struct Caller: AdminObject {
        package var clusterID: String = ""
        package var name: String = ""

        package init() {}
        package init(_ name: String, of clusterID: String) {
            self.name = name
            self.clusterID = clusterID
        }

        package mutating func codeMembers(_ coder: inout MemberCoder) {
            coder.required("clusterID", &clusterID)
            coder.required("name", &name)
        }
    }

    /// The fences that the node obeys.
    package var fencedBy: [Successor] = []
    /// The predecessors on which it knows no fence.
    package var predecessors: [Predecessor] = []
    /// The nodes of other clusters that call it, and are not fenced.
    package var callers: [Caller] = []

    package init() {}

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("fencedBy", &fencedBy)
        coder.required("predecessors", &predecessors)
        coder.required("callers", &callers)
    }
}
