import Access
import AdminWire
import Catalogue
import Core
import Records
import Stewardship
import Store
import Threads

/// Changes of the catalogue. A node first makes them on a copy: so it can say what they do, and what they ask of the
/// records that are there, before anything is decided.
extension AdminService {
    /// What a request asks for, and what it would do as the catalogue is now.
    struct Plan {
        /// The log index of the state that the plan was made from.
        var index = LogIndex(0)
        var time: LogTime
        /// The version of the catalogue in that state.
        var policyIndex: LogIndex
        var actor = PrincipalID(0)
        /// One step for each change that was asked for, in order.
        var steps: [Step] = []
        /// What the changes make of their objects, for the audit line.
        var terms: [Document] = []
        /// The catalogue before the changes, and after them.
        var origin: Catalogue
        var outcome: Catalogue

        struct Step {
            var change: CatalogueChange
            var result: CatalogueResult
            var difference: CatalogueDifference
            /// The dataset whose records it asks about, as it is before the change.
            var dataset: Dataset?
            /// The warnings of `UniqueIndexCheck`, a class that shows nothing, and an approval.
            var warnings: [String] = []
            /// The deleted fields for which some record has a value.
            var valued: FieldMask = .none
            /// What it does only with consent.
            var risks: [String] = []
        }
    }

    /// Changes objects, all or none.
    func change(_ request: ChangeRequest, _ caller: AdminCaller, terms: inout [Document]) async throws(Failure)
        -> ChangeAnswer
    {
        guard (1...Limits.catalogueChanges).contains(request.changes.count) else {
            throw Failure(.invalidRequest, path: "changes", "expected 1 to \(Limits.catalogueChanges) changes")
        }
        var changes: [CatalogueChange] = []
        for (position, one) in request.changes.enumerated() {
            changes.append(try catalogueChange(one, path: "changes[\(position)]."))
        }
        guard request.isDryRun || request.held == nil else {
            throw Failure(.invalidRequest, path: "held", "only a dry run can continue another")
        }
        let done = try await carryOut(changes, of: request, caller, terms: &terms)
        var answer = done.answer
        answer.held = request.held
        if request.isDryRun, request.holds { answer.held = try heldCatalogues.hold(done.outcome, for: .dryRun) }
        return answer
    }

    /// Changes one object.
    func apply(_ request: ApplyRequest, _ caller: AdminCaller, terms: inout [Document]) async throws(Failure)
        -> ApplyAnswer
    {
        let change = try catalogueChange(request, path: "")
        let answer: ChangeAnswer
        do throws(Failure) {
            answer = try await carryOut([change], of: ChangeRequest(changes: [request]), caller, terms: &terms).answer
        } catch {
            var error = error
            // There is one change, which its caller did not number.
            if error.error.path.hasPrefix("changes[0]") {
                error.error.path = String(error.error.path.dropFirst("changes[0].".count))
            }
            throw error
        }
        return ApplyAnswer(object: answer.objects[0], lines: answer.lines, index: answer.index)
    }

    private func catalogueChange(_ request: ApplyRequest, path: String) throws(Failure) -> CatalogueChange {
        guard let verb = CatalogueChange.Verb(rawValue: request.verb ?? CatalogueChange.Verb.apply.rawValue) else {
            throw Failure(.invalidRequest, path: path + "verb", "no such verb")
        }
        return CatalogueChange(verb: verb, kind: try kind(request.kind), document: request.object)
    }

    private func carryOut(
        _ changes: [CatalogueChange], of request: ChangeRequest, _ caller: AdminCaller, terms: inout [Document]
    ) async throws(Failure) -> (answer: ChangeAnswer, outcome: Catalogue) {
        let stack = try stack(), isDryRun = request.isDryRun
        try await barrier(stack, for: caller)
        var plan = try plan(changes, isDryRun: isDryRun, after: request.held, caller, stack)
        try await ask(&plan, stack)
        try await expectListedSuccessors(plan, stack)
        try findRisks(&plan, stack)
        var index: Int64?
        if !isDryRun {
            try expectConsent(to: plan, in: request)
            terms = plan.terms
            index = try await propose(plan, stack)
            try await recheck(&plan, stack)
        }
        var answer = answer(plan, index, stack, isDryRun: isDryRun)
        answer.policyIndex = index ?? Int64(plan.policyIndex.rawValue)
        return (answer, plan.outcome)
    }

