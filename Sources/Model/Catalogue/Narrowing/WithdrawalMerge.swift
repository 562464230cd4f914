import Core
import Records

/// A catalogue as it would be had another cluster's withdrawals happened in it. It only serves as the later catalogue
/// of `Catalogue.narrow`, and need not be valid.
///
/// A right is withdrawn if an earlier version had it and the last one lacks it. The two clusters may have given the
/// same numbers to different things, so objects go by their codes, and new fields by their names.
struct WithdrawalMerge {
    private(set) var catalogue: Catalogue
    private let own: Catalogue
    private let history: CatalogueHistory

    private var last: Catalogue { history.last }

    init(into own: Catalogue, from history: CatalogueHistory) {
        self.own = own
        self.history = history
        catalogue = own
        catalogue.withdrawals = history.last.withdrawals
        for principal in own.principals { merge(principal) }
        for dataset in own.datasets { merge(dataset) }
        for group in own.groups { merge(group) }
        for agreement in own.agreements { merge(agreement) }
        for issuer in own.issuers { merge(issuer) }
        mergeRules()
    }

    private mutating func merge(_ old: Principal) {
        let path = own.path(of: old.id)
        guard let past = history.principals[path], past.had({ $0.role == old.role }) else { return }
        guard let end = last.principal(path: path), end.role == old.role else {
            return catalogue.remove(.principal, old.number)
        }
        var new = old
        for flag in [\Principal.active, \.steward, \.clerk] where past.had({ $0[keyPath: flag] }) {
            new[keyPath: flag] = end[keyPath: flag]
        }
        if end.isLimited, past.had({ !$0.isLimited }) { new.isLimited = true }
        new.attributes = old.attributes.compactMap { mine in
            past.had { $0.attributes.contains(mine) } ? end.attributes.first { $0.name == mine.name } : mine
        }
        new.identities.removeAll { mine in
            func has(_ version: Principal) -> Bool {
                version.identities.contains {
                    history.codes[$0.issuer.rawValue] == own.issuer(mine.issuer)?.code
                        && $0.value.utf8.elementsEqual(mine.value.utf8)
                }
            }
            return past.had(has) && !has(end)
        }
        catalogue.put(new)
    }

    private mutating func merge(_ old: Group) {
        let past = history.groups[Group.prefix + old.code]
        let end = last.group(code: old.code)
        let left = Set(end?.left ?? [])
        var new = old
        new.dismiss(
            old.members.map(\.code).filter { code in
                end?.member(code) == nil && past?.had { left.contains(code) || $0.member(code) != nil } == true
            })
        catalogue.put(new)
    }

    // MARK: Datasets

    /// The numbers that a field has had in the other cluster.
    private func numbers(of field: FieldDefinition, in dataset: Dataset) -> Set<FieldID> {
        let versions =
            (history.datasets[dataset.code]?.earlier ?? []) + [last.dataset(code: dataset.code)].compactMap(\.self)
        let common = (history.common ?? history.first).dataset(code: dataset.code).flatMap {
            $0.id == dataset.id ? $0 : nil
        }
        let fields = versions.map { $0.schema.field(named: field.name) } + [common?.schema.field(field.id)]
        return Set(fields.compactMap { $0?.id })
    }

