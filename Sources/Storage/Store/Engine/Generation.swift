import Catalogue
import Core
import Glibc
import LMDB
import Synchronization

/// The databases of an environment.
struct Databases: Sendable {
    static let recordsName: StaticString = "records"
    static let changesName: StaticString = "changes"
    static let indexesName: StaticString = "indexes"

    /// Applied state, membership, figures of each dataset.
    var meta: CheckedDatabase
    /// The catalogue's objects.
    var catalogue: CheckedDatabase
    /// Client sessions and their stored answers.
    var sessions: CheckedDatabase
    /// dataset u32, then the record's key → record.
    var records: Database
    /// One for each `SummedDatabase`. Inline, since every read copies this value.
    private var summed: InlineArray<4, Database>
    /// Whether opening has created `loads`, by a transaction of its own.
    private(set) var hasNewLoads: Bool = false

    subscript(database: SummedDatabase) -> Database { summed[database.rawValue] }

    /// Marks of the disclosure logs, and their sums.
    var usage: CheckedDatabase { CheckedDatabase(.usage, self[.usage], meta: meta.unchecked) }

    /// Loads with their staged rows, and the digests of erased keys (`LoadKey`).
    var loads: CheckedDatabase { CheckedDatabase(.loads, self[.loads], meta: meta.unchecked) }

    /// All but those whose rows have checksums in their own formats: records, changes and indexes.
    var checked: [CheckedDatabase] { [meta, catalogue, sessions, usage, loads] }

    /// Reads every row of these, and throws the damage that it finds.
    func verifyCheckedRows(_ transaction: borrowing some ReadableTransaction & ~Copyable) throws(StoreError) {
        for database in checked { try database.forEach(transaction) { _, _ in } }
    }

    /// In the order of a snapshot.
    var all: [Database] { [meta.unchecked, catalogue.unchecked, sessions.unchecked, records] + SummedDatabase.allCases.map { self[$0] } }
    static let names: [StaticString] = ["meta", "catalogue", "sessions", recordsName, "usage", changesName, indexesName, "loads"]
    static let count = 4 + SummedDatabase.allCases.count
    /// Where the records stand in it.
    static let recordsPlace = 3

    init(_ environment: Environment) throws(StoreError) {
        func open(_ name: CheckedDatabase.Name) throws(StoreError) -> Database {
            try lmdb { () throws(LMDBError) in try environment.openDatabase(name.rawValue) }
        }
        let first = try open(.meta)
        meta = CheckedDatabase(.meta, first, meta: first)
        catalogue = CheckedDatabase(.catalogue, try open(.catalogue), meta: first)
        sessions = CheckedDatabase(.sessions, try open(.sessions), meta: first)
        records = try lmdb { () throws(LMDBError) in try environment.openDatabase("\(Databases.recordsName)") }
        // Made if they are missing. Releases that do not know them leave them alone.
        summed = InlineArray(repeating: records)
        for database in SummedDatabase.allCases {
            do throws(LMDBError) {
                let before = try environment.lastTransaction()
                summed[database.rawValue] = try environment.openDatabase(database.name)
                if database == .loads { hasNewLoads = try environment.lastTransaction() != before }
            } catch { throw .environment(error) }
        }
    }
}

/// One life of the state: a folder with LMDB's data file and the checkpoint that restores it. A snapshot makes a new
/// generation; a checkpoint names its generation, so that old meta pages never meet a new file.
///
/// `@unchecked Sendable` because the environment is, the checkpoint's pin changes under `checkpointLock` only, and whoever
/// commits holds `writer`.
final class Generation: @unchecked Sendable {
    let number: UInt64
    let folder: String
    let cluster: ClusterID
    let files: DurableFiles
    let environment: Environment
    let databases: Databases
    /// Held while a write transaction commits, and while a checkpoint takes its pin.
    let writer = Lock()
    private let checkpointLock = Lock()
    /// Keeps LMDB from using a page again that the last checkpoint needs.
    private var pin: Pin? {
        didSet { pinned.store(pin?.transaction.id ?? 0, ordering: .relaxed) }
    }
    private let pinned = Atomic<UInt64>(0)
    /// Of the last checkpoint: what transactions before it let go can be used again.
    var pinnedTransaction: UInt64 { pinned.load(ordering: .relaxed) }
    /// What the last checkpoint on the disk shows. Any thread may ask, also while one is taken.
    var checkpointed: LogPosition { lastCheckpoint.withLock { $0 } }
    private let lastCheckpoint: Mutex<LogPosition>
    /// Until the first checkpoint. Under `checkpointLock`.
    private var suspicion: Suspicion?
    /// What was found when the state was opened and looked through; nil if there was no reason to.
    private(set) var look: Look?
    /// Why the state must not be used any more; nil if nothing is known against it. In the folder too: it ends with the generation.
    private let knownDamage: Mutex<String?>
    /// See `StateStore.damageMetByReaders`.
    let damageMetByReaders = Mutex<String?>(nil)