    /// Makes the changes on a copy of the catalogue.
    ///
    /// - Parameter held: names an earlier dry run, whose result is changed in place of the newest catalogue.
    private func plan(
        _ changes: [CatalogueChange], isDryRun: Bool, after held: Int64?, _ caller: AdminCaller,
        _ stack: any AdministeredStack
    ) throws(Failure) -> Plan {
        let (newest, state) = try view(stack) { view throws(StoreError) in (view.catalogue, view.state) }
        // The right is checked again where the change is applied.
        let actor = try administrator(caller, newest).id
        let catalogue = try heldCatalogues.catalogue(held, for: .dryRun) ?? newest
        var plan = Plan(
            index: state.position.index, time: state.time, policyIndex: newest.policyIndex, actor: actor,
            origin: catalogue, outcome: catalogue)
        var changed = catalogue
        changed.releaseIdentities(for: changes)
        for (position, change) in changes.enumerated() {
            // A second version of the catalogue makes the change copy the parts that it touches.
            let before = changed.lacksSubject(of: change) && catalogue.lacksSubject(of: change) ? catalogue : changed
            let check: UniqueIndexCheck? = try indexCheck(of: change, in: before, stack)
            do throws(CatalogueError) {
                try changed.expectSubject(of: change)
                let result = try changed.apply(change, by: plan.actor, at: state.position.index.next, time: state.time)
                try expectHarmless(result, changed, stack)
                try changed.expectNoOmission(in: result, by: change.document, since: before)
                try changed.expectNoLifting(in: result, since: before)
                let old = result.kind == .dataset ? before.dataset(code: result.code) : nil
                var warnings: [String] = []
                if let check {
                    _ = changed.retireIndexes(of: check.old.id, built: check.built, at: state.position.index.next)
                    if let new = changed.dataset(check.old.id) {
                        warnings = try check.warnings(for: new, isDryRun: isDryRun)
                    }
                }
                if result.kind == .dataset, let warning = changed.dataset(code: result.code)?.classWarning {
                    warnings.append(warning)
                }
                if change.verb == .approve, let warning = before.agreement(code: result.code)?.approvalWarning {
                    warnings.append(warning)
                }
                if !isDryRun { plan.terms += changed.auditTerms(after: result) }
                var difference = CatalogueDifference(result, from: before, to: changed, at: state.time)
                if change.verb == .apply, result.effect != .created { difference.addKept(change.document, in: changed) }
                plan.steps.append(
                    .init(change: change, result: result, difference: difference, dataset: old, warnings: warnings))
            } catch { throw Self.refused(position, error.path, error.message) }
            try expectEmpty(plan.steps[position], at: position, stack)
        }
        guard !changed.isRevoked(caller.name, issuedAt: caller.issuedAt) else {
            throw Failure(
                .refused, "this would revoke the certificate that you use; take its successor for this command")
        }
        for position in plan.steps.indices {
            plan.steps[position].difference.nameStoppedWriters(from: catalogue, to: changed, at: state.time)
            guard let code = plan.steps[position].dataset?.code else { continue }
            do throws(CatalogueError) {
                try changed.expectConditionFields(of: code, since: catalogue, at: state.time)
            } catch { throw Self.refused(position, error.path, error.message) }
        }
        plan.outcome = changed
        return plan
    }

    /// Nil unless the change is of an existing dataset.
    private func indexCheck(
        of change: CatalogueChange, in catalogue: Catalogue, _ stack: any AdministeredStack
    ) throws(Failure) -> UniqueIndexCheck? {
        guard change.kind == .dataset, let code = change.document.code("code"), let old = catalogue.dataset(code: code)
        else { return nil }
        return try view(stack) { view throws(StoreError) in try UniqueIndexCheck(old, view) }
    }

