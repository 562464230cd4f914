import Access
import Catalogue
import Core
import LMDB
import Records

/// A load from its beginning to its commit, or to its end without one.
extension Applier {
    /// The same writer's next load of a dataset ends one that has been idle for so long: its client has probably gone.
    /// One without rows takes no space, and may still wait for its query.
    private static let supersededMilliseconds: Int64 = 60_000
    /// Rows of the database that one entry removes, for a load that is abandoned or an outcome that has expired.
    static let clearedPieces: Int = 256

    func apply(_ command: LoadCommand, at entry: LogEntry, _ transaction: inout WriteTransaction) throws(StoreError)
        -> CommandOutcome
    {
        if case .verb(.begin(let keys)) = command.action {
            return try begin(command, readmitting: keys, at: entry, &transaction)
        }
        guard var load = try Load.read(command.load, transaction, databases), load.dataset == command.dataset,
            load.principal == command.principal
        else { return .rejected(.unknownLoad) }
        switch command.action {
        case .verb(.commit(let commit)):
            if load.committedAt != LogIndex(0) { return .written(load.committedAt) }
            if let refusal = refusal(of: commit, of: load, at: entry.time) { return .rejected(refusal) }
            load.omitsRows = load.omitsRows || commit.omitsRows
            try self.commit(&load, at: entry, &transaction)
        case .verb(.abort):
            if load.phase == .staging { try abandon(load, at: entry.time, &transaction) }
            return .written(entry.index)
        case .clear:
            if load.phase == .abandoned { try abandon(load, at: entry.time, &transaction) }
            return .written(entry.index)
        case .step:
            guard load.isRunning else { return .written(entry.index) }
            try advance(&load, rowsMax: Limits.indexStepRecords, at: entry, &transaction)
        case .verb(.begin), .verb(.status): throw .unknownCommand(entry.index)
        }
        guard reportsLoadedRows else { return .written(entry.index) }
        return .loaded(
            LoadedRows(
                index: entry.index, load: load.number, principal: load.principal, dataset: load.dataset,
                operations: exchange(&loadedRows, with: []), omitsRows: load.omitsRows))
    }

    // MARK: Beginning

    private func begin(
        _ command: LoadCommand, readmitting keys: [[UInt8]], at entry: LogEntry, _ transaction: inout WriteTransaction
    ) throws(StoreError) -> CommandOutcome {
        let (plan, dataset): (AccessPlan, Dataset)
        switch writer(command.principal, of: command.dataset, at: entry.time) {
        case .success(let found): (plan, dataset) = found
        case .failure(let refusal): return .rejected(refusal)
        }
        guard keys.isEmpty || plan.isOwner else { return .rejected(Rejection(.denied)) }
        let own = try Load.active(transaction, databases).filter { $0.principal == command.principal }
        // Its rows would be compared with a dataset that is half changed.
        guard !own.contains(where: { $0.dataset == dataset.id && $0.isRunning }) else {
            return .rejected(Rejection(.loading))
        }
        let staging = own.filter { $0.phase == .staging }.sorted { $0.touchedAt < $1.touchedAt }
        for (place, other) in staging.enumerated() {
            let idle = entry.time.milliseconds - other.touchedAt.milliseconds
            if place <= staging.count - Limits.stagingLoads
                || other.dataset == dataset.id && other.rows > 0 && idle > Self.supersededMilliseconds
            {
                try abandon(other, at: entry.time, &transaction)
            }
        }
        var load = Load(beginningAt: entry, by: plan, in: dataset)
        // No step may find that out.
        guard (try? AccessPlan.restored(from: load.grants, for: dataset, in: catalogue)) != nil else {
            return .rejected(Rejection(.invalid, text: "the conditions of your agreements are too large for an import"))
        }
        let erased = ErasedKeys(of: dataset, in: catalogue)
        load.readmitted = keys.map { erased.row(of: $0.span.bytes) }
        try store(load, &transaction)
        return .written(entry.index)
    }

    /// The rights of a principal that may load the dataset now.
    private func writer(_ principal: PrincipalID, of id: DatasetID, at time: LogTime) -> Result<
        (AccessPlan, Dataset), Rejection
    > {
        guard catalogue.principal(principal)?.active == true else { return .failure(Rejection(.unauthenticated)) }
        guard !catalogue.isClosed else { return .failure(Rejection(.closed)) }
        guard let dataset = catalogue.dataset(id),
            let plan = plans.plan(principal: principal, dataset: id, in: catalogue, at: time, level: catalogue.level)
        else { return .failure(Rejection(.denied)) }
        guard plan.writesAny else { return .failure(Rejection(plan.withoutPauses.writesAny ? .paused : .denied)) }
        // Each duplicate that such a writer meets needs a line in the disclosure log, which no step can write.
        return plan.probesByWriting ? .failure(.otherRights) : .success((plan, dataset))
    }

    // MARK: Staging

