import Catalogue
import Core
import Records
import SimulatedDisk
import Store

/// Entries of a log, and what the state is after each: made once by a store to which nothing happens.
final class StoreHistory {
    static let cluster = ClusterID(high: 1, low: 2)
    static let options = StateStore.Options(mapBytes: 64 << 20, readers: 16)

    private(set) var entries: [LogEntry] = []
    /// The digest of everything in the store after the entry of this index.
    private(set) var digests: [UInt64: UInt32] = [:]
    private let folder = TemporaryFolder.forRig()
    let store: StateStore
    /// Milliseconds from one entry to the next.
    private let step: Int
    private(set) var owner = PrincipalID(0)

    /// `count` writes behind those that make a dataset. With an even seed it keeps changes, and a day passes with each
    /// entry, so that they expire. By the seed it begins at the newest level, at the last release's, or at 0 or 3. It
    /// is raised to the newest between the first two checkpoints and during the first rewrite. Half of the deletions
    /// are erasures, where the level has them.
    ///
    /// - Parameter hasIndexes: it keeps changes whatever the seed. Among the writes a unique index is built,
    ///   replaced by another and cleared, and a disclosure log's marks are taken.
    /// - Parameter hasLoads: no time passes, and the first writes alternate with the entries of loads.
    init(seed: UInt64, count: Int, hasIndexes: Bool = false, hasLoads: Bool = false) throws {
        store = try StateStore(directory: folder.path + "/state", cluster: Self.cluster, options: Self.options, disk: RecordingDisk.unrecorded(folder.path))
        var random = SeededRandom(seed: seed)
        let keepsChanges = seed % 2 == 0 || hasIndexes
        step = keepsChanges && !hasLoads ? 86_400_000 : 1
        digests[0] = try Self.digest(store)
        try apply(.genesis(.init(clusterName: "test", tokenKey: [UInt8](repeating: 7, count: 32), agency: "ops", system: "admin")))
        let levels: [Level] = [keepsChanges ? .three : .first, .newest, .oldestServed]
        try apply(.level(hasLoads ? .newest : levels[Int(seed % 3)], actor: PrincipalID(2)))
        try change(.agency, ["code": "a"])
        try change(.principal, ["code": "sys", "agency": "a"])
        try change(
            .dataset,
            ["code": "units", "owner": "a", "class": "open", "kind": "codeList", "fields": [["name": "name", "kind": "string", "sensitivity": "public"]]])
        if keepsChanges { try change(.dataset, ["code": "units", "changes": true]) }
        var principal: PrincipalID?, dataset: DatasetID?
        try store.withReadView { view throws(StoreError) in
            principal = view.catalogue.principal(path: "a/sys")?.id
            dataset = view.catalogue.dataset(code: "units")?.id
        }
        guard let principal, let dataset else { throw failure("the world was not made") }
        owner = principal
        if hasIndexes { try load(dataset) }
        var loader: HistoryLoader? = hasLoads ? try HistoryLoader(self) : nil
        for turn in 0..<count {
            if turn < 90 { try loader?.advance(mayStep: turn % 3 == 0) }
            if turn == 18 { try apply(.level(.newest, actor: PrincipalID(2))) }
            if hasIndexes { try interleave(turn, dataset) }
            let isDelete = random.next() % 4 == 0
            // Large ones live on pages of their own.
            let size = random.next() % 8 == 0 ? Int.random(in: 3_000...9_000, using: &random) : Int.random(in: 1...400, using: &random)
            let text = String(repeating: Character(UnicodeScalar(UInt8.random(in: 97...122, using: &random))), count: size)
            let operation = WriteOperation(
                kind: isDelete ? .delete : .put, dataset: dataset, key: Array("u\(random.next() % 60)".utf8), condition: .none,
                fields: isDelete ? [] : [.init(FieldID(1), .string(text))])
            let erases: Bool = isDelete && turn % 2 == 0 && store.level.knowsErasures
            try write([erases ? .erasure(of: operation.key, in: dataset) : operation])
        }
    }

    @discardableResult
    func apply(_ command: Command) throws -> CommandOutcome? {
        entries.append(LogEntry(
            index: LogIndex(UInt64(entries.count + 1)), term: Term(1), kind: .command, time: LogTime(milliseconds: Int64(1_000 + entries.count * step)),
            payload: command.encoded()))
        let outcome = try store.apply([entries[entries.count - 1]])[0]
        digests[UInt64(entries.count)] = try Self.digest(store)
        return outcome
    }

    func change(_ kind: ObjectKind, _ document: Document) throws {
        try apply(.catalogue(.init(actor: PrincipalID(2), change: CatalogueChange(verb: .apply, kind: kind, document: document))))
    }

    @discardableResult
    func write(_ operations: [WriteOperation]) throws -> CommandOutcome? {
        try apply(.write(WriteCommand(principal: owner, session: .none, sequence: 0, policyIndex: LogIndex(0), operations: operations)))
    }

    func failure(_ what: String) -> StoreError { .corrupt(path: folder.path, what: "\(what) at entry \(entries.count)") }

    /// A snapshot of a store to which the entries through this index were applied: header and chunks.
    func snapshot(through index: Int) throws -> (SnapshotHeader, [[UInt8]]) {
        let folder = TemporaryFolder.forRig()
        let store = try StateStore(directory: folder.path + "/state", cluster: Self.cluster, options: Self.options, disk: RecordingDisk.unrecorded(folder.path))
        _ = try store.apply(Array(entries[..<index]))
        let source = try store.exportSnapshot()
        var chunks: [[UInt8]] = []
        while let chunk = try source.nextChunk() { chunks.append(chunk) }
        return (source.header, chunks)
    }

    /// Of every key and value of every database, in the order of a snapshot.
    static func digest(_ store: StateStore) throws -> UInt32 {
        let source = try store.exportSnapshot()
        var crc = CRC32C()
        while let chunk = try source.nextChunk() {
            let content = Array(chunk[8...])
            crc.update(content.span.bytes)
        }
        return crc.value
    }
}

extension RecordingDisk {
    /// A disk for a store to which nothing happens: it spares the real syncs.
    static func unrecorded(_ root: String) -> RecordingDisk { RecordingDisk(root: root, shadow: SimulatedDisk(seed: 0)) }
}