    private final class Pin {
        let transaction: ReadTransaction
        init(_ environment: Environment) throws(LMDBError) { transaction = try environment.beginRead() }
    }

    /// The file of LMDB.
    static func dataFile(in folder: String) -> String { folder + "/data.mdb" }
    var dataFile: String { Self.dataFile(in: folder) }

    static func folder(_ number: UInt64, in directory: String) -> String { directory + "/g-" + String(number) }

    /// A new, empty generation, checkpointed before anything is written to it.
    static func make(_ number: UInt64, in directory: String, cluster: ClusterID, options: Environment.Options, files: DurableFiles) throws(StoreError) -> Generation {
        let folder = folder(number, in: directory)
        try files.removeFolder(folder)
        try files.makeFolder(folder)
        let generation = try Generation(number, folder: folder, cluster: cluster, options: options, files: files, checkpoint: nil)
        _ = try generation.checkpoint()
        try files.syncFolder(directory)
        return generation
    }

    /// An existing generation exactly as its last checkpoint shows it, whatever became of it since.
    static func restore(_ number: UInt64, in directory: String, cluster: ClusterID, options: Environment.Options, files: DurableFiles, knownLevel: Level) throws(StoreError) -> Generation {
        let folder = folder(number, in: directory)
        let path = folder + "/checkpoint"
        guard let bytes = try files.read(path) else { throw .corrupt(path: path, what: "the file is missing") }
        let checkpoint = try Checkpoint(decoding: bytes, path: path)
        guard checkpoint.cluster == cluster else { throw .foreign(path: folder, cluster: checkpoint.cluster) }
        guard checkpoint.generation == number else {
            throw .corrupt(path: path, what: "it is of generation \(checkpoint.generation), not of \(number)")
        }
        // Before anything is written: what a later level means is not for this build to guess.
        guard checkpoint.level <= knownLevel else { throw .laterLevel(checkpoint.level) }
        // What was found is made durable before it counts.
        try files.syncFolder(folder)
        let suspicion = try Suspicion(of: folder, files)
        try files.overwrite(dataFile(in: folder), with: checkpoint.pages)
        let generation = try Generation(number, folder: folder, cluster: cluster, options: options, files: files, checkpoint: checkpoint)
        if let suspicion, generation.damage == nil {
            generation.look = Look(why: suspicion.why, found: try suspicion.look(through: generation.environment, generation.databases))
            generation.suspicion = suspicion
        }
        try generation.expect(checkpoint)
        return generation
    }

    /// Throws damage unless the state agrees with its checkpoint, which has a checksum at every level.
    private func expect(_ checkpoint: Checkpoint) throws(StoreError) {
        let reader = try lmdb { [environment] () throws(LMDBError) in try Reader(environment) }
        // A database whose name is damaged has just been created again, empty. Only older states may lack one.
        let added: UInt64 = databases.hasNewLoads && !checkpoint.level.knowsLoads ? 1 : 0
        let isComplete = reader.transaction.id == checkpoint.transaction + added || !checkpoint.level.checksEverything
        guard isComplete, try AppliedState.readLevel(reader.transaction, databases) == checkpoint.level,
            try AppliedState.read(reader.transaction, databases).position == checkpoint.applied
        else { throw .otherRows(in: dataFile) }
    }

