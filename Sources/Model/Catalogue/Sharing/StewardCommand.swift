import Core
import Records

/// A verb of a steward or an administrator on agreements or a dataset, as it is in the log.
package struct StewardCommand: Equatable, Sendable {
    package var verb: StewardVerb
    /// The request, of at most `Limits.actBytes`.
    package var document: Document
    /// The person at the caller's system, or empty. At most `Limits.disclosureTextBytes`.
    package var endUser: String
    /// The only catalogue in which the command takes effect; nil for any. It needs `Level.guardsDecisions`.
    package var policyIndex: LogIndex?

    /// The path of the refusal under another `policyIndex`.
    package static let overtakenPath: String = "policyIndex"

    package init(verb: StewardVerb, document: Document, endUser: String = "") {
        (self.verb, self.document, self.endUser) = (verb, document, endUser)
    }

    /// Whether it takes a right away for good or until another verb. Repeating it changes nothing, so it needs no
    /// throttle.
    package var takesAway: Bool { verb == .refuse || verb == .suspend || verb == .revoke }

    /// Whether it is an approval that names narrower terms.
    package var narrows: Bool {
        let terms: [StewardVerb.Member] = [.fields, .actions, .condition, .until, .recordsADay, .caseRequired]
        return verb == .approve && terms.contains { ![.null, false].contains(document[$0.rawValue] ?? .null) }
    }

    /// The members of an agreement's group that it is about; nil if it is about the whole object.
    package var members: [String]? { document["members"]?.array?.compactMap { $0.string ?? $0.int.map { String($0) } } }

    /// Whether the command is accepted even when disk space is low.
    package var isUrgent: Bool { takesAway || (verb.isPause && document["urgent"] == .bool(true)) }

    // Layout: format u8 (1), verb string16, end user string16, document. Format 2 adds: policy index u64.

    package func encode(into out: inout ByteWriter) {
        out.write(UInt8(policyIndex == nil ? 1 : 2))
        out.write16(verb.rawValue)
        out.write16(endUser)
        document.encode(into: &out)
        if let policyIndex { out.write(policyIndex.rawValue) }
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        let format: UInt8 = try reader.readUInt8()
        guard format == 1 || format == 2 else { throw .invalid(at: reader.position - 1, "unknown format of an object") }
        verb = try reader.readName()
        endUser = try reader.readString16()
        document = try Document(from: &reader)
        if format == 2 { policyIndex = LogIndex(try reader.readUInt64()) }
    }
}

/// Why a command had no effect. Says nothing of what the actor may not see.
package enum StewardCommandError: Error, Equatable, Sendable {
    /// The actor is not registered, or not active.
    case unauthenticated
    /// The actor has no right, or there is no such object.
    case denied
    case refused(CatalogueError)
}

/// What a command did.
package struct StewardCommandResult: Equatable, Sendable {
    /// A result for each object that the command names.
    package var results: [CatalogueResult]
    /// The answer: `{kind, code, effect, warnings?}`, and an agreement's `state`. `also` has those of further objects.
    package var answer: Document

    package var isUnchanged: Bool { results.allSatisfy { $0.effect == .unchanged } }
}

/// Who uses a verb, and when.
struct CommandActor {
    var principal: Principal
    /// The principal as `agency/system`.
    var path: String
    /// Of the entry.
    var index: LogIndex
    var time: LogTime
    var endUser = ""

    var isSteward: Bool { principal.role != .administrator }

    /// An administrator acts for every agency, a steward for its own.
    func acts(for agency: AgencyID?) -> Bool { !isSteward || principal.agency == agency }

    func stamp(_ act: Stamp.Act, reason: String? = nil) -> Stamp {
        Stamp(act: act, time: time, principal: path, isBySteward: isSteward, endUser: endUser, reason: reason)
    }
}
