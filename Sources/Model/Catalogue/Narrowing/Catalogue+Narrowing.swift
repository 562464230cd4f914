import Core

/// Narrows a restored catalogue to a later one: afterwards nobody has a right that the later one denies, apart from
/// the owners' rights to the fields and datasets that it has deleted.
///
/// Objects are matched by their codes, since the later catalogue may be another cluster's. No object is removed, and
/// none is added that grants something, but for an administrator where no other is left.
extension Catalogue {
    /// Returns what the store must write; nothing if no right was wider. The level must know what is taken over.
    ///
    /// - Parameter history: what led to the last catalogue, if that does not continue this one. Only what was withdrawn
    ///   on the way counts then.
    package mutating func narrow(to last: Catalogue, along history: CatalogueHistory? = nil, at index: LogIndex)
        -> [CatalogueResult]
    {
        guard !agencies.isEmpty else { return [] }
        let old = self
        let later = history.map { WithdrawalMerge(into: old, from: $0).catalogue } ?? last
        for principal in old.principals {
            let new = narrowed(principal, to: later)
            if new != principal { put(new) }
        }
        keepAnAdministrator(of: last.administrators.isEmpty ? old : last)
        for dataset in old.datasets {
            let end = later.dataset(code: dataset.code)
            var new = end.map { dataset.narrowed(to: $0) } ?? dataset
            if let end, end.id == dataset.id, let owner = later.agency(end.owner) {
                new.owner = adopt(owner)
            } else {
                // It was deleted, and may have been closed before. Whoever made it again never had these records.
                new.sharing = .sharedOnRequest
                new.listed = false
            }
            if level.grantsNothingByOmission { new.protectKeys() }
            if new != dataset { put(new) }
        }
        narrowGroups(to: later, last: last)
        for agreement in old.agreements {
            let new = narrowed(agreement, to: later)
            if new != agreement { put(new) }
        }
        for issuer in old.issuers { put(narrowed(issuer, to: later)) }
        for end in last.revocations where end.before > (revokedBefore[end.name] ?? .min) {
            let id = revocation(of: end.name.description)?.id ?? RevocationID(nextID)
            put(Revocation(id: id, name: end.name, before: end.before))
        }
        narrowRules(to: later)
        rememberWithdrawals(of: last)
        let all = changedObjects(since: old) + changedWithdrawals(since: old)
        if !all.isEmpty { changed(at: index) }
        return all
    }

    private var administrators: [Principal] { principals.filter { $0.role == .administrator && $0.active } }

    private func narrowed(_ old: Principal, to later: Catalogue) -> Principal {
        var new = old
        guard let end = later.principal(path: path(of: old.id)), end.role == old.role else {
            new.active = false
            return new
        }
        new.active = old.active && end.active
        new.steward = old.steward && end.steward
        new.clerk = old.clerk && end.clerk
        // A level that cannot limit it locks it out.
        if end.isLimited, level.grantsNothingByOmission { new.isLimited = true }
        if end.isLimited, !new.isLimited { new.active = false }
        // A condition on a missing attribute holds for no record, so a new attribute is a grant.
        new.attributes = old.attributes.compactMap { own in end.attributes.first { $0.name == own.name } }
        if !level.knowsGroups { new.attributes.removeAll { $0.value.kind == .list } }
        new.identities = old.identities.filter { own in
            let same = issuer(own.issuer).flatMap { later.issuer(code: $0.code) }
            return end.identities.contains { $0.issuer == same?.id && $0.value.utf8.elementsEqual(own.value.utf8) }
        }
        return new
    }

    /// Takes over the other catalogue's administrators, if none is active here.
    private mutating func keepAnAdministrator(of other: Catalogue) {
        guard administrators.isEmpty else { return }
        for administrator in other.administrators {
            guard let theirs = other.agency(administrator.agency) else { continue }
            var new = administrator
            new.agency = adopt(theirs)
            new.id = principal(agency: new.agency, code: new.code)?.id ?? PrincipalID(nextID)
            new.identities = []
            if !level.knowsGroups { new.attributes.removeAll { $0.value.kind == .list } }
            put(new)
            withdrawals[Withdrawal.name(.principal, path(of: new.id))] = nil
        }
    }

    /// The agency with the code of another catalogue's, which is made if it is missing.
    mutating func adopt(_ other: Agency) -> AgencyID {
        if let own = agency(code: other.code) { return own.id }
        let new = Agency(id: AgencyID(nextID), code: other.code, name: other.name)
        put(new)
        withdrawals[Withdrawal.name(.agency, new.code)] = nil
        return new.id
    }

