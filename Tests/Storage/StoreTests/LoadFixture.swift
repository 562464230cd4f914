import Access
import Catalogue
import Core
import Records
import Testing

@testable import Store

/// A writer's side of one load of `firms`.
final class TestLoad {
    let number: LogIndex
    private let world: Fixture
    private let principal: PrincipalID, dataset: DatasetID
    private var commit: LoadVerb.Commit = LoadVerb.Commit()
    private var order: UInt32 = 0
    /// The line of the next row.
    private(set) var line: UInt32 = 1

    init(_ world: Fixture, as path: String = "a/sys", readmitting keys: [String] = []) throws {
        self.world = world
        principal = try world.principal(path)
        dataset = try world.dataset("firms")
        let verb = LoadVerb.begin(readmitting: keys.map { Array($0.utf8) })
        let outcome = try world.apply(.load(LoadCommand(.verb(verb), of: LogIndex(0), in: dataset, by: principal)))
        guard case .written(let index)? = outcome else { throw Fixture.Refused(outcome: outcome) }
        number = index
    }

    /// Stages one batch. Returns why it is refused; nil if it is taken.
    @discardableResult
    func stage(_ operations: [WriteOperation], order given: UInt32? = nil) throws -> Rejection? {
        var write = WriteCommand(
            principal: principal, session: .none, sequence: 0, policyIndex: LogIndex(0), operations: operations)
        order += 1
        write.mark = ImportMark(
            load: number, order: given ?? order, lines: Array(line..<line + UInt32(operations.count)))
        let outcome = try world.apply(.write(write))
        if case .rejected(let rejection)? = outcome { return rejection }
        commit.sum &+= world.store.applied.position.index.rawValue
        line += UInt32(operations.count)
        return nil
    }

    /// Stages rows with these keys and names, in batches that must be taken.
    func stage(_ rows: [(key: String, name: String)], order: UInt32? = nil) throws {
        for start in stride(from: 0, to: rows.count, by: 500) {
            let operations = rows[start...].prefix(500).map {
                WriteOperation(
                    kind: .put, dataset: dataset, key: Array($0.key.utf8), fields: [.init(FieldID(1), .string($0.name))]
                )
            }
            if let refusal = try stage(operations, order: order) { throw refusal }
        }
    }

    /// Returns why the commit is refused; nil if it is taken.
    @discardableResult
    func tryCommit(_ change: (inout LoadVerb.Commit) -> Void = { _ in }) throws -> Rejection? {
        var commit = commit
        change(&commit)
        guard case .rejected(let rejection)? = try send(.verb(.commit(commit))) else { return nil }
        return rejection
    }

    /// Commits, and takes all steps.
    func finish() throws {
        if let refusal = try tryCommit() { throw refusal }
        try world.finishLoads()
    }

    @discardableResult
    func send(_ action: LoadCommand.Action) throws -> CommandOutcome? {
        try world.apply(.load(LoadCommand(action, of: number, in: dataset, by: principal)))
    }

    var stored: Load? {
        get throws {
            try world.store.withReadView { view throws(StoreError) in try view.load(number, in: dataset, by: principal)
            }
        }
    }

    /// The reason of each rejected line.
    var rejects: [UInt32: Rejection.Reason] {
        get throws {
            let load = try #require(try stored)
            let all = try world.store.withReadView { view throws(StoreError) in
                try view.rejects(of: load, from: 0, most: .max)
            }
            #expect(all.count == Int(load.rejected))
            return Dictionary(uniqueKeysWithValues: all.map { ($0.line, $0.rejection.reason) })
        }
    }
}

extension Fixture {
    static let loadsPlace: Int = 7
    /// More rows than the entry of a commit applies.
    static let manyRows: Int = Int(Limits.smallLoadRows) + 1

    /// `firms` at the newest level, with changes, a unique name and an index of the district.
    static func forLoads(records: Int = 0) throws -> Fixture {
        let world = try Fixture.withChanges(at: .newest)
        try world.declare([index("name", unique: 1), index("district")])
        let load = try TestLoad(world)
        try load.stage(rows(0..<records, "n"))
        try load.finish()
        return world
    }

    /// `k0000` with the name `PREFIX0`, and so on.
    static func rows(_ numbers: Range<Int>, _ prefix: String) -> [(key: String, name: String)] {
        numbers.map { (key($0), "\(prefix)\($0)") }
    }

    /// Does what a leader would do next for some load. Returns false if there is nothing.
    func stepLoads() throws -> Bool {
        if let step = try store.withReadView({ view throws(StoreError) in try view.nextLoadStep() }) {
            try apply(.load(step))
            return true
        }
        guard store.applied.loadBits != 0, let index = try nextWork() else { return false }
        try apply(.indexReady(index))
        return true
    }

    func finishLoads() throws { while try stepLoads() {} }

    var ownersLoad: OwnersLoad {
        get throws {
            let dataset = try dataset("firms")
            return try store.withReadView { view throws(StoreError) in try view.ownersLoad(of: dataset) }
        }
    }

    /// The name of each record of `firms`.
    func names() throws -> [String: String] {
        let prefix = Applier.key(try dataset("firms"), [])
        var names: [String: String] = [:]
        for row in try dump() where row.database == Databases.recordsPlace && row.key.starts(with: prefix) {
            let key = Array(row.key.dropFirst(4))
            names[String(decoding: key, as: UTF8.self)] =
                try Record(decoding: row.value, key: key)[FieldID(1)]?.text ?? ""
        }
        return names
    }

    func erase(_ key: String, time: Int64 = 0) throws {
        let outcome = try write([.erasure(of: Array(key.utf8), in: dataset("firms"))], time: time)
        guard case .written? = outcome else { throw Refused(outcome: outcome) }
    }

    /// Whether a record, an index entry or a row of a load has the text. Stored changes keep a key for their term.
    func stores(_ text: String) throws -> Bool {
        try dump().contains {
            [Databases.recordsPlace, Self.indexesPlace, Self.loadsPlace].contains($0.database)
                && ($0.key + $0.value).firstRange(of: text.utf8) != nil
        }
    }

    /// Expects that indexes equal their records, and that a replica which applies the whole log at once is equal.
    func expectSoundAndRepeatable(sourceLocation: SourceLocation = #_sourceLocation) throws {
        #expect(try rescanned()?.allSatisfy(\.isSound) == true, sourceLocation: sourceLocation)
        let other = try Fixture()
        _ = try other.store.apply(log)
        #expect(try other.store.digest() == store.digest(), sourceLocation: sourceLocation)
    }
}
