import NIOSSL
import Synchronization

/// A program's TLS identity, which another one may replace while the program runs, and the contexts made from it.
package final class RenewableIdentity: Sendable {
    package typealias Maker = @Sendable (TLSIdentity) throws(TransportError) -> NIOSSLContext

    private struct State {
        var identity: TLSIdentity
        var contexts: [(context: RenewableContext, make: Maker)] = []
    }

    private let state: Mutex<State>

    package init(_ identity: TLSIdentity) { state = Mutex(State(identity: identity)) }

    package var current: TLSIdentity { state.withLock { $0.identity } }

    /// A context that follows the identity. Kept as long as the identity: for services, not for connections.
    ///
    /// - Parameter make: makes it from the identity, now and at each renewal.
    package func context(_ make: @escaping Maker) throws(TransportError) -> RenewableContext {
        try state.withLock { state throws(TransportError) in
            let context = RenewableContext(try make(state.identity), trusting: state.identity.authority)
            state.contexts.append((context, make))
            return context
        }
    }

    /// Has connections that begin from now on use the new identity. Where a context cannot be made, all stay as they are.
    package func renew(_ identity: TLSIdentity) throws(TransportError) {
        try state.withLock { state throws(TransportError) in
            var made: [NIOSSLContext] = []
            for entry in state.contexts { made.append(try entry.make(identity)) }
            for (entry, new) in zip(state.contexts, made) { entry.context.replace(new, trusting: identity.authority) }
            state.identity = identity
        }
    }
}
