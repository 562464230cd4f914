import AdminWire
import Catalogue
import Core
import Records

/// The method `agreements`: agreements as their two parties and administrators see them.
struct SeenAgreements {
    let catalogue: Catalogue
    let time: LogTime
    let asker: Asker

    private enum Side { case owner, consumer }

    /// One page of the list: `{agreements, next?}`.
    func page(_ query: AgreementQuery, bytesMax: Int) throws(StewardError) -> Document {
        guard asker != .system, asker != .anonymous else { throw .denied }
        let seen = candidates(for: query).flatMap(asHeld).filter { agreement in
            guard agreement.until?.milliseconds ?? .max >= query.endsAfter ?? .min, let side = side(in: agreement)
            else {
                return false
            }
            return query.newsDays.map { isNews(agreement, for: side, days: $0) } ?? true
        }
        if let rows = query.rows {
            let (found, total) = try AgreementTable(catalogue: catalogue, time: time, asker: asker).rows(
                rows, of: seen, query)
            let isExtendable = seen.contains { agreement in
                catalogue.isExtendable(agreement, at: time) && side(in: agreement) == .owner
                    && catalogue.successor(of: agreement, at: time) == nil
            }
            return [
                "agreements": .array(found.compactMap { document(of: $0, isBrief: true) }), "total": .int(Int64(total)),
                "extendable": .bool(isExtendable),
            ]
        }
        let sorted = Page.sorted(seen, after: query.after, code: \.account)
        let page = Page.of(sorted, bytesMax: bytesMax, code: \.account) {
            document(of: $0, isBrief: query.isBrief) ?? .null
        }
        return Page.document("agreements", page)
    }

    /// The agreements that the query names, or else those in which the asker can have a side.
    private func candidates(for query: AgreementQuery) -> [Agreement] {
        let dataset = query.dataset.flatMap { catalogue.dataset(code: $0)?.id }
        if let code = query.code {
            return [catalogue.agreement(code: code)].compactMap(\.self)
                .filter { query.dataset == nil || $0.dataset == dataset }
        }
        if let consumer = query.consumer {
            if consumer.hasPrefix(Group.prefix), let dataset {
                let group = catalogue.group(code: String(consumer.dropFirst(Group.prefix.count)))
                // A member must not learn by this who else is one.
                guard let group, catalogue.dataset(dataset).map(asker.acts(forOwnerOf:)) == true else { return [] }
                return catalogue.agreements(reaching: .group(group.id), about: dataset)
            }
            let received = catalogue.agency(code: consumer).map { catalogue.agreements(receivedBy: $0.id) } ?? []
            return received.filter { query.dataset == nil || $0.dataset == dataset }
        }
        if query.dataset != nil { return dataset.map { catalogue.agreements(about: $0) } ?? [] }
        guard case .steward(let agency) = asker else { return Array(catalogue.agreements) }
        let received = catalogue.agreements(receivedBy: agency).filter {
            catalogue.dataset($0.dataset)?.owner != agency
        }
        return received + catalogue.datasets(of: agency).flatMap { catalogue.agreements(about: $0.id) }
    }

    /// The agreement itself, but for the steward of a member only that agency's expansions.
    private func asHeld(_ agreement: Agreement) -> [Agreement] {
        guard agreement.consumer.isGroup, side(in: agreement) == nil else { return [agreement] }
        guard case .steward(let agency) = asker else { return [] }
        return catalogue.agreements(reaching: .agency(agency), about: agreement.dataset).filter {
            $0.id == agreement.id
        }
    }

