import Access
import Catalogue
import Core
import LMDB
import Records

/// The steps of a committed load. They judge each row again, by the rights that the writer had at the commit.
extension Applier {
    private typealias Refused = (row: StagedPiece.Row, rejection: Rejection)

    /// Rounds in which the waiting rows are tried again, and tries of one batch without its duplicates.
    private static let triesMax: Int = 8
    /// A piece has no more, and is tried as often as it needs.
    private static let pieceRowsMax: Int = StagedPiece.bytesMax / StagedPiece.blankRow.count

    /// Takes one step, and stores the load.
    func advance(_ load: inout Load, rowsMax: Int, at entry: LogEntry, _ transaction: inout WriteTransaction)
        throws(StoreError)
    {
        let before = load.phase
        if load.phase == .committed {
            guard try Load.active(transaction, databases).mayStart(load) else { return }
            try start(&load, at: entry, &transaction)
        }
        guard let dataset = catalogue.dataset(load.dataset),
            let plan = try? AccessPlan.restored(from: load.grants, for: dataset, in: catalogue)
        else { throw Load.damage }
        let deciding = dataset.keepsChanges ? decidingFields(of: dataset) : FieldMask()
        let target = WriteTarget(plan, dataset, catalogue.level, deciding: deciding, for: .step)
        if localBuild?.dataset != dataset.id {
            target.skipsEntries = try statuses(on: target, transaction).allSatisfy(\.isDeclared)
        }
        switch load.phase {
        case .applying: try applyPieces(of: &load, on: target, rowsMax: rowsMax, at: entry, &transaction)
        case .indexing: if try statuses(on: target, transaction).allSatisfy(\.isBuilt) { load.phase = .weeding }
        default: break
        }
        if load.phase == .weeding { try weed(&load, on: target, at: entry, &transaction) }
        if pending.count(at: entry.index) > 0 { try storeChanges(of: entry, &transaction) }
        if load.phase == .done {
            load.endedAt = entry.index
            load.touchedAt = entry.time
            try change(ownersLoadOf: load, &transaction) { $0.state = .idle }
        }
        try store(load, &transaction, changesPhase: load.phase != before)
    }

    /// An owner's large load into an empty dataset becomes exclusive: its indexes are declared again, so that each node
    /// sorts their entries once, instead of inserting each into a page of its own.
    func start(_ load: inout Load, at entry: LogEntry, _ transaction: inout WriteTransaction) throws(StoreError) {
        load.phase = .applying
        load.startedAt = entry.index
        let indexes = catalogue.dataset(load.dataset)?.indexes ?? []
        var positions: [Int] = []
        for index in indexes { positions.append(try position(ofIndex: index.id, transaction)) }
        if load.isOwners, !load.isSmall, !indexes.isEmpty, positions.allSatisfy({ statuses[$0].status.isBuilt }),
            try records(of: load.dataset, transaction) == 0
        {
            load.isExclusive = true
            for position in positions { statuses[position].status = IndexStatus(phase: .declared) }
        }
        try change(ownersLoadOf: load, &transaction) { [load] in
            $0.state = load.isExclusive ? .exclusive : .applying
            // A small load is like a batch. Otherwise a long count might never end.
            if !load.isSmall { $0.changedAt = entry.index }
        }
    }

    private func statuses(on target: WriteTarget, _ transaction: borrowing WriteTransaction) throws(StoreError)
        -> [IndexStatus]
    {
        var all: [IndexStatus] = []
        for layout in target.indexes {
            let position = try position(ofIndex: layout.index.id, transaction)
            all.append(statuses[position].status)
        }
        return all
    }

    // MARK: Applying

    private func applyPieces(
        of load: inout Load, on target: WriteTarget, rowsMax: Int, at entry: LogEntry,
        _ transaction: inout WriteTransaction
    ) throws(StoreError) {
        var (rows, bytes) = (0, 0)
        let prefix = LoadKey.pieces(load.number, .rows)
        while let stored = try databases.loads.rows(prefix, max: 1, transaction).first {
            guard rows < rowsMax, bytes < Limits.indexStepBytes else { return }
            let piece = try StagedPiece(key: stored.key, bytes: stored.value)
            try set(piece.key, to: nil, in: .loads, &transaction)
            var waiting: [StagedPiece.Row] = []
            var (rest, refused) = (piece.rows.filter { !$0.isBlank }, [Refused]())
            // A row may name a code that another row of its piece adds.
            while !rest.isEmpty {
                let all = try write(rest, of: piece, for: load, on: target, at: entry, &transaction)
                let isStuck = all.count == rest.count
                rest = isStuck ? [] : all.filter { $0.rejection.rule == .notInCodeList }.map(\.row)
                refused += all.filter { isStuck || $0.rejection.rule != .notInCodeList }
            }
            for (row, rejection) in refused {
                guard rejection.mayPassLater, load.waitingRows < Limits.batchOperations,
                    load.waitingBytes < Limits.frameBytes / 2
                else {
                    try reject(row.line, rejection, in: &load, &transaction)
                    continue
                }
                waiting.append(row)
                load.waitingRows += 1
                load.waitingBytes += UInt64(row.range.count)
            }
            if let value = piece.value(of: waiting.sorted { $0.range.lowerBound < $1.range.lowerBound }) {
                try set(LoadKey.piece(piece.key, in: .waiting), to: value, in: .loads, &transaction)
            }
            rows += piece.rows.count
            bytes += piece.bytes.count
            load.appliedRows += UInt64(piece.rows.count)
        }
        try applyWaiting(of: &load, on: target, at: entry, &transaction)
        guard try clear(LoadKey.laterWrites(load.number), most: 64 * Self.clearedPieces, &transaction) else { return }
        load.phase = load.isExclusive ? .indexing : .done
        if load.isExclusive { hasLocalWork = true }
    }

