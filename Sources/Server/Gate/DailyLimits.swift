import Access
import Core
import Disclosures
import Store

/// Enforces `recordsADay` on one event loop, from this process's charges and the marks of all others.
final class DailyLimits {
    /// What a turn reads once from the log.
    struct Turn: Equatable {
        let day: LocalDay
        /// `DisclosureLog.numbers`.
        let logs: [UInt64]
        /// The rows of `DisclosureLog.chargedAtOpening`. They only grow while `logs` stay the same.
        let openingRows: Int
    }

    /// All that the charges of other processes depend on.
    struct Version: Equatable {
        let turn: Turn
        let index: LogIndex
    }

    let charges: DailyCharges
    private let log: DisclosureLog
    @exclusivity(unchecked) private var currentTurn: Turn?
    /// What other processes have charged to agreements.
    private var elsewhere: (version: Version?, records: [String: UInt64]) = (nil, [:])

    init(log: DisclosureLog, charges: DailyCharges) { (self.log, self.charges) = (log, charges) }

    private var today: LocalDay { LocalDay(at: log.now) }

    private var turn: Turn {
        let turn: Turn = currentTurn ?? Turn(day: today, logs: log.numbers, openingRows: log.chargedAtOpening.count)
        currentTurn = turn
        return turn
    }

    /// Ends a turn, and charges the agreements that were not charged record by record.
    func endTurn(charging uncharged: [(line: Int, account: Int)], of lines: LineBatch) {
        currentTurn = nil
        guard !uncharged.isEmpty else { return }
        charges.update(on: today) { records in
            for (line, account) in uncharged { records[account] &+= lines.charge(of: line) }
        }
    }

    /// Returns `LoggedRead.allowances`. They are computed again only for another `Version`.
    func allowances(of plan: LoggedPlan, _ view: borrowing ReadView) throws(StoreError) -> [UInt64?] {
        guard plan.personal.isLimited else { return [] }
        let version: Version = Version(turn: turn, index: view.state.position.index)
        if let known = plan.allowances, known.version == version { return known.records }
        if elsewhere.version != version { elsewhere = (version, [:]) }
        var allowances: [UInt64?] = []
        for right in plan.personal.rights {
            guard let code = right.account, let limit = right.recordsADay.map(UInt64.init) else {
                allowances.append(nil)
                continue
            }
            if elsewhere.records[code] == nil { elsewhere.records[code] = try marked(to: code, on: turn.day, view) }
            allowances.append(limit - min(limit, elsewhere.records[code] ?? 0))
        }
        plan.allowances = (version, allowances)
        return allowances
    }

    /// Whether more than a tenth of each of the plan's limits is left, also after the largest lookup. A dropped frame
    /// stays charged, and must not cost a consumer its last records. Call it between turns.
    func isFarFromLimits(_ plan: LoggedPlan, _ view: borrowing ReadView) -> Bool {
        defer { currentTurn = nil }
        guard let allowances = try? allowances(of: plan, view) else { return false }
        return allowances.indices.allSatisfy { grant in
            guard let allowance = allowances[grant], let account = plan.accounts[grant] else { return true }
            let reserve = UInt64(plan.personal.rights[grant].recordsADay ?? 0) / 10 + UInt64(Limits.lookupEntries)
            return charges.update(on: turn.day) { $0[account] } + reserve < allowance
        }
    }

    /// What other nodes' marks, and this node before its start, have charged to the agreement.
    private func marked(to code: String, on day: LocalDay, _ view: borrowing ReadView) throws(StoreError) -> UInt64 {
        let own: [UInt64] = log.numbers
        var sum: UInt64 = 0
        for row in log.chargedAtOpening where row.day == day && row.agreement == code { sum &+= row.records }
        for row in try view.charges(toAgreement: code, on: day) where !own.contains(row.log) { sum &+= row.records }
        return sum
    }

    /// What all nodes, this one included, have charged to the agreement today. It needs no turn.
    func charged(to code: String, _ view: borrowing ReadView) throws(StoreError) -> UInt64 {
        let (day, account): (LocalDay, Int) = (today, charges.account(of: code))
        return try charges.update(on: day) { $0[account] } &+ marked(to: code, on: day, view)
    }

    /// Takes the agreements out of `rights` whose limit is reached, and charges the other limited ones. Returns false,
    /// and charges nothing, if the others are not enough.
    func charge(
        _ count: UInt64, to rights: inout [Int], of read: LoggedRead,
        isEnough: (_ others: [Int], _ spent: [Int]) -> Bool
    ) -> Bool {
        guard !read.allowances.isEmpty else { return true }
        return charges.update(on: turn.day) { records in
            let spent: [Int] = rights.filter { read.limit(of: $0).map { records[$0.account] >= $0.allowance } ?? false }
            if !spent.isEmpty {
                rights.removeAll(where: spent.contains)
                guard isEnough(rights, spent) else { return false }
            }
            for grant in rights { if let limit = read.limit(of: grant) { records[limit.account] += count } }
            return true
        }
    }
}