    private init(
        _ number: UInt64, folder: String, cluster: ClusterID, options: Environment.Options, files: DurableFiles, checkpoint: Checkpoint?
    ) throws(StoreError) {
        self.number = number
        self.folder = folder
        self.cluster = cluster
        self.files = files
        // Its table of readers is of another life.
        try ReaderTable.prepare(in: folder, readers: options.readers)
        environment = try lmdb { () throws(LMDBError) in
            try Environment(folder: folder, options: options, mark: folder + "/" + Suspicion.unreadableName)
        }
        try Self.fill(environment, Self.dataFile(in: folder), files)
        lastCheckpoint = Mutex(checkpoint?.applied ?? .zero)
        knownDamage = Mutex(try files.read(folder + "/" + Self.damagedName).map(Self.reason))
        if let checkpoint {
            // Before the first write, or LMDB would use pages again that the checkpoint needs.
            let environment = environment
            let pin = try lmdb { () throws(LMDBError) in try Pin(environment) }
            guard pin.transaction.id == checkpoint.transaction else {
                throw .corrupt(
                    path: folder, what: "the data file shows transaction \(pin.transaction.id), the checkpoint \(checkpoint.transaction)")
            }
            self.pin = pin
            pinned.store(pin.transaction.id, ordering: .relaxed)
        }
        databases = try Databases(environment)
        _ = try lmdb { [environment] () throws(LMDBError) in try environment.checkReaders() }
    }

    /// Makes the file as long as its pages say. A page behind its end, where it was cut, would end the process at its first look (SIGBUS); one of zeros is
    /// damage that LMDB sees. (The last pages of a sound file may never have been written: nobody needs them.)
    private static func fill(_ environment: Environment, _ path: String, _ files: DurableFiles) throws(StoreError) {
        let data = files.borrow(try lmdb { () throws(LMDBError) in try environment.fileDescriptor() }, path)
        let bytes = try lmdb { () throws(LMDBError) in try environment.usedBytes() }
        try files.calling { () throws(DiskError) in
            if try data.size() < bytes { try data.write([0], at: bytes - 1) }
        }
    }

    private var data: (any OpenFile)? { (try? environment.fileDescriptor()).map { files.borrow($0, dataFile) } }

    /// Lets the data file grow by so many bytes on a full disk.
    func keepHeadroom(_ bytes: Int) { if bytes > 0 { data?.keepHeadroom(bytes) } }

    /// An error of the system that LMDB met, with its file and its true cause. By the thread that writes, if it wrote.
    func named(_ error: StoreError) -> StoreError {
        guard case let .environment(cause) = error, cause.code > 0 else { return error }
        var code: Int32 = cause.code
        if cause.isShortWrite, let data {
            // The next write gets the errno. If it succeeds, space has come back meanwhile.
            code = ENOSPC
            let page = [UInt8](repeating: 0, count: environment.pageBytes)
            do throws(DiskError) { try data.write(page, at: try data.size()) } catch { code = error.errno }
        }
        return .file(operation: "\(cause.operation)", path: dataFile, errno: code)
    }

    /// Writes the data file's dirty pages to the disk. That is no checkpoint.
    func writeOut() throws(StoreError) {
        try files.calling { () throws(DiskError) in try data?.syncData() }
    }

    /// Lets LMDB use replaced pages again at once. Only for a generation that `current` does not name.
    func dropCheckpoint() throws(StoreError) {
        try files.remove(folder + "/checkpoint")
        checkpointLock.withLock { pin = nil }
    }

    /// Removes the files of a generation that is not in force.
    func discard() { try? files.removeFolder(folder) }

    private static let damagedName = "damaged"

    private static func reason(_ mark: [UInt8]) -> String {
        mark.isEmpty ? "the reason could not be saved on the full disk" : String(decoding: mark, as: UTF8.self)
    }

    var damage: String? { knownDamage.withLock { $0 } }

    /// Notes durably that the state must not be used any more. The first reason stays.
    func markDamaged(_ what: String) throws(StoreError) {
        guard damage == nil else { return }
        let text = String(decoding: what.utf8.prefix(1_000), as: UTF8.self)
        do throws(StoreError) { try files.replace(folder, Self.damagedName, with: Array(text.utf8)) } catch {
            guard error.shortage != nil else { throw error }
            // An empty file needs no block.
            try files.replace(folder, Self.damagedName, with: [])
        }
        knownDamage.withLock { $0 = text }
    }