    private mutating func merge(_ old: Dataset) {
        guard let past = history.datasets[old.code] else { return }
        guard let end = last.dataset(code: old.code), past.earlier.allSatisfy({ $0.id == end.id }) else {
            return catalogue.remove(.dataset, old.number)
        }
        var new = old
        let fields = old.schema.fields.compactMap { field -> FieldDefinition? in
            var kept = field
            for number in numbers(of: field, in: old) {
                guard let grade = end.schema.field(number)?.sensitivity else { return nil }
                if past.had({ ($0.schema.field(number)?.sensitivity ?? grade) < grade }) {
                    kept.sensitivity = max(kept.sensitivity, grade)
                }
                if end.person == .field(number), past.had({ $0.person == nil }) { new.person = .field(field.id) }
            }
            return kept
        }
        new.schema = Schema(version: old.schema.version, fields: fields)
        if end.person == .key, past.had({ $0.person == nil }) { new.person = .key }
        if past.had({ $0.sharing != end.sharing && $0.sharing != .sharedOnRequest }) { new.sharing = end.sharing }
        if past.had({ $0.kind != end.kind }) { new.kind = end.kind }
        if past.had({ $0.keySensitivity < end.keySensitivity }) { new.keySensitivity = end.keySensitivity }
        if past.had(\.listed) { new.listed = end.listed }
        if past.had(\.keepsChanges) { new.keepsChanges = end.keepsChanges }
        if past.had({ $0.pauses.last != end.pauses.last }) { new.pauses = end.pauses }
        // A new owner gains rights, so it is never presumed.
        let owners = past.earlier.map { history.codes[$0.owner.rawValue] }
        if owners.contains(own.agency(old.owner)?.code), let owner = last.agency(end.owner) {
            new.owner = catalogue.adopt(owner)
        }
        catalogue.put(new)
    }

    // MARK: Agreements

    /// The codes of the other cluster's consumer: a group's, or the agency's and perhaps a system's.
    private func consumer(of version: Agreement) -> [Substring] {
        switch version.consumer {
        case .agency(let id): history.codes[id.rawValue]?.split(separator: "/") ?? []
        case .principal(let id): history.codes[id.rawValue]?.split(separator: "/") ?? []
        case .group(let id): history.codes[id.rawValue]?.split(separator: "/") ?? []
        }
    }

    private mutating func merge(_ old: Agreement) {
        guard var past = history.agreements[old.code], let dataset = own.dataset(old.dataset) else { return }
        let mine = own.code(of: old.consumer).split(separator: "/")
        func concerns(_ version: Agreement) -> Bool {
            history.codes[version.dataset.rawValue] == dataset.code && zip(consumer(of: version), mine).allSatisfy(==)
        }
        past.earlier = past.earlier.filter(concerns)
        guard past.had(concerns) else { return }
        guard let end = last.agreement(code: old.code), concerns(end) else {
            return catalogue.remove(.agreement, old.number)
        }
        // Without actions nothing is left, so it is suspended.
        var new = old
        new.actions = []
        new = terms(of: old, on: dataset, past: past, end: end) ?? new
        if past.had({ $0.pauses.last != end.pauses.last }) { new.pauses = end.pauses }
        if end.state != .approved, past.had({ $0.state != end.state || $0.ownersWord != end.ownersWord }) {
            new.state = end.state
            new.suspended = end.suspended
            new.decided = end.decided
            new.answered = end.answered
            new.ownersWord = end.ownersWord
        }
        for state in end.memberStates where past.had({ $0[member: state.code].holds != state.holds }) {
            new[member: state.code].restrict(to: state)
            new[member: state.code].letters = state.letters
        }
        if !end.wasWhole, !end.actions.contains(.add), past.had(\.wasWhole) {
            new.wasWhole = false
            new.actions.remove(.add)
        }
        guard new != old else { return }
        new.isOwnersDecision = end.isOwnersDecision
        new.reference = end.reference
        new.pastReferences = end.pastReferences
        new.notedShortening = end.shortening
        new.starBound = end.starBound
        catalogue.put(new)
    }

