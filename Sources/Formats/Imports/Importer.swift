import Core
import Inference
import KhoClient
import Tabular

/// The records of an import, by ascending line.
package protocol RecordSource: AnyObject {
    /// The next line; nil at the end.
    func next() throws(FileRefusal) -> (line: Int, outcome: RecordMapping.Outcome)?
    /// The file that the lines come from, if they come from one.
    var file: FileRecords? { get }
    /// Nil if the records have no versions.
    var versionColumn: VersionColumn? { get }
}

extension RecordSource {
    package var file: FileRecords? { nil }
    package var versionColumn: VersionColumn? { nil }
}

extension FileRecords: RecordSource {
    package var file: FileRecords? { self }
}

/// Imports a file as one load: stages batches of its records, several at a time, commits, and waits for the outcome.
/// Where the cluster takes no load, the same batches are ordinary writes. Owned by one task.
package final class Importer {
    let rows: any RecordSource
    let dataset: DatasetDescription
    var sender: BatchSender
    let options: ImportOptions
    let journal: (any ImportJournal)?
    private let tell: (Int) -> Void
    var progress: ImportProgress = ImportProgress()
    var load: RunningLoad?

    private var nextNumber = 0
    private var nextOrder: UInt32 = 0
    private var isAtEnd = false
    var failure: ImportFailure?
    /// Without a load: a batch may or may not be written. The failure that `run` throws can be that of another batch.
    package private(set) var hasUnknownOutcome = false
    /// What is wrong with the file, so that its rest cannot be read.
    private var fault: FileRefusal?
    /// What became of batches while it is not known of one before them.
    private var early: [Int: BatchOutcome] = [:]
    private var nextToSettle = 0
    /// Records that name others of their own code list.
    private var held: HeldRecords
    /// The first batch with such a record. It and all behind it are settled when these are sent, so rejects stay in the order of the file.
    private var firstHeld: Int?
    private var unsettled = BatchOutcome()
    private var postponed = PostponedDuplicates()
    var duplicates: Int = 0
    /// Records that are held, or sent and not answered.
    private var waiting = 0
    private var rejects = RejectGroups()
    /// Rejects that wait for those of the load's steps, so that all are told in the order of the file.
    private var untold: [Reject] = []
    /// See `BatchOutcome.splitLines`.
    var splitLines: Set<Int> = []
    /// A row may be that of any record, so a mirror must remove none.
    private var hasUnreadableKey: Bool = false
    /// A row was rejected before it became a record.
    private var hasRejectedRow: Bool = false
    var removed: Int?
    var spared: [MirrorPlan.Surplus] = []
    private var sample: [MappedRecord] = []
    private var plan: ImportPlan = ImportPlan()
    /// Is given all changes of a plan, in the order of the file. An error stops the plan.
    package var takeChanges: ([RecordChange]) throws(FileError) -> Void = { _ in }

    /// Records that a dry run shows.
    private static let sampleRecords = 5
    /// Lines that are always applied in the order of their lines, and the writes of scattered rows that are sorted together.
    private static let orderedLines: Int = 32_768, sortedWrites: Int = 16
    /// Bytes of held records, and of rejects that wait for them, with which they are sent before the end of the file.
    private static let heldBytesMax = 32 << 20
    private static let rejectBytes = 256

    /// - Parameter journal: is told of all rejects and, now and then, how far it is.
    /// - Parameter tell: is told how many lines from the file's beginning on are done.
    package init(
        _ rows: any RecordSource, into dataset: DatasetDescription, by client: KhoClient,
        _ options: ImportOptions = ImportOptions(), journal: (any ImportJournal)? = nil,
        tell: @escaping (Int) -> Void = { _ in }
    ) {
        self.rows = rows
        self.dataset = dataset
        self.options = options
        self.journal = journal
        self.tell = tell
        sender = BatchSender(client: client, dataset: dataset, versions: rows.versionColumn, options)
        if sender.readsMoreThanItWrites || rows.versionColumn?.dataset == dataset.code {
            rows.file?.keepWithheld()
        }
        held = HeldRecords(of: dataset)
    }

    /// Ends when the load is done, or everything is settled. After a failure the journal knows the `effect`.
    ///
    /// - Parameter mirror: its surplus is removed too, unless a row has no readable key.
    package func run(mirror: MirrorPlan? = nil) async throws(ImportFailure) -> ImportSummary {
        let begun = MonotonicTime.now()
        try await keepStoredKeys()
        if !options.isDryRun { try await begin() }
        repeat {
            await send({ failure != nil || isAtEnd || isFull ? nil : nextBatch() }, take)
            await release()
        } while failure == nil && !isAtEnd
        let freed = await retryDuplicates(removing: hasUnreadableKey ? [] : mirror?.surplus ?? [])
        if let mirror, failure == nil, !hasUnreadableKey, !options.isDryRun { await remove(mirror, after: freed) }
        if let load { await finish(load, mirror?.surplus ?? []) }
        if let fault { untold.append(Reject(line: fault.line, rule: .unreadable, message: fault.message)) }
        tellRejects()
        journal?.note(progress)
        if let failure { throw failure }
        return ImportSummary(
            progress: progress, milliseconds: MonotonicTime.now().milliseconds(since: begun), rejects: rejects,
            sample: sample, duplicates: duplicates, removed: removed, hasUnreadableKey: hasUnreadableKey,
            spared: spared, plan: plan)
    }

    /// A key that is stored with its line break stays as it is, or its record would get a twin with a space.
    private func keepStoredKeys() async throws(ImportFailure) {
        guard let file = rows.file, !file.wrappedKeys.isEmpty, dataset.knowsItsRecords else { return }
        let operations = RecordOperations(client: sender.client, dataset: dataset, options)
        do throws(KhoError) { file.keep(Array(try await operations.existing(among: file.wrappedKeys))) } catch {
            throw .client(error)
        }
    }

    // MARK: Sending

    /// Sends batches as long as there are any, several at a time.
    private func send(_ next: () -> ImportBatch?, _ take: (BatchOutcome) -> Void) async {
        let sender = sender
        await withTaskGroup(of: BatchOutcome.self) { group in
            var underWay = 0
            while true {
                // The outcomes behind a batch that hangs must not fill the memory.
                while underWay < options.concurrency, underWay == 0 || early.count < 8 * options.concurrency, let batch = next() {
                    guard !batch.records.isEmpty, !options.isDryRun || options.isPlan else {
                        take(
                            BatchOutcome(
                                number: batch.number, lastLine: batch.lastLine, read: batch.read, rejects: batch.rejects
                            ))
                        continue
                    }
                    underWay += 1
                    group.addTask { await sender.send(batch) }
                }
                guard let outcome = await group.next() else { break }
                underWay -= 1
                load?.commit.sum &+= outcome.indexSum
                if outcome.wasFiltered { load?.commit.reliesOnDataset = true }
                if outcome.failure == .outcomeUnknown, load == nil { hasUnknownOutcome = true }
                // Also of a batch that is never settled, since an undo must cover it.
                if let first = outcome.firstIndex, load == nil {
                    progress.noteWrite(at: first)
                    progress.noteWrite(at: outcome.index)
                }
                take(outcome)
            }
        }
    }

    private var isFull: Bool {
        let waitingBytes = (unsettled.rejects.count + unsettled.changes.count) * Self.rejectBytes
        return firstHeld != nil && held.bytes + waitingBytes >= Self.heldBytesMax
    }

    /// Sends the records that were held, and settles what waited for them.
    private func release() async {
        guard firstHeld != nil, nextToSettle == nextNumber else { return }
        if options.takesNames { held.replaceNames(by: await sender.codes(), hasAllRows: isAtEnd && !hasRejectedRow) }
        let (groups, circle) = held.release()
        for group in groups {
            guard let outcome = await write(group) else { return }
            unsettled.add(outcome)
        }
        // Those that wait for each other can be taken if they are there from before, and then those that wait for them.
        var rest = circle
        while !rest.isEmpty {
            guard var outcome = await write(rest) else { return }
            let missing = Set(outcome.rejects.filter { $0.rule == .schema(.notInCodeList) }.map(\.line))
            rest = outcome.written > 0 ? rest.filter { missing.contains($0.line) } : []
            waiting += rest.count
            if !rest.isEmpty { outcome.rejects.removeAll { missing.contains($0.line) } }
            unsettled.add(outcome)
        }
        unsettled.rejects.sort { $0.line < $1.line }
        unsettled.changes.sort { $0.line < $1.line }
        if !isAtEnd, fault == nil {
            for place in unsettled.rejects.indices where unsettled.rejects[place].rule == .schema(.notInCodeList) {
                unsettled.rejects[place].message += "; if a later line has the code, import the file again"
            }
        }
        conclude(unsettled)
        (unsettled, firstHeld) = (BatchOutcome(), nil)
    }

    /// Gives the postponed duplicates their last try, and settles what waited for them. Returns how many it removed.
    private func retryDuplicates(removing surplus: [MirrorPlan.Surplus]) async -> Int {
        guard failure == nil || fault != nil else { return 0 }
        var removed = 0
        if failure == nil, !postponed.outcome.duplicates.isEmpty {
            let most = progress.rejected == 0 ? postponed.removalsMax : 0
            let removals = surplus.prefix(most).map { $0.removal(from: dataset.id) }
            do throws(KhoError) {
                if let index = try await sender.sendOnce(postponed.outcome.duplicates, removing: removals) {
                    postponed.accept(at: index)
                    progress.noteWrite(at: index)
                    removed = removals.count
                }
            } catch {
                if error == .outcomeUnknown { hasUnknownOutcome = true }
                fail(error)
                return 0
            }
        }
        settle(postponed.outcome)
        return removed
    }

    /// Writes records whatever their batches were. Nil if it failed.
    func write(_ records: [MappedRecord], isRemoval: Bool = false) async -> BatchOutcome? {
        var rest = records[...]
        var all = BatchOutcome()
        func next() -> ImportBatch? {
            guard !rest.isEmpty, all.failure == nil else { return nil }
            var batch = ImportBatch(number: 0, order: isRemoval ? 0 : takeOrder())
            while batch.records.count < options.batchRecords, batch.bytes < ImportBatch.writeBytes,
                let record = rest.popFirst()
            {
                batch.bytes += record.wireBytes
                batch.records.append(record)
            }
            return batch
        }
        await send(next) { outcome in
            all.add(outcome)
            if !isRemoval { waiting -= outcome.written + outcome.rejects.count }
            tellProgress()
        }
        if let error = all.failure { fail(error) }
        return all.failure == nil ? all : nil
    }

    // MARK: Reading

    private func takeOrder() -> UInt32 {
        nextOrder += 1
        return nextOrder
    }

    private func nextBatch() -> ImportBatch {
        var batch = ImportBatch(number: nextNumber, lastLine: progress.line, order: takeOrder())
        nextNumber += 1
        read(into: &batch, rows: options.batchRecords, bytes: ImportBatch.writeBytes)
        // In the order of their lines, each of these rows would copy a page on every node.
        if batch.lastLine > Self.orderedLines, maySort, batch.isScattered {
            batch.order = ImportMark.keyOrder
            read(into: &batch, rows: Self.sortedWrites * options.batchRecords, bytes: 4 * ImportBatch.writeBytes)
        }
        if !batch.rejects.isEmpty { hasRejectedRow = true }
        return batch
    }

    /// Only an owner's load is applied by keys, and only rows that need no comparison and no other row may change
    /// places. In a dataset with records, a row may need a unique value that an earlier line gives up.
    private var maySort: Bool {
        load != nil && sender.skipsUnchanged && dataset.summary?.figures?.records == 0 && rows.versionColumn == nil
            && !sender.readsMoreThanItWrites && !held.mayHold
    }

    private func read(into batch: inout ImportBatch, rows count: Int, bytes: Int) {
        batch.records.reserveCapacity(count)
        let needsEveryField = dataset.needsEveryField(isWhole: options.isWhole)
        // Lines without a record count too, so that a file of rejects does not gather in memory.
        while batch.read < count, batch.bytes < bytes, !isAtEnd, failure == nil {
            let row: (line: Int, outcome: RecordMapping.Outcome)?
            do throws(FileRefusal) { row = try rows.next() } catch {
                failure = .file(error)
                fault = error.line == 0 ? nil : error
                break
            }
            guard let row else {
                isAtEnd = true
                break
            }
            batch.lastLine = row.line
            batch.read += 1
            switch row.outcome {
            case let .rejected(rejects):
                batch.rejects += rejects
                if rows.file?.rejectedKey.flatMap({ options.fileKeys?.contains($0) }) != true { hasUnreadableKey = true }
            case let .record(record):
                if needsEveryField, let reject = dataset.rejectOfIncomplete(record) {
                    batch.rejects.append(reject)
                    continue
                }
                if options.isDryRun, !options.isPlan, let reject = dataset.foreseenReject(of: record) {
                    batch.rejects.append(reject)
                    continue
                }
                if options.isDryRun, sample.count < Self.sampleRecords { sample.append(record) }
                if !options.isDryRun || options.isPlan, held.hold(record) {
                    firstHeld = firstHeld ?? batch.number
                    waiting += 1
                    continue
                }
                batch.bytes += record.wireBytes
                batch.records.append(record)
            }
        }
    }

    // MARK: Settling

    private func take(_ outcome: BatchOutcome) {
        if let error = outcome.failure { return fail(error) }
        early[outcome.number] = outcome
        while let next = early.removeValue(forKey: nextToSettle) {
            nextToSettle += 1
            if let firstHeld, next.number >= firstHeld { unsettled.add(next) } else { conclude(next) }
        }
        tellProgress()
    }

    private func tellProgress() {
        tell(max(progress.line, postponed.outcome.lastLine, unsettled.lastLine - waiting))
        journal?.note(progress)
    }

    private func conclude(_ outcome: BatchOutcome) {
        if let ready = postponed.pass(outcome) { settle(ready) }
    }

    private func settle(_ outcome: BatchOutcome) {
        var outcome = outcome
        let split = outcome.separatePartlyWritten()
        progress.partlyWritten += split.count
        if load != nil { splitLines.formUnion(split) }
        progress.line = max(progress.line, outcome.lastLine)
        progress.read += outcome.read
        progress.written += outcome.written
        progress.unchanged += outcome.unchanged
        duplicates += outcome.duplicates.count
        progress.rejected += Set(outcome.rejects.map(\.line)).count
        note(outcome.rejects)
        plan.unchanged += outcome.unchanged
        if let time = outcome.changedAt { plan.changedAt = max(plan.changedAt ?? time, time) }
        for change in outcome.changes { plan.add(change) }
        do throws(FileError) {
            if !outcome.changes.isEmpty { try takeChanges(outcome.changes) }
        } catch { fail(error) }
    }

    func note(_ more: [Reject]) {
        untold += more
        if load == nil || untold.count * Self.rejectBytes >= Self.heldBytesMax { tellRejects() }
    }

    private func tellRejects() {
        guard !untold.isEmpty else { return }
        var sorted = exchange(&untold, with: []).sorted { $0.line < $1.line }
        if let keyOfRow = rows.file?.keyOfRow {
            for index in sorted.indices { sorted[index].key = keyOfRow(sorted[index].line) }
        }
        for reject in sorted { rejects.add(reject) }
        do throws(FileError) { try journal?.write(sorted) } catch { fail(error) }
    }

    /// What is before a line that cannot be read is not done either.
    func fail(_ error: KhoError) {
        if failure == nil || fault != nil { failure = .client(error) }
        fault = nil
    }

    func fail(_ error: FileError) {
        if failure == nil { failure = .journal(error) }
    }
}
