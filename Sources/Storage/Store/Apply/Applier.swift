import Access
import Catalogue
import Core
import LMDB
import Records

/// Applies entries of the log to the state, in a transaction of its caller: `begin`, `apply` as often as entries come, `finish`. Deterministic: the same entries give the same
/// state and the same outcomes on every replica, however they are batched. Owned by the apply thread.
final class Applier {
    /// The catalogue as of the last entry applied.
    var catalogue: Catalogue { didSet { lastAdjusted = nil } }
    /// The dataset whose figures were changed last. To ask the catalogue about it would copy that for each entry.
    @exclusivity(unchecked) private var lastAdjusted: (dataset: DatasetID, isDated: Bool)?
    var state: AppliedState
    let databases: Databases
    /// The newest level whose entries are applied.
    let knownLevel: Level
    /// What principals may do, as of the entries applied: compiled once, and again after a change of policy.
    var plans = PlanCache(isForApplying: true)
    /// That of the last operation: most are followed by one of the same principal into the same dataset.
    var target: WriteTarget?
    /// Records that are about to be written: kept for its memory.
    var records: [UInt8] = []
    /// Figures of the datasets that this transaction touches, written back at its end. In the order of first touch.
    var figures: [(dataset: DatasetID, figures: DatasetStatistics)] = []
    /// The same of each `SummedDatabase`; nil for one that it has not touched.
    var summed = [DatasetStatistics?](repeating: nil, count: SummedDatabase.allCases.count)
    /// That of the entry at hand.
    private var time: LogTime
    /// Sessions that this transaction uses, written back at its end.
    var sessions = KeptSessions()
    /// A key of the sessions' database and an answer that are about to be written: kept for their memory.
    var sessionKey = ByteWriter(capacity: 16), answer = ByteWriter(capacity: 64)
    /// The same of a value with its checksum.
    private var checkedValue = ByteWriter(capacity: 64)
    /// The last entry with an operation on a dataset that has changes or indexes: `pending` and `entries` are of it.
    /// Unchecked because every write looks at it, and no access goes on while another begins.
    @exclusivity(unchecked) var noted = LogIndex(0)
    @exclusivity(unchecked) var pending = PendingChanges()
    var entries = PendingEntries()
    /// The indexes that this transaction touches, written back at its end. In the order of first touch.
    var statuses: [(index: UInt32, status: IndexStatus)] = []
    /// Entries of indexes that this transaction has written or removed, besides those of `Command.indexStep`.
    var stagedEntries = 0
    /// The steps and hints of this transaction.
    private(set) var stagedSteps = 0
    /// The deciding fields of datasets that were written since the catalogue last changed.
    var deciding: [DatasetID: FieldMask] = [:]
    /// The months to whose sums this transaction adds, as `MonthTotals.number`.
    var addedMonths: [Int] = []
    /// No stored change is older; nil if that is not known. It only saves looking.
    var oldestChange: LogTime?
    /// This node's work on a declared index, and whether `StateStore.workOnIndexes` may have something to do.
    var localBuild: LocalBuild?
    /// See `discardBuild`.
    var discardedBuilds: Int = 0
    var hasLocalWork: Bool
    /// Whether entries that apply rows of a load have the outcome `loaded`.
    var reportsLoadedRows: Bool = false
    /// Rows that loads have applied in this entry, if they are reported.
    var loadedRows: [WriteOperation] = []
    let makeSortFile: () throws(StoreError) -> SortFile

    init(catalogue: Catalogue, state: AppliedState, in generation: Generation, knownLevel: Level) {
        self.knownLevel = knownLevel
        self.catalogue = catalogue
        self.state = state
        databases = generation.databases
        hasLocalWork = catalogue.level.buildsLocally
        makeSortFile = { [folder = generation.folder, files = generation.files] () throws(StoreError) in try SortFile(in: folder, files) }
        time = state.time
    }

    /// Before the first entries of a transaction.
    func begin() {
        figures = []
        addedMonths = []
        (statuses, stagedEntries, stagedSteps) = ([], 0, 0)
        forgetSummed()
        sessions.forget()
    }

    /// Applies entries that follow the last one. An outcome for each; nil for those without one.
    func apply(_ entries: [LogEntry], _ transaction: inout WriteTransaction) throws(StoreError) -> [CommandOutcome?] {
        var outcomes: [CommandOutcome?] = []
        outcomes.reserveCapacity(entries.count)
        for entry in entries {
            invariant(entry.index == state.position.index.next, "entry \(entry.index) applied after \(state.position.index)")
            let before = state.time
            invariant(entry.time >= before, "the log's time ran backwards at \(entry.index)")
            if entry.time != before { try expireChanges(from: before, to: entry.time, &transaction) }
            if entry.time.minute != before.minute { try removeLeftovers(at: entry.time, &transaction) }
            time = entry.time
            outcomes.append(try apply(entry, &transaction))
            state.position = LogPosition(index: entry.index, term: entry.term)
            state.time = entry.time
        }
        return outcomes
    }

