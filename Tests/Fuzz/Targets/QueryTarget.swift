import Access
import Catalogue
import Core
import Records
import Synchronization

@testable import Store

/// A filter, a line feed and an order, which a partner asks of two datasets. They differ in their indexes and in what
/// the partner may not see, so both must give the same keys: those that reading every record finds.
let queryTarget: FuzzTarget = .init(
    name: "query", run: { _ = try answer($0) },
    seeds: {
        let seeds: [[UInt8]] = [
            "fold(name) STARTS WITH 'an' AND day BETWEEN -1 AND 2\nday DESC", "commune = '1'\nfold(name)",
            "(name, key) CONTAINS WORDS 'an' OR day IS NULL\nkey desc", "key IN ('k1', 'k10', 'x') AND NOT day > 5",
            "commune IN ('0', '1') AND key >= 'k2' AND name NOT LIKE 'b%'\nname",
        ].map { Array($0.utf8) }
        guard try seeds.allSatisfy({ try !answer($0).isEmpty }) else { throw FuzzFinding(what: "a seed finds nothing") }
        return seeds
    })

private let world: Mutex<StateStore?> = .init(nil)
private let codes: [String] = ["indexed", "plain"]

/// Returns the keys on which both datasets agree.
private func answer(_ bytes: [UInt8]) throws -> [[UInt8]] {
    guard let (filter, order) = twoTexts(bytes) else { return [] }
    return try world.withLock { world in
        let store: StateStore = try world ?? makeWorld()
        world = store
        let answers: [[[UInt8]]?] = try codes.map { try keys(of: $0, filter: filter, order: order, in: store) }
        guard answers[0] == answers[1] else { throw FuzzFinding(what: "an index or hidden data changes the answer") }
        return answers[0] ?? []
    }
}

/// Returns nil if the query is refused.
private func keys(of code: String, filter: String, order: String, in store: StateStore) throws -> [[UInt8]]? {
    let (partner, dataset, catalogue) = try find("b/s", code, in: store)
    let plan: AccessPlan = .compile(for: partner, dataset: dataset, in: catalogue, at: store.applied.time)
    guard let query = try? Query(.scan, filter: filter, order: order, through: plan) else { return nil }
    var (found, expected): ([[UInt8]], [[UInt8]]) = ([], [])
    try store.withReadView { view throws(StoreError) in
        _ = try view.scan(from: .at([]), to: nil, prefix: [], through: plan, for: .scan, examinedMax: .max) {
            key, record in
            if record.answers(query) { expected.append(key.withUnsafeBytes { [UInt8]($0) }) }
            return true
        }
        // Pages of 7 records, each from the position of the one before.
        var start: ReadView.Start? = .at([])
        while let from = start {
            var search: QueryPlan = try view.search(query, through: plan)
            let sort: BatchSort? = search.lacksIndex ? BatchSort(rows: 7) : nil
            search.sort = sort
            let end: ReadView.ScanEnd = try view.find(&search, from: from, keys: ([], nil, []), examinedMax: 1 << 20) {
                key, _ in
                found.append(key.withUnsafeBytes { [UInt8]($0) })
                return found.count % 7 != 0
            }
            start = end.isComplete ? nil : end.lastKey.map { .after($0) }
        }
    }
    guard found.sorted(by: { $0.lexicographicallyPrecedes($1) }) == expected else {
        throw FuzzFinding(what: "\(code): the pages have \(found.count) keys, and a scan finds \(expected.count)")
    }
    return found
}

private func find(_ path: String, _ code: String, in store: StateStore) throws -> (Principal, Dataset, Catalogue) {
    let catalogue: Catalogue = try store.withReadView { view throws(StoreError) in view.catalogue }
    guard let principal = catalogue.principal(path: path), let dataset = catalogue.dataset(code: code) else {
        throw FuzzFinding(what: "the world lacks \(path) or \(code)")
    }
    return (principal, dataset, catalogue)
}

/// The partner sees commune 1 whole, commune 0 without names, and nothing of commune 2.
private func makeWorld() throws -> StateStore {
    // The store is only read afterwards, so it needs no folder.
    try SnapshotReception.withNewStore(named: "query") { store in
        func apply(_ command: Command) throws {
            let entry: LogEntry = .init(
                index: store.applied.position.index.next, term: Term(1), kind: .command,
                time: LogTime(milliseconds: 1_000), payload: command.encoded())
            let outcomes = try store.apply([entry])
            if case .rejected(let why)?? = outcomes.first { throw FuzzFinding(what: "\(why)") }
        }
        func change(_ kind: ObjectKind, _ document: Document) throws {
            try apply(.catalogue(.init(actor: PrincipalID(2), change: CatalogueChange(kind: kind, document: document))))
        }
        try apply(.genesis(.init(clusterName: "c", tokenKey: Array(0..<32), agency: "ops", system: "admin")))
        try apply(.level(.newest, actor: PrincipalID(2)))
        for agency: Document in ["a", "b"] {
            try change(.agency, ["code": agency])
            try change(.principal, ["agency": agency, "code": "s"])
        }
        let fields: [Document] = [("commune", "string"), ("name", "string"), ("day", "int64")].map {
            ["name": .string($0), "kind": .string($1), "sensitivity": "internal"]
        }
        for (twin, code) in codes.enumerated() {
            try change(
                .dataset, ["code": .string(code), "owner": "a", "class": "sharedOnRequest", "fields": .array(fields)])
            for commune in 0...1 {
                let agreement: Document = [
                    "code": .string("\(code)-\(commune)"), "dataset": .string(code), "consumer": "b/s", "purpose": "p",
                    "actions": ["scan"], "fields": commune == 0 ? ["commune", "day"] : "*",
                    "where": .string("commune = '\(commune)'"),
                ]
                try change(.agreement, agreement)
            }
            let (owner, dataset, _) = try find("a/s", code, in: store)
            let puts: [WriteOperation] = (0..<42).map { put($0, into: dataset.id, hiddenOffset: twin) }
            let write: WriteCommand = .init(
                principal: owner.id, session: .none, sequence: 0, policyIndex: LogIndex(0), operations: puts)
            try apply(.write(write))
        }
        let columns: [Document] = [["name"], ["commune", "name"], ["commune", "fold(name)"], ["commune", "day"]]
        try change(.dataset, ["code": .string(codes[0]), "indexes": .array(columns.map { ["fields": $0] })])
        return store
    }
}

/// - Parameter hiddenOffset: changes only the values that the partner does not see.
private func put(_ number: Int, into dataset: DatasetID, hiddenOffset: Int) -> WriteOperation {
    let names: [Value] = [.null] + ["", "an", "Ân", "Lê An", "anh", "b"].map(Value.string)
    let days: [Value] = [.null] + [Int64.min, 0, 1, .max].map(Value.int64)
    let commune: Int = number % 3
    let name: Value = names[(number + (commune == 1 ? 0 : hiddenOffset)) % names.count]
    let day: Value = days[(number + (commune == 2 ? hiddenOffset : 0)) % days.count]
    return WriteOperation(
        kind: .put, dataset: dataset, key: Array("k\(number)".utf8),
        fields: [.init(FieldID(1), .string("\(commune)")), .init(FieldID(2), name), .init(FieldID(3), day)])
}