    /// Nil if the narrower terms cannot be said in this catalogue.
    private func terms(
        of old: Agreement, on dataset: Dataset, past: CatalogueHistory.Versions<Agreement>, end: Agreement
    ) -> Agreement? {
        var new = old
        for (_, action) in Actions.names where !end.actions.contains(action) {
            if past.had({ $0.actions.contains(action) }) { new.actions.subtract(action) }
        }
        if old.actions.subtracting(new.actions).contains(.add) || !new.actions.contains(.write) {
            new.wasWhole = false
            new.actions.remove(.add)
        }
        let taken = dataset.schema.fields.filter { field in
            numbers(of: field, in: dataset).contains { id in
                !end.fields.contains(id) && past.had { $0.fields.contains(id) }
            }
        }
        new.fields = old.fields.subtracting(FieldMask(taken.map(\.id)))
        if new.fields != old.fields { new.actions.remove(.match) }
        if end.isCaseRequired, past.had({ !$0.isCaseRequired }) { new.isCaseRequired = own.level.answersQuestions }
        if let from = end.from, past.had({ ($0.from ?? .zero) < from }) { new.from = from }
        if let until = end.until, past.had({ $0.until.map { $0 > until } ?? true }) { new.until = until }
        if let limit = end.recordsADay, past.had({ ($0.recordsADay ?? .max) > limit }) { new.recordsADay = limit }
        if case .principal(let id) = end.consumer, past.had({ $0.consumer != end.consumer }) {
            guard let system = own.principal(path: last.path(of: id)) else { return nil }
            new.consumer = .principal(system.id)
        }
        guard let condition = end.condition, past.had({ $0.condition?.includes(condition) != true }) else { return new }
        let text = last.text(of: condition, on: last.dataset(end.dataset))
        new.condition = try? Condition.parse(text, level: last.level) { dataset.schema.field(named: $0) }
        return new.condition == nil ? nil : new
    }

    // MARK: Issuers and rules

    private mutating func merge(_ old: Issuer) {
        guard let past = history.issuers[old.code] else { return }
        guard let end = last.issuer(code: old.code) else { return catalogue.remove(.issuer, old.number) }
        var new = old
        func follow(_ member: WritableKeyPath<Issuer, some Equatable>) {
            if past.had({ $0[keyPath: member] != end[keyPath: member] }) { new[keyPath: member] = end[keyPath: member] }
        }
        follow(\.active)
        follow(\.issuer)
        for claim in [\Issuer.endUserClaim, \.purposeClaim, \.caseClaim] { follow(claim) }
        if past.had({ $0.maxLifetimeSeconds > end.maxLifetimeSeconds }) { follow(\.maxLifetimeSeconds) }
        if past.had({ !$0.requiresAll(of: end) }) { follow(\.require) }
        if past.had({ $0.consumer != end.consumer }) {
            new.consumer = end.consumer
            if case .principal(let id) = end.consumer {
                new.consumer = .principal(own.principal(path: last.path(of: id))?.id ?? Principal.anonymous.id)
            }
        }
        new.gateways.removeAll { mine in
            func has(_ version: Issuer) -> Bool {
                version.gateways.contains { history.codes[$0.rawValue] == own.path(of: mine) }
            }
            return past.had(has) && !has(end)
        }
        new.keys = old.keys.compactMap { mine in
            let later = end.keys.first { $0.publicKey == mine.publicKey }
            let isShortened = past.had { version in
                version.keys.contains { key in
                    key.publicKey == mine.publicKey && later.map { $0.until < key.until } ?? true
                }
            }
            return isShortened ? later : mine
        }
        if new.keys.isEmpty { new.keys = end.keys }
        catalogue.put(new)
    }

    private mutating func mergeRules() {
        let end = last.rules
        let hidden = end?.unnamed.filter { code in history.rules.contains { $0?.unnamed.contains(code) != true } } ?? []
        for agency in last.agencies where hidden.contains(agency.code) { _ = catalogue.adopt(agency) }
        var new = own.rules ?? Rules(id: RulesID(catalogue.nextID), code: end?.code ?? "")
        new.unnamed = hidden
        new.publish.removeAll { page in
            end?.publish.contains(page) != true && history.rules.contains { $0?.publish.contains(page) == true }
        }
        catalogue.put(new)
    }
}
