import Core
import NIOCore
import Wire

/// Requests of callers beside the certificate's principal: each is told to the node with BIND once, and its requests
/// wait for the handle.
extension ConnectionHandler {
    func start(_ outgoing: Outgoing, for caller: CallerToken) {
        if let bound = callers[caller.key] {
            // What BIND would answer is known.
            if outgoing.opcode == .bind {
                return outgoing.finish(.answer(Answer(opcode: .bound, body: bound.encodedBody)))
            }
            return send(outgoing, with: CallerHandles.Use(key: caller.key, handle: bound.handle))
        }
        guard callers.waitingCount < Self.waitingMax else { return outgoing.finish(.error(WireError(.throttled))) }
        guard callers.wait(outgoing, for: caller.key), let context else { return armTick() }
        let handler = NIOLoopBound(self, eventLoop: context.eventLoop)
        // Those who wait for it have deadlines of their own, and a node that is silent is left.
        send(
            Outgoing(
                id: 0, opcode: .bind, body: caller.bind.encodedBody, deadline: MonotonicTime(nanoseconds: .max),
                receiver: .once { handler.value.bound(caller.key, $0) }))
    }

    /// Handles the answer to BIND, or its failure.
    private func bound(_ key: CallerToken.Key, _ outcome: Outcome) {
        let instead: Outcome
        switch outcome {
        case let .answer(answer):
            if answer.opcode == .bound, let bound = try? Bound(decoding: answer.body) {
                callers.add(bound, key, now: WallClock.now())
                for outgoing in callers.takeWaiting(key) { start(outgoing) }
                return
            }
            instead = .lost(wasSent: false, why: "protocol error: BIND was answered with something else")
        // The connection may have all the handles that it can have at a time, its own among them. Another one begins
        // with none.
        case let .error(error) where error.code == .throttled && callers.given + 1 >= Int(welcome?.handles ?? .max):
            instead = .error(WireError(.goingAway))
        case let .error(error): instead = .error(error)
        case let .lost(_, why): instead = .lost(wasSent: false, why: why)
        case .timedOut, .cancelled: instead = .lost(wasSent: false)
        }
        for outgoing in callers.takeWaiting(key) { outgoing.finish(instead) }
    }
}
