import Access
import Core
import Gate
import Reads
import Records
import Store
import Wire

/// Answers GET, MULTIGET, MATCH and prepared lookups.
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

    /// Answers one lookup of a batch, or returns the scan that takes its place.
    ///
    /// - Parameter number: its number in `ahead`.
    @inline(never)
    static func lookUp(
        _ get: GetBatch.Get, of batch: GetBatch, _ number: Int, in ahead: LookupsAhead, _ exchange: borrowing Exchange,
        _ connection: ClientConnection, _ view: borrowing ReadView
    ) -> ScanState? {
        guard !connection.isCancelled(exchange.stream) else {
            exchange.fail(.cancelled)
            return nil
        }
        guard let plan = exchange.plan(get.dataset, for: .scan, view), exchange.admits(get.fields, by: plan) else {
            return nil
        }
        let (lookup, loop) = (batch.lookup(get), exchange.loop)
        var rest: LookupRest?
        do throws(ReadRefusal) {
            let found: LookupsAhead.Found?
            do throws(StoreError) {
                // The rights may have changed since the request came.
                found = plan === lookup.bound.plan ? try ahead.found(number) : nil
            } catch { throw .store(error) }
            if let found { connection.tracer.lookup = (found.count, lookup.bound.prepared.index.id) }
            if !exchange.releaseSpeculation(under: plan) {
                guard let found else { return ScanState(get, of: batch, rest: nil, exchange.request) }
                rest = try exchange.gate.lookUp(
                    lookup, found, fields: get.fields, limits: lookup.limits(connection, loop),
                    info: exchange.info(view, plan.schema.version), view)
                if rest == nil { connection.answered(exchange.stream) }
            }
        } catch {
            exchange.refuse(error)
            return nil
        }
        loop.queryMetrics.lookedUp(by: lookup.bound.prepared.index.id)
        if let rest { return ScanState(get, of: batch, rest: rest, exchange.request) }
        let began: MonotonicTime = exchange.request.stopwatch.began
        loop.requestMetrics.scans.add(nanoseconds: MonotonicTime.now().nanoseconds(since: began))
        return nil
    }

    static func match(_ message: Match, _ exchange: borrowing Exchange, _ view: borrowing ReadView) throws(ReadRefusal)
    {
        let dataset = message.preamble.dataset
        let isOwner = view.catalogue.dataset(dataset).flatMap { view.catalogue.principal(exchange.principal)?.owns($0) }
        guard let plan = exchange.plan(dataset, for: isOwner == true ? .get : .match, view) else { return }
        try exchange.gate.match(message, info: exchange.info(view, plan.schema.version), through: plan, view)
        exchange.finish()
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
