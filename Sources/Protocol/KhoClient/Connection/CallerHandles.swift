import Core
import Wire

/// The handles that a connection has for callers beside its certificate's principal, and the requests that wait for
/// one. Keeps some 130 bytes for each caller, and no token. A pure value.
struct CallerHandles {
    /// A handle and its caller.
    struct Use {
        let key: CallerToken.Key
        let handle: UInt32
    }

    private var bound: [CallerToken.Key: Bound] = [:]
    /// Requests that wait for the answer to their caller's BIND.
    private var waiting: [CallerToken.Key: [Outgoing]] = [:]
    private(set) var waitingCount = 0
    /// Answers to BIND so far.
    private(set) var given = 0
    /// The number of handles at which expired ones are removed.
    private var tidyAt = 1_024

    subscript(key: CallerToken.Key) -> Bound? { bound[key] }
    var boundCount: Int { bound.count }

    /// Stores the handle that BIND returned. `now` is in milliseconds since 1970.
    mutating func add(_ answer: Bound, _ key: CallerToken.Key, now: Int64) {
        if bound.count >= tidyAt {
            bound = bound.filter { $0.value.endsAt.map { $0 > now } ?? true }
            tidyAt = max(1_024, 2 * bound.count)
        }
        bound[key] = answer
        given += 1
    }

    /// Forgets a handle that the node no longer knows.
    mutating func remove(_ use: Use) {
        if bound[use.key]?.handle == use.handle { bound[use.key] = nil }
    }

    /// Queues a request, and returns whether it is the first that waits for this caller's handle.
    mutating func wait(_ outgoing: Outgoing, for key: CallerToken.Key) -> Bool {
        let isFirst = waiting[key] == nil
        waitingCount += 1
        waiting[key, default: []].append(outgoing)
        return isFirst
    }

    /// Removes and returns the requests that wait for the caller's handle, in their order.
    mutating func takeWaiting(_ key: CallerToken.Key) -> [Outgoing] {
        let all = waiting.removeValue(forKey: key) ?? []
        waitingCount -= all.count
        return all
    }

    /// Removes the requests that must not wait any longer. Their BIND stays in flight for later requests.
    mutating func takeWaiting(where isOver: (Outgoing) -> Bool) -> [Outgoing] {
        guard waitingCount > 0 else { return [] }
        var over: [Outgoing] = []
        for key in Array(waiting.keys) {
            over += waiting[key]?.filter(isOver) ?? []
            waiting[key]?.removeAll(where: isOver)
        }
        waitingCount -= over.count
        return over
    }
}
