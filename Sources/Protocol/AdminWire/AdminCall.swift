import Core

/// A method with the types of its request and its answer. Node and client name the same constant, so the compiler
/// holds both to the same types.
package struct AdminCall<Request: AdminRequestBody, Answer: AdminValue>: Sendable {
    package let method: AdminMethod

    private init(_ method: AdminMethod) { self.method = method }

    package static var nodeIdentify: AdminCall<NoBody, NodeDescription> { .init(.nodeIdentify) }
    package static var nodeStatus: AdminCall<NoBody, NodeStatus> { .init(.nodeStatus) }
    package static var nodeCertificates: AdminCall<NoBody, [ClientCertificate]> { .init(.nodeCertificates) }
    package static var nodeAudit: AdminCall<AuditRequest, AuditPage> { .init(.nodeAudit) }
    package static var nodeRequests: AdminCall<RequestLogRequest, RequestLogPage> { .init(.nodeRequests) }
    package static var nodeDrain: AdminCall<DrainRequest, DrainAnswer> { .init(.nodeDrain) }
    package static var nodeRestart: AdminCall<RestartRequest, RestartAnswer> { .init(.nodeRestart) }
    package static var nodeRebuild: AdminCall<NoBody, RebuildAnswer> { .init(.nodeRebuild) }
    package static var nodeRewrite: AdminCall<NoBody, RewriteAnswer> { .init(.nodeRewrite) }
    package static var nodeBackup: AdminCall<BackupRequest, BackupStart> { .init(.nodeBackup) }
    package static var nodeBackupPiece: AdminCall<BackupPieceRequest, BackupPiece> { .init(.nodeBackupPiece) }
    package static var nodeBackupEnd: AdminCall<BackupEndRequest, BackupEnd> { .init(.nodeBackupEnd) }
    package static var nodePosition: AdminCall<NoBody, NodePosition> { .init(.nodePosition) }
    package static var nodeFence: AdminCall<FenceRequest, FenceAnswer> { .init(.nodeFence) }

    package static var clusterForm: AdminCall<FormRequest, NodeDescription> { .init(.clusterForm) }
    package static var clusterGenesis: AdminCall<NoBody, GenesisAnswer> { .init(.clusterGenesis) }
    package static var clusterFigures: AdminCall<NoBody, NodeDigests> { .init(.clusterFigures) }
    package static var clusterRescan: AdminCall<RescanRequest, RescanStatus> { .init(.clusterRescan) }
    package static var clusterConfigure: AdminCall<ConfigureRequest, ConfigureAnswer> { .init(.clusterConfigure) }
    package static var clusterUpgrade: AdminCall<UpgradeRequest, UpgradeAnswer> { .init(.clusterUpgrade) }
    package static var clusterOpen: AdminCall<OpenRequest, OpenAnswer> { .init(.clusterOpen) }

    package static var memberList: AdminCall<NoBody, [ClusterMember]> { .init(.memberList) }
    package static var memberAdd: AdminCall<AddMemberRequest, AddMemberAnswer> { .init(.memberAdd) }
    package static var memberPromote: AdminCall<MemberRequest, MembersAnswer> { .init(.memberPromote) }
    package static var memberRemove: AdminCall<MemberRequest, MembersAnswer> { .init(.memberRemove) }
    package static var memberReplace: AdminCall<ReplaceMemberRequest, MembersAnswer> { .init(.memberReplace) }
    package static var memberTransfer: AdminCall<TransferRequest, TransferAnswer> { .init(.memberTransfer) }

    package static var catalogueList: AdminCall<ListRequest, [Document]> { .init(.catalogueList) }
    package static var cataloguePage: AdminCall<ListRequest, ObjectPage> { .init(.catalogueList) }
    package static var catalogueShow: AdminCall<ShowRequest, Document> { .init(.catalogueShow) }
    package static var catalogueApply: AdminCall<ApplyRequest, ApplyAnswer> { .init(.catalogueApply) }
    package static var catalogueChange: AdminCall<ChangeRequest, ChangeAnswer> { .init(.catalogueChange) }
    package static var stewardship: AdminCall<StewardshipRequest, Document> { .init(.stewardship) }
    package static var accessExplain: AdminCall<ExplainRequest, AccessExplanation> { .init(.accessExplain) }
    package static var tokenCheck: AdminCall<TokenCheckRequest, TokenCheckAnswer> { .init(.tokenCheck) }

    package static var indexList: AdminCall<IndexListRequest, [IndexStatistics]> { .init(.indexList) }
    package static var indexExplain: AdminCall<IndexQuestion, IndexExplanation> { .init(.indexExplain) }
    package static var indexAdvise: AdminCall<NoBody, [CostlyQuestion]> { .init(.indexAdvise) }
    package static var datasetQuality: AdminCall<QualityRequest, QualityStep> { .init(.datasetQuality) }

    package static var disclosureSearch: AdminCall<LogSearchRequest, LogPiece> { .init(.disclosureSearch) }
    package static var disclosureUsage: AdminCall<UsageRequest, [UsageSum]> { .init(.disclosureUsage) }
    package static var disclosureMarks: AdminCall<MarksRequest, MarksPage> { .init(.disclosureMarks) }
    package static var disclosureVerify: AdminCall<LogVerifyRequest, LogPiece> { .init(.disclosureVerify) }
    package static var disclosureMark: AdminCall<NoBody, MarkAnswer> { .init(.disclosureMark) }
    package static var disclosureRecord: AdminCall<RecordLossRequest, RecordLossAnswer> { .init(.disclosureRecord) }
}

/// The body of a request.
package protocol AdminRequestBody: AdminObject {
    /// Whether this request changes nothing although its method does, as a dry run. It may then be repeated, and its
    /// success is not audited.
    var isReadOnly: Bool { get }
}

extension AdminRequestBody {
    package var isReadOnly: Bool { false }
}

/// The request of a method that takes nothing. Whatever was sent is ignored.
package struct NoBody: AdminRequestBody {
    package init() {}
    package init(document: Document) {}
    package mutating func codeMembers(_ coder: inout MemberCoder) {}
}
