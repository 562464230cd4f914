import Access
import Catalogue
import Core
import Records

/// What the consumer has after an approval, as the owner is told beforehand.
struct ApprovalEffect {
    /// The agreement as approved.
    let agreement: Agreement
    let dataset: Dataset
    /// The catalogue after the approval.
    let catalogue: Catalogue
    let time: LogTime
    /// The attributes that the stored condition names. No others are filled in, or previews would read them all.
    let knownAttributes: [String]

    /// The members of its group that are approved; nil for all that the agreement gives anything.
    let chosen: [String]?

    /// Who gets the agreement.
    private var consumers: [Agreement.Consumer] {
        guard let group = catalogue.group(of: agreement) else { return [agreement.consumer] }
        let members = chosen?.compactMap(group.member) ?? group.members
        return members.filter { agreement.state(ofMember: $0.code).state == .approved }.map(\.consumer)
    }

    /// `systems`, `otherGrants`, `selfOpening`, `writes` and `beyondLast`.
    var members: [Document.Member] {
        let systems = Page.sorted(consumers.flatMap(catalogue.systems), after: nil) { catalogue.path(of: $0.id) }
        return [
            .init("systems", .array(systems.map { records(for: $0) })),
            .init("otherGrants", .array(classGrants + otherAgreements)),
            .init("selfOpening", .array(selfOpening(for: systems))),
        ] + (beyondLast.map { [.init("beyondLast", $0)] } ?? [])
            + (agreement.actions.contains(.write) ? [.init("writes", writes(of: systems))] : [])
    }

    /// What the systems can do with the right to write: `{adds, deletes, lacksProbe}`, the last with fields.
    private func writes(of systems: [Principal]) -> Document {
        let start = max(time, agreement.from ?? time)
        let plans = systems.map {
            AccessPlan.compile(for: $0, dataset: dataset, in: catalogue, at: start).withoutPauses
        }
        // Systems that come later have what the agreement gives alone.
        let adds =
            agreement.allowsWriting(dataset.schema.mask, of: dataset)
            || agreement.actions(on: dataset).contains(.add)
                && agreement.allowsWriting(dataset.requiredFields, of: dataset)
        let barred = plans.reduce(FieldMask.none) { $0.union($1.needsProbe) }.intersection(agreement.fields)
        return [
            "adds": .bool(adds || plans.contains { $0.allows(.put) || $0.addsRecords }),
            "deletes": .bool(
                dataset.schema.mask.isSubset(of: agreement.fields) || plans.contains { $0.allows(.delete) }),
            "lacksProbe": names(of: barred.fields),
        ]
    }

    /// What the agreement gives beyond the one that was last approved for these systems before it; nil if nothing.
    private var beyondLast: Document? {
        func rank(_ other: Agreement) -> (Int64, UInt32) { (other.answered?.time.milliseconds ?? 0, other.id.rawValue) }
        let earlier = neighbours.filter { $0.wasApproved && rank($0) < rank(agreement) }
        guard let last = earlier.max(by: { rank($0) < rank($1) }) else { return nil }
        let fields = agreement.fields.subtracting(last.fields).intersection(dataset.schema.mask)
        let added = agreement.actions.subtracting(last.actions.union(.export))
        var members: [Document.Member] = []
        // Further fields make a question harder, and fewer make it easier.
        if !fields.isEmpty, agreement.actions.subtracting(.export) != .match {
            members.append(.init("fields", names(of: fields.fields)))
        }
        let dropped = last.fields.subtracting(agreement.fields).intersection(dataset.schema.mask)
        if !dropped.isEmpty, agreement.actions.intersection(last.actions).contains(.match) {
            members.append(.init("questions", true))
        }
        if last.isCaseRequired, !agreement.isCaseRequired { members.append(.init("caseRequired", true)) }
        if !added.isEmpty {
            members.append(
                .init("actions", .array(Actions.names.filter { added.contains($0.1) }.map { .string($0.0) })))
        }
        if let old = last.condition, agreement.condition?.includes(old) != true {
            members.append(.init("records", true))
        }
        if agreement.recordsADay ?? .max > last.recordsADay ?? .max { members.append(.init("recordsADay", true)) }
        if case (.principal, .agency) = (last.consumer, agreement.consumer) { members.append(.init("systems", true)) }
        return members.isEmpty ? nil : .object([.init("agreement", .string(last.code))] + members)
    }

    /// The other agreements on the dataset that are for any of these systems.
    private var neighbours: [Agreement] {
        var known: Set<AgreementID> = [agreement.id]
        return consumers.flatMap { catalogue.agreements(reaching: $0, about: dataset.id) }.filter { other in
            // Of several expansions of one agreement, one that gives something stands for all.
            (other.membership == nil || other.state == .approved) && known.insert(other.id).inserted
        }
    }

