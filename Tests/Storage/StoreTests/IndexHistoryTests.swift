import Catalogue
import Core
import Records
import TestSeed
import Testing

@testable import Store

/// Random writes, steps and lists of indexes, held against a model after every entry.
@Suite struct IndexHistoryTests {
    private static let seeds = [1, 2, TestSeed.value % 1_000_000]
    private static let long = String(repeating: "x", count: 100)
    private static let texts: [String?] = [nil, "", "a", "Á", "a\0", long, long + "y"] + (0..<12).map { "\($0)" }
    private static let lists = [
        Fixture.index("name", unique: 1), Fixture.index("fold(district)", "name", "owner", unique: 2),
        Fixture.index("owner"), Fixture.index("fold(name)", "district"),
    ]
    /// Each record has a large value, so that a step passes three of them.
    private static let ballast = Value.bytes([UInt8](repeating: 0, count: 300_000))

    /// By key, the values of the first three fields.
    private typealias Model = [String: [String?]]

    private static func columns(_ values: [String?], _ columns: some Sequence<Column>) -> [UInt8] {
        var out: [UInt8] = []
        for column in columns {
            let text = values[Int(column.field.rawValue) - 1].map { column.isFolded ? Fold.text($0) : $0 }
            IndexKey.append(text.map { Value.string($0) } ?? .null, to: &out)
        }
        return out
    }

    private static func unique(_ values: [String?]?, _ index: IndexDefinition) -> [UInt8]? {
        let leading = index.columns.prefix(index.uniqueColumns)
        guard let values, !leading.isEmpty, leading.allSatisfy({ values[Int($0.field.rawValue) - 1] != nil }) else {
            return nil
        }
        return columns(values, leading)
    }

    /// For each hinted index, the keys that were hinted or got other values in its columns since.
    private typealias Ahead = [UInt32: Set<String>]

    /// The keys up to the cursor, and those ahead of it.
    private static func passed(_ model: Model, _ status: IndexStatus, _ ahead: Set<String>?) -> [String] {
        model.keys.filter {
            status.isBuilt || !status.cursor.lexicographicallyPrecedes($0.utf8) || ahead?.contains($0) == true
        }
    }

    private static func expectExact(_ world: Fixture, _ model: Model, _ ahead: Ahead, seed: UInt64) throws {
        for (place, index) in try world.indexes.enumerated() {
            let (status, prefix) = (try world.status(place), IndexKey.prefix(of: index.id))
            let keys = passed(model, status, ahead[index.id]),
                short = keys.filter { $0.utf8.count <= Limits.indexedKeyBytes }
            let wanted = short.map { prefix + columns(model[$0] ?? [], index.columns) + $0.utf8 }
            var stored: [[UInt8]] = []
            try world.store.withReadView { view throws(StoreError) in
                _ = try view.walkEntries(from: prefix, to: IndexKey.end(ofPrefix: prefix)) { key in
                    stored.append(key.withUnsafeBytes { [UInt8]($0) })
                    return true
                }
            }
            let values = short.compactMap { unique(model[$0], index) }
            try #require(stored == wanted.sorted { $0.lexicographicallyPrecedes($1) }, "seed \(seed)")
            try #require(status.entries == short.count && status.longKeys == keys.count - short.count, "seed \(seed)")
            try #require(status.duplicates == values.count - Set(values).count, "seed \(seed)")
        }
    }

    /// Whether a record gets unique values that another has which is indexed, or gets them too.
    private static func collides(_ world: Fixture, _ old: Model, _ new: Model, _ ahead: Ahead) throws -> Bool {
        try world.indexes.enumerated().contains { place, index in
            let arriving = new.keys.filter { unique(new[$0], index) != unique(old[$0], index) }
            let known = passed(new, try world.status(place), ahead[index.id]).filter {
                $0.utf8.count <= Limits.indexedKeyBytes
            }
            return arriving.contains { key in
                guard let values = unique(new[key], index) else { return false }
                return (known + arriving).contains { $0 != key && unique(new[$0], index) == values }
            }
        }
    }