    /// A dataset is deleted when it has no records. The state machine checks that too, but no dry run gets there.
    private func expectEmpty(_ step: Plan.Step, at position: Int, _ stack: any AdministeredStack) throws(Failure) {
        guard step.result.effect == .deleted, let dataset = step.dataset?.id else { return }
        let count = try view(stack) { view throws(StoreError) in try view.figures(of: dataset).records }
        guard count > 0 else { return }
        let text = "it has \(count) records, which its owner deletes first"
        throw Self.refused(position, "code", "\(text); kho delete \(step.result.code) --all --dry-run")
    }

    /// A revocation cannot be taken back, so it must neither bar certificates that are still to be issued, nor a node
    /// that has no later one.
    private func expectHarmless(
        _ result: CatalogueResult, _ catalogue: Catalogue, _ stack: any AdministeredStack
    ) throws(CatalogueError) {
        guard result.kind == .revocation, result.effect != .unchanged,
            let revocation = catalogue.revocation(of: result.code)
        else { return }
        guard revocation.before <= stack.replica.correctedTime ?? WallClock.now() else {
            throw CatalogueError(
                path: "before", message: "it lies in the future, and a revocation cannot be taken back")
        }
        guard revocation.name.role == "node" else { return }
        let name = revocation.name.system
        let own = name.utf8.elementsEqual(runtime.configuration.name.utf8) ? runtime.tls.current.notBefore : nil
        guard let inUse = own ?? stack.certificateStart(of: name), inUse * 1_000 < revocation.before else {
            return
        }
        throw CatalogueError(
            path: "before",
            message: "\(name) still uses an older certificate, and would be cut off; copy the new one there")
    }

    static func refused(_ position: Int, _ path: String, _ text: String) -> Failure {
        Failure(.refused, path: "changes[\(position)]" + (path.isEmpty ? "" : "." + path), text)
    }

    // MARK: Records

    /// Asks the records what the changes do to them. Throws if they break a new rule: no export of such a dataset could
    /// be imported again.
    private func ask(_ plan: inout Plan, _ stack: any AdministeredStack) async throws(Failure) {
        for position in plan.steps.indices {
            guard let asked = try await answers(to: plan.steps[position], writtenAfter: LogIndex(0), stack) else {
                continue
            }
            let difference = plan.steps[position].difference
            for (question, count) in zip(asked.questions, asked.counts) where count > 0 {
                switch question {
                case let .hasValue(field):
                    guard let number = difference.removed.firstIndex(of: field) else { continue }
                    plan.steps[position].valued.insert(field)
                    let lines = difference.lines.indices.filter { difference.lines[$0].effect == .losesData }
                    plan.steps[position].difference.lines[lines[number]].detail =
                        "\(Self.records(count)) \(count == 1 ? "has" : "have") a value"
                case .hasNone, .isNotListed, .isAmong:
                    throw Self.refused(position, "fields", Self.broken(question, count, plan.steps[position]))
                }
            }
        }
    }

    /// Reports records that broke a new rule while the change was being committed.
    private func recheck(_ plan: inout Plan, _ stack: any AdministeredStack) async throws(Failure) {
        for position in plan.steps.indices where !plan.steps[position].difference.newRules.isEmpty {
            guard let asked = try await answers(to: plan.steps[position], writtenAfter: plan.index, stack) else {
                continue
            }
            for (question, count) in zip(asked.questions, asked.counts) where count > 0 {
                if case .hasValue = question { continue }
                let reason = Self.broken(question, count, plan.steps[position]) + "; written during the change"
                plan.steps[position].result.notes.append(CatalogueNote(kept: "records", reason: reason))
            }
        }
    }