    /// Writes what was kept for the end of the transaction, and how far the log has been applied.
    func finish(_ transaction: inout WriteTransaction) throws(StoreError) {
        for (dataset, figures) in figures {
            try put(&transaction, databases.meta, DatasetStatistics.key(dataset), figures.encoded())
        }
        try writeStatuses(&transaction)
        try writeSummed(&transaction)
        try writeSessions(&transaction)
        state.policyIndex = catalogue.policyIndex
        try put(&transaction, databases.meta, AppliedState.key, state.encoded())
    }

    private func apply(_ entry: LogEntry, _ transaction: inout WriteTransaction) throws(StoreError) -> CommandOutcome? {
        switch entry.kind {
        case .empty, .time: return nil
        case .membership:
            guard (try? Membership(decoding: entry.payload)) != nil else { throw .unknownCommand(entry.index) }
            try put(&transaction, databases.meta, AppliedState.membershipKey, entry.payload)
            state.membershipIndex = entry.index
            return nil
        case .command: break
        }
        if let write = EncodedWrite(entry.payload) {
            // Releases of the earlier levels stop at such an entry.
            guard write.describedAt == LogIndex(0) || catalogue.level.checksDescriptions else { throw .unknownCommand(entry.index) }
            guard !write.omitsRows || catalogue.level.notesOmittedRows else { throw .unknownCommand(entry.index) }
            guard write.mark == nil || catalogue.level.knowsLoads else { throw .unknownCommand(entry.index) }
            return try applyOnce(write.header, at: entry, &transaction) { transaction throws(StoreError) in
                guard holds(write.bearer, as: write.header.principal, at: entry) else { return .rejected(Rejection(.unauthenticated)) }
                return try apply(write, at: entry, &transaction)
            }
        }
        return try apply(try Self.command(entry), by: nil, at: entry, &transaction)
    }

    /// Whether a token that a command came by still stands for the principal, as of the entry: gateway, issuer, key or identity may have been
    /// withdrawn while it was on its way.
    private func holds(_ bearer: Bearer?, as principal: PrincipalID, at entry: LogEntry) -> Bool {
        bearer.map { catalogue.principal(of: $0, at: entry.time)?.id == principal } ?? true
    }

    private func apply(
        _ command: Command, by bearer: Bearer?, at entry: LogEntry, _ transaction: inout WriteTransaction
    ) throws(StoreError) -> CommandOutcome? {
        switch command {
        case let .byToken(bearer, command): return try apply(command, by: bearer, at: entry, &transaction)
        case let .genesis(genesis): return try apply(genesis, at: entry, &transaction)
        case let .catalogue(command): return try apply([command.change], by: command.actor, at: entry, &transaction) { $0[0] }
        case let .catalogueChanges(changes, actor):
            return try apply(changes, by: actor, at: entry, &transaction) { ["objects": .array($0)] }
        case let .level(level, actor): return try raise(to: level, by: actor, at: entry, &transaction)
        case let .mark(mark): return try take(mark, at: entry, &transaction)
        case let .gaps(gaps): return try take(gaps, at: entry, &transaction)
        case let .shares(claims): return try take(claims, at: entry, &transaction)
        case let .wrongAnswers(answers): return try take(answers, at: entry, &transaction)
        case let .indexStep(index, recordsMax):
            guard catalogue.level.knowsIndexes, recordsMax == nil || catalogue.level.knowsShortSteps else { throw .unknownCommand(entry.index) }
            try step(index: index, recordsMax: recordsMax.map(Int.init) ?? Limits.indexStepRecords, at: entry, &transaction)
            if catalogue.level.sweepsDeletedData { try step(sweep: index, at: entry, &transaction) }
            stagedSteps += 1
            return .written(entry.index)
        case let .indexHint(hint):
            guard catalogue.level.knowsIndexHints else { throw .unknownCommand(entry.index) }
            try follow(hint, &transaction)
            stagedSteps += 1
            return .written(entry.index)
        case let .act(act, actor):
            guard catalogue.level.knowsStewardship else { throw .unknownCommand(entry.index) }
            guard holds(bearer, as: actor, at: entry) else { return .rejected(Rejection(.unauthenticated)) }
            return try perform(act, by: actor, at: entry, &transaction)
        case .fence:
            guard catalogue.level.logsFences else { throw .unknownCommand(entry.index) }
            return .written(entry.index)
        case let .load(command):
            guard catalogue.level.knowsLoads else { throw .unknownCommand(entry.index) }
            guard holds(bearer, as: command.principal, at: entry) else { return .rejected(Rejection(.unauthenticated)) }
            return try apply(command, at: entry, &transaction)
        case let .close(finding): return try close(by: finding, at: entry, &transaction)
        case let .open(last, actor): return try open(through: last, by: actor, at: entry, &transaction)
        case let .openSession(principal):
            guard holds(bearer, as: principal, at: entry) else { return .rejected(Rejection(.unauthenticated)) }
            return try openSession(principal, at: entry, &transaction)
        // Every well-formed one is an `EncodedWrite`.
        case .write: throw .unknownCommand(entry.index)
        }
    }

