import Access
import Core
import Disclosures
import Store

/// Enforces `recordsADay` on one event loop, from this process's charges and the shares and marks of all others.
final class DailyLimits {
    /// What a turn reads once from the log.
    struct Turn: Equatable {
        let day: LocalDay
        /// `DisclosureLog.numbers`.
        let logs: [UInt64]
        /// The rows of `DisclosureLog.chargedAtOpening`. They only grow while `logs` stay the same.
        let openingRows: Int

        init(_ log: DisclosureLog) {
            day = LocalDay(at: log.now)
            logs = log.numbers
            openingRows = log.chargedAtOpening.count
        }
    }

    /// All that the charges of other processes depend on.
    struct Version: Equatable {
        let turn: Turn
        let policyIndex: LogIndex
        let level: Level
        let usage: RecordsDigest
        let overdue: UInt64
    }

    /// How many records this process may charge to an account today.
    struct Allowance {
        /// What other processes leave of the limit now, and once they have given back what they have not used.
        let free: UInt64, attainable: UInt64
        /// Whether the process needs a share. Otherwise it knows of the others only by their marks.
        let isShared: Bool

        /// How many it may have charged without waiting for the keeper.
        func end(of share: HeldShare) -> UInt64 { isShared ? min(free, share.cap) : free }

        /// Whether the share is used up, and the limit is not. Then the keeper will claim more.
        func asks(for share: inout HeldShare) -> Bool {
            guard share.charged >= end(of: share), share.charged < attainable else { return false }
            share.isNeeded = true
            share.due = 0
            return true
        }
    }

    let charges: DailyCharges
    /// Whether the last charge that was refused has met the end of a share, and not that of a limit.
    private(set) var lacksShare: Bool = false
    private let log: DisclosureLog
    @exclusivity(unchecked) private var currentTurn: Turn?
    /// `ReadView.usageDigest` of the last snapshot.
    @exclusivity(unchecked) private var usage: (index: LogIndex?, digest: RecordsDigest) = (nil, RecordsDigest())
    /// The last `Version` that a read has asked for, and how many came before it.
    @exclusivity(unchecked) private var latest: (version: Version?, number: UInt64) = (nil, 0)
    /// The snapshot and the `overdue` for which this turn has computed `latest`.
    @exclusivity(unchecked) private var checked: (index: LogIndex, overdue: UInt64)?
    /// By account.
    private var known: (version: Version?, allowances: [String: Allowance]) = (nil, [:])
    private var opening: (turn: Turn?, records: [String: UInt64]) = (nil, [:])

    init(log: DisclosureLog, charges: DailyCharges) { (self.log, self.charges) = (log, charges) }

    private var turn: Turn {
        let turn: Turn = currentTurn ?? Turn(log)
        currentTurn = turn
        return turn
    }

    private func forgetTurn() { (currentTurn, checked) = (nil, nil) }

    /// Ends a turn, and charges the agreements that were not charged record by record.
    func endTurn(charging uncharged: [(line: Int, account: Int)], of lines: LineBatch) {
        forgetTurn()
        guard !uncharged.isEmpty else { return }
        charges.update(on: LocalDay(at: log.now)) { day in
            for (line, account) in uncharged { day[account].charged &+= lines.charge(of: line) }
        }
    }

    /// Returns `LoggedRead.allowances`. They are computed again only for another `Version`.
    func allowances(of plan: LoggedPlan, _ view: borrowing ReadView) throws(StoreError) -> [Allowance?] {
        guard plan.personal.isLimited else { return [] }
        if checked?.index != view.state.position.index || checked?.overdue != charges.overdue.load(ordering: .relaxed) {
            let version: Version = try version(turn, view)
            if version != latest.version { latest = (version, latest.number + 1) }
            checked = (view.state.position.index, version.overdue)
        }
        if plan.allowances.version == latest.number { return plan.allowances.records }
        guard let version = latest.version else { unreachable("a turn was checked without a version") }
        let allowances: [Allowance?] = try plan.personal.rights.map { right throws(StoreError) in
            guard let code = right.account, right.recordsADay != nil else { return nil }
            return try allowance(of: code, version, view)
        }
        plan.allowances = (latest.number, allowances)
        return allowances
    }

    private func version(_ turn: Turn, _ view: borrowing ReadView) throws(StoreError) -> Version {
        if usage.index != view.state.position.index { usage = (view.state.position.index, try view.usageDigest()) }
        return Version(
            turn: turn, policyIndex: view.state.policyIndex, level: view.level, usage: usage.digest,
            overdue: charges.overdue.load(ordering: .relaxed))
    }

