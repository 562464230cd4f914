import Core
import Gate
import NIOCore
import Replica

/// The requests of one event loop that wait for the cluster to confirm an index, or for the state to show it.
///
/// `@unchecked Sendable` because it is used on its event loop only; other threads come back through
/// `eventLoop.execute`.
final class BarrierWaits: @unchecked Sendable {
    /// Called on the event loop with requests and their ground; with nil if they cannot be served here.
    typealias Resumption = @Sendable ([WorkItem], Request.Ground?) -> Void

    /// A question that travels while another is on its way serves those who came meanwhile sooner; more would not.
    private static let questionsMax: Int = 2

    private let loop: LoopContext
    /// The loop's index among the client loops, which selects its lanes to the voters.
    private let lane: Int
    private var waits: [(number: UInt64, items: [WorkItem], isQuestion: Bool)] = []
    private var lastNumber: UInt64 = 0
    private var questions: Int = 0
    /// The requests of this turn that cannot skip entries, and the highest of their indexes.
    private var behind: [WorkItem] = []
    private var neededIndex: LogIndex = LogIndex(0)

    init(_ loop: LoopContext, lane: Int) {
        self.loop = loop
        self.lane = lane
    }

    var isFull: Bool { questions >= Self.questionsMax }
    var isEmpty: Bool { waits.isEmpty }
    var hasBehind: Bool { !behind.isEmpty }

    /// Asks the cluster once for all these requests.
    func ask(for items: [WorkItem], _ resume: @escaping Resumption) {
        let number = add(items, isQuestion: true)
        loop.replica.readIndex(by: lane) { [self] answer in
            loop.eventLoop.execute { [self] in
                let items = take(number)
                switch answer {
                case let .applied(index): resume(judged(items, through: index), .barrier)
                case let .confirmed(index): resume(judged(items, through: index), .confirmed(index))
                case .noQuorum: resume(items, nil)
                }
            }
        }
    }

    /// Drops an answer that was read too early. Only a request that has waited alone has one.
    private func judged(_ items: [WorkItem], through index: LogIndex) -> [WorkItem] {
        if let request = items.first?.request, request.speculation?.confirm(through: index, of: loop.replica) == false {
            request.speculation = nil
            loop.turnMetrics.dropped += 1
        }
        return items
    }

    /// Keeps a request for `waitForState`.
    func hold(_ item: WorkItem, until index: LogIndex) {
        behind.append(item)
        neededIndex = max(neededIndex, index)
    }

    /// Waits once for all requests that were held, and tells the replica how long that took small ones.
    func waitForState(_ resume: @escaping Resumption) {
        let now = MonotonicTime.now()
        for item in behind { item.enter(.barrier, at: now) }
        let began: MonotonicTime? = behind.contains { !$0.request.isLong } ? now : nil
        let number = add(exchange(&behind, with: []), isQuestion: false)
        loop.replica.whenApplied(exchange(&neededIndex, with: LogIndex(0))) { [self] barrier in
            if let began {
                loop.replica.noteWait(nanoseconds: MonotonicTime.now().nanoseconds(since: began), isWrite: false)
            }
            loop.eventLoop.execute { [self] in resume(take(number), barrier == .passed ? .barrier : nil) }
        }
    }

    func takeAll() -> [WorkItem] {
        questions = 0
        return exchange(&waits, with: []).flatMap(\.items)
    }

    private func add(_ items: [WorkItem], isQuestion: Bool) -> UInt64 {
        lastNumber += 1
        waits.append((lastNumber, items, isQuestion))
        if isQuestion { questions += 1 }
        return lastNumber
    }

    /// The requests of this wait; none if they were taken before.
    private func take(_ number: UInt64) -> [WorkItem] {
        guard let index = waits.firstIndex(where: { $0.number == number }) else { return [] }
        if waits[index].isQuestion { questions -= 1 }
        return waits.remove(at: index).items
    }
}