    /// The load in which a write is to be staged.
    func load(staging write: EncodedWrite, _ transaction: borrowing WriteTransaction) throws(StoreError) -> Result<
        Load, Rejection
    > {
        let all = try Load.active(transaction, databases).filter {
            $0.principal == write.header.principal && $0.phase == .staging
        }
        guard let load = all.first(where: { $0.number == write.mark?.load }) else { return .failure(.unknownLoad) }
        if let place = write.operations.firstIndex(where: { $0.dataset != load.dataset || $0.concernsErasure }) {
            return .failure(Rejection(.invalid, operation: place, text: "a load has one dataset, and no erasure"))
        }
        let limit = load.isOwners ? Limits.ownersStagedBytes : Limits.stagedBytes
        let added = UInt64(write.operations.reduce(0) { $0 + 4 + $1.range.count })
        guard all.reduce(added, { $0 + ($1.isOwners == load.isOwners ? $1.bytes : 0) }) <= limit else {
            return .failure(
                Rejection(
                    .loadTooLarge, text: "the loads of one system have at most \(limit >> 30) GiB: divide the file"))
        }
        return .success(load)
    }

    /// Stores the rows of a batch that was judged and is taken.
    ///
    /// - Parameter blanks: the operations that are counted and never applied, ascending.
    @inline(never)
    func stage(
        _ write: EncodedWrite, blanks: [Int], in load: Load, at entry: LogEntry, _ transaction: inout WriteTransaction
    )
        throws(StoreError) -> CommandOutcome
    {
        guard let mark = write.mark else { unreachable("a write without a mark is staged") }
        var load = load
        var piece = ByteWriter(capacity: StagedPiece.bytesMax)
        var (number, blanks) = (0, blanks[...])
        var firstKey: ArraySlice<UInt8> = []
        for (place, operation) in write.operations.enumerated() {
            if piece.count == 0, load.isOwners, mark.order == ImportMark.keyOrder {
                firstKey = entry.payload[operation.key]
            }
            if blanks.first == place {
                blanks.removeFirst()
                piece.write(raw: StagedPiece.blankRow)
            } else {
                piece.write(mark.lines[place])
                piece.write(raw: entry.payload.span.bytes.extracting(operation.range))
            }
            let isLast = place + 1 == write.operations.count
            guard isLast || piece.count + 4 + write.operations[place + 1].range.count > StagedPiece.bytesMax else {
                continue
            }
            let key = LoadKey.piece(number, of: load.number, order: mark.order, firstKey: firstKey, index: entry.index)
            try set(key, to: piece.bytes, in: .loads, &transaction)
            load.bytes += UInt64(piece.count)
            number += 1
            piece.bytes.removeAll(keepingCapacity: true)
        }
        load.rows += UInt64(write.operations.count)
        load.onlyDeletes = load.onlyDeletes && write.operations.allSatisfy { $0.kind == .delete }
        load.sum &+= entry.index.rawValue
        load.omitsRows = load.omitsRows || write.omitsRows
        load.touchedAt = entry.time
        try store(load, &transaction)
        return .written(entry.index)
    }

    // MARK: Committing

    private func refusal(of commit: LoadVerb.Commit, of load: Load, at time: LogTime) -> Rejection? {
        guard load.phase == .staging else { return .unknownLoad }
        switch writer(load.principal, of: load.dataset, at: time) {
        case .failure(let refusal): return refusal
        case .success((let plan, let dataset)):
            guard plan.encodedGrants == load.grants, dataset.shape == load.shape else { return .otherRights }
        }
        guard commit.sum == load.sum else {
            return Rejection(.loadOutdated, text: "the cluster has other batches than were sent")
        }
        guard load.isOvertaken, commit.reliesOnDataset || load.omitsRows else { return nil }
        return Rejection(.loadOutdated, text: "another import has changed the dataset meanwhile")
    }

    private func commit(_ load: inout Load, at entry: LogEntry, _ transaction: inout WriteTransaction)
        throws(StoreError)
    {
        var mayStart = load.isSmall
        for var other in try Load.active(transaction, databases)
        where other.dataset == load.dataset && other.number != load.number {
            // A small load is like a batch, and passes those of others.
            if other.isRunning,
                other.isExclusive || other.principal == load.principal || other.isOwners && load.isOwners
            {
                mayStart = false
            }
            // Also without rows: this load may have found that the source is back at the stored values.
            guard other.phase == .staging, other.principal == load.principal || other.isOwners && load.isOwners
            else { continue }
            other.isOvertaken = true
            try store(other, &transaction)
        }
        load.phase = .committed
        load.committedAt = entry.index
        try change(ownersLoadOf: load, &transaction) {
            $0.committedAt = entry.time
            // Whoever has heard of the commit must not export the records from before it.
            if $0.state == .idle { $0.state = .applying }
        }
        guard mayStart else { return try store(load, &transaction, changesPhase: true) }
        try start(&load, at: entry, &transaction)
        try advance(&load, rowsMax: .max, at: entry, &transaction)
    }