    /// An empty generation in the place of a state that cannot be opened: it says how far that had come, and that it must serve nobody.
    static func stand(
        inFor summary: StateSummary, because damage: String, _ number: UInt64, in directory: String, options: Environment.Options, files: DurableFiles
    ) throws(StoreError) -> Generation {
        let generation = try make(number, in: directory, cluster: summary.cluster, options: options, files: files)
        // First of all: whatever is in it, nobody may be served from it.
        try generation.markDamaged(damage)
        try lmdb { () throws(LMDBError) in
            var transaction = try generation.environment.beginWrite()
            try transaction.put(generation.databases.meta.unchecked, AppliedState.key, summary.state.encoded())
            if summary.membershipIndex > LogIndex(0) {
                try transaction.put(generation.databases.meta.unchecked, AppliedState.membershipKey, summary.membership.encoded())
            }
            try transaction.commit()
        }
        _ = try generation.checkpoint()
        return generation
    }

    /// Makes the state that of a cluster which begins with it. Not durable before the next checkpoint.
    func found(_ cluster: ClusterID, by founding: Founding) throws(StoreError) {
        let reader = try lmdb { [environment] () throws(LMDBError) in try Reader(environment) }
        var state = try AppliedState.read(reader.transaction, databases)
        state.position = founding.position
        state.time = founding.time
        state.membershipIndex = founding.position.index
        let known = try Descent.read(reader.transaction, databases).map { $0.relatives + $0.seenEntries } ?? []
        let descent = Descent(of: cluster, knowing: known + founding.relatives)
        let catalogue = founding.catalogue(after: try CatalogueLoader.load(reader.transaction, databases))
        let hasOtherClosings = state.policyIndex != catalogue.policyIndex
        state.policyIndex = catalogue.policyIndex
        writer.lock()
        defer { writer.unlock() }
        var transaction = try lmdb { [environment] () throws(LMDBError) in try environment.beginWrite() }
        try databases.meta.put(AppliedState.key, state.encoded(), &transaction)
        try databases.meta.put(AppliedState.membershipKey, founding.membership.encoded(), &transaction)
        try databases.meta.put(Descent.key, descent.encoded(), &transaction)
        if hasOtherClosings { try databases.catalogue.put(Catalogue.metaKey, catalogue.metaBytes, &transaction) }
        do throws(LMDBError) { try transaction.commit() } catch { throw .environment(error) }
    }

    /// Makes what is applied now survive any stop. Writing goes on meanwhile, but for the moment of taking the pin. The log
    /// must be durable through what is applied. What the checkpoint shows.
    func checkpoint(haste: () -> Haste = { .some }) throws(StoreError) -> StateSummary {
        checkpointLock.lock()
        defer { checkpointLock.unlock() }
        let environment = environment
        let path = dataFile
        let data = files.borrow(try lmdb { () throws(LMDBError) in try environment.fileDescriptor() }, path)

        writer.lock()
        let next: Pin
        let summary: StateSummary
        let level: Level
        let pages: [UInt8]
        do throws(StoreError) {
            next = try lmdb { () throws(LMDBError) in try Pin(environment) }
            summary = StateSummary(
                cluster: cluster, state: try AppliedState.read(next.transaction, databases),
                membership: try AppliedState.readMembership(next.transaction, databases))
            level = try AppliedState.readLevel(next.transaction, databases)
            pages = try files.calling { () throws(DiskError) in try data.read(2 * environment.pageBytes, at: 0) }
        } catch {
            writer.unlock()
            throw error
        }
        writer.unlock()
        guard pages.count == 2 * environment.pageBytes else { throw .corrupt(path: path, what: "shorter than its two meta pages") }

        try files.calling { () throws(DiskError) in
            // The log's syncs, which writers wait for, go to the same disk.
            try data.writeOut(haste: haste)
            try data.syncData()
        }
        let checkpoint = Checkpoint(
            level: level, cluster: cluster, generation: number, applied: summary.applied, transaction: next.transaction.id, pages: pages)
        try files.exchange(folder, "checkpoint", with: checkpoint.encoded)
        // Only now may the pages of the checkpoint before be used again.
        pin = next
        lastCheckpoint.withLock { $0 = summary.applied }
        if let suspicion {
            try suspicion.end()
            self.suspicion = nil
        }
        return summary
    }
}
