import Core
import Inference
import KhoClient
import Tabular

/// Records that are sent together, and what the lines among them gave that are no records.
struct ImportBatch: Sendable {
    /// Ascending from 0.
    var number: Int
    /// The last line that it speaks of.
    var lastLine = 0
    /// Lines of the file in it, taken or not.
    var read = 0
    var records: [MappedRecord] = []
    var rejects: [Reject] = []
    /// About as many bytes as the records take in a frame.
    var bytes = 0
    /// See `ImportMark.order`.
    var order: UInt32 = 0

    /// The bytes with which a write is full.
    static let writeBytes: Int = 1 << 20

    /// Whether more than a few keys are less than the ones before them.
    var isScattered: Bool {
        zip(records, records.dropFirst()).count { $1.key.lexicographicallyPrecedes($0.key) } * 8 > records.count
    }

    /// Its records in the order in which they are sent.
    var ordered: [MappedRecord] {
        guard order == ImportMark.keyOrder else { return records }
        let keys = records.map(\.key)
        return keys.indices.sorted { keys[$0].lexicographicallyPrecedes(keys[$1]) }.map { records[$0] }
    }
}

/// What became of a batch.
struct BatchOutcome: Sendable {
    var number = 0
    var lastLine = 0
    var read = 0
    var written = 0
    /// Those of `written` whose records had these values already.
    var unchanged: Int = 0
    /// Of the lines that were no records, and of the records that a node refused; in the order of the file.
    var rejects: [Reject] = []
    /// The records among the rejects whose unique values another record had.
    var duplicates: [MappedRecord] = []
    /// The rows of which some cells were sent, and others conflict.
    var splitLines: Set<Int> = []
    /// For the `ImportPlan`.
    var changes: [RecordChange] = []
    /// See `ImportPlan.changedAt`.
    var changedAt: Int64?
    /// Of the last write.
    var index = LogIndex(0)
    /// Of the first write.
    var firstIndex: LogIndex?
    /// The sum of the indexes of all writes, and whether a node has left out a row. See `LoadVerb.Commit`.
    var indexSum: UInt64 = 0, wasFiltered: Bool = false
    /// The batch is not settled.
    var failure: KhoError?

    /// What became of both together.
    mutating func add(_ other: BatchOutcome) {
        lastLine = max(lastLine, other.lastLine)
        read += other.read
        written += other.written
        unchanged += other.unchanged
        rejects += other.rejects
        duplicates += other.duplicates
        splitLines.formUnion(other.splitLines)
        changes += other.changes
        changedAt = [changedAt, other.changedAt].compactMap(\.self).max()
        index = max(index, other.index)
        failure = failure ?? other.failure
    }

    /// Takes the rows that were written in part out of `written`, and says so in their rejects. Returns their lines.
    mutating func separatePartlyWritten() -> Set<Int> {
        guard !splitLines.isEmpty else { return [] }
        let lines = splitLines.subtracting(rejects.filter { $0.rule != .conflict }.map(\.line))
        for index in rejects.indices where lines.contains(rejects[index].line) {
            rejects[index].message = "the value was changed after the download: only the row's other edits are written"
        }
        written -= lines.count
        splitLines = []
        return lines
    }
}

/// Sends a batch so that everything in it is acknowledged or named as refused.
struct BatchSender: Sendable {
    let client: KhoClient
    /// Without an acknowledgement for so long, the batch fails.
    let timeout: Duration
    /// Whether nodes are asked to leave unchanged records out.
    var skipsUnchanged: Bool = false
    /// Has the load in which the rows are staged, if there is one. Nil for writes that are no import.
    var mark: ImportMark?
    let target: ImportTarget
    private let options: ImportOptions
    private let comparison: BatchComparison
    /// Whether an export may show the writer what it must not write, so that such rows are compared first.
    let readsMoreThanItWrites: Bool

    init(client: KhoClient, dataset: DatasetDescription, versions: VersionColumn? = nil, _ options: ImportOptions) {
        self.client = client
        timeout = options.timeout
        self.options = options
        target = ImportTarget(dataset)
        comparison = BatchComparison(
            rules: RecordComparison(dataset, versions, options),
            codes: CodeTableReader(client: client, dataset: dataset, options),
            reader: RecordOperations(client: client, dataset: dataset, options), isPlan: options.isPlan)
        readsMoreThanItWrites = dataset.importTerms?.readsMore == true && options.plannedWrite == nil
    }

    /// The stored codes of the dataset's fields.
    func codes() async -> CodeTable { await comparison.codes.table() }

