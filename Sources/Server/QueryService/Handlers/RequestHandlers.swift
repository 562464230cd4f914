import Core
import Gate
import Store
import Wire

/// Passes each request of an event loop to its handler. GETs and lookups go from `RequestServer` to `GetHandler`.
struct RequestHandlers {
    private let bind: BindHandler = BindHandler()
    private let writes: WriteHandler
    private let steward: StewardHandler
    private let watches: WatchRegistry

    init(writes: WriteHandler, steward: StewardHandler, watches: WatchRegistry) {
        (self.writes, self.steward, self.watches) = (writes, steward, watches)
    }

    /// Answers the request, or takes one step of it.
    func handle(_ unidentified: Exchange, _ view: borrowing ReadView) {
        var exchange: Exchange = unidentified
        var isDone: Bool = true
        exchange.connection.tracer.enter(.work, on: exchange.stream)
        defer { if isDone { endStep(of: exchange) } }
        guard !exchange.connection.isCancelled(exchange.stream) else { return exchange.fail(.cancelled) }
        guard exchange.identify(exchange.request.caller, view) else { return }
        do throws(ReadRefusal) {
            switch exchange.request.body {
            case .gets: break
            case let .bind(message): bind.bind(message, exchange, view)
            case let .describe(message, sample):
                try DescribeHandler(exchange: exchange).describe(message, sample, view)
            case let .multiGet(message): try GetHandler.multiGet(message, exchange, view)
            case let .match(message): try GetHandler.match(message, exchange, view)
            case let .count(message): try CountHandler(exchange: exchange).begin(message, view)
            case let .countStep(state): try CountHandler(exchange: exchange).step(state, view)
            case .scan: try ScanHandler(exchange, isBrief: false)?.begin(view)
            case .briefScan: try ScanHandler(exchange, isBrief: true)?.begin(view)
            case .scanStep: try ScanHandler(exchange, isBrief: false)?.step(view)
            case let .watch(watch, isBrief):
                try WatchHandler(exchange: exchange, registry: watches, watch: watch, isBrief: isBrief).step(view)
            case .openSession: writes.openSession(exchange, view)
            case let .write(write): writes.checkAgain(write, exchange, view)
            case let .load(message):
                try LoadHandler(exchange: exchange, proposer: writes.proposer).handle(message, view)
            case let .steward(call):
                if call.method.changes { exchange.connection.tracer.enter(.sync, on: exchange.stream) }
                isDone = !steward.start(call, exchange, view)
            }
        } catch { exchange.refuse(error) }
    }

    private func endStep(of exchange: borrowing Exchange) {
        exchange.connection.tracer.update(exchange.stream) {
            if $0.stopwatch.phase == .work { $0.stopwatch.enter(.queue, at: .now()) }
        }
        exchange.connection.done(exchange.request)
    }
}