    /// Whether it or a member waits, or it has a pause, ends within so many days, or was decided for the asker within as many.
    private func isNews(_ agreement: Agreement, for side: Side, days: Int64) -> Bool {
        let span = min(max(days, 0), Limits.termWarningDaysMax) * 86_400_000
        if agreement.state == .proposed { return true }
        if side == .consumer {
            let stamps = [agreement.proposed, agreement.decided, agreement.suspended, agreement.extended]
            if stamps.contains(where: { $0?.time.milliseconds ?? .min > time.milliseconds - span }) { return true }
        }
        guard agreement.state == .approved || agreement.state == .suspended, agreement.term(at: time) != .past else {
            return false
        }
        return agreement.pauses.pending(at: time) != nil || !catalogue.waitingMembers(of: agreement).isEmpty
            || side == .consumer && catalogue.dataset(agreement.dataset)?.pauses.pending(at: time) != nil
            || agreement.until?.milliseconds ?? .max <= time.milliseconds + span
                && catalogue.successor(of: agreement, at: time) == nil
    }

    /// The agreement's document; nil if the asker does not see the agreement.
    ///
    /// - Parameter isBrief: leaves out what costs as much as the dataset has fields.
    func document(of agreement: Agreement, isBrief: Bool = false) -> Document? {
        guard let side = side(in: agreement), let dataset = catalogue.dataset(agreement.dataset) else { return nil }
        var members = catalogue.document(of: agreement).members(
            named: Self.sharedMembers + (side == .owner ? ["where"] : []))
        members.append(.init("owner", .string(catalogue.agency(dataset.owner)?.code ?? "")))
        members += standing(of: agreement, on: dataset)
        let stamps = [
            ("proposed", agreement.proposed), ("decided", agreement.decided), ("suspended", agreement.suspended),
            ("extended", agreement.extended),
        ]
        for case (let name, let stamp?) in stamps {
            members.append(.init(name, asker.shown(stamp, in: catalogue).document))
        }
        var pauses = [("pause", agreement.pauses.pending(at: time))]
        // A former consumer hears no news of the dataset.
        let hearsNews = side == .owner || agreement.isRunning(at: time)
        if hearsNews { pauses.append(("datasetPause", dataset.pauses.pending(at: time))) }
        for case (let name, var pause?) in pauses {
            pause.announced = asker.shown(pause.announced, in: catalogue)
            members.append(.init(name, pause.document))
        }
        members += names(in: agreement, on: dataset) + group(in: agreement) + states(in: agreement, isBrief: isBrief)
        if hearsNews || dataset.listed { members += content(of: agreement, on: dataset, isBrief: isBrief) }
        if let next = catalogue.successor(of: agreement, at: time) {
            members.append(.init("successor", .string(next.code)))
        }
        if agreement.condition != nil { members.append(.init("someRecords", true)) }
        if agreement.state == .revoked, agreement.decided?.act == .refuse { members.append(.init("refused", true)) }
        // The one stamp of a suspension is the administrator's if both have suspended it.
        if agreement.state == .suspended, agreement.ownersWord == .suspension, agreement.suspended?.isBySteward != true
        {
            members.append(.init("ownerSuspendedToo", true))
        }
        if side == .owner {
            if catalogue.isExtendable(agreement, at: time) { members.append(.init("extendable", true)) }
            if !isBrief {
                members.append(.init("seen", .string(OwnedObject(dataset, agreement).digest(in: catalogue))))
            }
        }
        return .object(members)
    }

    /// The group of an agreement or an expansion. A whole group is also named as `consumerAgency`.
    func group(in agreement: Agreement) -> [Document.Member] {
        guard let group = catalogue.group(of: agreement) ?? agreement.membership.flatMap({ catalogue.group($0.group) })
        else {
            return []
        }
        let name = Document.Member("groupName", .string(group.name))
        guard agreement.consumer.isGroup else { return [name] }
        return [
            .init("consumerGroup", .string(group.code)), .init("consumerAgency", .string(Group.prefix + group.code)),
            name,
        ]
    }

