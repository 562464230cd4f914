import Access
import Catalogue
import Core
import Records
import Store

/// Checks that a folded filter has one answer, by an index and by a scan, at every entry of an upgrade. Nodes commit
/// many entries at once, so it has a store of its own that commits each.
final class UpgradeCheck {
    private unowned let world: World
    private let store: StateStore
    private(set) var loads: SimulatedLoads = SimulatedLoads()
    private var names: [String: String] = [:]
    /// The keys that the filter must find after each entry.
    private var answers: [[String]] = [[]]

    init(_ world: World, in folder: String) throws(StoreError) {
        self.world = world
        store = try StateStore(
            directory: folder + "/upgrade", cluster: world.cluster, options: .init(mapBytes: 64 << 20))
    }

    /// The level after the last entry that any node has applied.
    var level: Level { store.level }

    /// Takes the entries that a node applies, and skips those that another has applied before.
    func apply(_ entries: [LogEntry]) throws(StoreError) {
        for entry in entries where entry.index == store.applied.position.index.next {
            let (outcome, command) = (try store.apply([entry])[0], try? Command(decoding: entry.payload))
            if let command, let outcome { loads.note(command, outcome, at: entry.index) }
            if case .written? = outcome, case .write(let write)? = command {
                for operation in write.operations where operation.dataset == UpgradeWorkload.dataset {
                    names[String(decoding: operation.key, as: UTF8.self)] = operation.value(of: FieldID(1))?.text
                }
            }
            try store.withReadView { view throws(StoreError) in
                let isBuilding: Bool = try Self.isBuilding(view)
                let isUpgraded: Bool = view.catalogue.level >= .four && !isBuilding
                let found: ArraySlice<String> = UpgradeWorkload.spellings.prefix(isUpgraded ? .max : 2)
                answers.append(names.filter { found.contains($0.value) }.keys.sorted())
                if isBuilding { world.counts.entriesOfUpgrades += 1 }
                if isUpgraded, view.catalogue.level == .newest { world.counts.entriesAfterUpgrades += 1 }
                try ask(view, of: "the log")
                try loads.check(view, world)
            }
        }
    }

    /// See `SimulatedLoads.next`.
    func nextOfLoads(_ dice: inout Dice) -> Command? {
        try? store.withReadView { view throws(StoreError) in try loads.next(view, &dice) }
    }

    /// Checks a node's store when it has started, made a checkpoint or installed a snapshot.
    func audit(_ view: borrowing ReadView, of node: NodeID) throws(StoreError) {
        if try Self.isBuilding(view) { world.counts.statesOfUpgrades += 1 }
        try loads.audit(view, of: node, world)
        if try view.rescan()?.allSatisfy(\.isSound) != true { world.fail("a rescan of \(node) objects") }
        try ask(view, of: "\(node)")
    }

    private static func isBuilding(_ view: borrowing ReadView) throws(StoreError) -> Bool {
        for index in view.catalogue.dataset(UpgradeWorkload.dataset)?.indexes ?? [] {
            guard try view.status(of: index).isBuilt else { return true }
        }
        return false
    }

    private func ask(_ view: borrowing ReadView, of who: String) throws(StoreError) {
        guard let dataset = view.catalogue.dataset(UpgradeWorkload.dataset),
            let owner = view.catalogue.principal(ModelState.owner)
        else { return }
        let plan = AccessPlan.compile(for: owner, dataset: dataset, in: view.catalogue, at: view.state.time)
        let index: LogIndex = view.state.position.index
        let wanted: [String] = answers[Int(index.rawValue)]
        for field in UpgradeWorkload.fields {
            guard let query = try? Query(.scan, filter: "fold(\(field)) = 'cu m’gar'", through: plan) else {
                return world.fail("\(who) refuses a filter at \(index)")
            }
            var (indexed, scanned): ([String], [String]) = ([], [])
            var search: QueryPlan = try view.search(query, through: plan)
            _ = try view.find(&search, from: .at([]), keys: ([], nil, []), examinedMax: 10_000) { key, _ in
                indexed.append(key.withUnsafeBytes { String(decoding: $0, as: UTF8.self) })
                return true
            }
            _ = try view.scan(from: .at([]), through: plan, examinedMax: 10_000) { key, record in
                if record.answers(query) { scanned.append(key.withUnsafeBytes { String(decoding: $0, as: UTF8.self) }) }
                return true
            }
            if search.effort.index == nil { world.fail("\(who) has no index for fold(\(field)) at \(index)") }
            if indexed != wanted || scanned != wanted {
                world.fail("\(who) finds at \(index) \(indexed) by index and \(scanned) by scan, the oracle \(wanted)")
            }
        }
    }
}
