import Access
import Catalogue
import Core
import Disclosures
import Records
import Store
import Wire

/// A write that would have given a record the unique values of another.
struct RefusedWrite {
    /// The bytes of its `Command`.
    let command: [UInt8]
    /// Of its opcode.
    let name: String
    let writer: Writer
    let rejection: Rejection
}

/// `DUPLICATE` tells that a value is taken. It leaves after an `asked` line (`AccessPlan.probed`).
extension LoopWorker {
    /// Whether, for some field, every agreement by which the write could learn of its value has reached its daily limit.
    /// Asked before the write is tried: afterwards that refusal would tell that the value is taken.
    func isAtLimit(_ writer: Writer, _ view: borrowing ReadView) -> Bool {
        fields: for codes in writer.probesBy {
            for code in codes {
                guard let limit = view.catalogue.agreement(code: code)?.recordsADay else { continue fields }
                if let charged = try? turnLines.charged(to: code, view), charged < limit { continue fields }
            }
            return true
        }
        return false
    }

    /// Answers the write. The caller hands the turn's lines to the log.
    func refuse(_ write: RefusedWrite, on stream: UInt32, of connection: ClientConnection, _ view: borrowing ReadView) {
        let error = WireError(write.rejection)
        guard let line = line(of: write, on: stream, of: connection, view) else {
            return connection.fail(stream, error)
        }
        // A retry gets the session's answer from a node that can write the line.
        guard canLog else { return connection.fail(stream, WireError(.outcomeUnknown, retryAfterMilliseconds: 200)) }
        turnLines.probe(line)
        connection.fail(stream, error, after: unsynced.ticket)
    }

    /// Nil if the refusal needs none, and needed none when the write was sent.
    private func line(
        of write: RefusedWrite, on stream: UInt32, of connection: ClientConnection, _ view: borrowing ReadView
    ) -> DisclosureLine? {
        let (catalogue, writer) = (view.catalogue, write.writer)
        let operation = write.rejection.refusedOperation(of: write.command)
        guard let field = write.rejection.field, let id = write.rejection.dataset ?? operation?.dataset,
            let dataset = catalogue.dataset(id), let principal = catalogue.principal(writer.principal)
        else { return nil }
        let plan = AccessPlan.compile(for: principal, dataset: dataset, in: catalogue, at: view.state.time)
        guard writer.probes || plan.probed.union(plan.needsProbe).contains(field) else { return nil }
        var line = DisclosureLine(.asked, principal: plan.usageKey.principal)
        (line.index, line.gateway) = (
            view.state.position.index.rawValue, writer.party == nil ? "" : connection.principalText
        )
        (line.dataset, line.operation) = (dataset.code, write.name.uppercased())
        var purposes: [String] = []
        for code in plan.agreementsProbing(FieldMask([field])) {
            line.right.append(DisclosureLine.right(ofAgreement: code))
            if let purpose = catalogue.agreement(code: code)?.purpose, !purpose.isEmpty { purposes.append(purpose) }
        }
        // The refusal names one field, and tells of all that are unique together with it.
        let unique = dataset.indexes.map(\.uniqueFields).filter { $0.contains(field) }.reduce(FieldMask([field])) {
            $0.union($1)
        }
        var values: [String] = []
        for field in dataset.schema.fields where unique.contains(field.id) {
            line.fields.append(field.name)
            if let text = operation?.value(of: field.id)?.text { values.append("\(field.name) = \(text)") }
        }
        if let operation {
            line.selection = [
                .init("key", String(decoding: operation.key, as: UTF8.self)),
                .init("taken", values.joined(separator: ", ")),
            ]
        } else {
            // Only the first attempt had the values, and its node may have stopped before it knew the outcome.
            line.selection = [.init("retry", "with other operations")]
        }
        let signed = writer.party == nil ? nil : connection.presented?.context(of: writer.handle)
        line.set(signed: signed ?? RequestContext(), said: connection.requestContexts[stream] ?? RequestContext())
        if line.purpose.isEmpty { line.purpose = purposes.joined(separator: "; ") }
        return line
    }
}