    /// The member `members`: `{code, name, state, reference?, last?}` of each, and of former ones that are stopped.
    ///
    /// - Parameter isBrief: leaves out all but those that wait.
    private func states(in agreement: Agreement, isBrief: Bool) -> [Document.Member] {
        guard let group = catalogue.group(of: agreement) else { return [] }
        let stopped = agreement.stoppedMembers
        let codes =
            isBrief
            ? catalogue.waitingMembers(of: agreement)
            : group.members.map(\.code) + stopped.filter { group.member($0) == nil }
        let all = codes.map { code -> Document in
            let state = agreement.state(ofMember: code)
            let system = catalogue.principal(path: code)
            let agency = (system.flatMap { catalogue.agency($0.agency) } ?? catalogue.agency(code: code))?.name ?? code
            var members = state.document.members(named: ["code", "state", "reference"])
            members.append(.init("name", .string(system.map { "\(agency) (\($0.name))" } ?? agency)))
            if let stamp = state.stamp { members.append(.init("last", asker.shown(stamp, in: catalogue).document)) }
            if group.member(code) == nil { members.append(.init("former", true)) }
            return .object(members)
        }
        return [.init("members", .array(all))]
    }

    /// The names of the parties.
    private func names(in agreement: Agreement, on dataset: Dataset) -> [Document.Member] {
        let consumer: Agency? = catalogue.consumerAgency(of: agreement).flatMap { catalogue.agency($0) }
        var members: [Document.Member] = [
            .init("ownerName", .string(catalogue.agency(dataset.owner)?.name ?? "")),
            .init("consumerAgencyName", .string(consumer?.name ?? catalogue.group(of: agreement)?.name ?? "")),
        ]
        if case .principal(let id) = agreement.consumer {
            members.append(.init("consumerName", .string(catalogue.principal(id)?.name ?? "")))
        }
        return members
    }

    /// What the agreement gives: the key, which every reading action reveals, and its fields.
    private func content(of agreement: Agreement, on dataset: Dataset, isBrief: Bool) -> [Document.Member] {
        var members: [Document.Member] = [
            .init("datasetName", .string(dataset.name)), .init("key", .string(dataset.keyName)),
        ]
        if let title = dataset.keyTitle { members.append(.init("keyTitle", .string(title))) }
        members.append(.init("keySensitivity", .string(dataset.keySensitivity.name)))
        guard !isBrief else { return members }
        let fields: [Document] = dataset.schema.fields.filter { agreement.fields.contains($0.id) }.map { field in
            [
                "name": .string(field.name), "title": .string(field.title), "kind": .string(field.kind.name),
                "sensitivity": .string(field.sensitivity.name),
            ]
        }
        return members + [.init("fieldDetails", .array(fields))]
    }

    /// The agreement's standing by the log's time, which a steward cannot learn otherwise.
    private func standing(of agreement: Agreement, on dataset: Dataset) -> [Document.Member] {
        let term = agreement.term(at: time)
        let holds = agreement.state == .approved && term == .current
        let isPaused = holds && (agreement.pauses.isInForce(at: time) || dataset.pauses.isInForce(at: time))
        let members: [Document.Member] = [
            .init("term", .string(term.rawValue)), .init("inForce", .bool(holds && !isPaused)),
        ]
        return isPaused ? members + [.init("paused", true)] : members
    }

    private static let sharedMembers = [
        "code", "dataset", "consumer", "consumerAgency", "actions", "fields", "purpose", "from", "until",
        "recordsADay", "caseRequired", "reference", "state",
    ]

    /// The asker's side in the agreement. Administrators see what owners see.
    private func side(in agreement: Agreement) -> Side? {
        guard case .steward(let agency) = asker else { return asker == .administrator ? .owner : nil }
        guard let dataset = catalogue.dataset(agreement.dataset) else { return nil }
        if dataset.owner == agency { return .owner }
        guard catalogue.consumerAgency(of: agreement) == agency else { return nil }
        // A member that has joined after the last day waits for nothing.
        if agreement.membership != nil, agreement.state == .proposed, agreement.term(at: time) == .past { return nil }
        return dataset.listed || Self.isKnownToConsumer(agreement) ? .consumer : nil
    }

    /// Whether the agreement shows that its consumer has asked for it or has had the right. Any other may be an
    /// administrator's draft, which must not tell of an unlisted dataset.
    private static func isKnownToConsumer(_ agreement: Agreement) -> Bool {
        agreement.wasApproved || agreement.proposed?.isBySteward == true
    }
}
