import Catalogue
import Core
import Records
import TestSeed
import Testing

@testable import Store

/// What the records must be around loads, by their rules alone. It knows no steps.
private struct LoadOracle {
    typealias Row = (key: String, name: String)

    /// The names as of the end of the last load, with the writes since.
    var names: [String: String] = [:]
    var erased: Set<String> = []
    /// The keys that were written or erased while the load was staged or applied.
    var touched: Set<String> = []

    /// Checks a load's end: each row is written or rejected with a cause, and nothing else has changed.
    mutating func judge(_ rows: [Row], rejects: [UInt32: Rejection.Reason], found: [String: String]) {
        var expected = names
        let holders = Dictionary(found.map { ($1, $0) }) { first, _ in first }
        #expect(holders.count == found.count, "a name is unique")
        for (offset, row) in rows.enumerated() {
            switch rejects[UInt32(offset + 1)] {
            case nil where touched.contains(row.key):
                // The write came before the row or after it.
                if found[row.key] == row.name { expected[row.key] = row.name }
            case nil: expected[row.key] = row.name
            case .duplicate?:
                // A write may have freed the name since.
                #expect(
                    holders[row.name] ?? row.key != row.key || !touched.isEmpty, "line \(offset + 1) is no duplicate")
            case .conflict?, .erased?:
                #expect(touched.contains(row.key), "line \(offset + 1) was rejected without a write")
            case let reason?: Issue.record("line \(offset + 1) is rejected as \(reason)")
            }
        }
        #expect(found == expected)
        #expect(erased.isDisjoint(with: found.keys))
        names = found
    }
}

/// Loads beside writes, erasures, changes of rights and of the schema, snapshots, restarts and early builds.
@Suite struct RandomLoadTests {
    private final class Round {
        private let world: Fixture
        private var random: SeededRandom
        private var oracle: LoadOracle = LoadOracle()
        private var fields: Int = 0
        private static let keys: Int = 3_000

        init(seed: UInt64) throws {
            world = try Fixture.forLoads()
            random = SeededRandom(seed: seed)
        }

        private func below(_ bound: Int) -> Int { Int.random(in: 0..<bound, using: &random) }

        func run() throws {
            for number in 0..<4 { try load(number) }
            try world.expectSoundAndRepeatable()
        }

        private func load(_ number: Int) throws {
            oracle.touched = []
            let isQuiet = below(3) == 0
            let keys = (0..<Self.keys).map(Fixture.key).shuffled(using: &random).prefix(below(3) == 0 ? 40 : 2_300)
            // A few rows repeat a name, of this load or of the one before.
            var rows = keys.filter { !oracle.erased.contains($0) }.enumerated().map { offset, key in
                LoadOracle.Row(key, below(50) == 0 ? "\(number - below(2))-\(below(40))" : "\(number)-\(offset)")
            }
            let load = try TestLoad(world)
            var staged: [LoadOracle.Row] = []
            while !rows.isEmpty {
                let batch = rows.prefix(500).filter { !oracle.erased.contains($0.key) }
                rows = Array(rows.dropFirst(500))
                try load.stage(batch)
                staged += batch
                if !isQuiet, number > 0 { try disturb(isCommitted: false) }
                #expect(try world.names() == oracle.names, "a staged row is visible")
            }
            if below(6) == 0 { try load.send(.verb(.abort)) }
            guard try load.tryCommit() == nil else {
                try world.finishLoads()
                #expect(try world.names() == oracle.names, "a load that was refused has changed a record")
                return
            }
            while try world.stepLoads() {
                if try load.stored?.phase != .done { #expect(try world.ownersLoad.state != .idle) }
                if !isQuiet, try load.stored?.phase != .done { try disturb(isCommitted: true) }
            }
            oracle.judge(staged, rejects: try load.rejects, found: try world.names())
        }

        private func disturb(isCommitted: Bool) throws {
            let key = Fixture.key(below(Self.keys))
            switch below(9) {
            case 0, 1:
                let name = "put-\(world.log.count)"
                guard case .written? = try world.write([world.firm(key, name)]) else { return }
                oracle.names[key] = name
                oracle.erased.remove(key)
                oracle.touched.insert(key)
            case 2, 3:
                try world.erase(key)
                oracle.names[key] = nil
                oracle.erased.insert(key)
                oracle.touched.insert(key)
                #expect(
                    try !world.dump().contains {
                        $0.database == Fixture.loadsPlace && $0.value.firstRange(of: key.utf8) != nil
                    })
            case 4: try world.edit(.agreement, ["code": "g"], below(2) == 0 ? .suspend : .approve)
            case 5 where isCommitted || below(4) == 0:
                fields += 1
                let isTaken = (try? world.editFields { $0.append(Fixture.field("more\(fields)")) }) != nil
                #expect(isTaken == !isCommitted)
            case 6:
                let source = try world.store.exportSnapshot(), sink = try world.store.beginInstall(source.header)
                while let chunk = try source.nextChunk() { try sink.write(chunk) }
                try world.store.install(sink)
            case 7:
                if below(2) == 0 { try world.store.checkpoint() }
                try world.reopen()
                try world.replay()
            default:
                for _ in 0..<below(6) where world.store.hasIndexWork { try world.store.workOnIndexes(mayGrow: true) }
            }
        }
    }

    @Test(arguments: 0..<8) func eachLoadIsWhollyThereOrWhollyAbsent(_ round: Int) throws {
        try Round(seed: TestSeed.value(round: round)).run()
    }
}
