import Core
import Synchronization

/// What this process has charged to each agreement, by day, and its shares of the limits. Shared by the event loops and
/// the `ShareKeeper`.
///
/// An agreement's *account* is a small number that stands for its code, so that charging hashes no string.
package final class DailyCharges: Sendable {
    /// The records that were charged on one day.
    struct Day {
        fileprivate let day: LocalDay
        fileprivate var records: [HeldShare] = []

        subscript(account: Int) -> HeldShare {
            get { account < records.count ? records[account] : HeldShare() }
            set {
                while records.count <= account { records.append(HeldShare()) }
                records[account] = newValue
            }
        }
    }

    /// The days that are kept, so that a clock that comes back finds the charges of its day.
    private static let daysMax: Int = 16

    /// The day that was used last is at the end.
    private let days: Mutex<[Day]> = Mutex([])
    private let accounts: Mutex<(numbers: [String: Int], codes: [String])> = Mutex(([:], []))
    let noes: NoCounts = NoCounts()
    /// `ShareClaims.life`.
    let life: UInt64 = SystemRandom.uint64()
    /// Asks the keeper for a round.
    let rounds = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1))
    /// As in `DayShares.attainable`.
    let overdue: Atomic<UInt64> = Atomic(0)
    /// Whether the keeper's claims have failed for so long that requests are to ask another node.
    let isFailing: Atomic<Bool> = Atomic(false)
    private let waiting: Mutex<[@Sendable () -> Void]> = Mutex([])

    /// Begins without charges.
    package init() {}

    /// Returns the account of an agreement.
    func account(of code: String) -> Int {
        accounts.withLock { accounts in
            if let account = accounts.numbers[code] { return account }
            accounts.numbers[code] = accounts.codes.count
            accounts.codes.append(code)
            return accounts.codes.count - 1
        }
    }

    /// Returns the codes of the day's accounts that are chosen.
    func accounts(on day: LocalDay, where isChosen: (HeldShare) -> Bool) -> [String] {
        let chosen: [Int] = update(on: day) { day in day.records.indices.filter { isChosen(day.records[$0]) } }
        return accounts.withLock { accounts in chosen.map { accounts.codes[$0] } }
    }

    /// Has the keeper make a round. `done` is called after a round, on any thread.
    func askForRound(done: @escaping @Sendable () -> Void) {
        waiting.withLock { $0.append(done) }
        rounds.continuation.yield()
    }

    func endRound(overdue: LogIndex?, isFailing: Bool) {
        if let overdue { self.overdue.store(overdue.rawValue, ordering: .relaxed) }
        self.isFailing.store(isFailing, ordering: .relaxed)
        for done in waiting.withLock({ exchange(&$0, with: []) }) { done() }
    }

    /// Calls `body` with the day's records, under the lock.
    func update<Result: Sendable>(on day: LocalDay, _ body: (inout Day) -> Result) -> Result {
        days.withLock { days in
            if days.last?.day != day {
                let records: Day = days.first { $0.day == day } ?? Day(day: day)
                days = days.filter { $0.day != day }.suffix(Self.daysMax - 1) + [records]
            }
            return body(&days[days.count - 1])
        }
    }
}