    /// Judges the waiting rows together, by their result. So two of them can swap a unique value.
    private func applyWaiting(
        of load: inout Load, on target: WriteTarget, at entry: LogEntry, _ transaction: inout WriteTransaction
    )
        throws(StoreError)
    {
        let stored = try databases.loads.rows(LoadKey.pieces(load.number, .waiting), transaction)
        guard !stored.isEmpty else { return }
        for row in stored { try set(row.key, to: nil, in: .loads, &transaction) }
        var (keys, repeated) = (Set<[UInt8]>(), [Refused]())
        let bytes = stored.flatMap(\.value)
        var rest = try StagedPiece(key: [], bytes: bytes).rows.filter { row in
            if row.isBlank { return false }
            if keys.insert(Array(bytes[row.operation.key])).inserted { return true }
            repeated.append((row, Rejection(.conflict)))
            return false
        }
        var refused: [Refused] = []
        for round in 0..<Self.triesMax where refused.count < rest.count || round == 0 {
            if round > 0 { rest = refused.map(\.row).sorted { $0.range.lowerBound < $1.range.lowerBound } }
            let key = LoadKey.piece(round, of: load.number, order: .max, index: entry.index)
            refused = try write(
                rest, of: StagedPiece(key: key, bytes: bytes), for: load, on: target, at: entry, &transaction)
        }
        for (row, rejection) in refused + repeated { try reject(row.line, rejection, in: &load, &transaction) }
    }

    /// Writes those of the rows that can be written together, and returns the others.
    private func write(
        _ rows: [StagedPiece.Row], of piece: StagedPiece, for load: Load, on target: WriteTarget, at entry: LogEntry,
        _ transaction: inout WriteTransaction
    ) throws(StoreError) -> [Refused] {
        let (bytes, noteCount) = (piece.bytes, pending.count(at: entry.index))
        let span = bytes.span.bytes
        var records = exchange(&self.records, with: [])
        defer {
            records.removeAll(keepingCapacity: true)
            self.records = records
        }
        // A writer that does not see all must not learn that a record was written. Its row then comes second.
        let later = LoadKey.laterWrites(load.number)
        var digests: ErasedKeys?
        if target.readsAll, load.phase == .applying, try !databases.loads.rows(later, max: 1, transaction).isEmpty {
            digests = catalogue.dataset(load.dataset).map { ErasedKeys(of: $0, in: catalogue) }
        }
        var (rest, refused, changes) = (rows, [Refused](), [Change]())
        for attempt in 1... {
            pending.truncate(to: noteCount)
            entries.removeAll()
            records.removeAll(keepingCapacity: true)
            changes.removeAll(keepingCapacity: true)
            changes.reserveCapacity(rest.count)
            var taken: [StagedPiece.Row] = []
            taken.reserveCapacity(rest.count)
            for row in rest {
                if let digest = digests?.digest(of: span.extracting(row.operation.key)),
                    try databases.loads.value(of: later + digest, transaction) != nil
                {
                    refused.append((row, Rejection(.conflict)))
                    continue
                }
                switch try judge(row.operation, in: span, on: target, at: entry, isErased: false, &records, transaction)
                {
                case .change(let change):
                    changes.append(change)
                    taken.append(row)
                case .nothing: break
                case let verdict: refused.append((row, verdict.rejection(of: row.operation, at: 0)))
                }
            }
            rest = taken
            let moves = target.indexes.isEmpty ? [] : try duplicates(keys: span, most: .max, transaction)
            guard let first = moves.first else { break }
            // Only looked up. Without a duplicate, a row that needed its old value may be one too.
            let fields = Dictionary(moves.map { ($0.key.lowerBound, $0.field) }) { one, _ in one }
            rest = []
            for row in taken {
                let field = fields[row.operation.key.lowerBound]
                guard field != nil || attempt >= Self.triesMax && rows.count > Self.pieceRowsMax else {
                    rest.append(row)
                    continue
                }
                refused.append((row, Rejection(.duplicate, field: field ?? first.field)))
            }
        }
        try storeEntries(keys: span, &transaction)
        try carryOut(changes, keys: span, records: records.span.bytes, &transaction)
        if reportsLoadedRows { for row in rest { loadedRows.append(try piece.operation(of: row)) } }
        if load.isExclusive, load.phase == .applying, target.indexes.contains(where: { $0.index.uniqueColumns > 0 }),
            let value = piece.deletions(of: rest)
        {
            try append(value, toPiece: LoadKey.piece(piece.key, in: .written), &transaction)
        }
        if state.loadBits != 0, load.committedAt == entry.index {
            try noteLaterWrites(changes, keys: span, at: entry.index, &transaction)
        }
        return refused
    }