    /// Which records the agreement gives this system.
    private func records(for system: Principal) -> Document {
        func answer(_ records: Document, _ more: [Document.Member] = []) -> Document {
            let first: Document = [
                "code": .string(catalogue.path(of: system.id)), "name": .string(system.name), "records": records,
            ]
            return .object((first.members ?? []) + more)
        }
        guard let condition = agreement.condition else { return answer("all") }
        // An owner needs nobody's request to name any attribute for a group, so it is told no member's values.
        let isKnown: Bool = condition.attributes.allSatisfy { name in
            !agreement.consumer.isGroup && knownAttributes.contains { $0.utf8.elementsEqual(name.utf8) }
        }
        let filled = condition.substituting(system.attributes.map { (name: $0.name, value: $0.value) })
        guard isKnown || agreement.consumer.isGroup else { return answer("unknown") }
        guard let node = filter(filled.root, toBe: true) else { return answer("none") }
        guard isKnown else { return answer("unknown") }
        let text: String = Condition(node).text { dataset.schema.field($0)?.name ?? "" }
        return answer("some", [.init("filter", .string(text))])
    }

    /// The node without missing attributes and deleted fields, which are UNKNOWN and which no filter can name. The
    /// result has this truth for the same records as the node; nil if the node never has it.
    private func filter(_ node: Condition.Node, toBe truth: Bool) -> Condition.Node? {
        func joined(_ nodes: [Condition.Node], isAnd: Bool) -> Condition.Node? {
            let parts: [Condition.Node] = nodes.compactMap { filter($0, toBe: truth) }
            if isAnd == truth, parts.count < nodes.count { return nil }
            guard parts.count > 1 else { return parts.first }
            return isAnd ? .and(parts) : .or(parts)
        }
        switch node {
        case .and(let nodes): return joined(nodes, isAnd: true)
        case .or(let nodes): return joined(nodes, isAnd: false)
        case .not(let inner): return filter(inner, toBe: !truth).map { .not($0) }
        case .among(let field, let operands) where truth && dataset.schema.mask.contains(field):
            let literals: [Condition.Operand] = operands.filter { if case .literal = $0 { true } else { false } }
            return literals.isEmpty ? nil : .among(field, literals)
        default:
            let leaf = Condition(node)
            return leaf.attributes.isEmpty && leaf.fields.isSubset(of: dataset.schema.mask) ? node : nil
        }
    }

    /// What the dataset's class gives every registered system.
    private var classGrants: [Document] {
        // The owner's plan has it also during a pause.
        let plan = AccessPlan.compile(for: .anyone(of: dataset.owner), dataset: dataset, in: catalogue, at: time)
        return plan.grants.filter { $0.source == .datasetClass(dataset.sharing) }.map { grant in
            let given: Actions = grant.actions.subtracting(dataset.keepsChanges ? [.export] : [.export, .watch])
            let actions: [Document] = Actions.names.filter { given.contains($0.1) }.map { .string($0.0) }
            return [
                "class": .string(dataset.sharing.rawValue), "actions": .array(actions),
                "fields": names(of: grant.fields.fields),
            ]
        }
    }

    /// The other approved agreements of these systems. One that is paused or begins later counts too: it comes into
    /// force without another decision.
    private var otherAgreements: [Document] {
        let others = neighbours.filter { other in other.state == .approved && other.until.map { time < $0 } != false }
        return Page.sorted(others, after: nil, code: \.code).map { other in
            let isPaused: Bool = other.pauses.isInForce(at: time) || dataset.pauses.isInForce(at: time)
            var members: [Document.Member] = [.init("agreement", .string(other.code))]
            members += SeenAgreements(catalogue: catalogue, time: time, asker: .administrator).group(in: other)
            members += catalogue.document(of: other).members(
                named: ["consumer", "consumerAgency", "actions", "fields", "where", "from", "until", "recordsADay"])
            members.append(.init("inForce", .bool(other.isInTerm(at: time) && !isPaused)))
            return .object(members)
        }
    }

    /// The findings of `SelfOpening` that the agreement has a part in.
    private func selfOpening(for systems: [Principal]) -> [Document] {
        var findings: [SelfOpening.Finding] = []
        for finding in systems.flatMap({ SelfOpening.findings(for: $0, dataset: dataset, in: catalogue) })
        where (finding.writes + [finding.opens]).contains(agreement.code) && !findings.contains(finding) {
            findings.append(finding)
        }
        return findings.map { finding in
            let writes: [Document] = finding.writes.map { .string($0) }
            return ["opens": .string(finding.opens), "writes": .array(writes), "fields": names(of: finding.fields)]
        }
    }

    private func names(of fields: [FieldID]) -> Document {
        .array(fields.compactMap { dataset.schema.field($0) }.map { .string($0.name) })
    }
}
