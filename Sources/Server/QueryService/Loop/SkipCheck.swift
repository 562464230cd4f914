import Access
import Core
import Gate
import Reads
import Replica
import Store

/// Decides whether a request may skip the entries that its snapshot lacks, in either read mode. It may if none of them
/// can change its answer.
struct SkipCheck {
    private let scope: ReadScope
    private let loop: LoopContext

    init(_ scope: ReadScope, _ loop: LoopContext) { (self.scope, self.loop) = (scope, loop) }

    func permits(_ item: WorkItem, _ view: borrowing ReadView) -> Bool {
        if scope.isWhole { return true }
        let request = item.request
        switch request.body {
        // Each GET or lookup is checked when it is answered.
        case .gets: return true
        case let .multiGet(message):
            guard let plan = plan(request.caller, item.connection, message.head.dataset, view) else { return false }
            let bytes = message.bytes
            var keys = message.keys
            while let key = keys.next() {
                guard scope.permits(bytes.span.bytes.extracting(key), by: plan) else { return false }
            }
            return message.count > 0
        case let .count(message): return permits(message.preamble.dataset, item, view)
        case let .countStep(state): return permits(state.message.preamble.dataset, item, view)
        case let .scan(scan), let .briefScan(scan): return permits(scan.message.preamble.dataset, item, view)
        case let .watch(watch, _): return permits(watch.message.preamble.dataset, item, view)
        case .scanStep:
            // One that has ended meanwhile asks for nothing any more.
            guard let scan = item.connection.scans[request.stream] else { return true }
            return permits(scan.message.preamble.dataset, item, view)
        // It depends on the count of noes too, which no entry announces as a change.
        case .match: return false
        // These are rare, so they can wait.
        case .bind, .describe, .write, .load, .openSession, .steward: return false
        }
    }

    func permits(
        _ get: GetBatch.Get, _ key: RawSpan, from connection: ClientConnection, _ view: borrowing ReadView
    ) -> Bool {
        guard let plan = plan(get.caller, connection, get.dataset, view) else { return false }
        return get.isLookup ? scope.permits(get.dataset) : scope.permits(key, by: plan)
    }

    private func permits(_ dataset: DatasetID, _ item: WorkItem, _ view: borrowing ReadView) -> Bool {
        scope.permits(dataset) && plan(item.request.caller, item.connection, dataset, view) != nil
    }

    /// The caller's rights, if neither the time of the newest entry nor a step of an index changes them. Nil for a
    /// caller without any, who so waits alike for every dataset, known or not.
    private func plan(
        _ caller: Caller, _ connection: ClientConnection, _ dataset: DatasetID, _ view: borrowing ReadView
    ) -> AccessPlan? {
        guard let plan = loop.plan(of: caller, on: connection, for: dataset, view) else { return nil }
        return !plan.actions.isEmpty && scope.keeps(plan, of: view.state) ? plan : nil
    }
}
