import Core
import Records

/// A change of the catalogue, as it stands in the log.
package struct CatalogueChange: Equatable, Sendable {
    package enum Verb: String, Sendable, CaseIterable {
        /// Makes the object, or makes the one of this code as the document says.
        case apply
        // An agreement's state: the document names it by its code.
        case approve, suspend, revoke
        // Whether a principal may do anything, or an issuer's tokens count: the document names it by its code, a principal by its agency too.
        // Above the first level only, as `delete`.
        case activate, deactivate
        /// Deletes the object that the document names by its code.
        case delete

        /// Adds the document's `members` to the group of its code.
        case admit

        /// Whether it takes rights away, and so must not wait.
        package var takesAway: Bool { self == .suspend || self == .revoke || self == .deactivate }
    }

    package var verb: Verb
    package var kind: ObjectKind
    package var document: Document

    package init(verb: Verb = .apply, kind: ObjectKind, document: Document) {
        self.verb = verb
        self.kind = kind
        self.document = document
    }

    /// Whether it changes nothing but a dataset's indexes, which is how one is dropped where space is short.
    package var listsIndexesOnly: Bool {
        verb == .apply && kind == .dataset && document.members?.map(\.name).sorted() == ["code", "indexes"]
    }

    // Layout: format u8 (1), verb string16, kind u8, document.

    package func encode(into out: inout ByteWriter) {
        out.write(UInt8(1))
        out.write16(verb.rawValue)
        out.write(kind.rawValue)
        document.encode(into: &out)
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        try reader.expectFormat()
        verb = try reader.readName()
        let start = reader.position
        guard let kind = ObjectKind(rawValue: try reader.readUInt8()) else { throw .invalid(at: start, "unknown kind of object") }
        self.kind = kind
        document = try Document(from: &reader)
    }
}

/// What a change did.
package struct CatalogueResult: Equatable, Sendable {
    package enum Effect: String, Sendable { case created, updated, unchanged, deleted }

    package var effect: Effect
    package var kind: ObjectKind
    package var code: String
    /// The object's key and bytes, for the store; nil if nothing changed.
    package var stored: (key: [UInt8], value: [UInt8])?
    /// Keys of objects that go from the store.
    package var removed: [[UInt8]] = []
    /// Keys and bytes of the withdrawals that take their place, and of agreements that change with a group.
    package var alsoStored: [(key: [UInt8], value: [UInt8])] = []
    /// What the document asked for and did not get, and what went with an object.
    package var notes: [CatalogueNote] = []
    /// The codes of the agreements that were deleted with the object.
    package var deletedAgreements: [String] = []

    package static func == (a: CatalogueResult, b: CatalogueResult) -> Bool {
        a.effect == b.effect && a.kind == b.kind && a.code == b.code
    }

    /// For who asked for the change.
    package var summary: Document {
        let members: [Document.Member] = [
            .init("kind", .string(kind.name)), .init("code", .string(code)), .init("effect", .string(effect.rawValue)),
        ]
        return .object(notes.isEmpty ? members : members + [.init("warnings", .array(notes.map { .string($0.text) }))])
    }
}

extension Catalogue {
    /// Makes the catalogue of a new cluster: its name, its key, and the first administrator with the agency of its certificate.
    /// The objects' keys and bytes, for the store.
    package mutating func genesis(
        clusterName: String, tokenKey: [UInt8], administratorAgency: String, administrator: String, at index: LogIndex
    ) -> [(key: [UInt8], value: [UInt8])] {
        begin(clusterName: clusterName, tokenKey: tokenKey, at: index)
        let agency = Agency(id: AgencyID(nextID), code: administratorAgency, name: administratorAgency)
        put(agency)
        let principal = Principal(
            id: PrincipalID(nextID), code: administrator, agency: agency.id, role: .administrator, name: administrator,
            attributes: [], active: true)
        put(principal)
        return [
            (Self.key(.agency, agency.id.rawValue), agency.encoded()), (Self.key(.principal, principal.id.rawValue), principal.encoded()),
        ]
    }

    /// Applies a change as of a log index and the log's time there. Throws and changes nothing if the document is not right. Deterministic.
    ///
    /// - Parameter actor: the administrator, whose stamps the change leaves. Nil only for a catalogue that is no cluster's.
    package mutating func apply(
        _ change: CatalogueChange, by actor: PrincipalID? = nil, at index: LogIndex, time: LogTime = .zero
    ) throws(CatalogueError) -> CatalogueResult {
        guard level >= .completedDocuments else { return try carryOut(change, by: actor, at: index, time: time) }
        if change.verb == .apply, level.grantsNothingByOmission, let withdrawn = try Withdrawn(in: change, at: level) {
            var rest = change
            rest.document = change.document.removing(Withdrawn.key)
            var result = try apply(rest, by: actor, at: index, time: time)
            take(withdrawn, into: &result, by: actor, at: index, time: time)
            return result
        }
        let completed = try completed(change)
        guard let whole = completed.change else {
            let code = change.document.code("code") ?? ""
            return CatalogueResult(effect: .unchanged, kind: change.kind, code: code, stored: nil, notes: completed.notes)
        }
        var result = try carryOut(whole, by: actor, at: index, time: time)
        result.notes += completed.notes
        return result
    }

