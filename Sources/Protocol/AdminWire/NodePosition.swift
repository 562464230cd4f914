/// The answer of `node.position`: what another node must know before it begins a new cluster.
package struct NodePosition: AdminObject {
    package var name = ""
    /// The cluster's id; nil if the node belongs to no cluster.
    package var clusterID: String?
    /// Whether a leader with a majority has just confirmed the node's state.
    package var hasLeader = false
    package var isDamaged = false
    /// The term and index of the last entry of its log.
    package var lastTerm: Int64 = 0
    package var lastIndex: Int64 = 0

    package init() {}

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("name", &name)
        coder.required("clusterID", &clusterID)
        coder.required("hasLeader", &hasLeader)
        coder.required("damaged", &isDamaged)
        coder.required("lastTerm", &lastTerm)
        coder.required("lastIndex", &lastIndex)
    }
}