    private static func write(
        _ world: Fixture, _ model: inout Model, _ ahead: inout Ahead, _ random: inout SeededRandom
    ) throws -> Bool {
        let keys = (0..<14).map { "k\($0)" } + ["k3" + long + long]
        var (new, operations, addsLongKey) = (model, [WriteOperation](), false)
        for key in keys.shuffled(using: &random).prefix(Int.random(in: 1...3, using: &random)) {
            let values = (0..<3).map { _ in texts.randomElement(using: &random) ?? nil }
            let fields = values.enumerated().map { (UInt16($0 + 1), $1.map { Value.string($0) } ?? .null) }
            let (choice, place) = (random.next() % 6, Int.random(in: 0..<3, using: &random))
            if choice == 0 {
                new[key] = nil
                operations.append(try world.removal(key))
            } else if choice < 4, model[key] != nil {
                new[key]?[place] = values[place]
                operations.append(try world.put("firms", key, [fields[place]], kind: .update))
            } else {
                new[key] = values
                operations.append(try world.put("firms", key, fields + [(6, ballast)]))
                addsLongKey = addsLongKey || model[key] == nil && key.utf8.count > Limits.indexedKeyBytes
            }
        }
        let isInvalid = try addsLongKey && !world.indexes.isEmpty
        let wanted: Rejection.Reason? = isInvalid ? .invalid : try collides(world, model, new, ahead) ? .duplicate : nil
        guard case let .rejected(rejection)? = try world.write(operations) else {
            for index in try world.indexes {
                let moved = new.filter { columns($1, index.columns) != model[$0].map { columns($0, index.columns) } }
                ahead[index.id]?.formUnion(moved.keys.filter { $0.utf8.count <= Limits.indexedKeyBytes })
            }
            model = new
            return wanted == nil
        }
        return rejection.reason == wanted
    }

    @Test(arguments: seeds, [false, true])
    func atEveryLogIndexAnIndexHoldsExactlyTheRecordsThatItsBuildHasReached(seed: UInt64, hasHints: Bool) throws {
        var (random, model) = (SeededRandom(seed: seed), Model())
        var ahead = Ahead()
        let world = try Fixture.withFirms()
        if hasHints { try world.apply(.level(.six, actor: Fixture.admin)) }
        try world.editFields {
            $0.append(["name": "file", "kind": "bytes", "sensitivity": "public", "maxBytes": 300_000])
        }
        let other = try world.copyBySnapshot()
        var replayed = world.log.count
        for turn in 1...200 {
            switch random.next() % 12 {
            case 0 where turn > 20: try world.declare(Self.lists.filter { _ in Bool.random(using: &random) })
            case 1...2 where hasHints:
                var hint = IndexHint(index: try world.indexes.randomElement(using: &random)?.id ?? 0)
                let keys = (0..<random.next() % 4).map { _ in "k\(random.next() % 15)" }
                for key in keys.map({ Array($0.utf8) }) { hint.append(key.span.bytes) }
                ahead[hint.index, default: []].formUnion(keys)
                try world.apply(.indexHint(hint))
            case 1...3:
                let index = try Bool.random(using: &random) ? world.nextWork() : world.indexes.last?.id
                try world.apply(.indexStep(index: index ?? 0))
            default: try #require(try Self.write(world, &model, &ahead, &random), "seed \(seed), turn \(turn)")
            }
            try Self.expectExact(world, model, ahead, seed: seed)
            guard turn % 20 == 0 else { continue }
            // However entries are batched, the state is the same.
            _ = try other.store.apply(Array(world.log[replayed...]))
            replayed = world.log.count
            #expect(try other.store.digest() == world.store.digest() && world.rescanned() != nil, "seed \(seed)")
            for store in [world.store, other.store] { try store.checkpoint() }
        }
    }
}
