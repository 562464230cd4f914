import Core

/// What an owner decides about groups: an offer, and the verbs `approve`, `suspend` and `revoke` on single members.
extension Catalogue {
    /// Makes an approved agreement with a group, or finds the one that the same document has made.
    mutating func offer(
        _ dataset: Dataset, _ reader: DocumentReader, _ actor: CommandActor
    ) throws(CatalogueError) -> CatalogueResult {
        let consumer = Agreement.Consumer.group(try group(reader, "consumerGroup").id)
        try expectExistingFields(reader, of: dataset)
        let members = reader.members.filter { $0.name != "code" } + [.init("dataset", .string(dataset.code))]
        let sent = Self.sorted(members)
        let (code, isTaken) = givenCode(for: sent, on: dataset, prefix: dataset.code) { other in
            other.dataset == dataset.id && other.consumer == consumer && !other.isOver(at: actor.time)
        }
        guard !isTaken else { return CatalogueResult(effect: .unchanged, kind: .agreement, code: code, stored: nil) }
        var offer = try agreement(describedBy: Self.withTermInVietnam(sent).completed(by: ["code": .string(code)]))
        guard !offer.purpose.isBlank else { throw CatalogueError(path: "purpose", message: "missing") }
        try offer.actions.expectScanForWatch()
        try offer.until?.expectAfter(actor.time)
        offer.decide(.approved, actor.stamp(.approve))
        if actor.isSteward {
            try expectOfferQuota(of: dataset.owner, at: actor.time)
            offer.ownersWord = .consent
        } else {
            offer.noteLetter(since: nil)
        }
        holdStoppedMembers(of: &offer, replacing: nil)
        var result = try result(offer, replacing: nil, code: code)
        result.notes = notes(onNew: offer, at: actor.time)
        put(offer)
        return result
    }

    private func expectOfferQuota(of owner: AgencyID, at time: LogTime) throws(CatalogueError) {
        let recent = groups.flatMap { agreements(with: .group($0.id)) }.count { agreement in
            guard let first = agreement.answered, first.isBySteward else { return false }
            return time.milliseconds - first.time.milliseconds < 86_400_000
                && dataset(agreement.dataset)?.owner == owner
        }
        guard recent >= Limits.offersADay else { return }
        throw CatalogueError(
            path: "", message: "an agency makes at most \(Limits.offersADay) offers in 24 hours; try again tomorrow")
    }

    /// The agreement after a verb on some of its members. Its terms and its own state stay.
    func deciding(
        _ verb: StewardVerb, onMembers codes: [String], of old: Agreement, _ reader: DocumentReader,
        _ actor: CommandActor
    ) throws(CatalogueError) -> Agreement {
        guard let group = group(of: old) else {
            throw CatalogueError(path: "members", message: "the agreement is not with a group")
        }
        guard !codes.isEmpty else { throw CatalogueError(path: "members", message: "missing") }
        let others = ["code", "members", "reason", "reference"]
        if let term = reader.members.first(where: { !others.contains($0.name) && $0.value != .null }) {
            throw CatalogueError(path: term.name, message: "all members have the same terms; leave it or members out")
        }
        try old.expectApprovedOnce()
        let reason = try reader.reason()
        var new = old
        for (place, code) in codes.enumerated() {
            guard group.member(code) != nil || old.memberStates.element(code, by: \.code) != nil else {
                // The nearest spelling is mostly another commune's code.
                let related = group.members.map(\.code).first { Group.agency(in: $0) == Group.agency(in: code) }
                let hint = related.map { "; did you mean \"\($0)\"?" } ?? ""
                throw CatalogueError(path: "members[\(place)]", message: "the group has no member \(code)\(hint)")
            }
            switch verb {
            case .approve: try new[member: code].approve(actor.stamp(.approve, reason: reason), at: actor.index)
            case .suspend: new[member: code].suspend(actor.stamp(.suspend, reason: reason))
            default: new[member: code].revoke(actor.stamp(.revoke, reason: reason))
            }
        }
        guard new != old else { return old }
        if actor.isSteward {
            new.isOwnersDecision = true
        } else if verb == .approve, level.grantsNothingByOmission {
            let letter = try reader.optionalText("reference")
            for code in codes where new[member: code] != old[member: code] {
                let used = old[member: code].letters
                let isNew = old.isNew(reference: letter) && letter?.isLetter(besides: used) == true
                guard isNew || !old[member: code].needsLetter else { throw .needsReference }
                if isNew, let letter { new[member: code].letters = (used + [letter]).suffix(Limits.pastReferences) }
            }
        } else if verb == .approve {
            let overrides = codes.contains { old[member: $0].needsLetter }
            try new.take(reference: try reader.optionalText("reference"), mustBeNew: overrides)
        }
        return new
    }

