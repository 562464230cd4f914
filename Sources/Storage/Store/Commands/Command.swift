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
    /// Raises the level of the state: what the entries behind this one make. Release 0.1.0 does not know this kind and stops at it, since it would
    /// apply what follows otherwise than the others.
    case level(Level, actor: PrincipalID)
    /// Several changes of the catalogue that take effect together or not at all. Above the first level only.
    case catalogueChanges([CatalogueChange], actor: PrincipalID)
    /// A write, an act, or the opening of a session, by a signed token. Refused unless the bearer still is the principal that the command names, as of its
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
    case indexStep(index: UInt32, recordsMax: UInt8? = nil)
    /// Indexes these records of a build, wherever its cursor is. The outcome is `written`. From
    /// `Level.knowsIndexHints` on.
    case indexHint(IndexHint)
    /// A verb of a steward or an administrator. The outcome is `catalogueChanged`. From `Level.knowsStewardship` on.
    case act(StewardCommand, actor: PrincipalID)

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
    static let openSessionKind: UInt8 = 2
    static let writeKind: UInt8 = 3
    /// Behind it come the bearer, and then the kind of the command that came by the token.
    private static let tokenKind: UInt8 = 7
    static let markKind: UInt8 = 8
    private static let gapsKind: UInt8 = 14
    static let indexStepKind: UInt8 = 9
    static let indexHintKind: UInt8 = 15
    private static let actKind: UInt8 = 10

    /// Reads a command up to its body: its kind, and whose token it came by.
    static func readHead(_ reader: inout ByteReader) throws(DecodingError) -> (kind: UInt8, bearer: Bearer?) {
        guard try reader.readUInt8() == format else { throw .invalid(at: 0, "unknown format of a command") }
        let kind = try reader.readUInt8()
        guard kind == tokenKind else { return (kind, nil) }
        let bearer = try Bearer(from: &reader)
        let own = try reader.readUInt8()
        guard own == writeKind || own == openSessionKind || own == actKind else { throw .invalid(at: reader.position - 1, "no command that comes by a token") }
        return (own, bearer)
    }

    /// Writes a command up to its body.
    static func writeHead(_ kind: UInt8, by bearer: Bearer?, into out: inout ByteWriter) {
        out.write(format)
        if let bearer {
            out.write(tokenKind)
            bearer.encode(into: &out)
        }
        out.write(kind)
    }

    /// The same command by a token, if there is one.
    package func by(_ bearer: Bearer?) -> Command { bearer.map { .byToken($0, self) } ?? self }

    package func encoded() -> [UInt8] {
        var out = ByteWriter(capacity: 256)
        out.write(Self.format)
        switch self {
        case let .genesis(genesis):
            out.write(UInt8(1))
            out.write16(genesis.clusterName)
            out.write16(genesis.tokenKey)
            out.write16(genesis.agency)
            out.write16(genesis.system)
        case let .openSession(principal):
            out.write(Self.openSessionKind)
            out.write(principal.rawValue)
        case let .write(write):
            out.write(Self.writeKind)
            write.encode(into: &out)
        case let .catalogue(command):
            out.write(UInt8(4))
            out.write(command.actor.rawValue)
            command.change.encode(into: &out)
        case let .level(level, actor):
            out.write(UInt8(5))
            out.write(actor.rawValue)
            out.write(level.rawValue)
        case let .catalogueChanges(changes, actor):
            out.write(UInt8(6))
            out.write(actor.rawValue)
            out.write(UInt32(changes.count))
            for change in changes { change.encode(into: &out) }
        case let .byToken(bearer, command):
            let whole = command.encoded()
            out.bytes.removeAll(keepingCapacity: true)
            Self.writeHead(whole[1], by: bearer, into: &out)
            out.write(raw: Array(whole[2...]))
        case let .mark(mark):
            out.write(Self.markKind)
            mark.encode(into: &out)
        case let .gaps(gaps):
            out.write(Self.gapsKind)
            for gap in gaps { out.write(raw: gap.encoded()) }
        case let .indexStep(index, recordsMax):
            out.write(Self.indexStepKind)
            out.write(index)
            if let recordsMax { out.write(recordsMax) }
        case let .indexHint(hint):
            out.write(Self.indexHintKind)
            hint.encode(into: &out)
        case let .act(act, actor):
            out.write(Self.actKind)
            out.write(actor.rawValue)
            act.encode(into: &out)
        }
        return out.bytes
    }

    /// What a command is where room is short.
    package enum Need: Equatable, Sendable {
        /// It changes the catalogue and adds nothing, as when it takes a right away: it is always admitted.
        case withdrawal
        /// It may make room or restrict, as deletions, lists of indexes and marks do: it is admitted from the reserve.
        case urgent
        /// It opens a session, without which nobody deletes, and which anybody may open.
        case session(PrincipalID)
        case patient
    }

    /// By a command's bytes alone, so never `withdrawal`; what cannot be read can wait.
    package static func need(_ bytes: [UInt8]) -> Need { (try? Command(decoding: bytes))?.need ?? .patient }

    var need: Need {
        switch self {
        case let .byToken(_, command): command.need
        case let .write(write): write.operations.allSatisfy { $0.kind == .delete } ? .urgent : .patient
        case let .openSession(principal): .session(principal)
        case let .catalogue(command): Self.isUrgent(command.change) ? .urgent : .patient
        case let .catalogueChanges(changes, _): changes.allSatisfy(Self.isUrgent) ? .urgent : .patient
        case .genesis, .level, .indexHint: .patient
        case .indexStep, .mark, .gaps: .urgent
        case let .act(act, _): act.isUrgent ? .urgent : .patient
        }
    }

    private static func isUrgent(_ change: CatalogueChange) -> Bool { change.verb.takesAway || change.listsIndexesOnly }

    /// The operations of a write, or the records of an index's step; 1 of any other command, and of what cannot be read. Costs a look at the head.
    package static func operations(_ bytes: [UInt8]) -> Int {
        let count = try? bytes.reading { reader throws(DecodingError) -> Int in
            let kind = try readHead(&reader).kind
            guard kind == writeKind else { return kind == indexStepKind || kind == indexHintKind ? Limits.indexStepRecords : 1 }
            _ = try WriteHeader(from: &reader)
            return Int(try reader.readUInt16())
        }
        return max(1, count ?? 1)
    }

    /// Whether the command is a write that erases a record.
    package static func erases(_ bytes: [UInt8]) -> Bool {
        EncodedWrite(bytes)?.operations.contains { $0.isErasure } ?? false
    }

    package init(decoding bytes: [UInt8]) throws(DecodingError) {
        self = try bytes.reading { reader throws(DecodingError) in
            let (kind, bearer) = try Self.readHead(&reader)
            let command: Command
            switch kind {
            case 1:
                command = .genesis(
                    Genesis(
                        clusterName: try reader.readString16(), tokenKey: try reader.copiedBytes16(), agency: try reader.readString16(),
                        system: try reader.readString16()))
            case Self.openSessionKind: command = .openSession(PrincipalID(try reader.readUInt32()))
            case Self.writeKind: command = .write(try WriteCommand(from: &reader))
            case 4: command = .catalogue(CatalogueCommand(actor: PrincipalID(try reader.readUInt32()), change: try CatalogueChange(from: &reader)))
            case 5:
                let actor = PrincipalID(try reader.readUInt32())
                command = .level(Level(rawValue: try reader.readUInt16()), actor: actor)
            case 6:
                let actor = PrincipalID(try reader.readUInt32())
                var changes: [CatalogueChange] = []
                // A change has a format, a verb's length, a kind and a document's tag at the least.
                for _ in 0..<(try reader.readCount32(minimumSize: 5)) { changes.append(try CatalogueChange(from: &reader)) }
                command = .catalogueChanges(changes, actor: actor)
            case Self.markKind: command = .mark(try DisclosureMark(from: &reader))
            case Self.gapsKind: command = .gaps(try KnownGap.list(from: &reader))
            case Self.indexStepKind:
                command = try .indexStep(index: reader.readUInt32(), recordsMax: reader.isAtEnd ? nil : reader.readUInt8())
            case Self.indexHintKind: command = .indexHint(try IndexHint(from: &reader))
            case Self.actKind:
                let actor = PrincipalID(try reader.readUInt32())
                command = .act(try StewardCommand(from: &reader), actor: actor)
            default: throw .invalid(at: 1, "unknown kind of command")
            }
            try reader.expectEnd()
            return command.by(bearer)
        }
    }
}