    private static func command(_ entry: LogEntry) throws(StoreError) -> Command {
        do throws(DecodingError) { return try Command(decoding: entry.payload) } catch { throw .unknownCommand(entry.index) }
    }

    // MARK: The catalogue

    private func apply(_ genesis: Command.Genesis, at entry: LogEntry, _ transaction: inout WriteTransaction) throws(StoreError) -> CommandOutcome {
        guard catalogue.agencies.isEmpty else { return .rejected(Rejection(.alreadyInitialised)) }
        let objects = catalogue.genesis(
            clusterName: genesis.clusterName, tokenKey: genesis.tokenKey, administratorAgency: genesis.agency,
            administrator: genesis.system, at: entry.index)
        for (key, value) in objects { try put(&transaction, databases.catalogue, key, value) }
        try put(&transaction, databases.catalogue, Catalogue.metaKey, catalogue.metaBytes)
        return .catalogueChanged(["cluster": .string(genesis.clusterName), "administrator": .string("\(genesis.agency)/\(genesis.system)")])
    }

    /// Why this principal may not change the catalogue as of the entries before; nil if it may.
    func refusal(of actor: PrincipalID) -> Rejection? {
        guard let actor = catalogue.principal(actor), actor.active else { return Rejection(.unauthenticated) }
        return actor.role == .administrator ? nil : Rejection(.denied)
    }

    /// Applies the changes, all or none.
    ///
    /// - Parameter answer: makes of what each change did what who asked is told.
    private func apply(
        _ changes: [CatalogueChange], by actor: PrincipalID, at entry: LogEntry, _ transaction: inout WriteTransaction, _ answer: ([Document]) -> Document
    ) throws(StoreError) -> CommandOutcome {
        if let refusal = refusal(of: actor) { return .rejected(refusal) }
        // A refused change leaves the catalogue as it was, so it is made on a copy.
        var changed = catalogue
        changed.releaseIdentities(for: changes)
        var results: [CatalogueResult] = []
        for (place, change) in changes.enumerated() {
            let records = try recordsInTheWay(of: change, in: changed, transaction)
            guard records == 0 else {
                return .rejected(Rejection(.catalogue, operation: place, path: "code", text: "it has \(records) records, which its owner deletes first"))
            }
            do throws(CatalogueError) {
                results.append(try changed.apply(change, by: actor, at: entry.index, time: entry.time))
            } catch {
                return .rejected(Rejection(.catalogue, operation: place, path: error.path, text: error.message))
            }
        }
        if let refusal = refusalWhileClosed(of: changed, results) { return .rejected(refusal) }
        if let refusal = try refusalWhileLoading(of: changed, transaction) { return .rejected(refusal) }
        try store(changed, results, at: entry, &transaction)
        try noteChangedDatasets(results, transaction)
        return .catalogueChanged(answer(results.map(\.summary)))
    }

    /// No act changes a dataset's description or records, so none moves the time of its last change.
    private func perform(_ act: StewardCommand, by actor: PrincipalID, at entry: LogEntry, _ transaction: inout WriteTransaction) throws(StoreError) -> CommandOutcome {
        var changed = catalogue
        let done: StewardCommandResult
        do throws(StewardCommandError) { done = try changed.perform(act, by: actor, at: entry.index, time: entry.time) } catch { return .rejected(Rejection(of: error)) }
        if let refusal = refusalWhileClosed(of: changed, done.results) { return .rejected(refusal) }
        try store(changed, done.results, at: entry, &transaction)
        return .catalogueChanged(done.answer)
    }

    /// Makes a changed copy the catalogue, with all that follows from it in the state.
    func store(_ changed: Catalogue, _ results: [CatalogueResult], at entry: LogEntry, _ transaction: inout WriteTransaction) throws(StoreError) {
        guard changed.policyIndex != catalogue.policyIndex else { return }
        try adopt(changed, results, at: entry, &transaction)
        if results.contains(where: { $0.kind == .dataset }) { try retireIndexes(at: entry, &transaction) }
    }