    /// Those of the members that are suspended or revoked under any agreement on the dataset, also a deleted one. A
    /// system and its agency count for each other.
    ///
    /// - Parameter deleted: `deletedStops`.
    func stopped(among members: [Group.Member], on id: DatasetID, deleted: [String]) -> [String] {
        let prefix = (dataset(id)?.code ?? "") + " "
        let former = deleted.filter { $0.hasPrefix(prefix) }.map { String($0.dropFirst(prefix.count)) }
        let codes = Set(agreements(about: id).flatMap(\.stoppedMembers) + former)
        let agencies = Set(codes.map(Group.agency))
        return members.map(\.code).filter {
            codes.contains($0) || agencies.contains($0) || codes.contains(Group.agency(in: $0))
        }
    }

    /// The members of its group that are stopped on the agreement's dataset.
    func stoppedMembers(reachedBy agreement: Agreement) -> [String] {
        group(of: agreement).map { stopped(among: $0.members, on: agreement.dataset, deleted: deletedStops) } ?? []
    }

    /// Makes those members wait, if the agreement is new or was a draft until now.
    func holdStoppedMembers(of agreement: inout Agreement, replacing old: Agreement?) {
        guard level.grantsNothingByOmission, agreement.begins(replacing: old) else { return }
        for code in stoppedMembers(reachedBy: agreement) { agreement[member: code].holds.insert(.waiting) }
    }

    /// Makes members that were just stopped wait in the dataset's other agreements that do not run now, such as next
    /// year's.
    mutating func hold(_ codes: [String], besides stopped: Agreement, at time: LogTime) -> [CatalogueResult] {
        guard level.grantsNothingByOmission else { return [] }
        let agencies = Set(codes.map(Group.agency))
        var results: [CatalogueResult] = []
        for old in agreements(about: stopped.dataset) where old.id != stopped.id && old.state != .revoked {
            guard old.state == .ended || old.term(at: time) != .current, let group = group(of: old) else { continue }
            var new = old
            for code in group.members.map(\.code)
            where codes.contains(code) || agencies.contains(code) || codes.contains(Group.agency(in: code)) {
                new[member: code].holds.insert(.waiting)
            }
            guard new != old else { continue }
            put(new)
            results.append(Self.stored(new, isNew: false, code: new.code))
        }
        return results
    }

    /// Names the members that wait under a new agreement. Below level 8 it names those that get it, although another
    /// one on the dataset is stopped for them.
    func notes(onNew agreement: Agreement, at time: LogTime) -> [CatalogueNote] {
        guard let group = group(of: agreement), agreement.state == .approved else { return [] }
        if level.grantsNothingByOmission { return notes(onApproved: agreement, replacing: agreement) }
        let agencies = Set(group.members.map { Group.agency(in: $0.code) })
        return agreements(about: agreement.dataset).filter { !$0.isOver(at: time) }.compactMap { other in
            let held = other.stoppedMembers.filter { agencies.contains(Group.agency(in: $0)) }.abridged()
            let reason = "agreement \(other.code) is suspended or revoked for \(held), and this one is not"
            return held.isEmpty ? nil : CatalogueNote(kept: "members", reason: reason, isRemark: true)
        }
    }

