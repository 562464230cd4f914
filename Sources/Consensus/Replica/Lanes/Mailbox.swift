import Threads

/// What one thread leaves for another: any number of threads post, one takes everything that has come.
///
/// `@unchecked Sendable` because everything in it is used under its mutex.
final class Mailbox<Item: Sendable>: @unchecked Sendable {
    private let arrived = ConditionVariable()
    private var items: [Item] = []
    private var closed = false
    private var isWaiting = false

    /// Leaves an item; false, and the item is dropped, once the mailbox is closed.
    @discardableResult
    func post(_ item: Item) -> Bool {
        arrived.lock()
        defer { arrived.unlock() }
        guard !closed else { return false }
        items.append(item)
        if isWaiting { arrived.signal() }
        return true
    }

    /// Everything that has come, in the order of its coming; waits for the first, at most so long (nil: as long as it takes). Empty
    /// when the time is over; nil once it is closed and emptied.
    func take(atMostNanoseconds limit: UInt64? = nil) -> [Item]? {
        arrived.lock()
        defer { arrived.unlock() }
        if items.isEmpty && !closed { wait(limit) }
        if items.isEmpty { return closed ? nil : [] }
        var taken: [Item] = []
        taken.reserveCapacity(16)
        swap(&taken, &items)
        return taken
    }

    /// What has come, at most so many items, without waiting. nil once it is closed and emptied.
    func takeNow(atMost count: Int) -> [Item]? {
        arrived.lock()
        defer { arrived.unlock() }
        if items.isEmpty { return closed ? nil : [] }
        var taken: [Item] = []
        swap(&taken, &items)
        if taken.count > count {
            items.append(contentsOf: taken[count...])
            taken.removeLast(taken.count - count)
        }
        return taken
    }

    var hasItems: Bool {
        arrived.lock()
        defer { arrived.unlock() }
        return !items.isEmpty
    }

    var isClosed: Bool {
        arrived.lock()
        defer { arrived.unlock() }
        return closed
    }

    /// Takes no more; what is in it can still be taken.
    func close() {
        arrived.lock()
        closed = true
        arrived.broadcast()
        arrived.unlock()
    }

    private func wait(_ limit: UInt64?) {
        isWaiting = true
        defer { isWaiting = false }
        arrived.wait(atMostNanoseconds: limit) { !items.isEmpty || closed }
    }
}