    /// Why the catalogue cannot become this one yet; nil if it can. The steps of a committed load must not fail.
    func refusalWhileLoading(of changed: Catalogue, _ transaction: borrowing WriteTransaction) throws(StoreError)
        -> Rejection?
    {
        guard state.loadBits != 0 else { return nil }
        for load in try Load.active(transaction, databases) where load.isRunning {
            guard let old = catalogue.dataset(load.dataset) else { continue }
            if let new = changed.dataset(old.id), new.shape == old.shape,
                new.indexes.allSatisfy({ old.hasIndex($0.id) })
            {
                continue
            }
            return Rejection(.loading, text: "load \(load.number) of \(old.code) is being applied")
        }
        return nil
    }

    // MARK: Ending

    /// Removes the first pieces of a load that will not be committed, and ends it with the last.
    private func abandon(_ load: Load, at time: LogTime, _ transaction: inout WriteTransaction) throws(StoreError) {
        var load = load
        load.phase = try clear(LoadKey.pieces(load.number), &transaction) ? .aborted : .abandoned
        load.touchedAt = time
        try store(load, &transaction, changesPhase: true)
    }

    /// Abandons idle loads, and forgets old outcomes. Each minute of log time.
    func expireLoads(at time: LogTime, _ transaction: inout WriteTransaction) throws(StoreError) {
        for load in try Load.active(transaction, databases)
        where load.phase == .staging && time.milliseconds - load.touchedAt.milliseconds > Limits.loadIdleMilliseconds {
            try abandon(load, at: time, &transaction)
        }
        for row in try databases.loads.rows(LoadKey.ended, max: 16 * Self.clearedPieces, transaction) {
            let load = try Load(decoding: row.value)
            guard time.milliseconds - load.touchedAt.milliseconds > Limits.loadOutcomeMilliseconds,
                try clear(LoadKey.rejects(load.number), most: 64 * Self.clearedPieces, &transaction)
            else { return }
            try set(row.key, to: nil, in: .loads, &transaction)
        }
    }

    /// Removes the first rows with a prefix. Returns whether none is left.
    func clear(_ prefix: [UInt8], most: Int = clearedPieces, _ transaction: inout WriteTransaction) throws(StoreError)
        -> Bool
    {
        let rows = try databases.loads.rows(prefix, max: most + 1, transaction)
        for row in rows.prefix(most) { try set(row.key, to: nil, in: .loads, &transaction) }
        return rows.count <= most
    }

    // MARK: Storing

    /// - Parameter changesPhase: `AppliedState.loadBits` are then computed again.
    func store(_ load: Load, _ transaction: inout WriteTransaction, changesPhase: Bool = false) throws(StoreError) {
        if !load.isActive { try set(LoadKey.head(load.number, isActive: true), to: nil, in: .loads, &transaction) }
        try set(LoadKey.head(load.number, isActive: load.isActive), to: load.encoded(), in: .loads, &transaction)
        guard changesPhase else { return }
        state.loadBits = try Load.active(transaction, databases).reduce(0) {
            $1.phase == .staging ? $0 : $0 | AppliedState.loadBit(of: $1.dataset)
        }
    }

    /// Does nothing for the load of another writer than the owner.
    func change(ownersLoadOf load: Load, _ transaction: inout WriteTransaction, _ change: (inout OwnersLoad) -> Void)
        throws(StoreError)
    {
        guard load.isOwners else { return }
        var known = try OwnersLoad.read(load.dataset, transaction, databases)
        change(&known)
        try put(&transaction, databases.meta, OwnersLoad.key(load.dataset), known.encoded())
    }

    /// Whether an exclusive load keeps the operation out. A writer without rights learns nothing of it.
    @inline(never)
    func mustWaitForLoad(
        _ operation: EncodedOperation, on target: WriteTarget, _ transaction: borrowing WriteTransaction
    )
        throws(StoreError) -> Bool
    {
        guard state.loadBits & AppliedState.loadBit(of: target.dataset) != 0, !operation.isErasure,
            target.plan.writesAny
        else { return false }
        return try OwnersLoad.read(target.dataset, transaction, databases).state == .exclusive
    }
}

extension Rejection {
    /// The writer has no such load that can still be committed.
    package static let unknownLoad: Rejection = .init(.loadOutdated, text: "it has expired, or was aborted")
    fileprivate static let otherRights: Rejection = .init(
        .loadOutdated, text: "the dataset's fields or your rights have changed meanwhile")
}

extension AccessPlan {
    /// Whether it allows some write.
    package var writesAny: Bool { !actions.isDisjoint(with: [.write, .add]) }

    /// Whether a refused write can tell that a value is taken, in a way that is logged.
    package var probesByWriting: Bool {
        grants.contains { !$0.actions.isDisjoint(with: [.write, .add]) && !$0.fields.intersection(probed).isEmpty }
    }
}
