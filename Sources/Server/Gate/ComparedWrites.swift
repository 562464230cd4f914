import Access
import Core
import Disclosures
import Records
import Store
import Wire

/// Writes with a `shownDigest`. Their answer confirms a guess of values, as a count with a filter does. So a batch that
/// compares personal fields has an `asked` line with its keys, and counts once against a daily limit.
extension GatedRead {
    /// Logs the batch before it is proposed. Its answer needs the result, also if it is a refusal.
    package func admit(
        comparing write: WriteBody, by writer: PrincipalID, _ plans: inout PlanCache, _ view: borrowing ReadView
    ) throws(ReadRefusal) -> UnchangedCount {
        let unlogged = UnchangedCount(count: 0, receipt: Receipt())
        let operations = write.operations.filter { $0.shownDigest != nil }
        let plan = plans.plan(
            principal: writer, dataset: write.operations[0].dataset, in: view.catalogue, at: view.state.time)
        guard let plan, let personal = plan.personal else { return unlogged }
        var fields = FieldMask()
        for operation in operations {
            fields = fields.union(plan.fields(of: plan.kind(of: operation, in: write.bytes)))
        }
        guard personal.isShown(by: fields) else { return unlogged }
        guard gate.openBatch(), let attribution = outbox.delegate?.attribution(of: stream, handle: handle) else {
            throw .error(.noDisclosureLog)
        }
        guard attribution.hasCase || !plan.requiresCase(plan.lookup, asked: fields) else { throw .error(.caseRequired) }
        guard !gate.hasBacklog else { throw .error(WireError(.throttled, retryAfterMilliseconds: 50)) }
        guard try gate.recordsLeft(by: plan, view) != 0 else { throw .error(gate.limitReached(pausedUntil: nil)) }
        let lacksShare: Bool
        do throws(StoreError) { lacksShare = try gate.batch.limits.asksForShare(of: plan, view) } catch {
            throw .store(error)
        }
        guard !lacksShare else { throw gate.noShare }

        var line = DisclosureLine(askedBy: plan, attribution, in: plan.usageKey.dataset, write.opcode, view)
        let rights = plan.rightIndices(for: plan.lookup).map { personal.rights[$0] }
        line.right = rights.map { $0.account.map(DisclosureLine.right(ofAgreement:)) ?? DisclosureLine.ownerRight }
        line.assume(purposes: rights.map(\.purpose))
        line.fields = plan.schema.fields.filter { fields.intersection(personal.fields).contains($0.id) }.map(\.name)
        for operation in operations {
            let key = write.bytes.extracting(operation.key).withUnsafeBytes { Array($0) }
            do throws(StoreError) { try line.name(key, through: plan, view) } catch { throw .store(error) }
        }
        return UnchangedCount(count: 0, receipt: gate.logProbe(line))
    }

    /// Makes the stream's error wait for the batch's line.
    package func holdErrors(for batch: UnchangedCount) { holdErrors(for: batch.receipt) }
}

extension DisclosureLine {
    /// Adds a key, and its record's person if the dataset names one.
    fileprivate mutating func name(_ key: [UInt8], through plan: AccessPlan, _ view: borrowing ReadView)
        throws(StoreError)
    {
        let text = String(decoding: key, as: UTF8.self)
        keys.append(text)
        guard let person = plan.personal?.person else { return }
        var number = person == .key ? text : nil
        _ = try view.get(key, through: plan, for: plan.lookup) { record in
            record.withPersonForLog { number = $0.map { String(decoding: $0, as: UTF8.self) } }
        }
        if let number { persons.append(number) } else { persons.appendNull() }
    }
}

extension DisclosureGate {
    /// How many personal records the principal can still look up today, whichever they are; nil without a limit.
    package func recordsLeft(by plan: AccessPlan, _ view: borrowing ReadView) throws(ReadRefusal) -> UInt32? {
        guard let personal = plan.personal, personal.isLimited else { return nil }
        var left: [String: UInt32] = [:]
        for grant in plan.grants {
            guard let code = grant.account, grant.recordsADay != nil else { continue }
            do throws(StoreError) {
                left[code] = UInt32(clamping: try batch.limits.left(of: code, view))
            } catch { throw .store(error) }
        }
        // The first agreement to run out for which no other stands in.
        return left.values.sorted().first { count in
            !plan.answers(plan.lookup, about: personal.fields, andKeys: personal.hasKeys) { grant in
                grant.account.flatMap { left[$0] }.map { $0 > count } ?? true
            }
        }
    }
}
