import Core
import Disclosures
import Replica
import Store

/// Keeps this process's shares of daily limits: claims more, gives back, and wakes the requests that wait. It also has
/// the cluster count `NoCounts`. Both are in `DailyCharges`, so a copy of a keeper acts for the same process.
package struct ShareKeeper: Sendable {
    /// A node that has not answered a recall by then is taken to be down. Requests wait no longer for failing claims.
    private static let patienceMilliseconds: Double = 2_000
    /// After the level is raised, the nodes have so long to report what they have shown, before any gets a share.
    private static let reportMilliseconds: UInt64 = 500
    private static let claimsPerEntry: Int = 256

    private let charges: DailyCharges
    private let log: DisclosureLog
    private let store: StateStore
    /// What the last look went by: the catalogue, the day and the log, with its charges at the opening.
    private var basis: (policy: LogIndex, turn: DailyLimits.Turn, opening: [String: UInt64])?
    /// The state in which it has last found no recall.
    private var unrecalledAt: LogIndex?
    private var grantsFrom: MonotonicTime = MonotonicTime(nanoseconds: 0)

    package init(charges: DailyCharges, log: DisclosureLog, store: StateStore) {
        self.charges = charges
        self.log = log
        self.store = store
    }

    /// Returns the entries to propose, and takes up the shares that earlier ones have made. It reads the state only for
    /// accounts that are due or recalled.
    ///
    /// - Parameter isLeaving: gives back all that is unused.
    package mutating func claims(isLeaving: Bool = false) throws(StoreError) -> [Command] {
        let now: MonotonicTime = .now()
        guard store.level.sharesLimits else {
            grantsFrom = now.adding(milliseconds: Self.reportMilliseconds)
            return []
        }
        let turn = DailyLimits.Turn(log)
        guard store.damage == nil, let number = turn.logs.last else { return [] }
        let applied: AppliedState = store.applied
        let (isNewLog, isNewPolicy) = (basis?.turn != turn, basis?.policy != applied.policyIndex)
        let opening: [String: UInt64] = basis.flatMap { isNewLog ? nil : $0.opening } ?? log.opening(on: turn.day)
        var accounts: Set<String> = Set(
            charges.accounts(on: turn.day) { $0.charged >= $0.due || isLeaving || isNewPolicy && $0.due == .max })
        if isNewLog { accounts.formUnion(opening.keys) }
        guard !accounts.isEmpty || isNewLog || unrecalledAt != applied.position.index else { return [] }
        let claims: [ShareClaims.Claim] = try store.withReadView { view throws(StoreError) in
            let recalled: [String] = try view.recalledAccounts(ofLog: number, on: turn.day)
            unrecalledAt = recalled.isEmpty ? view.state.position.index : nil
            basis = (min(applied.policyIndex, view.state.policyIndex), turn, opening)
            accounts.formUnion(recalled)
            return try accounts.map { code throws(StoreError) in
                let (shares, account) = (try view.shares(of: code, on: turn.day), charges.account(of: code))
                let holder = HeldShare.Holder(
                    account: code, log: number, life: charges.life, before: opening[code] ?? 0)
                return charges.update(on: turn.day) { [grantsFrom] day in
                    if now < grantsFrom { day[account].isNeeded = false }
                    return day[account].claim(in: shares, as: holder, isLeaving: isLeaving, at: now)
                }
            }.compactMap { $0 }
        }
        return stride(from: 0, to: claims.count, by: Self.claimsPerEntry).map { start in
            let part = Array(claims[start...].prefix(Self.claimsPerEntry))
            return .shares(ShareClaims(day: turn.day, log: number, life: charges.life, claims: part))
        }
    }

    /// Makes rounds until the tasks are cancelled: whenever a request waits, and ten times a second for recalls.
    package func start(_ replica: Replica) -> [Task<Void, Never>] {
        let timer = Task {
            while (try? await Task.sleep(for: .milliseconds(100))) != nil { charges.rounds.continuation.yield() }
        }
        let rounds = Task {
            var keeper: ShareKeeper = self
            await keeper.run(replica)
        }
        return [timer, rounds]
    }

    /// Proposes to give back all that is unused, and does not wait. If that is lost, the shares stay reserved.
    package func giveBack(through replica: Replica) {
        var keeper: ShareKeeper = self
        for command in (try? keeper.claims(isLeaving: true)) ?? [] { replica.propose(command.encoded()) { _ in } }
        if let noes = charges.noes.uncounted { replica.propose(Command.wrongAnswers(noes).encoded()) { _ in } }
    }

    private mutating func run(_ replica: Replica) async {
        var succeededAt: MonotonicTime = .now()
        var applied: [(index: LogIndex, at: MonotonicTime)] = []
        for await _ in charges.rounds.stream {
            if await round(replica) { succeededAt = .now() }
            let now: MonotonicTime = .now()
            // Without a quorum no node can answer a recall, so that time does not count.
            if replica.stalenessMilliseconds ?? .max > 1_000 { applied = [] }
            applied.append((store.applied.position.index, now))
            let past = applied.prefix { now.milliseconds(since: $0.at) > Self.patienceMilliseconds }
            applied.removeFirst(past.count)
            charges.endRound(
                overdue: past.last?.index, isFailing: now.milliseconds(since: succeededAt) > Self.patienceMilliseconds)
            // Requests that wait for another node would otherwise ask again without a pause.
            try? await Task.sleep(for: .milliseconds(10))
        }
    }

    /// Returns false if a claim may not have been applied. The next round makes it again.
    private mutating func round(_ replica: Replica) async -> Bool {
        guard let commands = try? claims() else { return false }
        func isApplied(_ command: Command) async -> Bool {
            let result: ProposalResult = await withCheckedContinuation { continuation in
                replica.propose(command.encoded()) { continuation.resume(returning: $0) }
            }
            return if case .applied = result { true } else { false }
        }
        for command in commands { guard await isApplied(command) else { return false } }
        if let noes = charges.noes.uncounted {
            guard await isApplied(.wrongAnswers(noes)) else { return false }
            charges.noes.counted(noes)
        }
        return commands.isEmpty || (try? claims()) != nil
    }
}