    /// Keeps the members that both catalogues have. No file brings back the others, or those that have left later.
    private mutating func narrowGroups(to later: Catalogue, last: Catalogue) {
        guard level.knowsGroups else { return }
        for end in last.groups where !end.left.isEmpty && group(code: end.code) == nil {
            put(Group(id: GroupID(nextID), code: end.code, name: end.name))
        }
        for old in groups {
            let end = later.group(code: old.code)
            var new = old
            new.dismiss(old.members.map(\.code).filter { end?.member($0) == nil })
            new.dismiss(last.group(code: old.code)?.left.filter { old.member($0) == nil } ?? [])
            if new != old { put(new) }
        }
    }

    private mutating func narrowRules(to later: Catalogue) {
        let end = later.rules
        let unnamed = end?.unnamed ?? []
        // The old logs have the reads of an agency that was made later.
        for agency in later.agencies where unnamed.contains(agency.code) { _ = adopt(agency) }
        guard rules != nil || !unnamed.isEmpty else { return }
        var new = rules ?? Rules(id: RulesID(nextID), code: end?.code ?? "")
        new.publish.removeAll { end?.publish.contains($0) != true }
        let both = Set(new.unnamed + unnamed).sorted()
        new.unnamed = both.count <= Limits.unnamedAgencies ? both : unnamed
        put(new)
    }

    /// Remembers what was made and withdrawn later, so that applying its file again does not put it in force.
    private mutating func rememberWithdrawals(of later: Catalogue) {
        guard level.keepsWithdrawals else { return }
        var taken = later.withdrawals.values.filter { ($0.kind != .agency && $0.kind != .group) || level >= .seven }
            .sorted { $0.number < $1.number }
        for agreement in later.agreements {
            // A file need not have the states of members, and below level 7 no group remembers who has left it.
            let held = agreement.memberStates.filter { $0.state != .approved }
            let forgetsMembers = !level.knowsGroups && later.group(of: agreement)?.left.isEmpty == false
            guard ![.approved, .proposed].contains(agreement.state) || !held.isEmpty || forgetsMembers else { continue }
            let isRevoked = agreement.state == .revoked || held.contains { $0.state == .revoked || $0.needsLetter }
            taken.append(later.withdrawal(of: agreement))
            taken[taken.count - 1].isRevoked = isRevoked
        }
        for principal in later.principals where !principal.active {
            taken.append(Withdrawal(number: 0, kind: .principal, code: later.path(of: principal.id)))
        }
        taken += later.issuers.filter { !$0.active }.map { Withdrawal(number: 0, kind: .issuer, code: $0.code) }
        for var withdrawal in taken where withdrawals.count < Withdrawal.countMax {
            guard withdrawals[withdrawal.name] == nil, document(of: withdrawal.kind, code: withdrawal.code) == nil
            else { continue }
            withdrawal.number = takeNumber()
            if withdrawal.kind == .agreement, !level.grantsNothingByOmission { withdrawal.formerMembers = [] }
            withdrawals[withdrawal.name] = withdrawal
        }
    }

    // MARK: What the store writes

    private func changedObjects(since old: Catalogue) -> [CatalogueResult] {
        var all = Self.results(agencies, since: old.agencies) { $0.code }
        all += Self.results(principals, since: old.principals) { path(of: $0.id) }
        all += Self.results(datasets, since: old.datasets) { $0.code }
        all += Self.results(agreements, since: old.agreements) { $0.code }
        all += Self.results(groups, since: old.groups) { $0.code }
        all += Self.results(issuers, since: old.issuers) { $0.code }
        all += Self.results(revocations, since: old.revocations) { $0.name.description }
        if let rules, rules != old.rules { all.append(Self.stored(rules, isNew: old.rules == nil, code: rules.code)) }
        return all
    }

    /// No object was removed.
    private static func results<Object: CatalogueObject>(
        _ objects: ObjectTable<Object>, since old: ObjectTable<Object>, code: (Object) -> String
    ) -> [CatalogueResult] {
        objects.changes(since: old).compactMap { before, after in
            after.map { stored($0, isNew: before == nil, code: code($0)) }
        }
    }

    static func stored<Object: CatalogueObject>(_ object: Object, isNew: Bool, code: String) -> CatalogueResult {
        CatalogueResult(
            effect: isNew ? .created : .updated, kind: Object.kind, code: code,
            stored: (key(Object.kind, object.number), object.encoded()))
    }

    private func changedWithdrawals(since old: Catalogue) -> [CatalogueResult] {
        guard withdrawals != old.withdrawals else { return [] }
        let added = withdrawals.values.filter { old.withdrawals[$0.name] == nil }.sorted { $0.number < $1.number }
        let gone = old.withdrawals.values.filter { withdrawals[$0.name] == nil }.sorted { $0.number < $1.number }
        var result = CatalogueResult(effect: .updated, kind: .agreement, code: "", stored: nil)
        result.removed = gone.map(\.key)
        result.alsoStored = added.map { (key: $0.key, value: $0.encoded()) }
        return [result]
    }
}
