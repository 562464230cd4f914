import Core
import Records

/// The states of an agreement under verbs and documents, and the stamps that they leave. A verb that finds its work
/// done returns the agreement as it is, so it can be sent again.
extension Agreement {
    static let staysRevoked = CatalogueError(
        path: "code", message: "a revoked agreement stays revoked; make another one")

    /// Whether it grants nothing and waits for nothing.
    func isOver(at time: LogTime) -> Bool { state == .revoked || state == .ended || until.map { $0 <= time } ?? false }

    /// Whether it is or was approved. False for one that went out of force before there were stamps.
    package var wasApproved: Bool { state == .approved || decided?.act == .approve || answered?.act == .approve }

    /// Whether it has just become more than a proposal.
    func begins(replacing old: Agreement?) -> Bool {
        (old?.state ?? .proposed) == .proposed && state != .proposed && state != .revoked
    }

    /// The proposal as withdrawn by the consumer, or refused by the owner.
    func answering(_ act: Stamp.Act, reason: String?, _ actor: CommandActor) throws(CatalogueError) -> Agreement {
        if state == .revoked, decided?.act == act { return self }
        guard state == .proposed else {
            let fact = "the agreement is no longer a proposal: its state is \(state.rawValue)"
            let way = act == .refuse ? "; to end it, revoke it" : "; to end it, ask its owner to revoke it"
            throw CatalogueError(path: "code", message: state == .approved || state == .suspended ? fact + way : fact)
        }
        var new = self
        new.decide(.revoked, actor.stamp(act, reason: reason))
        return new
    }

    func revoking(reason: String?, _ actor: CommandActor) throws(CatalogueError) -> Agreement {
        guard state != .revoked else { return self }
        guard state != .proposed || reason != nil || !actor.isSteward else {
            throw CatalogueError(path: "reason", message: "a proposal is refused with a reason")
        }
        var new = self
        new.rememberApproval(of: self, actor)
        new.decide(.revoked, actor.stamp(state == .proposed ? .refuse : .revoke, reason: reason))
        return new
    }

    /// The suspended agreement. An administrator's suspension replaces a steward's, and never the other way round.
    func suspending(reason: String?, _ actor: CommandActor) throws(CatalogueError) -> Agreement {
        guard state != .revoked else { throw Self.staysRevoked }
        // Otherwise a steward could suspend what an administrator has ended, and then lift its own suspension.
        if actor.isSteward { try expectApprovedOnce() }
        var new = self
        new.rememberApproval(of: self, actor)
        if state != .suspended || (isSuspendedBySteward && !actor.isSteward) {
            (new.state, new.suspended) = (.suspended, actor.stamp(.suspend, reason: reason))
        }
        if actor.isSteward { (new.isOwnersDecision, new.ownersWord) = (true, .suspension) }
        return new
    }

    /// Whether a steward has suspended the agreement. A suspension without a stamp is older than stewards.
    var isSuspendedBySteward: Bool { state == .suspended && suspended?.isBySteward == true }

    func expectApprovedOnce() throws(CatalogueError) {
        guard state != .approved, state != .suspended else { return }
        throw CatalogueError(path: "code", message: "the agreement is not approved: its state is \(state.rawValue)")
    }

    mutating func decide(_ state: AgreementState, _ stamp: Stamp) {
        (self.state, decided) = (state, stamp)
        if answered == nil { answered = stamp }
        if stamp.isBySteward, stamp.act != .withdraw { isOwnersDecision = true }
    }

    /// An agreement that was approved before there were stamps must not look like a draft once it is out of force.
    private mutating func rememberApproval(of old: Agreement, _ actor: CommandActor) {
        if old.state == .approved, answered == nil { answered = actor.stamp(.approve) }
    }

    /// Leaves the stamps of an administrator's document that has made this agreement of the old one.
    mutating func stamp(replacing old: Agreement?, _ actor: CommandActor) {
        guard self != old else { return }
        if let old { rememberApproval(of: old, actor) }
        switch state {
        case .proposed: if old == nil { proposed = actor.stamp(.propose) }
        case .approved: decide(state, actor.stamp(.approve))
        case .revoked: decide(state, actor.stamp(old?.state == .proposed ? .refuse : .revoke))
        case .suspended:
            // A file that changes a steward's suspended agreement has a new reference, and makes the suspension its
            // own.
            if old?.state != .suspended || old?.isSuspendedBySteward == true { suspended = actor.stamp(.suspend) }
        case .ended: break
        }
    }

    // MARK: References

    /// Whether this is the number of a letter that the agreement has never had.
    func isNew(reference other: String?) -> Bool {
        other?.isLetter(besides: pastReferences + [reference].compactMap { $0 }) ?? false
    }

    /// Remembers the old agreement's reference, if this one has another. None is ever evicted.
    mutating func rememberReference(of old: Agreement) throws(CatalogueError) {
        guard let former = old.reference, reference?.utf8.elementsEqual(former.utf8) != true,
            !pastReferences.contains(where: { $0.utf8.elementsEqual(former.utf8) })
        else { return }
        guard pastReferences.count < Limits.pastReferences else {
            throw CatalogueError(
                path: "reference",
                message: "an agreement remembers at most \(Limits.pastReferences) earlier references; make another one")
        }
        pastReferences.append(former)
    }

    /// Takes a reference that the old agreement never had for the owner's letter. The one that a proposal comes with is
    /// that of the request.
    mutating func noteLetter(since old: Agreement?) {
        if reference == nil, old?.reference != nil, !isOwnersDecision { ownersWord = nil }
        guard old?.isNew(reference: reference) ?? (reference?.isLetter() == true && state != .proposed) else { return }
        // A letter that leaves the agreement out of force need not have lifted the owner's suspension.
        if ownersWord == nil || state == .approved { ownersWord = .consent }
    }

    /// Takes the reference with which an administrator changes the agreement.
    ///
    /// - Parameter mustBeNew: whether the change overrides the owner.
    mutating func take(reference new: String?, mustBeNew: Bool) throws(CatalogueError) {
        guard !mustBeNew || isNew(reference: new) else { throw .needsReference }
        guard let new else { return }
        let old = self
        reference = new
        try rememberReference(of: old)
    }
}

extension CatalogueError {
    static let needsReference = CatalogueError(
        path: "reference", message: "the owner has decided this; give the number of its new letter with --reference")
}

extension String {
    /// Whether it is the number of a letter, and none of the known ones. Blanks and capitals do not make one new.
    func isLetter(besides known: [String] = []) -> Bool {
        func plain(_ text: String) -> [UInt8] {
            // Đ, as in 12/QĐ-UBND, is the only letter of such numbers beyond ASCII. No table of Unicode is needed.
            let scalars = text.unicodeScalars.filter { $0 != " " && $0 != "\u{A0}" }.map { $0 == "đ" ? "Đ" : $0 }
            let capitals = UInt8(ascii: "A")...UInt8(ascii: "Z")
            return String(String.UnicodeScalarView(scalars)).utf8.map { capitals.contains($0) ? $0 | 0x20 : $0 }
        }
        let own = plain(self)
        let (digits, letters) = (UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "a")...UInt8(ascii: "z"))
        return own.contains { digits.contains($0) || letters.contains($0) } && !known.contains { plain($0) == own }
    }
}
