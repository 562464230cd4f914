import Catalogue
import Core
import Store

/// What a world with stewards checks and counts besides outcomes, rights and copies.
extension World {
    /// The index that needs a step, as a node's builder would find it.
    func indexWork(at node: SimulatedNode) -> UInt32? {
        guard node.isUp, let store = node.machine?.machine as? StateStore, store.damage == nil else { return nil }
        do throws(StoreError) {
            return try store.withReadView { view throws(StoreError) in try view.nextIndexWork(isLowOnSpace: false) }
        } catch { fail("the indexes of \(node.id) cannot be read: \(error)") }
        return nil
    }

    /// The marks' sums are the model's, and each index that is ready holds exactly the entries of its records.
    func audit(_ view: borrowing ReadView, of node: NodeID) throws(StoreError) {
        let index = view.state.position.index
        var usage = ModelUsage()
        for log in usage.positions.indices {
            usage.positions[log] = try view.lastMark(ofLog: UInt64(log))?.mark.position ?? .zero
        }
        for sum in try view.usage(year: StewardsWorkload.year, months: 1...12) { usage.requests += sum.counts.requests }
        for code in Set(["g0"] + record.model.policy.agreements.map(\.code)).sorted() {
            for sum in try view.charges(toAgreement: code, on: StewardsWorkload.day) {
                usage.charged[code, default: 0] += sum.records
            }
        }
        if usage != record.usage(at: index) {
            fail("\(node) has at \(index) the marks \(usage), the model \(record.usage(at: index))")
        }
        if try view.rescan()?.allSatisfy(\.isSound) != true { fail("a rescan of \(node) at \(index) objects") }
        if try view.nextIndexWork(isLowOnSpace: false) != nil { counts.unfinishedIndexes += 1 }
        if settings.hasEverything { try checkSweep(view, of: node) }
    }

    /// Counts an entry once, when the model has applied it.
    func count(_ entry: LogEntry, _ outcome: CommandOutcome?, from old: ModelState, to new: ModelState) {
        guard entry.kind == .command, var command = try? Command(decoding: entry.payload) else { return }
        let isChange = old.policy != new.policy
        if case .byToken(_, let own) = command {
            command = own
            if isChange { counts.tokenActs += 1 }
        }
        if settings.hasEverything { countEverything(command, outcome, from: old, to: new) }
        switch (command, outcome) {
        case (.act, .rejected(let rejection)?): if rejection.reason != .catalogue { counts.deniedActs += 1 }
        case (.act(let act, let actor), _) where isChange && actor != ModelState.administrator:
            switch act.verb {
            case .propose: counts.proposals += 1
            case .approve:
                let isNarrowed = zip(old.policy.agreements, new.policy.agreements).contains {
                    ($0.fields, $0.until, $0.proposal?.further) != ($1.fields, $1.until, $1.proposal?.further)
                }
                if isNarrowed { counts.narrowings += 1 }
            case .suspend: counts.suspensions += 1
            case .pauseAgreement, .pauseDataset: counts.stewardPauses += 1
            default: break
            }
        case (.mark, _): if old.usage != new.usage { counts.marks += 1 } else { counts.staleMarks += 1 }
        case (.indexStep, _): counts.indexSteps += 1
        case (.write, .rejected(let rejection)?): if rejection.reason == .duplicate { counts.duplicates += 1 }
        default: break
        }
    }
}
