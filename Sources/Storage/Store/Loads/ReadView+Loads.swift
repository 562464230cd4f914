import Access
import Catalogue
import Core
import LMDB
import Records

extension ReadView {
    /// The last load of the dataset's owner.
    package func ownersLoad(of dataset: DatasetID) throws(StoreError) -> OwnersLoad {
        try OwnersLoad.read(dataset, reader.transaction, databases)
    }

    /// A load of this writer and dataset; nil if there is none, or its outcome has expired.
    package func load(_ number: LogIndex, in dataset: DatasetID, by principal: PrincipalID) throws(StoreError) -> Load?
    {
        try Load.read(number, reader.transaction, databases).flatMap {
            $0.dataset == dataset && $0.principal == principal ? $0 : nil
        }
    }

    /// The newest load of this writer and dataset that still takes rows.
    package func stagingLoad(of dataset: DatasetID, by principal: PrincipalID) throws(StoreError) -> LogIndex? {
        try Load.active(reader.transaction, databases).last {
            $0.phase == .staging && $0.dataset == dataset && $0.principal == principal
        }?.number
    }

    /// The loads that are committed and not done, by number.
    package func runningLoads() throws(StoreError) -> [Load] {
        state.loadBits == 0 ? [] : try Load.active(reader.transaction, databases).filter(\.isRunning)
    }

    /// A page of a load's rejects, from this offset on.
    package func rejects(of load: Load, from first: UInt32, most: Int) throws(StoreError) -> [(
        line: UInt32, rejection: Rejection
    )] {
        let rows = try databases.loads.rows(
            LoadKey.rejects(load.number), from: LoadKey.reject(first, of: load.number), max: most, reader.transaction)
        do throws(DecodingError) {
            return try rows.map { row throws(DecodingError) in
                try row.value.reading { reader throws(DecodingError) in
                    (try reader.readUInt32(), try Rejection(from: &reader))
                }
            }
        } catch { throw Load.damage }
    }

    /// The entry that the leader should propose next for some load; nil if none can go on now.
    ///
    /// A load that readers wait for comes first. An abandoned one comes before those that have not begun, which may
    /// need its space.
    package func nextLoadStep() throws(StoreError) -> LoadCommand? {
        guard state.loadBits != 0 else { return nil }
        let all = try Load.active(reader.transaction, databases)
        var running: [Load] = []
        for load in all where load.isRunning {
            if load.phase == .committed, !all.mayStart(load) { continue }
            if load.phase == .indexing, try !hasIndexes(load.dataset) { continue }
            running.append(load)
        }
        let awaited = running.first { $0.isStarted && $0.isOwners }
        guard
            let load = awaited ?? all.first(where: { $0.phase == .abandoned }) ?? running.first(where: \.isStarted)
                ?? running.first
        else { return nil }
        var command = LoadCommand(
            load.isRunning ? .step : .clear, of: load.number, in: load.dataset, by: load.principal)
        guard load.isRunning else { return command }
        command.rows = UInt64(Limits.indexStepRecords)
        command.bytes = min(command.rows * load.bytes / max(1, load.rows), UInt64(Limits.indexStepBytes))
        return command
    }

    /// About three quarters of the steps that the command's load still needs. A step too many does nothing.
    package func stepsAhead(of command: LoadCommand) throws(StoreError) -> Int {
        guard command.action == .step, let load = try Load.read(command.load, reader.transaction, databases) else {
            return 0
        }
        return Int(load.rows - min(load.rows, load.appliedRows)) / Limits.indexStepRecords * 3 / 4
    }

    /// The next entry that finishes the committed loads of a dataset in a private copy; nil if there is none.
    package func nextEntry(toFinishLoadsOf dataset: DatasetID) throws(StoreError) -> LogEntry? {
        let all = try runningLoads().filter { $0.dataset == dataset }
        guard let load = all.first(where: \.isStarted) ?? all.first(where: all.mayStart) else { return nil }
        var command = Command.load(LoadCommand(.step, of: load.number, in: dataset, by: load.principal))
        for index in catalogue.dataset(dataset)?.indexes ?? [] where load.phase == .indexing {
            if try status(of: index).isDeclared { command = .indexReady(index.id) }
        }
        return LogEntry(
            index: state.position.index.next, term: state.position.term, kind: .command, time: state.time,
            payload: command.encoded())
    }

    private func hasIndexes(_ dataset: DatasetID) throws(StoreError) -> Bool {
        for index in catalogue.dataset(dataset)?.indexes ?? [] where try !status(of: index).isBuilt { return false }
        return true
    }

    /// Calls with each row that a load of the dataset has yet to apply.
    package func forEachStagedRow(of dataset: DatasetID, _ body: (WriteOperation) -> Void) throws(StoreError) {
        for load in try Load.active(reader.transaction, databases) where load.dataset == dataset {
            let prefix = LoadKey.pieces(load.number)
            var start = prefix
            while let stored = try databases.loads.rows(prefix, from: start, max: 1, reader.transaction).first {
                let piece = try StagedPiece(key: stored.key, bytes: stored.value)
                for row in piece.rows where !row.isBlank { body(try piece.operation(of: row)) }
                start = stored.key + [0]
            }
        }
    }

    /// The index of the first operation by which the owner's import would bring an erased record back; nil if there is
    /// none. A query node refuses such a batch itself, so that the row does not enter the log again every night.
    package func firstErased(among operations: [EncodedOperation], in bytes: RawSpan, of load: Load) throws(StoreError)
        -> Int?
    {
        guard load.isOwners, let dataset = catalogue.dataset(load.dataset) else { return nil }
        let erased = ErasedKeys(of: dataset, in: catalogue)
        guard try erased.exist(reader.transaction, databases) else { return nil }
        for (index, operation) in operations.enumerated()
        where operation.kind == .put && operation.dataset == dataset.id {
            let key = bytes.extracting(operation.key)
            guard try !Self.has(key, in: dataset.id, reader.transaction, databases) else { continue }
            let row = erased.row(of: key)
            if !load.readmitted.contains(row), ErasedKeys.bars(try databases.loads.value(of: row, reader.transaction)) {
                return index
            }
        }
        return nil
    }

    /// Whether the dataset has a record with this key.
    static func has(
        _ key: RawSpan, in dataset: DatasetID, _ transaction: borrowing ReadTransaction, _ databases: Databases
    )
        throws(StoreError) -> Bool
    {
        do throws(LMDBError) { return try transaction.get(databases.records, dataset.rawValue, key) != nil } catch {
            throw .environment(error)
        }
    }

    /// Bytes that staged rows, outcomes and erased keys take in the state's file.
    package func loadBytes() throws(StoreError) -> Int {
        try lmdbBorrowing(reader.transaction) { [databases] transaction throws(LMDBError) in
            try transaction.bytes(databases[.loads])
        }
    }
}