    private func allowance(of code: String, _ version: Version, _ view: borrowing ReadView) throws(StoreError)
        -> Allowance
    {
        let turn: Turn = version.turn
        if known.version != version { known = (version, [:]) }
        if let allowance = known.allowances[code] { return allowance }
        if opening.turn != turn { opening = (turn, log.opening(on: turn.day)) }
        let (shares, before) = (try view.shares(of: code, on: turn.day), opening.records[code] ?? 0)
        let isShared: Bool = view.level.sharesLimits
        // A share belongs to one log, so that of a log which this process has left counts as another node's.
        let own: [UInt64] = isShared ? turn.logs.suffix(1) : turn.logs
        let allowance = Allowance(
            free: shares.free(for: own).less(before),
            attainable: shares.attainable(for: own, overdue: LogIndex(version.overdue)).less(before), isShared: isShared
        )
        known.allowances[code] = allowance
        return allowance
    }

    /// Whether the largest lookup fits each of the plan's shares, and leaves more than a tenth of each limit. A dropped
    /// frame stays charged, and must not cost a consumer its last records. Call it between turns.
    func isFarFromLimits(_ plan: LoggedPlan, _ view: borrowing ReadView) -> Bool {
        defer { forgetTurn() }
        guard let allowances = try? allowances(of: plan, view) else { return false }
        return allowances.indices.allSatisfy { grant in
            guard let allowance = allowances[grant], let account = plan.accounts[grant] else { return true }
            let reserve = UInt64(plan.personal.rights[grant].recordsADay ?? 0) / 10 + UInt64(Limits.lookupEntries)
            let share: HeldShare = charges.update(on: turn.day) { $0[account] }
            return share.charged + reserve < allowance.free
                && share.charged + UInt64(Limits.lookupEntries) < allowance.end(of: share)
        }
    }

    /// What is left of the agreement's limit today, as far as the other nodes have told. It needs no turn.
    func left(of code: String, _ view: borrowing ReadView) throws(StoreError) -> UInt64 {
        let (turn, account): (Turn, Int) = (Turn(log), charges.account(of: code))
        let allowance: Allowance = try allowance(of: code, version(turn, view), view)
        return allowance.attainable.less(charges.update(on: turn.day) { $0[account].charged })
    }

    /// Whether one of the plan's limits needs a larger share before it can be charged. It needs no turn.
    func asksForShare(of plan: AccessPlan, _ view: borrowing ReadView) throws(StoreError) -> Bool {
        lacksShare = false
        for grant in plan.grants where grant.recordsADay != nil {
            guard let code = grant.account else { continue }
            let (turn, account): (Turn, Int) = (Turn(log), charges.account(of: code))
            let allowance: Allowance = try allowance(of: code, version(turn, view), view)
            if charges.update(on: turn.day, { allowance.asks(for: &$0[account]) }) { lacksShare = true }
        }
        return lacksShare
    }

    /// Takes the agreements out of `rights` whose limit is reached, and charges the other limited ones. Returns false,
    /// and charges nothing, if the others are not enough, or if one must wait for a share.
    func charge(
        _ count: UInt64, to rights: inout [Int], of read: LoggedRead,
        isEnough: (_ others: [Int], _ spent: [Int]) -> Bool
    ) -> Bool {
        read.allowances.isEmpty || charge(count, to: &rights, limit: { read.limit(of: $0) }, isEnough: isEnough)
    }

    /// The same for a MATCH, whose plan may show no personal data.
    func chargeQuestion(
        to rights: inout [Int], of plan: AccessPlan, _ view: borrowing ReadView,
        isEnough: (_ others: [Int], _ spent: [Int]) -> Bool
    ) throws(StoreError) -> Bool {
        var limits: [Int: (account: Int, allowance: Allowance)] = [:]
        for grant in rights {
            guard let code = plan.grants[grant].account else { continue }
            limits[grant] = (charges.account(of: code), try allowance(of: code, version(turn, view), view))
        }
        return charge(1, to: &rights, limit: { limits[$0] }, isEnough: isEnough)
    }

    @inline(__always)
    private func charge(
        _ count: UInt64, to rights: inout [Int], limit: (Int) -> (account: Int, allowance: Allowance)?,
        isEnough: (_ others: [Int], _ spent: [Int]) -> Bool
    ) -> Bool {
        charges.update(on: turn.day) { day in
            let spent: [Int] = rights.filter { grant in
                limit(grant).map { day[$0.account].charged >= $0.allowance.end(of: day[$0.account]) } ?? false
            }
            if !spent.isEmpty {
                // No other agreement stands in for one that only lacks a share: their limits would add up.
                lacksShare = spent.compactMap(limit).count { $0.allowance.asks(for: &day[$0.account]) } > 0
                rights.removeAll(where: spent.contains)
                guard !lacksShare, isEnough(rights, spent) else { return false }
            }
            for grant in rights { if let limit = limit(grant) { day[limit.account].charged += count } }
            return true
        }
    }
}

extension DisclosureLog {
    /// `chargedAtOpening` of one day, by account.
    func opening(on day: LocalDay) -> [String: UInt64] {
        Dictionary(chargedAtOpening.filter { $0.day == day }.map { ($0.agreement, $0.records) }, uniquingKeysWith: &+)
    }
}