    /// Names the other agreements that members have on the dataset, now or later, after this one is stopped for them.
    func notes(onStopped codes: [String], of agreement: Agreement, at time: LogTime) -> [CatalogueNote] {
        let members = codes.compactMap { group(of: agreement)?.member($0) }
        let others = members.flatMap { agreements(reaching: $0.consumer, about: agreement.dataset) }
        let kept = Set(others.filter { $0.state == .approved && !$0.isOver(at: time) }.map(\.code)).sorted()
        let reason = "they keep access to the dataset by the agreements \(kept.abridged())"
        return kept.isEmpty ? [] : [CatalogueNote(kept: "members", reason: reason, isRemark: true)]
    }

    /// Accepts the members that wait, if an administrator has given the agreement a new letter. One that is stopped
    /// under another agreement needs a letter of its own.
    func acceptMembers(of agreement: inout Agreement, since old: Agreement, _ actor: CommandActor)
        throws(CatalogueError)
    {
        guard old.isNew(reference: agreement.reference) else { return }
        let stopped = Set(level.grantsNothingByOmission ? stoppedMembers(reachedBy: agreement) : [])
        for code in waitingMembers(of: agreement) where !stopped.contains(code) {
            try agreement[member: code].approve(actor.stamp(.approve), at: actor.index)
        }
    }

    /// Names the members that a letter has accepted, or that get nothing although an approval seems to give it.
    func notes(onApproved agreement: Agreement, replacing old: Agreement, members codes: [String]? = nil)
        -> [CatalogueNote]
    {
        let accepted = waitingMembers(of: old).filter { agreement[member: $0].state == .approved }
        if codes == nil, !accepted.isEmpty {
            return [CatalogueNote(kept: "members", reason: "the letter accepts \(accepted.abridged())", isRemark: true)]
        }
        guard agreement.state == .approved else { return [] }
        if let codes {
            let agencies = Set(codes.map(Group.agency))
            let held = agreement.stoppedMembers.filter { codes.contains(Group.agency(in: $0)) || agencies.contains($0) }
            let reason = "the agreement stays suspended or revoked for \(held.abridged())"
            return held.isEmpty ? [] : [CatalogueNote(kept: "members", reason: reason)]
        }
        let waiting = waitingMembers(of: agreement).abridged(separator: ",")
        guard !waiting.isEmpty else { return [] }
        let reason =
            level.grantsNothingByOmission
            ? "new or stopped members wait for the owner; kho agreement approve \(agreement.code) --members \(waiting)"
            : "later members wait for the owner; kho agreement approve \(agreement.code) --members \(waiting)"
        return [CatalogueNote(kept: "members", reason: reason, isRemark: true)]
    }
}

/// As with a whole agreement, a verb that finds its work done changes nothing.
extension MemberState {
    fileprivate mutating func approve(_ approval: Stamp, at index: LogIndex) throws(CatalogueError) {
        guard !holds.contains(.revoked) else {
            throw CatalogueError(path: "members", message: "the agreement stays revoked for \(code); make another one")
        }
        guard !approval.isBySteward || !holds.contains(.suspendedByAdministrator) else {
            throw CatalogueError(
                path: "members", message: "an administrator has suspended \(code), and only one approves it again")
        }
        guard !holds.isEmpty else { return }
        holds = []
        stamp = approval
        grantedAt = index
    }

    fileprivate mutating func suspend(_ suspension: Stamp) {
        guard !holds.contains(.revoked) else { return }
        let hold: Holds = suspension.isBySteward ? .suspendedByOwner : .suspendedByAdministrator
        restrict(to: MemberState(code: code, holds: hold, stamp: suspension))
    }

    fileprivate mutating func revoke(_ revocation: Stamp) {
        var stamp = revocation
        if holds.contains(.waiting) { stamp.act = .refuse }
        restrict(to: MemberState(code: code, holds: .revoked, stamp: stamp))
    }
}
