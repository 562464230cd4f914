import Synchronization

/// A program's TLS identity, which another one may replace while the program runs, and the contexts made from it.
package final class RenewableIdentity: Sendable {
    private struct State {
        var identity: TLSIdentity
        var renewals: [any Renewal] = []
    }

    private let state: Mutex<State>

    package init(_ identity: TLSIdentity) { state = Mutex(State(identity: identity)) }

    package var current: TLSIdentity { state.withLock { $0.identity } }

    /// A context that follows the identity. Kept as long as the identity: for services, not for connections.
    ///
    /// - Parameter make: makes it from the identity, now and at each renewal.
    package func context<Context>(
        _ make: @escaping @Sendable (TLSIdentity) throws(TransportError) -> Context
    ) throws(TransportError) -> Renewable<Context> {
        try state.withLock { state throws(TransportError) in
            let context = Renewable(try make(state.identity), trusting: state.identity.authority)
            state.renewals.append(ContextRenewal(context: context, make: make))
            return context
        }
    }

    /// Makes new connections use this identity. If any context cannot be made, all stay as they are.
    package func renew(_ identity: TLSIdentity) throws(TransportError) {
        try state.withLock { state throws(TransportError) in
            var replacements: [() -> Void] = []
            for renewal in state.renewals { replacements.append(try renewal.prepare(identity)) }
            for replace in replacements { replace() }
            state.identity = identity
        }
    }
}

private protocol Renewal: Sendable {
    /// Makes a context from a new identity, and gives what puts it into use.
    func prepare(_ identity: TLSIdentity) throws(TransportError) -> () -> Void
}

private struct ContextRenewal<Context: Sendable>: Renewal {
    let context: Renewable<Context>
    let make: @Sendable (TLSIdentity) throws(TransportError) -> Context

    func prepare(_ identity: TLSIdentity) throws(TransportError) -> () -> Void {
        let new = try make(identity)
        return { context.replace(new, trusting: identity.authority) }
    }
}
