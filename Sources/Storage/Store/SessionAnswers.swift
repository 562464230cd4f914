import Catalogue
import Core
import LMDB

extension ReadView {
    /// The stored answer to a write that the principal's session has made: what a retry of it would be answered. Nil if the write was not
    /// applied, or so long ago that its answer is forgotten, or the session is another's or has ended.
    package func answer(to sequence: UInt64, of session: SessionID, by principal: PrincipalID) throws(StoreError) -> CommandOutcome? {
        guard try remembers(sequence, of: session, by: principal), let stored = try copied(Session.key(session, sequence))
        else { return nil }
        return try Session.answer(stored, to: sequence)
    }

    /// Whether the write would have a stored answer if it had been applied.
    package func remembers(_ sequence: UInt64, of session: SessionID, by principal: PrincipalID) throws(StoreError) -> Bool {
        guard session != .none, let bytes = try copied(Session.key(session)) else { return false }
        let found = try Session(decoding: bytes)
        return found.principal == principal.rawValue && sequence > found.foot
            && state.time.milliseconds - found.lastUsed.milliseconds <= Limits.sessionIdleMilliseconds
    }

    private func copied(_ key: [UInt8]) throws(StoreError) -> [UInt8]? {
        try databases.sessions.value(of: key, reader.transaction)
    }
}
