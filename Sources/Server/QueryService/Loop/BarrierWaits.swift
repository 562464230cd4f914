/// The requests of one event loop that wait for read barriers, by the numbers of these barriers.
struct BarrierWaits {
    /// A barrier that travels while another is on its way serves those who came meanwhile sooner; more would not.
    private static let barriersMax: Int = 2

    private var waits: [(number: UInt64, items: [WorkItem])] = []
    private var lastNumber: UInt64 = 0

    var isFull: Bool { waits.count >= Self.barriersMax }

    /// Returns the number of the barrier that these requests wait for.
    mutating func add(_ items: [WorkItem]) -> UInt64 {
        lastNumber += 1
        waits.append((lastNumber, items))
        return lastNumber
    }

    /// The requests of this barrier; none if they were taken before.
    mutating func take(_ number: UInt64) -> [WorkItem] {
        waits.firstIndex { $0.number == number }.map { waits.remove(at: $0).items } ?? []
    }

    mutating func takeAll() -> [WorkItem] { exchange(&waits, with: []).flatMap(\.items) }
}
