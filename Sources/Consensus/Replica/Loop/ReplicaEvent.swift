import Archive
import Core
import Raft
import Store

/// All that reaches the replica's loop: what callers ask, what peers say, and what lanes report.
enum ReplicaEvent: Sendable {
    // MARK: From callers

    case propose([[UInt8]], ProposalCompletion)
    case proposeMembership(Membership, @Sendable (ProposalResult) -> Void)
    case proposeStep(StepProposal)
    case transferLeadership(NodeID?, @Sendable (TransferResult) -> Void)
    case drain(Bool)
    /// A read barrier, and when it was asked for.
    case read(MonotonicTime, @Sendable (ReadIndex) -> Void)
    case inspect(@Sendable (ReplicaStatus) -> Void)
    case committed(CommittedRequest, @Sendable (CommittedItems?) -> Void)
    case beginRewrite(@Sendable (RewriteOutcome) -> Void)

    // MARK: From peers

    case message(ReplicaMessage, from: NodeID)
    case disconnected(NodeID)

    // MARK: From lanes

    case persisted(AppendNumber)
    case compacted(LogIndex)
    /// Readers see the log through this index.
    case applied(LogIndex)
    /// A step of a long job is applied here: one that this node has proposed, or one that the leader has asked about.
    case stepApplied(LogPosition)
    case stepReached(LogIndex)
    /// `StateMachine.preparedIndex` has changed.
    case indexPrepared(UInt32?)
    indirect case spaceMeasured(StateSpace, CostModel)
    /// What the state is at a mark of the log's time.
    case digested(StateDigest)
    /// The digest of this index comes later than entries after it are applied.
    case digestBegan(LogIndex)
    case checkpointed(LogPosition)
    /// A lane has begun or ceased to wait for space.
    case shortageChanged
    /// A checkpoint, or a snapshot that is sent, has met damage in the state.
    case metDamage(String)
    /// The apply lane has marked the state as damaged, and applies nothing until a snapshot is installed.
    case damaged(String)
    /// A snapshot has come whole and checked; the completion says whether its position is reached.
    case snapshotReceived(any IncomingSnapshot, @Sendable (Bool) -> Void)
    /// The state is that of the snapshot now; nil if it was not needed or could not be.
    case snapshotInstalled(InstalledSnapshot?)
    /// A transfer to this node has ended. The position is zero if no snapshot could be taken.
    case snapshotFinished(NodeID, LogPosition, delivered: Bool)
    /// A snapshot is about to be received during a rewrite.
    case snapshotArrives
    /// A lane answers the rewrite of this number.
    indirect case rewrite(UInt64, RewriteEvent)

    /// Whether the event is obsolete once the state has been replaced.
    var isOfTheState: Bool {
        switch self {
        case .metDamage, .digested: true
        default: false
        }
    }

    /// Answers the caller that waits for an event that the loop will never take.
    func refuse(_ context: ReplicaContext) {
        switch self {
        case let .propose(payloads, completion): completion(payloads.map { _ in .refused(.notLeader) })
        case let .proposeMembership(_, completion): completion(.refused(.notLeader))
        case let .proposeStep(step): step.completion(.refused(.notLeader))
        case let .transferLeadership(_, completion): completion(.refused(.notLeader))
        case let .read(_, completion): completion(.noQuorum)
        case let .inspect(completion): context.finalStatus.ask(completion)
        case let .committed(_, completion): completion(nil)
        case let .snapshotReceived(_, completion): completion(false)
        case let .beginRewrite(completion): completion(.failure(.stopped))
        default: break
        }
    }
}