    private func answers(
        to step: Plan.Step, writtenAfter index: LogIndex, _ stack: any AdministeredStack
    ) async throws(Failure) -> RecordQuestions? {
        let difference = step.difference
        let questions = difference.removed.map { RecordQuestions.Question.hasValue($0) } + difference.newRules
        guard let dataset = step.dataset?.id, !questions.isEmpty else { return nil }
        var unasked = RecordQuestions(dataset: dataset, questions)
        unasked.writtenAfter = index
        return try await answers(to: unasked, stack)
    }

    /// Reads the dataset through, so not on the pool that everybody shares.
    func answers(to unasked: RecordQuestions, _ stack: any AdministeredStack) async throws(Failure) -> RecordQuestions {
        let store = stack.store
        let asked = await Blocking.run { () -> Result<RecordQuestions, StoreError> in
            Result { () throws(StoreError) in
                var asked = unasked
                try asked.ask(store)
                return asked
            }
        }
        do throws(StoreError) { return try asked.get() } catch {
            if error.isDamage { stack.replica.reportDamage("\(error)") }
            throw Failure(
                .unavailable, "the records of the dataset cannot be read here: \(error)", retryAfterMilliseconds: 200)
        }
    }

    private static func records(_ count: UInt64) -> String { count == 1 ? "1 record" : "\(count) records" }

    private static func broken(_ question: RecordQuestions.Question, _ count: UInt64, _ step: Plan.Step) -> String {
        func name(_ field: FieldID) -> String { step.difference.name(of: field) }
        return switch question {
        case let .hasValue(field), let .hasNone(field):
            "\(records(count)) \(count == 1 ? "has" : "have") no \(name(field)), so it cannot be required; give them one first"
        case let .isNotListed(field, _), let .isAmong(field, _):
            "\(records(count)) \(count == 1 ? "has" : "have") a \(name(field)) that is not in the code list; correct them or the list first"
        }
    }

    // MARK: Deciding

    /// Proposes what differs. The index of the entry that did it; nil if nothing differs.
    private func propose(_ plan: Plan, _ stack: any AdministeredStack) async throws(Failure) -> Int64? {
        let differing = plan.steps.indices.filter { plan.steps[$0].result.effect != .unchanged }
        guard !differing.isEmpty else { return nil }
        let changes = differing.map { plan.steps[$0].change }
        return try await propose(.catalogueChanges(changes, actor: plan.actor), stack, positions: differing).index
    }

    private func answer(_ plan: Plan, _ index: Int64?, _ stack: any AdministeredStack, isDryRun: Bool) -> ChangeAnswer {
        var objects: [ChangedObject] = []
        var lines: [ChangeLine] = []
        // The change is applied, so a failure of this check must not fail the request.
        let applied = isDryRun ? nil : try? view(stack) { view throws(StoreError) in view.catalogue }
        for step in plan.steps {
            var warnings = step.result.notes.map(\.text)
            if step.change.kind == .agreement, [.apply, .approve].contains(step.change.verb), let applied,
                let agreement = applied.agreement(code: step.result.code)
            {
                warnings += SelfOpening.warnings(about: agreement, in: applied)
            }
            let (kind, code) = (step.result.kind.name, step.result.code)
            warnings += step.warnings
            objects.append(
                ChangedObject(
                    kind: kind, code: code, effect: step.result.effect.rawValue,
                    warnings: warnings.isEmpty ? nil : warnings))
            if !step.risks.isEmpty { objects[objects.count - 1].risks = step.risks }
            lines += step.difference.lines.map {
                ChangeLine(
                    kind: kind, code: code, change: $0.change, effect: $0.effect.rawValue, detail: $0.detail,
                    isRemark: $0.isRemark)
            }
        }
        return ChangeAnswer(objects: objects, lines: lines, index: index, level: Int64(plan.origin.level.rawValue))
    }
}

extension CatalogueDifference {
    /// The rules that the records were not held against when they were written.
    fileprivate var newRules: [RecordQuestions.Question] {
        required.map { .hasNone($0) } + codeLists.map { .isNotListed($0.field, list: $0.list) }
    }
}