    /// Writes the results of a change, and starts and drops its indexes. An entry may do so twice.
    func adopt(
        _ changed: Catalogue, _ results: [CatalogueResult], at entry: LogEntry, _ transaction: inout WriteTransaction
    ) throws(StoreError) {
        for result in results {
            if let (key, value) = result.stored { try put(&transaction, databases.catalogue, key, value) }
            for (key, value) in result.alsoStored { try put(&transaction, databases.catalogue, key, value) }
            for key in result.removed {
                try delete(&transaction, databases.catalogue, key)
                if key.first == ObjectKind.dataset.rawValue { try forgetFigures(DatasetID(ofStored: Array(key.dropFirst())), &transaction) }
            }
        }
        try put(&transaction, databases.catalogue, Catalogue.metaKey, changed.metaBytes)
        try noteBreaks(results, from: catalogue, to: changed, at: entry, &transaction)
        let old = catalogue
        (catalogue, deciding) = (changed, [:])
        guard results.contains(where: { $0.kind == .dataset }) else { return }
        try noteIndexes(since: old, &transaction)
        try noteSweeps(since: old, &transaction)
    }

    /// The records of a dataset that is to be deleted: it goes when it is empty.
    private func recordsInTheWay(
        of change: CatalogueChange, in catalogue: Catalogue, _ transaction: borrowing WriteTransaction
    ) throws(StoreError) -> UInt64 {
        let code = change.document["code"]
        // In YAML the code 219 is a number.
        let text = code?.string ?? (catalogue.level.keepsWithdrawals ? code?.int.map { String($0) } : nil)
        guard change.verb == .delete, change.kind == .dataset, let dataset = text.flatMap({ catalogue.dataset(code: $0) }) else { return 0 }
        return try records(of: dataset.id, transaction)
    }

    func put(_ transaction: inout WriteTransaction, _ database: CheckedDatabase, _ key: [UInt8], _ value: [UInt8]) throws(StoreError) {
        let isChecked = catalogue.level.checksEverything
        if isChecked { RowChecksum.write(value, key: key, over: &checkedValue) }
        do throws(LMDBError) { try transaction.put(database.unchecked, key, isChecked ? checkedValue.bytes : value) } catch { throw .environment(error) }
    }

    // MARK: Figures

    /// How many records a dataset has, as of the entries applied.
    func records(of dataset: DatasetID, _ transaction: borrowing WriteTransaction) throws(StoreError) -> UInt64 {
        if let known = figures.first(where: { $0.dataset == dataset }) { return known.figures.records }
        return try DatasetStatistics.read(transaction, databases, dataset).records
    }

    /// Of a dataset that is deleted.
    private func forgetFigures(_ dataset: DatasetID, _ transaction: inout WriteTransaction) throws(StoreError) {
        figures.removeAll { $0.dataset == dataset }
        try delete(&transaction, databases.meta, DatasetStatistics.key(dataset))
        try delete(&transaction, databases.meta, LastErasure.key(dataset))
        try delete(&transaction, databases.meta, OwnersLoad.key(dataset))
    }

    /// Keeps the figures of a dataset whose records the entry at hand changes.
    func adjust(_ dataset: DatasetID, _ transaction: borrowing WriteTransaction, _ change: (inout DatasetStatistics) -> Void) throws(StoreError) {
        let place: Int = try position(ofFigures: dataset, transaction)
        let before: DatasetStatistics = figures[place].figures
        change(&figures[place].figures)
        if lastAdjusted?.dataset != dataset { lastAdjusted = (dataset, catalogue.level.datesAllChanges || catalogue.isToldOf(dataset)) }
        figures[place].figures.changedAt = lastAdjusted?.isDated == true ? time : nil
        guard before.shownDigest != nil, !figures[place].figures.hasRecords(of: before) else { return }
        let isSwept: Bool = try Sweep.read(dataset.rawValue, transaction, databases) == nil
        figures[place].figures.shownDigest = isSwept ? nil : entryStamp
    }

    /// Where the dataset is in `figures`.
    func position(ofFigures dataset: DatasetID, _ transaction: borrowing WriteTransaction) throws(StoreError) -> Int {
        if let known = figures.firstIndex(where: { $0.dataset == dataset }) { return known }
        figures.append((dataset, try DatasetStatistics.read(transaction, databases, dataset)))
        return figures.count - 1
    }

    /// The index and the time of the entry at hand, as a `DatasetStatistics.shownDigest`.
    var entryStamp: UInt128 {
        UInt128(state.position.index.next.rawValue) << 64 | UInt128(UInt64(bitPattern: time.milliseconds))
    }
}
