import Core

/// What stays of a deleted agreement, principal or issuer: its code, and that its rights were taken.
///
/// Files outlive the objects that they describe. A document with the code makes the object again, without force, and
/// the object then takes the withdrawal's place. Agencies and datasets are deleted when they are empty, and give
/// nobody a record when they come back. So a dataset leaves none, and an agency one only for its name. A group leaves
/// one for the members that had left it.
struct Withdrawal: Equatable, Sendable {
    /// The number that the object had.
    var number: UInt32
    var kind: ObjectKind
    /// The object's code; `agency/system` for a principal.
    var code: String
    /// Whether not even a verb gives the right back.
    var isRevoked = false
    /// The name of an agency, which the disclosure log's lines need for as long as they are kept.
    var agencyName: String = ""

    /// `Group.left`. Of an agreement, its dataset's code, a space and the code of each member that was stopped.
    var formerMembers: [String] = []

    /// The first byte of a withdrawal's key in the store, which no `ObjectKind` has.
    static let keyByte: UInt8 = 255

    /// The most withdrawals that a catalogue holds. None is ever evicted: a further deletion is refused instead.
    static let countMax = Limits.catalogueObjects

    /// The key by which the withdrawal is looked up.
    var name: [UInt8] { Self.name(kind, code) }

    static func name(_ kind: ObjectKind, _ code: String) -> [UInt8] { [kind.rawValue] + code.utf8 }

    var key: [UInt8] {
        var out = ByteWriter(capacity: 5)
        out.write(Self.keyByte)
        out.write(number)
        return out.bytes
    }

    // Layout: format u8 (1), number u32, kind u8, revoked, code string16; of an agency also its name string16, and of a
    // group or an agreement each former member string16.

    func encoded() -> [UInt8] {
        var out = ByteWriter()
        out.write(UInt8(1))
        out.write(number)
        out.write(kind.rawValue)
        out.write(isRevoked)
        out.write16(code)
        if kind == .agency { out.write16(agencyName) }
        for code in formerMembers { out.write16(code) }
        return out.bytes
    }
}

extension Withdrawal {
    init(decoding bytes: [UInt8]) throws(DecodingError) {
        self = try bytes.reading { reader throws(DecodingError) in
            try reader.expectFormat()
            let number = try reader.readUInt32()
            guard let kind = ObjectKind(rawValue: try reader.readUInt8()) else {
                throw .invalid(at: reader.position - 1, "unknown kind of object")
            }
            let isRevoked = try reader.readBool()
            var withdrawal = Withdrawal(
                number: number, kind: kind, code: try reader.readString16(), isRevoked: isRevoked)
            if kind == .agency { withdrawal.agencyName = try reader.readString16() }
            while kind == .group || kind == .agreement, !reader.isAtEnd {
                withdrawal.formerMembers.append(try reader.readString16())
            }
            return withdrawal
        }
    }
}

extension Catalogue {
    /// The `formerMembers` of all deleted agreements, in no order.
    var deletedStops: [String] { withdrawals.values.filter { $0.kind == .agreement }.flatMap(\.formerMembers) }

    /// What the owner has decided goes with the agreement, so its code must not come back with an old file's terms.
    func withdrawal(of agreement: Agreement) -> Withdrawal {
        let isOwners = agreement.isOwnersDecision || agreement.pauses.last?.announced.isBySteward == true
        let isRevoked =
            agreement.state == .revoked || isOwners || agreement.memberStates.contains { $0.state == .revoked }
        let stopped = level.grantsNothingByOmission ? agreement.stoppedMembers : []
        return Withdrawal(
            number: agreement.number, kind: .agreement, code: agreement.code, isRevoked: isRevoked,
            formerMembers: stopped.map { "\(dataset(agreement.dataset)?.code ?? "") \($0)" })
    }

    /// The document of a new object as it takes effect: without force, if an object of its code was deleted.
    ///
    /// - Parameter code: `agency/system` of a principal; nil if the document has none.
    func completedNew(_ kind: ObjectKind, code: String?, _ document: Document) -> CompletedChange {
        let unchanged = CompletedChange(change: CatalogueChange(kind: kind, document: document))
        guard let code, let withdrawal = withdrawals[Withdrawal.name(kind, code)] else { return unchanged }
        func kept(_ member: String, _ value: Document, _ note: CatalogueNote) -> CompletedChange {
            let others = (document.members ?? []).filter { !$0.name.utf8.elementsEqual(member.utf8) }
            let whole = Document.object(others + [.init(member, value)])
            return CompletedChange(change: CatalogueChange(kind: kind, document: whole), notes: [note])
        }
        let deleted = "it was deleted, and a file does not give its rights back"
        // A value that is none of the member's stays, and is refused.
        guard kind == .agreement else {
            guard [.null, .bool(true)].contains(document["active"] ?? .null) else { return unchanged }
            let reason = "\(deleted); kho \(kind.name) activate \(code)"
            return kept("active", .bool(false), CatalogueNote(kept: "active false", reason: reason))
        }
        let word = document["state"] ?? .null
        guard let asked = word == .null ? .approved : word.string.flatMap({ AgreementState(rawValue: $0) }),
            asked != .revoked
        else { return unchanged }
        if withdrawal.isRevoked {
            let reason = "it was deleted, and a file makes it again only as revoked; use another code for a new one"
            return kept("state", "revoked", CatalogueNote(kept: "state revoked", reason: reason))
        }
        // A proposal would be approved by the next file.
        guard asked == .approved || asked == .proposed else { return unchanged }
        let reason = "\(deleted); kho agreement approve \(code)"
        return kept("state", "ended", CatalogueNote(kept: "state ended", reason: reason))
    }

    /// Keeps what a deletion takes away.
    ///
    /// - Returns: keys and bytes, for the store.
    /// - Throws: at `Withdrawal.countMax`, and keeps nothing then.
    mutating func remember(_ taken: [Withdrawal]) throws(CatalogueError) -> [(key: [UInt8], value: [UInt8])] {
        guard level.keepsWithdrawals else { return [] }
        guard withdrawals.count + taken.count <= Withdrawal.countMax else {
            throw CatalogueError(
                path: "",
                message: "the catalogue remembers at most \(Withdrawal.countMax) deleted objects; "
                    + "keep this one, revoked or deactivated")
        }
        for withdrawal in taken { withdrawals[withdrawal.name] = withdrawal }
        return taken.map { (key: $0.key, value: $0.encoded()) }
    }
}
