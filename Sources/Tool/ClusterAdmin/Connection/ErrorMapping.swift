import AdminClient
import Console
import Core
import KhoClient
import Localization
import Tabular

extension CommandError {
    static let unreachableNumber: UInt16 = 8007

    static let asAdministrator: Message = "--context, or --cert and --cert-key, with an administrator's certificate; kho context show names the one in use"

    static let otherPort: Message = """
        kho context show; --endpoints takes a query node's client port (usually 7400), and --admin-endpoints an \
        administration port (usually 7402)
        """

    /// The error of connecting to these addresses as query nodes.
    init(_ error: KhoError, connectingTo addresses: [Endpoint]) {
        self.init(error)
        // Of a new connection, a client port explains only a revocation.
        guard case let .node(wire) = error,
            wire.code == .unknownOpcode || wire.code == .unauthenticated && wire.cause == nil && !wire.detail.isEmpty
        else { return }
        details.append("addresses of query nodes: \(addresses.map(\.description).joined(separator: ", "))")
        remedy = Self.otherPort
    }

    /// Nobody answers.
    package static func unreachable(_ message: Message, details: [Message], remedy: Message? = nil) -> CommandError {
        CommandError(unreachableNumber, message, details: details, remedy: remedy, status: .unreachable)
    }

    /// What a failed call means for who typed the command. `target` says what it was about, as a file's line or an object.
    package init(_ error: KhoError, target: Message? = nil) {
        switch error {
        case _ where error.awaitsUpgrade:
            self.init(
                ErrorCode.unavailable.rawValue, "the cluster serves no client until an administrator raises its level",
                remedy: "kho cluster upgrade", status: .unreachable)
        // Scripts know a refused handshake by this number and status, on either port.
        case let .node(error) where error.cause == .certificateRefused:
            self = .unreachable("no node answers", details: [.relayed(error.detail)], remedy: "kho context show")
        case let .node(error): self.init(error, target: target)
        // A query node greets nobody while it cannot know who may come.
        case let .unreachable(reasons) where error.isRefusedEverywhere(with: .unavailable):
            self.init(
                ErrorCode.unavailable.rawValue, "no quorum: no query node reaches a majority of the voters", details: reasons.map(Message.relayed), remedy: "kho cluster status",
                status: .unreachable)
        case let .unreachable(reasons):
            self = .unreachable("no node answers", details: reasons.map(Message.relayed), remedy: ServiceAdvice.current.check)
        case .timedOut:
            self.init(
                8008, "no answer within the time limit", remedy: "kho cluster status, or a longer --timeout", status: .unreachable)
            object = target
        case .outcomeUnknown:
            self.init(
                ErrorCode.outcomeUnknown.rawValue, .relayed(ErrorCode.outcomeUnknown.english), details: target.map { [$0] } ?? [],
                remedy: "check whether the change took effect; repeat the command if not", status: .tryAgain)
        case .cancelled: self.init(8009, "the command was interrupted")
        case .closed: self = .bug("the connection was closed while it was in use")
        case let .invalid(text): self = .badData(.relayed(text), details: target.map { [$0] } ?? [])
        case let .brokenAnswer(text):
            self = CommandError(8010, "protocol error: \(text)", remedy: "compare kho version with the nodes' versions in kho cluster status", status: .bug)
        case let .identity(text): self = .configuration(.relayed(text), remedy: "kho context show")
        }
    }

    /// A node's error. The texts are the table's; path and detail come on the administration port only.
    package init(_ error: WireError, target: Message? = nil) {
        guard error.code != .unsupported || error.path != AdminClient.oldReleasePath else {
            self.init(
                error.number, .relayed(error.detail),
                remedy: "stop all nodes of such releases, install this one there, start them, and run kho cluster upgrade")
            return
        }
        let detail = Message.relayed(error.detail), located: Message = error.path.isEmpty ? detail : "\(error.path): \(detail)"
        // The table's text would blame the filter for an order or a group, which have no position, or the cluster for a disk.
        let isMisnamed: Bool = error.code == .invalidCondition && error.position == nil || error.cause == .disclosureLogUnwritable
        // What is wrong says more than that something is.
        let isDetailed = (isMisnamed || [.refused, .invalidRequest, .notFound, .unauthenticated].contains(error.code)) && !error.detail.isEmpty
        self.init(error.number, isDetailed ? located : .relayed(error.english), remedy: Self.remedy(error), status: Self.status(of: error))
        object = target
        if error.code == .unknownOpcode { message = "an administration port was given as a client port, or the reverse" }
        if let end = error.endOfPause {
            message = "sharing is paused until \(Localization.current.end(ofTerm: end))"
        } else if !isDetailed, !error.detail.isEmpty {
            details.append(located)
        }
        if let rule = error.rule.map({ Message.relayed($0.text) }) { details.append(error.field.map { "field \($0): \(rule)" } ?? rule) }
        if let operation = error.operation { details.append("operation \(operation + 1) of the batch") }
        if let position = error.position { details.append("at byte \(position) of the filter") }
    }

    /// The exit status of a node's error.
    static func status(of error: WireError) -> ExitStatus {
        switch error.code {
        case .refused?: return error.path.isEmpty ? .failure : .badData
        case .unknownOpcode?: return .configuration
        case .outcomeUnknown?, .lowSpace?: return .tryAgain
        default: break
        }
        return switch error.errorClass {
        case .unauthenticated, .denied: .noPermission
        case .notFound, .conflict, .cancelled: .failure
        case .invalid, .tooLarge: .badData
        case .throttled, .sessionEnded: .tryAgain
        case .unavailable, .stale: .unreachable
        case .protocolViolation, .internal: .bug
        case .unsupported: .failure
        }
    }

    /// A refusal of the caller with a detail and no field is from the administration port, where other advice holds.
    private static func remedy(_ error: WireError) -> Message? {
        switch error.code {
        case _ where error.cause == .certificateRevoked: "copy the newer certificate and its key over the files that kho context show names"
        case _ where error.cause == .disclosureLogUnwritable: "kho cluster health"
        case .unknownOpcode?: otherPort
        case .internal? where ServiceAdvice.current.logs != nil: ServiceAdvice.current.logs
        case .unauthenticated? where !error.detail.isEmpty: asAdministrator
        case .denied? where !error.detail.isEmpty && error.field == nil && error.endOfPause == nil: "kho context show"
        default: (ErrorGuide.entry(error.number) ?? error.code.flatMap { ErrorGuide.entry($0.rawValue) })?.hint.map(Message.relayed)
        }
    }
}

extension RecordWriterError {
    /// The error with which a command ends.
    package var commandError: CommandError {
        switch self {
        case .record: CommandError(.brokenAnswer(description))
        case .limit:
            .badData(.relayed(description), remedy: "write fewer records (--where) or fields (--fields), or CSV")
        case let .temporaryFile(error): .file(error)
        }
    }
}
