import Access
import Core
import Gate
import Reads
import Records
import Store
import Wire

/// Answers GET and MULTIGET.
enum GetHandler {
    /// Answers one GET of a batch.
    ///
    /// - Parameter connection: the exchange's. Read from there, it would be retained for each GET.
    static func get(
        _ get: GetBatch.Get, _ key: RawSpan, at location: RecordLocation, _ exchange: borrowing Exchange,
        _ connection: ClientConnection,
        _ view: borrowing ReadView
    ) {
        guard !connection.isCancelled(exchange.stream) else { return exchange.fail(.cancelled) }
        guard let plan = exchange.plan(get.dataset, for: .get, view), exchange.admits(get.fields, by: plan) else {
            return
        }
        let info: ReplyInfo = exchange.info(view, plan.schema.version)
        do throws(StoreError) {
            let outcome: Outbox.PlainOutcome = try connection.outbox.appendPlainRecord(
                stream: exchange.stream, info: info, key, at: location, fields: get.fields, through: plan, view)
            switch outcome {
            case .appended: connection.answered(exchange.stream)
            case .tooLarge: connection.fail(exchange.stream, WireError(.tooLarge))
            case .needsLog: getLogged(key, at: location, fields: get.fields, info, plan, exchange, connection, view)
            }
        } catch { exchange.refuse(.store(error)) }
    }

    @inline(never)
    private static func getLogged(
        _ key: RawSpan, at location: RecordLocation, fields: FieldMask?, _ info: ReplyInfo, _ plan: AccessPlan,
        _ exchange: borrowing Exchange, _ connection: ClientConnection, _ view: borrowing ReadView
    ) {
        guard !exchange.releaseSpeculation(under: plan) else { return }
        let hasContext: Bool = connection.identity.hasContext(on: exchange.stream)
        do throws(ReadRefusal) {
            try exchange.gate.get(
                key, at: location, fields: fields, hasContext: hasContext, info: info, through: plan, view)
            connection.answered(exchange.stream)
        } catch { exchange.refuse(error) }
    }

    static func multiGet(_ message: MultiGetBody, _ exchange: borrowing Exchange, _ view: borrowing ReadView)
        throws(ReadRefusal)
    {
        guard let plan = exchange.plan(message.head.dataset, for: .get, view),
            exchange.admits(message.head.fields, by: plan)
        else { return }
        try exchange.gate.multiGet(message, info: exchange.info(view, plan.schema.version), through: plan, view)
        exchange.finish()
    }
}
