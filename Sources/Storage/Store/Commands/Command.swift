import Catalogue
import Core
import Records

/// A command of the state machine: the payload of a log entry.
package enum Command: Equatable, Sendable {
    /// The beginning of a cluster; refused when there is a catalogue.
    case genesis(Genesis)
    /// Opens a session for a principal; its id is the entry's index.
    case openSession(PrincipalID)
    case write(WriteCommand)
    case catalogue(CatalogueCommand)
    /// Raises the level of the state: what the entries behind this one make.
    case level(Level, actor: PrincipalID)
    /// Several changes of the catalogue that take effect together or not at all. Above the first level only.
    case catalogueChanges([CatalogueChange], actor: PrincipalID)
    /// A write, a load, an act, or the opening of a session, by a signed token. Refused unless the bearer still is the principal that the command names, as of its
    /// entry. Above the first level only.
    indirect case byToken(Bearer, Command)
    /// A node's hash and sums of its disclosure log. The outcome is `catalogueChanged(["taken": …])`, although the
    /// catalogue stays as it is. From `Level.logsDisclosures` on.
    case mark(DisclosureMark)
    /// Notes or records periods for which the logs may be incomplete. The outcome is `written`. From
    /// `Level.knowsLogGaps` on.
    case gaps([KnownGap])
    /// Indexes the next records after the index's cursor, or clears the next entries of a dropped index. Does nothing
    /// where there is nothing to do. The outcome is `written`. From `Level.knowsIndexes` on.
    ///
    /// From `Level.sweepsDeletedData` on the number may be that of a `Sweep`, which no index has.
    /// From `Level.knowsShortSteps` on, `recordsMax` can make a build's step shorter than `Limits.indexStepRecords`.
    /// From `Level.checksBuildEnds` on, 0 says that hints have indexed every record: a state that disagrees is damaged.
    /// From level 8 on, 0 is `indexReady`, and other steps of a build do nothing.
    case indexStep(index: UInt32, recordsMax: UInt8? = nil)
    /// Indexes these records of a build, wherever its cursor is. The outcome is `written`. From
    /// `Level.knowsIndexHints` on.
    case indexHint(IndexHint)
    /// A verb of a steward or an administrator. The outcome is `catalogueChanged`. From `Level.knowsStewardship` on.
    case act(StewardCommand, actor: PrincipalID)
    /// The outcome is `written`. From `Level.logsFences` on.
    case fence(LoggedFence)
    /// A node's finding that the cluster has lost a history. The outcome is `written`. From `Level.knowsClosings` on.
    case close(Closing)
    /// Accepts the closings through a log index. The outcome is `catalogueChanged`. From `Level.knowsClosings` on.
    case open(through: LogIndex, actor: PrincipalID)
    /// Reserves or gives back shares of daily limits. The outcome is `written`. From `Level.sharesLimits` on.
    case shares(ShareClaims)
    /// From level 8 on: a query node counts questions that it has answered with no.
    case wrongAnswers(WrongAnswers)
    /// Begins, commits, aborts or advances a load. The outcome is `written`. From `Level.knowsLoads` on.
    case load(LoadCommand)

    package struct Genesis: Equatable, Sendable {
        package var clusterName: String
        /// 32 bytes.
        package var tokenKey: [UInt8]
        /// The first administrator's certificate says these.
        package var agency: String
        package var system: String

        package init(clusterName: String, tokenKey: [UInt8], agency: String, system: String) {
            self.clusterName = clusterName
            self.tokenKey = tokenKey
            self.agency = agency
            self.system = system
        }
    }

    package struct CatalogueCommand: Equatable, Sendable {
        /// The administrator who asks.
        package var actor: PrincipalID
        package var change: CatalogueChange

        package init(actor: PrincipalID, change: CatalogueChange) {
            self.actor = actor
            self.change = change
        }
    }

    // Layout: format u8 (1), kind u8, then the command. An unknown format or kind stops the node that applies it.

    static let format: UInt8 = 1

    /// Reads a command up to its body: its kind, which is never `byToken`, and whose token it came by.
    static func readHead(_ reader: inout ByteReader) throws(DecodingError) -> (kind: CommandKind, bearer: Bearer?) {
        guard try reader.readUInt8() == format else { throw .invalid(at: 0, "unknown format of a command") }
        guard let kind = CommandKind(rawValue: try reader.readUInt8()) else { throw .invalid(at: 1, "unknown kind of command") }
        guard kind == .byToken else { return (kind, nil) }
        let bearer = try Bearer(from: &reader)
        guard let own = CommandKind(rawValue: try reader.readUInt8()), own == .write || own == .openSession || own == .act || own == .load else {
            throw .invalid(at: reader.position - 1, "no command that comes by a token")
        }
        return (own, bearer)
    }

    /// Writes a command up to its body.
    static func writeHead(_ kind: CommandKind, by bearer: Bearer?, into out: inout ByteWriter) {
        out.write(format)
        if let bearer {
            out.write(CommandKind.byToken.rawValue)
            bearer.encode(into: &out)
        }
        out.write(kind.rawValue)
    }

    /// The kind of a payload, by token or not; nil if this release cannot read it.
    package static func kind(of bytes: [UInt8]) -> CommandKind? {
        try? bytes.reading { reader throws(DecodingError) in try readHead(&reader).kind }
    }

    /// The same command by a token, if there is one.
    package func by(_ bearer: Bearer?) -> Command { bearer.map { .byToken($0, self) } ?? self }

    package func encoded() -> [UInt8] {
        var out = ByteWriter(capacity: 256)
        encode(by: nil, into: &out)
        return out.bytes
    }

    private func encode(by bearer: Bearer?, into out: inout ByteWriter) {
        func head(_ kind: CommandKind) { Self.writeHead(kind, by: bearer, into: &out) }
        switch self {
        case let .genesis(genesis):
            head(.genesis)
            out.write16(genesis.clusterName)
            out.write16(genesis.tokenKey)
            out.write16(genesis.agency)
            out.write16(genesis.system)
        case let .openSession(principal):
            head(.openSession)
            out.write(principal.rawValue)
        case let .write(write):
            head(.write)
            write.encode(into: &out)
        case let .catalogue(command):
            head(.catalogue)
            out.write(command.actor.rawValue)
            command.change.encode(into: &out)
        case let .level(level, actor):
            head(.level)
            out.write(actor.rawValue)
            out.write(level.rawValue)
        case let .catalogueChanges(changes, actor):
            head(.catalogueChanges)
            out.write(actor.rawValue)
            out.write(UInt32(changes.count))
            for change in changes { change.encode(into: &out) }
        case let .byToken(bearer, command): command.encode(by: bearer, into: &out)
        case let .mark(mark):
            head(.mark)
            mark.encode(into: &out)
        case let .gaps(gaps):
            head(.gaps)
            for gap in gaps { out.write(raw: gap.encoded()) }
        case let .indexStep(index, recordsMax):
            head(.indexStep)
            out.write(index)
            if let recordsMax { out.write(recordsMax) }
        case let .indexHint(hint):
            head(.indexHint)
            hint.encode(into: &out)
        case let .act(act, actor):
            head(.act)
            out.write(actor.rawValue)
            act.encode(into: &out)
        case let .fence(fence):
            head(.fence)
            fence.encode(into: &out)
        case let .close(finding):
            head(.close)
            finding.encode(into: &out)
        case let .open(last, actor):
            head(.open)
            out.write(actor.rawValue)
            out.write(last.rawValue)
        case let .wrongAnswers(answers):
            head(.wrongAnswers)
            answers.encode(into: &out)
        case let .shares(claims):
            head(.shares)
            claims.encode(into: &out)
        case let .load(load):
            head(.load)
            load.encode(into: &out)
        }
    }

    /// What a command is where room is short.
    package enum Need: Equatable, Sendable {
        /// It changes the catalogue and adds nothing, as when it takes a right away: it is always admitted. So are the
        /// shares of daily limits, for which reads wait.
        case withdrawal
        /// It may make room or restrict, as deletions, lists of indexes and marks do: it is admitted from the reserve.
        case urgent
        /// It opens a session, without which nobody deletes, and which anybody may open.
        case session(PrincipalID)
        case patient
    }

    /// By a command's bytes alone, so no change of the catalogue is a `withdrawal`; what cannot be read can wait.
    package static func need(_ bytes: [UInt8]) -> Need { (try? Command(decoding: bytes))?.need ?? .patient }

    var need: Need {
        switch self {
        case let .byToken(_, command): command.need
        case let .write(write): write.operations.allSatisfy { $0.kind == .delete } ? .urgent : .patient
        // Readers wait for the steps of a committed load, and a beginning ends the writer's abandoned ones.
        case let .load(load): load.action.isCommit && !load.onlyDeletes ? .patient : .urgent
        case let .openSession(principal): .session(principal)
        case let .catalogue(command): Self.isUrgent(command.change) ? .urgent : .patient
        case let .catalogueChanges(changes, _): changes.allSatisfy(Self.isUrgent) ? .urgent : .patient
        case .genesis, .level, .indexHint: .patient
        case .indexStep, .mark, .gaps, .fence: .urgent
        case .close, .open: .urgent
        case .shares, .wrongAnswers: .withdrawal
        case let .act(act, _): act.isUrgent ? .urgent : .patient
        }
    }

    private static func isUrgent(_ change: CatalogueChange) -> Bool { change.verb.takesAway || change.listsIndexesOnly }

    /// The operations of a write, or the records of an index's step; 1 of any other command, and of what cannot be read. Costs a look at the head.
    package static func operations(_ bytes: [UInt8]) -> Int {
        let count = try? bytes.reading { reader throws(DecodingError) -> Int in
            let kind = try readHead(&reader).kind
            if kind == .indexStep, case .indexStep(_, 0?) = try Command(decoding: bytes) {
                // It may take a whole build, so it counts as much as any entry can.
                return Limits.batchOperations
            }
            if kind == .load { return Int(try LoadCommand(from: &reader).appliedRows) }
            guard kind == .write else { return kind == .indexStep || kind == .indexHint ? Limits.indexStepRecords : 1 }
            _ = try WriteHeader(from: &reader)
            return Int(try reader.readUInt16())
        }
        return max(1, count ?? 1)
    }

    /// Says that a declared index holds the entries of all records. Unique checks and its sums begin with this entry.
    package static func indexReady(_ index: UInt32) -> Command { .indexStep(index: index, recordsMax: 0) }

    package init(decoding bytes: [UInt8]) throws(DecodingError) {
        self = try bytes.reading { reader throws(DecodingError) in
            let (kind, bearer) = try Self.readHead(&reader)
            let command: Command
            switch kind {
            case .genesis:
                command = .genesis(
                    Genesis(
                        clusterName: try reader.readString16(), tokenKey: try reader.copiedBytes16(), agency: try reader.readString16(),
                        system: try reader.readString16()))
            case .openSession: command = .openSession(PrincipalID(try reader.readUInt32()))
            case .write: command = .write(try WriteCommand(from: &reader))
            case .catalogue: command = .catalogue(CatalogueCommand(actor: PrincipalID(try reader.readUInt32()), change: try CatalogueChange(from: &reader)))
            case .level:
                let actor = PrincipalID(try reader.readUInt32())
                command = .level(Level(rawValue: try reader.readUInt16()), actor: actor)
            case .catalogueChanges:
                let actor = PrincipalID(try reader.readUInt32())
                var changes: [CatalogueChange] = []
                // A change has a format, a verb's length, a kind and a document's tag at the least.
                for _ in 0..<(try reader.readCount32(minimumSize: 5)) { changes.append(try CatalogueChange(from: &reader)) }
                command = .catalogueChanges(changes, actor: actor)
            case .mark: command = .mark(try DisclosureMark(from: &reader))
            case .gaps: command = .gaps(try KnownGap.list(from: &reader))
            case .indexStep:
                command = try .indexStep(index: reader.readUInt32(), recordsMax: reader.isAtEnd ? nil : reader.readUInt8())
            case .indexHint: command = .indexHint(try IndexHint(from: &reader))
            case .act:
                let actor = PrincipalID(try reader.readUInt32())
                command = .act(try StewardCommand(from: &reader), actor: actor)
            case .fence: command = .fence(try LoggedFence(from: &reader))
            case .close: command = .close(try Closing(from: &reader))
            case .open:
                let actor = PrincipalID(try reader.readUInt32())
                command = .open(through: LogIndex(try reader.readUInt64()), actor: actor)
            case .load: command = .load(try LoadCommand(from: &reader))
            case .wrongAnswers: command = .wrongAnswers(try WrongAnswers(from: &reader))
            case .shares: command = .shares(try ShareClaims(from: &reader))
            case .byToken: throw .invalid(at: 1, "unknown kind of command")
            }
            try reader.expectEnd()
            return command.by(bearer)
        }
    }
}