    /// Applies a change whose document is whole.
    private mutating func carryOut(
        _ change: CatalogueChange, by actor: PrincipalID?, at index: LogIndex, time: LogTime
    ) throws(CatalogueError) -> CatalogueResult {
        let administrator = level.knowsStewardship ? actor.flatMap { principal($0) } : nil
        let acting = administrator.map { CommandActor(principal: $0, path: path(of: $0.id), index: index, time: time) }
        guard change.kind != .issuer || level.knowsIssuers else { throw Self.issuersUnknown(path: "") }
        guard change.kind != .group || level.knowsGroups else { throw .needs(.seven) }
        var result: CatalogueResult
        switch (change.verb, change.kind) {
        case (.apply, .agency): result = try applyAgency(change.document)
        case (.apply, .principal): result = try applyPrincipal(change.document)
        case (.apply, .dataset): result = try applyDataset(change.document, at: time)
        case (.apply, .agreement): result = try applyAgreement(change.document, acting)
        case (.apply, .issuer): result = try applyIssuer(change.document, at: time)
        case (.apply, .revocation): result = try applyRevocation(change.document)
        case (.apply, .rules): result = try applyRules(change.document)
        case (.apply, .group): result = try applyGroup(change.document, at: index, time: time)
        case (.admit, .group): result = try admit(change.document, at: index, time: time)
        case (.admit, _): throw CatalogueError(path: "", message: "only a group admits members")
        case (.approve, .agreement), (.suspend, .agreement), (.revoke, .agreement): result = try setState(change.document, change.verb, acting)
        case (.delete, _) where level >= .completedDocuments: result = try delete(change.kind, change.document, at: time)
        case (.activate, _), (.deactivate, _): throw CatalogueError(path: "", message: "only a principal or an issuer can be activated and deactivated")
        case (.delete, _): throw CatalogueError(path: "", message: "objects can be deleted from level \(Level.completedDocuments) on; kho cluster upgrade")
        default: throw CatalogueError(path: "", message: "only an agreement can be approved, suspended or revoked")
        }
        if result.effect == .created, let withdrawal = withdrawals[Withdrawal.name(result.kind, result.code)] {
            withdrawals[withdrawal.name] = nil
            if result.kind == .agreement, !withdrawal.formerMembers.isEmpty {
                // Its members stay stopped, under a name that no object can have.
                var stops = withdrawal
                stops.code += " \(withdrawal.number)"
                withdrawals[stops.name] = stops
                result.alsoStored.append((key: stops.key, value: stops.encoded()))
            } else {
                result.removed.append(withdrawal.key)
            }
        }
        if result.effect != .unchanged { changed(at: index) }
        return result
    }

    // MARK: One kind each

    private mutating func applyAgency(_ document: Document) throws(CatalogueError) -> CatalogueResult {
        let reader = try DocumentReader(document, level: level, allowed: ["code", "name"])
        let code = try reader.code("code")
        let name = try reader.optionalText("name") ?? code
        let old = agency(code: code)
        let agency = Agency(id: AgencyID(try freshID(keeping: old?.id.rawValue, agencies.count, of: .agency)), code: code, name: name)
        let result = try result(agency, replacing: old, code: code)
        put(agency)
        return result
    }

