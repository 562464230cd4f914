/// The methods of the administration port, by their names on the wire. `AdminCall` has the types of their requests and
/// answers.
package enum AdminMethod: String, CaseIterable, Sendable {
    case nodeIdentify = "node.identify"
    case nodeStatus = "node.status"
    case nodeCertificates = "node.certificates"
    case nodeAudit = "node.audit"
    case nodeRequests = "node.requests"
    case nodeDrain = "node.drain"
    case nodeRestart = "node.restart"
    case nodeRebuild = "node.rebuild"
    case nodeRewrite = "node.rewrite"
    case nodeBackup = "node.backup"
    case nodeBackupPiece = "node.backup.piece"
    case nodeBackupEnd = "node.backup.end"
    case nodePosition = "node.position"
    case nodeFence = "node.fence"
    case clusterForm = "cluster.form"
    case clusterGenesis = "cluster.genesis"
    case clusterFigures = "cluster.figures"
    case clusterRescan = "cluster.rescan"
    case clusterConfigure = "cluster.configure"
    case clusterUpgrade = "cluster.upgrade"
    case clusterOpen = "cluster.open"
    case memberList = "member.list"
    case memberAdd = "member.add"
    case memberPromote = "member.promote"
    case memberRemove = "member.remove"
    case memberReplace = "member.replace"
    case memberTransfer = "member.transfer"
    case catalogueList = "catalogue.list"
    case catalogueShow = "catalogue.show"
    case catalogueApply = "catalogue.apply"
    case catalogueChange = "catalogue.change"
    case stewardship
    case accessExplain = "access.explain"
    case tokenCheck = "token.check"
    case indexList = "index.list"
    case indexExplain = "index.explain"
    case indexAdvise = "index.advise"
    case datasetQuality = "dataset.quality"
    case disclosureSearch = "disclosure.search"
    case disclosureUsage = "disclosure.usage"
    case disclosureMarks = "disclosure.marks"
    case disclosureVerify = "disclosure.verify"
    case disclosureMark = "disclosure.mark"
    case disclosureRecord = "disclosure.record"

    private enum Effect {
        case reads
        /// Reads something that an auditor wants to know of.
        case discloses
        /// A second call with the same request changes nothing more.
        case changesIdempotently
        case changes
    }

    private var effect: Effect {
        switch self {
        case .nodeIdentify, .nodeStatus, .nodeCertificates, .nodeAudit, .clusterFigures, .memberList, .catalogueList,
            .catalogueShow, .tokenCheck, .nodePosition, .disclosureUsage, .disclosureMarks, .disclosureVerify,
            .disclosureMark, .indexList, .indexExplain, .indexAdvise, .datasetQuality, .nodeRequests:
            .reads
        case .nodeBackupPiece, .accessExplain, .disclosureSearch:
            .discloses
        case .clusterForm, .clusterRescan, .memberAdd, .nodeBackupEnd, .disclosureRecord, .nodeRewrite, .nodeFence:
            .changesIdempotently
        case .nodeDrain, .nodeRestart, .nodeRebuild, .nodeBackup, .clusterGenesis, .clusterConfigure, .clusterUpgrade,
            .memberPromote, .memberRemove, .memberReplace, .memberTransfer, .catalogueApply, .catalogueChange,
            .stewardship, .clusterOpen:
            .changes
        }
    }

    /// Whether it changes the node or the cluster.
    package var changes: Bool { effect == .changes || effect == .changesIdempotently }

    /// Whether a client may send the request again when the answer is lost.
    package var isRepeatable: Bool { effect != .changes }

    /// Whether a success is written to the audit file. A refusal always is.
    package var isAudited: Bool { effect != .reads }

    /// Whether only the leader can make the change. Other nodes answer `UNAVAILABLE` where they would have to.
    /// The node checks the caller's right for these methods before it calls their handlers.
    package var needsLeader: Bool {
        switch self {
        case .clusterConfigure, .clusterUpgrade, .memberAdd, .memberPromote, .memberRemove, .memberReplace,
            .memberTransfer:
            true
        case .nodeIdentify, .nodeStatus, .nodeCertificates, .nodeDrain, .nodeRestart, .nodeRebuild, .nodeBackup,
            .nodeBackupPiece, .clusterForm, .clusterGenesis, .clusterFigures, .clusterRescan, .memberList,
            .catalogueList, .catalogueShow, .catalogueApply, .catalogueChange, .accessExplain, .tokenCheck,
            .stewardship, .nodeAudit, .nodeBackupEnd, .nodePosition, .disclosureSearch, .disclosureUsage,
            .disclosureMarks, .disclosureRecord, .nodeRewrite, .nodeFence, .nodeRequests, .clusterOpen,
            .disclosureVerify, .disclosureMark, .indexList, .indexExplain, .indexAdvise, .datasetQuality:
            false
        }
    }

    /// Whether the node's own certificate may call it, so that a timer needs no administrator's key.
    package var allowsNodeCertificate: Bool { [.nodeBackup, .nodeBackupPiece, .nodeBackupEnd].contains(self) }

    /// Whether the certificate of any node of the cluster may call it.
    package var allowsPeerCertificate: Bool { self == .nodePosition }
}
