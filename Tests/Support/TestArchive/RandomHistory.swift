import Catalogue
import Core
import Records
import Store

/// An archive of random writes, erasures, grants and withdrawals, which judges the state of a new cluster.
package final class RandomHistory {
    package let archive: TestArchive
    /// By ascending index. The first follows the preparation, in which every kind of right is given.
    package private(set) var backups: [(path: String, index: LogIndex)] = []
    private var random: SeededRandom
    /// The puts and erasures that took effect.
    private var writes: [(index: LogIndex, key: String, isErasure: Bool)] = []

    private static let systems: [String] = ["a/sys", "b/sys", "b/two", "c/sys"]
    private static let agreements: [String] = ["tt-1", "tt-2", "tt-3", "tt-4"]
    private static let conditions: [Document] = [
        .null, .null, "xa = '1'", "xa IN ('1', '2')", "xa = $principal.xa", "xa = '2' OR extra = '1'",
    ]

    /// Makes the history, three backups and all pieces.
    package init(seed: UInt64, name: String = "test") throws {
        archive = try TestArchive(name: name)
        random = SeededRandom(seed: seed)
        try prepare()
        for _ in 0..<3 {
            let path = try archive.backUp()
            backups.append((path: path, index: archive.last))
            for _ in 0..<20 { try step() }
        }
        let last = archive.last.rawValue
        for first in stride(from: UInt64(1), through: last, by: 16) { try archive.piece(first...min(first + 15, last)) }
    }

    /// A random index from the first backup on.
    package func moment() -> LogIndex {
        LogIndex(UInt64.random(in: backups[0].index.rawValue...archive.last.rawValue, using: &random))
    }

    /// Describes each right of a state that the archive's end denies, and each record that is back or lost.
    ///
    /// - Parameter moment: the index of the data that the state was made of.
    package func violations(in store: StateStore, from moment: LogIndex) throws -> [String] {
        var expected: Set<String> = []
        for write in writes where write.index <= moment || write.isErasure {
            if write.isErasure { expected.remove(write.key) } else { expected.insert(write.key) }
        }
        let found = try Self.keys(in: store)
        let catalogue = try store.withReadView { view throws(StoreError) in view.catalogue }
        let oracle = RightsOracle(end: try archive.catalogue, at: archive.store.applied.time)
        var all = oracle.wider(in: catalogue).map { "wider: \($0)" }
        all += found.subtracting(expected).sorted().map { "back: \($0)" }
        all += expected.subtracting(found).sorted().map { "lost: \($0)" }
        return all
    }

    /// The keys of `houses`.
    package static func keys(in store: StateStore) throws -> Set<String> {
        var found: Set<String> = []
        let time = store.applied.time
        try store.withReadView { view throws(StoreError) -> Void in
            guard let houses = view.catalogue.dataset(code: "houses") else { return }
            let plan = RightsOracle.plan(of: .anyone(of: houses.owner), on: houses, in: view.catalogue, at: time)
            _ = try view.scan(from: .at([]), through: plan, examinedMax: .max) { key, _ in
                found.insert(key.withUnsafeBytes { String(decoding: $0, as: UTF8.self) })
                return true
            }
        }
        return found
    }

    // MARK: The history

    private func pick<T>(_ choices: [T]) -> T { choices[Int.random(in: choices.indices, using: &random)] }

    private func prepare() throws {
        try archive.change(.agency, ["code": "c"])
        for path in Self.systems { try change(system: path, ["attributes": ["xa": "1"], "steward": true]) }
        let fields: [Document] = [
            ["name": "name"], ["name": "xa", "kind": "string", "sensitivity": "internal"],
            ["name": "note", "kind": "string", "sensitivity": "public"],
        ]
        let sharing: Document = pick(["open", "sharedByDefault", "sharedOnRequest"])
        try archive.change(.dataset, ["code": "houses", "class": sharing, "changes": true, "fields": .array(fields)])
        try archive.change(
            .dataset,
            ["code": "lanes", "owner": "a", "class": "open", "fields": .array(Array(fields.dropFirst()))])
        for (code, consumer) in zip(Self.agreements, Self.systems.dropFirst()) {
            try archive.change(
                .agreement,
                [
                    "code": .string(code), "dataset": "houses", "consumer": .string(consumer), "purpose": "tests",
                    "actions": ["get", "scan", "watch", "write"], "fields": ["name", "xa", "note"],
                ])
        }
        try archive.change(.group, ["code": "g", "members": ["b", "c/sys"]])
        try archive.change(
            .agreement,
            [
                "code": "tt-g", "dataset": "houses", "consumerGroup": "g", "purpose": "tests",
                "fields": ["name", "xa"],
                "actions": ["get", "count", "write", "add"], "where": "xa = $principal.xa",
            ])
        for number in 0..<6 { try write("k\(number)", isErasure: false) }
    }

    /// Many steps are refused, which changes nothing.
    private func step() throws {
        let code = Document.string(pick(Self.agreements))
        switch Int.random(in: 0..<17, using: &random) {
        case 0, 1: try write("k\(pick(Array(0..<8)))", isErasure: false)
        case 2: try write("k\(pick(Array(0..<8)))", isErasure: true)
        case 3, 4, 5: try changeAgreement(code)
        case 6: try archive.change(.agreement, ["code": code], verb: pick([.approve, .suspend, .revoke, .delete]))
        case 7:
            let command = StewardCommand(verb: pick([.approve, .suspend, .revoke]), document: ["code": code])
            try archive.apply(.act(command, actor: try owner().id))
        case 8:
            try change(system: pick(Self.systems), [:], verb: pick([.activate, .activate, .deactivate, .delete]))
        case 9:
            let attributes: [Document] = [["xa": "1"], ["xa": "2"], ["xa": ["1", "3"]], .null]
            let members: Document = [
                "attributes": pick(attributes), "steward": .bool(pick([true, false])),
                "limited": .bool(pick([true, false, false])),
            ]
            try change(system: pick(Self.systems), members)
        case 10, 11: try changeDataset()
        case 12: try pause(code)
        case 13:
            let members: Document = pick([["b"], ["b/sys", "c"], ["b", "c/sys"], ["c/sys"]])
            try archive.change(.group, ["code": "g", "members": members], verb: pick([.apply, .admit]))
        case 14, 15:
            let request: Document = ["code": "tt-g", "members": [pick(["b", "b/sys", "c", "c/sys"])]]
            let command = StewardCommand(verb: pick([.approve, .suspend, .revoke]), document: request)
            try archive.apply(.act(command, actor: pick([try owner().id, TestArchive.administrator])))
        default:
            let name = "kho://\(archive.name)/consumer/\(pick(Self.systems))"
            let before = TimestampText.write(archive.now)
            try archive.change(.revocation, ["code": .string(name), "before": .string(before)])
        }
    }

    /// A system of the agency that owns the houses; the anonymous principal if it has none.
    private func owner() throws -> Principal {
        let catalogue = try archive.catalogue
        let agency = catalogue.dataset(code: "houses")?.owner
        return catalogue.principals.first { $0.agency == agency && $0.active && !$0.isLimited } ?? Principal.anonymous
    }

    private func write(_ key: String, isErasure: Bool) throws {
        let path = try archive.catalogue.path(of: owner().id)
        guard !path.isEmpty else { return }
        let outcome = try isErasure ? archive.erase(key, as: path) : archive.put(key, "secret", as: path)
        if outcome == .written(archive.last) { writes.append((index: archive.last, key: key, isErasure: isErasure)) }
    }

    private func change(system path: String, _ members: Document, verb: CatalogueChange.Verb = .apply) throws {
        let parts = path.split(separator: "/").map { Document.string(String($0)) }
        let names: [Document.Member] = [.init("agency", parts[0]), .init("code", parts[1])]
        try archive.change(.principal, .object(names + (members.members ?? [])), verb: verb)
    }

    private func changeAgreement(_ code: Document) throws {
        let names = try archive.catalogue.dataset(code: "houses")?.schema.fields.map(\.name) ?? []
        let actions = ["get", "scan", "count", "watch", "write", "probe"].filter { _ in pick([true, true, false]) }
        let fields = names.filter { _ in pick([true, true, false]) }
        let ends: [Document] = [.null, .null, .string(TimestampText.write(archive.now + 86_400_000))]
        let starts: [Document] = [.null, .null, .string(TimestampText.write(archive.now + 3_600_000))]
        let limits: [Document] = [.null, .null, .int(10), .int(100)]
        let consumers: [Document.Member] = [
            .init("consumer", .string(pick(Self.systems))), .init("consumerAgency", "b"),
        ]
        let terms: Document = [
            "code": code, "dataset": "houses", "purpose": "tests", "where": pick(Self.conditions),
            "actions": .array(actions.map { Document.string($0) }), "until": pick(ends), "recordsADay": pick(limits),
            "fields": .array(fields.map { Document.string($0) }), "reference": .string("\(archive.last)/CV"),
            "from": pick(starts),
        ]
        let isNew = try archive.catalogue.agreement(code: code.string ?? "") == nil
        let consumer: [Document.Member] = isNew || pick([true, false, false]) ? [pick(consumers)] : []
        try archive.change(.agreement, .object((terms.members ?? []) + consumer))
    }

    private func changeDataset() throws {
        let names = try archive.catalogue.dataset(code: "houses")?.schema.fields.map(\.name) ?? []
        let kept: [Document] = names.map { ["name": .string($0)] }
        let sensitivities: [Document] = ["public", "internal", "personal"]
        let graded: [Document] = names.map { ["name": .string($0), "sensitivity": pick(sensitivities)] }
        let extra: Document = ["name": "extra", "kind": "string", "sensitivity": "public"]
        let classes: [Document] = ["open", "sharedByDefault", "sharedOnRequest"]
        let owners: [Document] = ["a", "b", "c"]
        let changes: [Document.Member] = [
            .init("class", pick(classes)), .init("class", pick(classes)), .init("owner", pick(owners)),
            .init("fields", .array(graded)), .init("fields", .array(kept + [extra])), .init("removed", ["note"]),
            .init("changes", .bool(pick([true, false]))),
        ]
        let code: Document = pick([true, true, true, false]) ? "houses" : "lanes"
        if code == "lanes", pick([true, false]) {
            try archive.change(.dataset, ["code": code], verb: .delete)
        } else {
            try archive.change(.dataset, .object([.init("code", code), pick(changes)]))
        }
    }

    private func pause(_ agreement: Document) throws {
        let isOfDataset = pick([true, false, false])
        let code: Document = isOfDataset ? "houses" : agreement
        let until = Document.string(TimestampText.write(archive.now + 3_600_000))
        let documents: [Document] = [
            ["code": code, "until": until, "reason": "leak", "urgent": true], ["code": code, "cancel": true],
        ]
        let command = StewardCommand(verb: isOfDataset ? .pauseDataset : .pauseAgreement, document: pick(documents))
        try archive.apply(.act(command, actor: TestArchive.administrator))
    }
}
