import Synchronization

/// The write sessions of the principals for whom a gateway's client writes, by their paths. Tokens come and go every
/// few minutes, and a principal has 64 sessions at most: so all its tokens share one.
final class WriteSessions: Sendable {
    private struct Entry {
        let session = WriteSession()
        var lastUse: UInt64
    }

    private struct State {
        var entries: [[UInt8]: Entry] = [:]
        var uses: UInt64 = 0
    }

    private let state = Mutex(State())
    /// The most principals whose sessions are kept. Beyond that the least recently used are dropped, and expire at the
    /// cluster.
    static let most = 4_096

    /// The principal's session; not opened yet if it is a new one.
    func session(of principal: String) -> WriteSession {
        state.withLock { state in
            let key = Array(principal.utf8)
            state.uses += 1
            if state.entries[key] == nil, state.entries.count >= Self.most {
                // A quarter at a time, so that not every new one has to look for the oldest.
                let oldest = state.entries.sorted { $0.value.lastUse < $1.value.lastUse }.prefix(Self.most / 4)
                for (key, _) in oldest { state.entries[key] = nil }
            }
            state.entries[key, default: Entry(lastUse: 0)].lastUse = state.uses
            return state.entries[key, default: Entry(lastUse: 0)].session
        }
    }

    var count: Int { state.withLock { $0.entries.count } }
}