    /// A batch takes effect as a whole or not at all. Where a node refuses one of its records, the rest is sent without it, in halves as long as
    /// more is refused, so that a file in which every record is wrong does not send each of them hundreds of times.
    func send(_ batch: ImportBatch) async -> BatchOutcome {
        var outcome = BatchOutcome(
            number: batch.number, lastLine: batch.lastLine, read: batch.read, rejects: batch.rejects)
        var rest = batch.ordered[...]
        var size = max(1, min(rest.count, options.batchRecords))
        var refused = 0
        let isPlanned = comparison.rules.hasVersions && options.plannedWrite == nil || rest.first?.planned != nil
        var mustCompare =
            options.isPlan
            || rest.first?.planned == nil
                && (isPlanned || readsMoreThanItWrites && rest.contains(where: comparison.rules.isNeeded))
        var mayHaveNames = options.takesNames
        func replaceNames() async {
            mayHaveNames = false
            let codes = await comparison.codes.table()
            for index in rest.indices { rest[index].values = codes.withCodes(rest[index].values) }
        }
        while !rest.isEmpty {
            if exchange(&mustCompare, with: false) {
                for index in rest.indices { rest[index].decode() }
                do throws(KhoError) { rest = try await comparison.writes(among: Array(rest), &outcome)[...] } catch {
                    outcome.failure = error
                    return outcome
                }
                continue
            }
            var bytes = 0
            let part = rest.prefix(size).prefix { record in
                defer { bytes += record.wireBytes }
                return bytes < ImportBatch.writeBytes
            }
            var additions: Set<[UInt8]> = []
            do throws(KhoError) {
                let reply = try await acknowledged(part, order: batch.order, &additions)
                outcome.index = max(outcome.index, reply.index)
                outcome.firstIndex = outcome.firstIndex ?? reply.index
                outcome.indexSum &+= reply.index.rawValue
                outcome.wasFiltered = outcome.wasFiltered || reply.unchanged > 0
                outcome.unchanged += reply.unchanged
                outcome.written += part.count
                rest = rest.dropFirst(part.count)
                size = min(batch.records.count, options.batchRecords, size * 2)
            } catch {
                let refusal: WireError? = if case .node(let refusal) = error { refusal } else { nil }
                if refusal?.rule == .notInCodeList, mayHaveNames {
                    await replaceNames()
                    continue
                }
                guard
                    case (let place, var reject)? = Self.reject(part, error, additions, in: target, isPlanned: isPlanned)
                else {
                    // The rows that the writer may only read may be unchanged.
                    mustCompare = error.isDenial && readsMoreThanItWrites && part.first?.planned == nil
                    if mustCompare { continue }
                    outcome.failure = error
                    return outcome
                }
                if let place {
                    let record = rest.remove(at: rest.startIndex + place)
                    if options.plannedWrite != nil || record.planned != nil, refusal?.code == .conflict, !error.isDuplicate {
                        reject.message =
                            record.planned?.kind == .put
                            ? "a record with this key was added meanwhile, or you may not see it"
                            : "the record was written meanwhile"
                    }
                    outcome.rejects.append(reject)
                    if error.isDuplicate { outcome.duplicates.append(record) }
                    refused += 1
                }
                // The first one may be alone.
                if refused != 1 || place == nil { size = max(1, size / 2) }
            }
        }
        if !outcome.rejects.isEmpty { outcome.rejects.sort { $0.line < $1.line } }
        return outcome
    }

    /// Sends the records and the removals once, as one batch. Gives its index, or nil if it was refused for good.
    func sendOnce(_ records: [MappedRecord], removing removals: [WriteOperation]) async throws(KhoError) -> LogIndex? {
        do throws(KhoError) {
            let described = try await target.description(for: records[...], by: client, options.context)
            let writes = try await RecordOperations(client: client, dataset: described, options).operations(
                records[...])
            var writing = WriteOptions(context: options.context, deadline: options.timeout)
            writing.describedAt = described.describedAt
            writing.mark = mark
            return try await client.batch(removals + writes, writing).value
        } catch {
            switch error {
            case .node where error.retry == .never && !error.isCatalogueChanged, .invalid: return nil
            default: throw error
            }
        }
    }

