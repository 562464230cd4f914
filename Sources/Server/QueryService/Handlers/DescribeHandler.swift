import Access
import Catalogue
import Core
import Gate
import Records
import Store
import Wire

/// Answers DESCRIBE.
struct DescribeHandler {
    let exchange: Exchange

    /// The datasets of which the principal sees something, as it sees them. One that it sees nothing of is as if it
    /// were not there, except that a former consumer who asks for it is told the state of its agreement.
    ///
    /// - Parameter begun: what earlier steps have found for an import.
    func describe(_ message: Describe, _ begun: KeySample?, _ view: borrowing ReadView) throws(ReadRefusal) {
        guard exchange.isAuthenticated(view) else { return }
        if let closed = view.catalogue.closedError {
            guard exchange.basis.isNewest else { return exchange.retryAfterBarrier() }
            // Erasures and withdrawals need descriptions. The public has neither, and an import's has sample keys.
            if exchange.principal == .anonymous || message.isForImport { throw .error(closed) }
        }
        if message.preamble.dataset != DatasetID(0) || !message.code.isEmpty {
            let asked =
                message.preamble.dataset != DatasetID(0)
                ? view.catalogue.dataset(message.preamble.dataset) : view.catalogue.dataset(code: message.code)
            if !exchange.basis.isNewest {
                // A schema that can be hidden again is shown after a barrier only; so is that a dataset is not there.
                guard let asked, !message.isForImport, isOpenToAll(asked, view) else {
                    return exchange.retryAfterBarrier()
                }
                guard exchange.isYoungEnough() else { return }
            }
            var found: [DatasetDescription] = []
            if let asked, var one = try description(of: asked, view) {
                if message.isForImport, let inForce = planInForce(asked.id, view) {
                    var sample = begun ?? KeySample()
                    guard try sample.step(by: inForce, on: exchange.loop, view) else {
                        return exchange.submit(.describe(message, sample), mustBeNewest: true)
                    }
                    one.importTerms = try ImportTerms(of: asked, by: inForce, sample, for: exchange, view)
                }
                found.append(one)
            }
            var answer = Description(info: exchange.info(view, found.first?.schema.version ?? 0), datasets: found)
            if let asked, found.isEmpty {
                answer.lapse = AgreementLapse(of: exchange.principal, in: asked.id, view.catalogue, at: view.state.time)
            }
            let dataset = asked?.id ?? message.preamble.dataset
            exchange.connection.tracer.update(exchange.stream) { $0.dataset = dataset }
            if let asked, let shown = found.first {
                if let missing = message.missing { note(missing, in: shown, of: asked) }
            } else {
                exchange.noteDenial(of: dataset, because: answer.lapse?.reason)
            }
            return exchange.reply(.description(answer))
        }
        // An anonymous caller sees what is open in either state.
        if !exchange.basis.isNewest {
            guard exchange.principal == .anonymous else { return exchange.retryAfterBarrier() }
            guard exchange.isYoungEnough() else { return }
        }
        var all: [DatasetDescription] = []
        var more = false
        // As many as fit the frame, one at the least.
        var freeBytes = exchange.connection.outbox.frameBytesMax - Limits.frameHeaderBytes - 64
        let asker = view.catalogue.principal(exchange.principal)
        for dataset in view.catalogue.datasets.after(number: message.after.rawValue) {
            // The plans of all other datasets would push everybody's out of the cache.
            guard view.catalogue.mayGrant(dataset, to: asker) else { continue }
            guard let one = try description(of: dataset, view) else { continue }
            freeBytes -= one.encodedBytes
            guard all.count < Limits.describedDatasets, freeBytes >= 0 || all.isEmpty else {
                more = true
                break
            }
            all.append(one)
        }
        exchange.reply(.description(Description(info: exchange.info(view), datasets: all, more: more)))
    }

    /// Logs the refusal that the client makes by this description, if it still lacks what the call needs. The line
    /// names only a field of the catalogue: any other name may be somebody's data.
    private func note(_ missing: MissingRight, in shown: DatasetDescription, of dataset: Dataset) {
        let name = String(decoding: missing.field, as: UTF8.self)
        let lacksAction = !missing.actions.isEmpty && shown.actions.isDisjoint(with: missing.actions)
        guard lacksAction || !name.isEmpty && shown.schema.field(named: name) == nil else { return }
        if let pause = lacksAction ? shown.pause(of: missing.actions) : shown.pause(ofField: name) {
            exchange.connection.tracer.refuse(pause.number, because: pause.english)
        } else if lacksAction {
            exchange.noteDenial(of: dataset.id, because: nil)
        } else {
            let reason = dataset.schema.field(named: name).map(RequestTracer.reason(hiding:))
            exchange.connection.tracer.refuse(
                ErrorCode.invalidRequest.rawValue, because: reason ?? "the caller names a field that the dataset lacks")
        }
    }

    /// Whether nothing in the dataset's description hangs on a right that can be revoked, the naming of code lists
    /// included.
    private func isOpenToAll(_ dataset: Dataset, _ view: borrowing ReadView) -> Bool {
        guard plan(dataset.id, view)?.showsOnlyWhatIsOpen == true else { return false }
        for field in dataset.schema.fields {
            guard let list = field.codeList else { continue }
            guard plan(list, view)?.showsOnlyWhatIsOpen == true else { return false }
        }
        return true
    }

    /// The rights by which the dataset is described, which a pause does not end.
    private func plan(_ dataset: DatasetID, _ view: borrowing ReadView) -> AccessPlan? {
        planInForce(dataset, view)?.described
    }

