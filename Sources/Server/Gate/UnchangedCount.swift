import Access
import Core
import Disclosures
import Records
import Store
import Wire

/// How many operations of a batch were unchanged. The number confirms the values that the writer has sent, so with
/// personal data it has an `asked` line, and leaves only after that line is durable.
package struct UnchangedCount {
    let count: UInt16
    let receipt: Receipt
}

/// The `asked` line of a load. It stands for its later batches too, unless they compare further fields. It has no count,
/// since it must precede the first answer.
struct LoadLine {
    let load: LogIndex
    let fields: FieldMask
    let attribution: Attribution
    let receipt: Receipt
}

extension GatedRead {
    /// Logs the outcome if it tells of personal data. Returns nil if the log takes no line now: the batch must then be
    /// written whole.
    ///
    /// - Parameter load: the writer's load in which the batch is staged.
    package func admit(
        _ outcome: BatchFilter.Outcome, in load: LogIndex?, through plan: AccessPlan, _ view: borrowing ReadView
    ) -> UnchangedCount? {
        let count = UInt16(outcome.unchanged)
        guard let personal = plan.personal else { return UnchangedCount(count: count, receipt: Receipt()) }
        let compared = outcome.fields.intersection(personal.fields)
        return logComparison(of: compared, .batch, in: load, unchanged: count, through: plan, view).map {
            UnchangedCount(count: count, receipt: $0)
        }
    }

    /// Writes the `asked` line of an owner's comparison, unless its load has one for these fields. Returns nil if the log
    /// takes no line now.
    func logComparison(
        of compared: FieldMask, _ opcode: Opcode, in load: LogIndex?, unchanged count: UInt16 = 0,
        through plan: AccessPlan, _ view: borrowing ReadView
    ) -> Receipt? {
        guard gate.openBatch(), !gate.hasBacklog, let dataset = view.catalogue.dataset(plan.dataset),
            let attribution = outbox.delegate?.attribution(of: stream, handle: handle)
        else { return nil }
        if let last = outbox.loadLine, last.load == load, last.attribution == attribution,
            compared.subtracting(last.fields).isEmpty, gate.isOnItsWay(last.receipt.ticket)
        {
            return last.receipt
        }
        var line = DisclosureLine(askedBy: plan, attribution, in: dataset.code, opcode, view)
        line.right = [DisclosureLine.ownerRight]
        line.fields = dataset.schema.fields.filter { compared.contains($0.id) }.map(\.name)
        line.selection = [
            load.map { .init(DisclosureLine.loadCriterion, "\($0.rawValue)") }
                ?? .init(DisclosureLine.unchangedCriterion, "\(count)")
        ]
        let receipt = gate.logProbe(line)
        if let load {
            outbox.loadLine = LoadLine(load: load, fields: compared, attribution: attribution, receipt: receipt)
        }
        return receipt
    }

    /// Logs a mirror's scan by the line of the owner's open load, which then stands for its batches too. Returns nil if
    /// there is no such load.
    func logMirror(in read: LoggedRead, through plan: AccessPlan, _ view: borrowing ReadView) throws(ReadRefusal)
        -> Receipt?
    {
        let load: LogIndex?
        do throws(StoreError) { load = try view.stagingLoad(of: plan.dataset, by: plan.principal) } catch {
            throw .store(error)
        }
        guard let load else { return nil }
        return logComparison(of: read.personal.fields, .scan, in: load, through: plan, view)
    }

    /// Answers the batch. The frame is held until its line is durable.
    package func send(_ written: Written, _ unchanged: UnchangedCount) {
        var written = written
        written.unchanged = unchanged.count
        written.info.disclosure = unchanged.receipt.id
        let start = outbox.frames.count
        // It is small, whatever the client accepts.
        try? outbox.frames.writeFrame(written, stream: stream)
        gate.hold(from: start, of: outbox, until: unchanged.receipt.ticket)
    }
}

extension DisclosureLine {
    /// Begins the `asked` line of a write.
    init(
        askedBy plan: AccessPlan, _ attribution: Attribution, in dataset: String, _ opcode: Opcode,
        _ view: borrowing ReadView
    ) {
        self.init(.asked, principal: plan.usageKey.principal)
        self.dataset = dataset
        index = view.state.position.index.rawValue
        operation = "\(opcode)".uppercased()
        gateway = attribution.gateway
        purpose = attribution.context.purpose
        caseNumber = attribution.context.caseNumber
        endUser = attribution.context.endUser
        signed = attribution.signed
    }
}
