import Access
import Core
import Disclosures
import Records
import Replica
import Store

/// An answer that was read and logged before its barrier had returned, so that the barrier and the sync overlap.
///
/// Its frame is in no connection's outbox. It gets there only by `GatedRead.release`, after `confirm` has succeeded.
/// An answer that ends in any other way is *dropped*: `deinit` writes the line that withdraws its lines.
package final class SpeculativeAnswer {
    fileprivate enum State { case waiting, confirmed, released }

    fileprivate var state: State = .waiting
    fileprivate var frame: [UInt8] = []
    fileprivate var receipt: Receipt = Receipt()
    fileprivate let plan: AccessPlan
    fileprivate let request: GatedRead.RequestID
    /// The key of a GET; nil for a lookup.
    private let key: [UInt8]?
    /// The snapshot that the frame was read from.
    private let snapshot: AppliedState
    private let log: DisclosureLog

    fileprivate init(_ read: GatedRead, key: [UInt8]?, plan: AccessPlan, snapshot: AppliedState) {
        request = read.request
        log = read.gate.log
        self.key = key
        self.plan = plan
        self.snapshot = snapshot
    }

    deinit {
        guard state != .released, receipt.id != 0 else { return }
        var line = DisclosureLine(.dropped, principal: plan.usageKey.principal)
        line.id = receipt.id
        log.append([line]) { _ in }
    }

    /// Judges the frame by the index that the barrier has returned, and by the snapshot and plan that made it.
    package func confirm(through index: LogIndex, of replica: Replica) -> Bool {
        guard isUntouched(in: replica.scope(through: index, snapshot: snapshot.position.index)) else { return false }
        state = .confirmed
        return true
    }

    fileprivate func isUntouched(in scope: ReadScope) -> Bool {
        guard !scope.isWhole else { return true }
        guard scope.keeps(plan, of: snapshot) else { return false }
        guard let key else { return scope.permits(plan.dataset) }
        return scope.permits(key.span.bytes, by: plan)
    }
}

extension GatedRead {
    /// Has `read` answer into an outbox of its own, and hands its lines to the log. Returns nil, without calling it,
    /// unless the answer would wait for a sync and will very likely be released. Also returns nil if `read` throws.
    ///
    /// - Parameter key: that of a GET; nil for a lookup.
    package func speculate(
        on key: [UInt8]?, asking fields: FieldMask?, through plan: AccessPlan, of replica: Replica,
        _ view: borrowing ReadView, read: (GatedRead) throws(ReadRefusal) -> Void
    ) -> SpeculativeAnswer? {
        guard let personal = plan.personal, personal.isShown(by: fields),
            gate.isIdle, gate.batch.limits.isFarFromLimits(gate.batch.logged(plan, personal: personal), view)
        else { return nil }
        let answer = SpeculativeAnswer(self, key: key, plan: plan, snapshot: view.state)
        guard answer.isUntouched(in: replica.scopeOfReceived(snapshot: view.state.position.index)) else { return nil }

        let apart = Outbox()
        apart.frameBytesMax = outbox.frameBytesMax
        apart.delegate = outbox.delegate
        var attempt = GatedRead(gate: gate, outbox: apart, stream: stream)
        attempt.handle = handle
        let isAnswered = (try? read(attempt)) != nil
        answer.receipt = gate.commitSpeculation(in: apart)
        swap(&answer.frame, &apart.frames.bytes)
        return isAnswered ? answer : nil
    }

    /// Answers with a confirmed frame of this request, which leaves when its lines are durable. Returns false if the
    /// request must be answered anew.
    package func release(_ answer: SpeculativeAnswer, under plan: AccessPlan) -> Bool {
        guard answer.state == .confirmed, answer.request == request, answer.plan === plan else { return false }
        answer.state = .released
        let start = outbox.frames.count
        outbox.frames.write(raw: answer.frame)
        gate.hold(from: start, of: outbox, until: answer.receipt.ticket)
        return true
    }
}
