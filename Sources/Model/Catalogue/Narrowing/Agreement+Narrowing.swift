import Core
import Records

extension Catalogue {
    /// The agreement with the terms that it has in both catalogues. It is suspended if it has none in common, or was
    /// revoked or deleted: that may be the mistake for which the cluster is restored.
    func narrowed(_ old: Agreement, to later: Catalogue) -> Agreement {
        guard old.state != .revoked, let dataset = dataset(old.dataset) else { return old }
        var new = old
        guard let end = later.agreement(code: old.code), let endDataset = later.dataset(code: dataset.code),
            endDataset.id == dataset.id, end.dataset == dataset.id
        else {
            // The stamps went with the agreement, so it counts as the owner's revocation wherever it can have been.
            let wasRevoked = later.withdrawals[Withdrawal.name(.agreement, old.code)]?.isRevoked == true
            let owner = agency(dataset.owner)?.code ?? ""
            new.suspend(nil, forOwner: wasRevoked && (hasSteward(agency: owner) || later.hasSteward(agency: owner)))
            return new
        }
        let common = commonTerms(of: old, on: dataset, and: end, on: endDataset, in: later)
        new = common ?? old
        new.pauses = old.pauses.narrowed(to: end.pauses)
        new.takeState(of: end)
        if old.consumer.isGroup {
            for state in end.memberStates {
                new[member: state.code].restrict(to: state)
                if level.grantsNothingByOmission, state.needsLetter { new[member: state.code].letters = state.letters }
            }
        }
        if !end.wasWhole, !end.actions.contains(.add) { new.wasWhole = false }
        if common == nil, new.state != .revoked {
            // Its terms are still the wider ones, so approving them overrules whoever narrowed them.
            let stamp = new.isSuspendedBySteward ? new.suspended : nil
            new.suspend(stamp, forOwner: end.isOwnersDecision)
        }
        if new.state != old.state { new.answered = old.answered ?? end.answered }
        if new != old, end.isOwnersDecision { new.rememberLetters(of: end) }
        // An old file must not widen what the owner has decided, nor its `*` grant what was taken away.
        if end.isOwnersDecision { new.isOwnersDecision = true }
        if level.extendsTerms, end.shortening > new.shortening { new.notedShortening = end.shortening }
        if old.starBound == 0, end.starBound != 0 { new.starBound = dataset.nextField }
        return new
    }

    private func hasSteward(agency code: String) -> Bool {
        guard let id = agency(code: code)?.id else { return false }
        return principals(of: id).contains(where: \.steward)
    }

    /// Nil if nothing is left, or if it cannot be said in this catalogue.
    private func commonTerms(
        of old: Agreement, on dataset: Dataset, and end: Agreement, on endDataset: Dataset, in later: Catalogue
    ) -> Agreement? {
        guard let consumer = commonConsumer(of: old, and: end, in: later) else { return nil }
        var new = old
        new.consumer = consumer
        new.actions = old.actions.intersection(end.wasWhole ? end.actions.union(.add) : end.actions)
        let taken = dataset.schema.fields.filter { field in
            !end.fields.contains(field.id) || endDataset.schema.field(field.id) == nil
                || endDataset.counterparts(of: field, in: dataset).contains { !end.fields.contains($0.id) }
        }
        new.fields = old.fields.subtracting(FieldMask(taken.map(\.id)))
        new.from = [old.from, end.from].compactMap { $0 }.max()
        new.until = [old.until, end.until].compactMap { $0 }.min()
        new.recordsADay = [old.recordsADay, end.recordsADay].compactMap { $0 }.min()
        new.isCaseRequired = level.answersQuestions && (old.isCaseRequired || end.isCaseRequired)
        if new.loosens(old) || new.actions.contains(.match) && new.fields != end.fields { new.actions.remove(.match) }
        if new.actions.isEmpty { return nil }
        if new.fields != old.fields, new.fields.intersection(dataset.schema.mask).isEmpty { return nil }
        if let from = new.from, let until = new.until, from >= until { return nil }
        // Only the successions of both catalogues stay, and `<>` excludes fewer records by them.
        let regrouped = FieldMask(differingIn: successors(in: dataset), later.successors(in: endDataset))
        if [old, end].contains(where: { $0.condition?.root.widensWithoutSuccessors(in: regrouped) == true }) {
            return nil
        }
        // A condition on a deleted field holds for no record, and would hold again with the field.
        let deleted = dataset.schema.mask.subtracting(endDataset.schema.mask)
        if let named = end.condition?.fields, !named.intersection(deleted).isEmpty { return nil }

        guard let condition = end.condition, condition.encoded() != old.condition?.encoded() else { return new }
        let isKnown = condition.fields.fields.allSatisfy { id in
            guard let field = endDataset.schema.field(id) else { return id.rawValue < dataset.nextField }
            return field.name == dataset.schema.field(id)?.name
        }
        let both = old.condition?.and(condition) ?? condition
        // What is shown must be applicable again.
        guard isKnown, (try? dataset.condition(text(of: both, on: dataset), level: level)) != nil else { return nil }
        new.condition = both
        return new
    }

    private func commonConsumer(of old: Agreement, and end: Agreement, in later: Catalogue) -> Agreement.Consumer? {
        if old.consumer.isGroup { return code(of: old.consumer) == later.code(of: end.consumer) ? old.consumer : nil }
        let theirs = later.consumerAgency(of: end).flatMap { later.agency($0) }.flatMap { agency(code: $0.code) }
        guard let theirs, theirs.id == consumerAgency(of: old) else { return nil }
        guard case .principal(let id) = end.consumer else { return old.consumer }
        guard let system = principal(path: later.path(of: id)), system.role == .consumer,
            old.consumer == .agency(theirs.id) || old.consumer == .principal(system.id)
        else { return nil }
        return .principal(system.id)
    }
}

extension Agreement {
    /// Takes the agreement out of force if the later one is.
    fileprivate mutating func takeState(of end: Agreement) {
        let isOwners = end.ownersWord == .suspension
        switch end.state {
        case .approved: break
        case .proposed: if state == .approved { suspend(nil, forOwner: false) }
        case .suspended: suspend(end.suspended, forOwner: isOwners)
        case .ended:
            state = .ended
            suspend(nil, forOwner: isOwners)
        case .revoked where state == .proposed && end.decided?.act != .revoke:
            state = .revoked
            decided = end.decided
        case .revoked:
            var stamp = end.decided?.act == .revoke ? end.decided : nil
            stamp?.act = .suspend
            suspend(stamp, forOwner: isOwners || stamp?.isBySteward == true)
        }
    }

    /// Only an administrator lifts a suspension without a steward's stamp, and needs a letter to overrule the owner.
    fileprivate mutating func suspend(_ stamp: Stamp?, forOwner: Bool) {
        if state == .approved || state == .proposed || (isSuspendedBySteward && stamp?.isBySteward != true) {
            state = .suspended
            suspended = stamp
        }
        guard forOwner, ownersWord != .suspension else { return }
        isOwnersDecision = true
        ownersWord = .suspension
    }

    /// A letter that was used meanwhile is no new one.
    fileprivate mutating func rememberLetters(of end: Agreement) {
        for letter in end.pastReferences + [end.reference].compactMap({ $0 }) {
            if isNew(reference: letter), pastReferences.count < Limits.pastReferences { pastReferences.append(letter) }
        }
    }
}