    private func append(_ rows: [UInt8], toPiece key: [UInt8], _ transaction: inout WriteTransaction) throws(StoreError)
    {
        try set(key, to: (databases.loads.value(of: key, transaction) ?? []) + rows, in: .loads, &transaction)
    }

    /// Keeps the rows of committed loads from undoing these writes.
    @inline(never)
    func noteLaterWrites(_ changes: [Change], keys: RawSpan, at index: LogIndex, _ transaction: inout WriteTransaction)
        throws(StoreError)
    {
        guard changes.contains(where: { state.loadBits & AppliedState.loadBit(of: $0.dataset) != 0 }) else { return }
        for load in try Load.active(transaction, databases)
        where (load.phase == .committed || load.phase == .applying) && load.committedAt < index {
            guard let dataset = catalogue.dataset(load.dataset) else { continue }
            let (digests, prefix) = (ErasedKeys(of: dataset, in: catalogue), LoadKey.laterWrites(load.number))
            for change in changes where change.dataset == load.dataset {
                try set(prefix + digests.digest(of: keys.extracting(change.key)), to: [], in: .loads, &transaction)
            }
        }
    }

    // MARK: Weeding

    /// Finds the rows of an exclusive load whose unique values another record has too. Then it goes backwards through
    /// their lines, and deletes each for which that still holds. So the first line with a value stays.
    private func weed(
        _ load: inout Load, on target: WriteTarget, at entry: LogEntry, _ transaction: inout WriteTransaction
    )
        throws(StoreError)
    {
        let (written, prefix) = (LoadKey.pieces(load.number, .written), LoadKey.pieces(load.number, .suspected))
        var rows = 0
        while try statuses(on: target, transaction).contains(where: { $0.duplicates > 0 }) {
            guard rows < Limits.indexStepRecords else { return }
            if let stored = try databases.loads.rows(written, max: 1, transaction).first {
                let piece = try StagedPiece(key: stored.key, bytes: stored.value)
                try set(piece.key, to: nil, in: .loads, &transaction)
                for row in piece.rows where try sharedField(of: piece.key(of: row), on: target, transaction) != nil {
                    let key = LoadKey.suspect(line: row.line, ofPiece: piece.key)
                    try append(Array(piece.bytes[row.range]), toPiece: key, &transaction)
                }
                rows += piece.rows.count
                continue
            }
            guard
                let stored = try databases.loads.row(before: prefix + [UInt8](repeating: 0xFF, count: 15), transaction),
                stored.key.starts(with: prefix)
            else { break }
            let piece = try StagedPiece(key: stored.key, bytes: stored.value)
            try set(piece.key, to: nil, in: .loads, &transaction)
            for row in piece.rows.reversed() {
                guard let field = try sharedField(of: piece.key(of: row), on: target, transaction) else { continue }
                _ = try write([row], of: piece, for: load, on: target, at: entry, &transaction)
                try reject(row.line, Rejection(.duplicate, field: field), in: &load, &transaction)
            }
            rows += piece.rows.count
        }
        if try clear(LoadKey.pieces(load.number), most: 4 * Self.clearedPieces, &transaction) { load.phase = .done }
    }

    /// The first field of a unique index in which another record has the same values; nil if there is none.
    private func sharedField(of key: [UInt8], on target: WriteTarget, _ transaction: borrowing WriteTransaction)
        throws(StoreError) -> FieldID?
    {
        let whole = RecordKey(target.dataset, key.span.bytes)
        guard let record = try stored(whole, target.dataset, transaction) else { return nil }
        for layout in target.indexes where layout.index.uniqueColumns > 0 {
            var entry: [UInt8] = []
            let unique = layout.appendEntry(of: record, key: key.span.bytes, to: &entry)
            guard unique > 0,
                try IndexEntries.count(
                    beginningWith: entry.span.bytes.extracting(first: unique), most: 2, transaction, databases) > 1
            else { continue }
            return layout.index.columns[0].field
        }
        return nil
    }

    /// Adds a line to the load's outcome. It keeps neither key nor value.
    func reject(_ line: UInt32, _ rejection: Rejection, in load: inout Load, _ transaction: inout WriteTransaction)
        throws(StoreError)
    {
        var out = ByteWriter()
        out.write(line)
        rejection.encode(into: &out)
        try set(LoadKey.reject(load.rejected, of: load.number), to: out.bytes, in: .loads, &transaction)
        load.rejected += 1
    }
}

extension [Load] {
    /// Whether a committed load is the next of its dataset, among these active ones.
    func mayStart(_ load: Load) -> Bool {
        !contains {
            $0.dataset == load.dataset && ($0.isStarted || $0.phase == .committed && $0.committedAt < load.committedAt)
        }
    }
}

extension Rejection {
    /// Whether later rows of the same load can remove its cause.
    fileprivate var mayPassLater: Bool { reason == .duplicate || rule == .notInCodeList }
}