    private mutating func applyPrincipal(_ document: Document) throws(CatalogueError) -> CatalogueResult {
        if document["identities"] != nil, !level.knowsIssuers { throw Self.issuersUnknown(path: "identities") }
        try expectStewardship(for: document["steward"], at: "steward", of: "principals")
        let members = ["code", "agency", "role", "name", "attributes", "active"] + (level.knowsStewardship ? ["steward"] : [])
            + (level.knowsClerks ? ["clerk"] : []) + (level.grantsNothingByOmission ? ["limited"] : [])
        let reader = try DocumentReader(document, level: level, allowed: level.knowsIssuers ? members + ["identities"] : members)
        let code = try reader.code("code")
        let agency = try agency(reader, "agency")
        let role: Role = try reader.choice("role", default: .consumer)
        var attributes: [Principal.Attribute] = []
        if let value = reader.value("attributes") {
            guard let members = value.members else { throw CatalogueError(path: "attributes", message: "expected an object with members") }
            guard members.count <= Limits.principalAttributes else {
                throw CatalogueError(path: "attributes", message: "a principal has at most \(Limits.principalAttributes) attributes")
            }
            let values = try DocumentReader(value, level: level, path: "attributes", allowed: members.map(\.name))
            for member in members where !Self.isAttributeName(member.name) {
                throw CatalogueError(
                    path: values.child(member.name), message: "an attribute's name has letters a–z, A–Z, digits and '_' only, as conditions write it")
            }
            for member in members {
                let isList = level.knowsGroups && member.value.array != nil
                let value: Value = isList ? .list(try values.texts(member.name)) : .string(try values.text(member.name))
                attributes.append(.init(name: member.name, value: value))
            }
        }
        let old = principal(agency: agency.id, code: code)
        if let old, old.role != role { throw CatalogueError(path: "role", message: "a principal's role cannot change; it is \(old.role.rawValue)") }
        // Their order means nothing, and is no difference.
        if level.keepsWithdrawals, let kept = old?.attributes, kept.count == attributes.count, kept.allSatisfy({ attributes.contains($0) }) { attributes = kept }
        let name = try reader.optionalText("name") ?? code
        let active = try reader.bool("active", default: true)
        let steward = try reader.bool("steward", default: false)
        guard !steward || role == .consumer else { throw CatalogueError(path: "steward", message: "only a consumer can be a steward") }
        let clerk = try reader.bool("clerk", default: false)
        // The mark goes with the post, so that it never holds up a dismissal.
        guard !clerk || steward || old?.clerk == true || document["steward"] == false else { throw CatalogueError(path: "clerk", message: "only a steward can be a clerk") }
        let isLimited = try reader.bool("limited", default: false)
        guard !isLimited || role == .consumer else {
            throw CatalogueError(path: "limited", message: "only a consumer can be limited")
        }
        let principal = Principal(
            id: PrincipalID(try freshID(keeping: old?.id.rawValue, principals.count, of: .principal)), code: code, agency: agency.id, role: role, name: name,
            attributes: attributes, active: active, identities: try identities(reader, role: role, old: old), steward: steward,
            clerk: clerk && steward, isLimited: isLimited)
        let result = try result(principal, replacing: old, code: "\(agency.code)/\(code)")
        put(principal)
        return result
    }

    /// What can stand after `$principal.` in a condition.
    private static func isAttributeName(_ text: String) -> Bool {
        !text.isEmpty && text.utf8.count <= Limits.nameBytes
            && text.utf8.allSatisfy {
                (UInt8(ascii: "a")...UInt8(ascii: "z")).contains($0) || (UInt8(ascii: "A")...UInt8(ascii: "Z")).contains($0)
                    || (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) || $0 == UInt8(ascii: "_")
            }
    }

    private mutating func setState(_ document: Document, _ verb: CatalogueChange.Verb, _ acting: CommandActor?) throws(CatalogueError) -> CatalogueResult {
        let reader = try DocumentReader(document, level: level, allowed: ["code"])
        let old = try existingAgreement(code: try reader.text("code"))
        guard old.state != .revoked || verb == .revoke else { throw Agreement.staysRevoked }
        var agreement = old
        switch (verb, acting) {
        case (_, nil): agreement.state = verb == .approve ? .approved : verb == .suspend ? .suspended : .revoked
        case let (.approve, acting?): agreement = try approved(old, reader, acting)
        case let (.suspend, acting?): agreement = try old.suspending(reason: nil, acting)
        case let (_, acting?): agreement = try old.revoking(reason: nil, acting)
        }
        holdStoppedMembers(of: &agreement, replacing: old)
        var result = try result(agreement, replacing: old, code: old.code)
        if verb == .approve { result.notes = notes(onApproved: agreement, replacing: old) }
        put(agreement)
        return result
    }

    // MARK: What they share

    func agency(_ reader: DocumentReader, _ name: String) throws(CatalogueError) -> Agency {
        let code = try reader.text(name)
        guard let agency = agency(code: code) else {
            throw CatalogueError(path: reader.child(name), message: "no such agency\(NearestName.hint(code, among: agencies.map(\.code)))")
        }
        return agency
    }

    /// The number of an object that there is, or the next one, which `put` takes.
    func freshID(keeping old: UInt32?, _ count: Int, of kind: ObjectKind) throws(CatalogueError) -> UInt32 {
        if let old { return old }
        guard count < level.countMax(of: kind) else {
            throw CatalogueError(path: "", message: "the catalogue holds at most \(level.countMax(of: kind)) objects of a kind")
        }
        return nextID
    }

    /// What putting the object in the place of the old one does. The object's bytes are read again first: an object that was taken and
    /// cannot be read would keep every replica from opening its state, so such a one is refused, whatever rule above forgot it.
    func result<Object: CatalogueObject>(_ object: Object, replacing old: Object?, code: String) throws(CatalogueError) -> CatalogueResult {
        if let old, old == object { return CatalogueResult(effect: .unchanged, kind: Object.kind, code: code, stored: nil) }
        let bytes = object.encoded()
        guard let again = try? Object(decoding: bytes), again.encoded() == bytes else {
            throw CatalogueError(path: "", message: "what would be kept of this \(Object.kind.name) cannot be read again, so it is not taken; report it as a fault of Kho")
        }
        return CatalogueResult(
            effect: old == nil ? .created : .updated, kind: Object.kind, code: code, stored: (Self.key(Object.kind, object.number), bytes))
    }
}