    private func planInForce(_ dataset: DatasetID, _ view: borrowing ReadView) -> AccessPlan? {
        let (catalogue, time) = (view.catalogue, view.state.time)
        if catalogue.isClosed { return catalogue.planIfOpen(of: exchange.principal, for: dataset, at: time) }
        return exchange.loop.plans.plan(principal: exchange.principal, dataset: dataset, in: catalogue, at: time)
    }

    private func description(of dataset: Dataset, _ view: borrowing ReadView) throws(ReadRefusal) -> DatasetDescription? {
        guard let inForce = planInForce(dataset.id, view) else { return nil }
        let plan = inForce.described
        guard !plan.actions.isEmpty else { return nil }
        let sharing: SharingClass =
            switch dataset.sharing {
            case .open: .open
            case .sharedByDefault: .sharedByDefault
            case .sharedOnRequest: .sharedOnRequest
            }
        // A principal that may write a field must know that it is there, to write it.
        let known = plan.visible.union(plan.writable)
        let fields = dataset.schema.fields.filter { known.contains($0.id) }.map { field in
            var field = field
            // A code list that the principal does not see is not named either, as one that there is no more.
            if let list = field.codeList, self.plan(list, view)?.actions.isEmpty != false { field.codeList = nil }
            return field
        }
        let summary: DatasetSummary
        do throws(StoreError) { summary = try self.summary(of: dataset, inForce, view) } catch { throw .store(error) }
        var description = DatasetDescription(
            id: dataset.id, code: dataset.code, name: dataset.name,
            owner: view.catalogue.agency(dataset.owner)?.code ?? "",
            keyName: dataset.keyName, sharing: sharing, actions: DatasetActions(plan.actions),
            // The plan's: no version where fields are hidden, which would tell that they change.
            schema: Schema(version: plan.schema.version, fields: fields),
            writeOnly: fields.map(\.id).filter { !plan.visible.contains($0) },
            summary: summary)
        description.keyTitle = dataset.keyTitle
        description.hasPersonalKey = dataset.keySensitivity >= .personal
        description.folding = plan.folding
        description.pausedRights = pausedRights(to: dataset, inForce)
        return description
    }

    /// What pauses keep out of the description, so that a client can tell a paused field from an unknown one.
    private func pausedRights(to dataset: Dataset, _ inForce: AccessPlan) -> [PausedRights] {
        var (actions, known) = (inForce.described.actions, inForce.described.known)
        return inForce.afterPauses.compactMap { time, later in
            let (moreActions, moreFields) = (later.actions.subtracting(actions.union(.add)), later.known.subtracting(known))
            guard !moreActions.isEmpty || !moreFields.isEmpty else { return nil }
            (actions, known) = (later.actions, later.known)
            var fields: [FieldDefinition] = dataset.schema.fields.filter { moreFields.contains($0.id) }
            for position in fields.indices { fields[position].codeList = nil }
            return PausedRights(
                until: TimestampText.write(time.milliseconds), actions: DatasetActions(moreActions),
                fields: fields)
        }
    }

    private func summary(of dataset: Dataset, _ inForce: AccessPlan, _ view: borrowing ReadView) throws(StoreError) -> DatasetSummary {
        let plan = inForce.described
        var summary = DatasetSummary(ownerName: view.catalogue.agency(dataset.owner)?.name ?? "", about: dataset.about)
        summary.keepsChanges = dataset.keepsChanges
        // A client without loads would misread what comes before them.
        if exchange.connection.features & Feature.loads != 0, plan.showsEveryKey || AccessPlan.showsEverybody(dataset) {
            summary.successors = dataset.successors
        }
        switch dataset.person {
        case .key? where !plan.actions.isDisjoint(with: .read): summary.person = dataset.keyName
        case let .field(field)?: summary.person = plan.schema.field(field)?.name
        default: break
        }
        if let pause = inForce.pausing.next {
            summary.pause = .init(
                from: pause.from.milliseconds, until: pause.until.milliseconds, reason: pause.announced.reason ?? "",
                hasBegun: pause.isInForce(at: view.state.time))
        }
        for index in dataset.indexes where IndexPlanner.orders(by: index, through: plan, schema: dataset.schema) {
            guard let column = index.columns.last, let field = plan.schema.field(column.field),
                try view.status(of: index).isUsable, !summary.orders.contains(column.text(field.name))
            else { continue }
            summary.orders.append(column.text(field.name))
        }
        if inForce.hidesNothing, !view.catalogue.isClosed {
            let statistics: DatasetStatistics = try view.figures(of: dataset.id)
            summary.figures = .init(
                records: statistics.records,
                digest: statistics.keyedDigest(of: dataset.id, key: view.catalogue.tokenKey),
                changedAt: statistics.changedAt?.milliseconds)
            if exchange.connection.features & Feature.loads != 0 {
                let load = try view.ownersLoad(of: dataset.id)
                summary.loadedAt = load.committedAt?.milliseconds
                summary.isLoading = load.state != .idle
            }
        } else if dataset.sharing == .open, !plan.hidesNothing {
            // No write moves this day, so it tells nothing of the hidden fields.
            summary.confirmedOn = dataset.confirmed.map { LocalDay(at: $0.time.milliseconds) }
        }
        return summary
    }
}

extension DatasetActions {
    /// Clients know no action `add`. `ImportTerms` tell of it.
    fileprivate init(_ actions: Actions) {
        self.init(rawValue: actions.subtracting(.add).byte)
        if actions.contains(.match) { insert(.match) }
    }
}