    /// Sends the records together until a node has taken or refused them.
    ///
    /// - Parameter additions: the keys that were to be added, if nobody else has them.
    private func acknowledged(
        _ records: ArraySlice<MappedRecord>, order: UInt32, _ additions: inout Set<[UInt8]>
    ) async throws(KhoError) -> (index: LogIndex, unchanged: Int) {
        let attempts = client.writeAttempts(timeout)
        var races = 0
        var options = options
        let isPlanned = options.plannedWrite != nil || records.first?.planned != nil
        var skips = skipsUnchanged && !isPlanned
        while true {
            let described = try await target.description(for: records, by: client, options.context)
            let operations = try await RecordOperations(client: client, dataset: described, options).operations(records)
            var writing = WriteOptions(context: options.context, deadline: options.timeout)
            writing.describedAt = described.describedAt
            writing.mark = mark
            if mark?.isStaged == true {
                writing.mark?.order = order
                writing.mark?.lines = records.map { UInt32(clamping: $0.line) }
            } else {
                writing.omitsRows = options.omitsRows && records.first?.planned != nil
            }
            // A planned write keeps its condition, so a conflict rejects it.
            if !isPlanned { additions = Set(operations.filter { $0.condition == .absent }.map(\.key)) }
            do throws(KhoError) {
                let written = try await client.write(.batch, operations, writing, skipsUnchanged: skips)
                return (written.index, Int(written.unchanged))
            } catch {
                if error.isCatalogueChanged, !attempts.isOver {
                    try await target.renew(described, by: client, within: timeout)
                    continue
                }
                // Somebody was faster, and has added or deleted one of them.
                if case let .node(refusal) = error, !isPlanned, !error.isNode(.loadOutdated), races < Self.racesMax, !attempts.isOver,
                    refusal.code == .conflict && !additions.isEmpty || refusal.code == .notFound
                {
                    races += 1
                    continue
                }
                // Only the refusal of a whole batch names its record.
                if case .node(let refusal) = error, refusal.operation == nil, error.retry == .never, skips, records.count > 1 {
                    skips = false
                    continue
                }
                // What the client had tried itself until the deadline, or could not: a node that answers nonsense.
                // The client returns shortly before its deadline, so the next try gets only the time that is left.
                guard error.retry != .never, error != .timedOut, error != .cancelled, attempts.timeLeft > .seconds(1)
                else { throw error }
                try? await Task.sleep(nanoseconds: 100_000_000)
                options.timeout = attempts.timeLeft
            }
        }
    }

    /// Times that a batch is planned anew since its records changed meanwhile.
    private static let racesMax = 100

    /// The record that the error is about, and why it is not taken. The place is nil if it is one of several, which a smaller batch tells; all is nil
    /// if the error is not about a record.
    static func reject(
        _ part: ArraySlice<MappedRecord>, _ error: KhoError, _ additions: Set<[UInt8]>, in target: ImportTarget,
        isPlanned: Bool = false
    ) -> (place: Int?, Reject)? {
        guard let first = part.first, !error.isCatalogueChanged, !error.isNode(.loadOutdated) else { return nil }
        func one(_ place: Int, _ column: String?, _ rule: Reject.Rule, _ message: String) -> (Int?, Reject) {
            (place, Reject(line: part[part.startIndex + place].line, column: column, rule: rule, message: message))
        }
        switch error {
        // An erasure has outdated the whole plan.
        case let .node(error) where error.code == .refused: return nil
        case let .node(error) where [.invalid, .tooLarge, .conflict, .notFound].contains(error.errorClass):
            guard let place = error.operation ?? (part.count == 1 ? 0 : nil), place < part.count else {
                return (nil, Reject(line: first.line, rule: .refused, message: ""))
            }
            let column = error.field.flatMap { target.name(of: $0) }
            return (place, Reject(line: part[part.startIndex + place].line, column: column, refusal: error))
        // A plan cannot know the conditions of the writer's agreements.
        case .node(let denial) where error.isDenial && isPlanned && first.line < MirrorPlan.firstLine:
            guard let place = denial.operation, place < part.count else { return nil }
            let message = denial.detail.isEmpty ? "your rights do not cover this change of this record" : denial.detail
            return one(place, nil, .refused, message)
        // Who does not see every record cannot know that the key is free, and a whole record needs every field's right.
        case let .node(error) where error.number == ErrorCode.denied.rawValue && !additions.isEmpty:
            let place = error.operation ?? (part.count == 1 ? 0 : nil)
            guard let place, place < part.count else {
                return (nil, Reject(line: first.line, rule: .refused, message: ""))
            }
            let record = part[part.startIndex + place]
            guard additions.contains(record.key) else { return nil }
            // The field is unique, and the caller lacks `probe`. A file without it can still update records.
            if let field = error.field {
                return record.fields.contains(field) ? nil : one(place, nil, .refused, error.detail)
            }
            let advice =
                target.addsRecords ? "there is no such record that you may see, and your rights do not cover this one"
                : "there is no such record that you may see; to add one, name every field of the dataset"
            return one(place, nil, .refused, advice)
        case let .invalid(text):
            return part.count == 1
                ? one(0, nil, .refused, text) : (nil, Reject(line: first.line, rule: .refused, message: ""))
        default: return nil
        }
    }
}

extension KhoError {
    /// `DENIED` itself, and no pause or limit.
    fileprivate var isDenial: Bool { if case .node(let error) = self { error.number == ErrorCode.denied.rawValue } else { false } }
}
