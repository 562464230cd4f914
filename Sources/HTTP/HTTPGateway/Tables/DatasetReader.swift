import Core
import KhoClient
import Localization
import Records

/// What the queries of one reader's pages share.
struct PageQueries: Sendable {
    let bounds: QueryBounds
    var context: RequestContext = RequestContext()
    /// For a caller with a token: the counts that outlive this request, and which of them are the caller's.
    var lasting: KeptCounts?
    var scope: CallerCounts.Scope?
    let counts: KeptCounts = KeptCounts()
    let searches: KeptSearches = KeptSearches()
}

/// Asks the cluster for what one page shows of a dataset, within `QueryBounds`.
struct DatasetReader {
    let dataset: BrowsedDataset
    let language: Language
    let caller: Caller
    let source: PageQueries
    private var countSteps = 0
    private var countingSince: MonotonicTime?

    init(_ dataset: BrowsedDataset, in language: Language, as caller: Caller, _ source: PageQueries) {
        (self.dataset, self.language, self.caller, self.source) = (dataset, language, caller, source)
    }

    func options(fields: [FieldID]? = nil) -> ReadOptions {
        ReadOptions(
            fields: fields, consistency: caller.consistency, context: source.context,
            deadline: .milliseconds(source.bounds.answerMilliseconds))
    }

    /// A page of the table with its total, and with the counts of its filters if asked.
    mutating func listing(
        _ choice: RecordChoice, size: Int, hasFilters: Bool
    ) async throws(Problem) -> RecordListing {
        var listing = try await table(choice, size: size)
        if choice.isFirstPage, listing.found.records.isEmpty, listing.found.ending == .last,
            let wider = listing.choice.byWords(dataset)
        {
            let found: FoundRecords = try await records(wider, size: size)
            if !found.records.isEmpty || found.ending != .last {
                listing = RecordListing(choice: wider, found: found, isByWords: true)
            }
        }
        if hasFilters {
            for field in dataset.filtered { listing.filters.append(await counts(of: field, listing.choice)) }
        }
        listing.total = await total(of: listing)
        let small: Bool? = await isSmall()
        (listing.isSmall, listing.hasAllFilters) = (small == true, small != nil)
        if hasFilters, listing.isSmall { await addTextFilters(to: &listing) }
        let offered = listing.filters.flatMap { counts in
            counts.frequent(with: nil).map { RecordChoice.Filter(field: counts.field, value: $0) }
        }
        listing.names = await names(of: choice.filters + offered, and: listing.found.records)
        return listing
    }

    // MARK: Records

    /// The record, and the dataset as it is described now: a field that was hidden since the copy was taken must not
    /// look empty. Nil if there is no such record, or the dataset is no longer open.
    func record(_ key: String) async throws(Problem) -> (record: Record, dataset: PublishedDataset)? {
        let known = dataset.published
        if caller.kind == .token { return try await grantedRecord(key).map { ($0, known) } }
        do throws(KhoError) {
            let reply = try await caller.client.get(Array(key.utf8), from: known.id, options())
            guard let record = reply.value else { return nil }
            guard reply.info.policyIndex > known.policy else { return (record, known) }
            let deadline = Duration.milliseconds(source.bounds.answerMilliseconds)
            let now = try await caller.client.describe(
                code: known.code, consistency: caller.consistency, deadline: deadline)
            return now.flatMap { PublishedDataset($0) }.flatMap { $0.id == known.id ? (record, $0) : nil }
        } catch { throw caller.problem(error) }
    }

    /// Agreements may allow GET for some records and SCAN for others.
    private func grantedRecord(_ key: String) async throws(Problem) -> Record? {
        let (known, bytes) = (dataset.published, Array(key.utf8))
        do throws(KhoError) {
            if known.actions.contains(.get),
                let record = try await caller.client.get(bytes, from: known.id, options()).value
            {
                return record
            }
            guard known.actions.contains(.scan) else { return nil }
            let range = Selection(prefix: bytes, to: bytes.count < Limits.recordKeyBytes ? bytes + [0] : nil)
            for try await record in caller.client.scan(known.id, range, limit: 1, options()) { return record }
            return nil
        } catch { throw caller.problem(error) }
    }

    /// The chosen records. An index sorts those that prove too many for the alphabet, and so do their further pages,
    /// whose tokens are of that order.
    private func table(_ choice: RecordChoice, size: Int) async throws(Problem) -> RecordListing {
        do throws(Problem) {
            return RecordListing(choice: choice, found: try await records(choice, size: size))
        } catch {
            guard error.number == WireError.noIndex.number || error.number == ErrorCode.invalidToken.rawValue,
                let indexed = choice.sortedByIndex(of: dataset)
            else { throw error }
            return RecordListing(choice: indexed, found: try await records(indexed, size: size))
        }
    }

    private func records(_ choice: RecordChoice, size: Int) async throws(Problem) -> FoundRecords {
        try await FoundRecords.find(choice, size: size, steps: source.bounds.scanSteps) {
            limit, token throws(Problem) in
            try await step(choice, limit, token)
        }
    }

    /// Reads one batch. The node's scan ends with it.
    private func step(
        _ choice: RecordChoice, _ limit: Int, _ token: [UInt8]
    ) async throws(Problem) -> (records: [Record], token: [UInt8]) {
        var batches = CallerScan(
            caller: caller, dataset: dataset.published.id, selection: choice.selection, order: choice.order,
            limit: limit, batchRecords: limit, options: options(), token: token, hasBegun: token != choice.token)
        let rows: [ScanBatch.Row]
        do throws(KhoError) { rows = try await batches.next() ?? [] } catch { throw caller.problem(error) }
        do throws(RecordError) {
            let records = try rows.map { row throws(RecordError) in try Record(decoding: row.record, key: row.key) }
            return (records, batches.token)
        } catch { throw Problem(.unavailable, detail: "a record was damaged on its way") }
    }

    // MARK: Counts

    mutating func counts(of field: FieldDefinition, _ choice: RecordChoice) async -> FieldCounts {
        FieldCounts(field: field, tally: await tally(choice.filtering(field, by: nil), by: field))
    }

    /// Whether the node sorts and groups the whole dataset without an index. Nil while its size is not known.
    private mutating func isSmall() async -> Bool? {
        if let figures = dataset.published.figures { return figures.records <= Limits.webSmallRecords }
        // The node refuses an order if there are too many records after all.
        guard dataset.mayCount else { return true }
        let all: Tally = await tally(RecordChoice(), by: nil) { $0.records > Limits.webSmallRecords }
        guard all.records <= Limits.webSmallRecords else { return false }
        return all.isComplete ? true : nil
    }

    /// Adds the text fields with a few values that repeat. The whole dataset decides, so that filters do not come and
    /// go with the choice.
    private mutating func addTextFilters(to listing: inout RecordListing) async {
        func values(_ tally: Tally) -> Int { tally.groups.count - (tally.groups[""] == nil ? 0 : 1) }
        let few: ClosedRange<Int> = Limits.webTextFilterValues
        for field in dataset.searched where dataset.counted.contains(field) {
            let all: Tally = await tally(RecordChoice(), by: field) { values($0) > few.upperBound }
            if !all.isComplete, values(all) <= few.upperBound { listing.hasAllFilters = false }
            guard all.isComplete, few.contains(values(all)),
                all.groups.contains(where: { !$0.key.isEmpty && $0.value > 1 })
            else { continue }
            let chosen: FieldCounts = await counts(of: field, listing.choice)
            if !chosen.tally.isRefused { listing.filters.append(chosen) }
        }
        listing.filters.sort { $0.field.id < $1.field.id }
    }

    /// The number of selected records. It is counted only if the table, the dataset's statistics and the filters'
    /// counts do not give it.
    private mutating func total(of listing: RecordListing) async -> RecordCount {
        let (choice, shown) = (listing.choice, UInt64(listing.found.records.count))
        if listing.found.ending == .last {
            if choice.isFirstPage { return RecordCount(records: shown) }
            // The right to count may be for other records than the right to list.
            if caller.kind == .token || !dataset.mayCount { return RecordCount(records: choice.seen + shown) }
        }
        var total: RecordCount
        if !choice.isNarrowed, let figures = dataset.published.figures {
            total = RecordCount(records: figures.records)
        } else if let counts = listing.filters.first {
            let records = choice.value(of: counts.field).map { counts.tally.groups[$0] ?? 0 } ?? counts.tally.records
            total = RecordCount(records: records, isComplete: counts.tally.isComplete)
        } else {
            let tally = await tally(choice.firstPage, by: nil)
            total = RecordCount(records: tally.records, isComplete: tally.isComplete)
        }
        // A kept count is older than the table.
        total.records = max(total.records, choice.seen + shown)
        return total
    }

    /// Goes on with a count as far as the page's steps reach. A page is of use without it, so a failure only stops it.
    private mutating func tally(
        _ choice: RecordChoice, by field: FieldDefinition?, until isEnough: (Tally) -> Bool = { _ in false }
    ) async -> Tally {
        let group: String = field?.name ?? ""
        let isBounded: Bool = field.map { !dataset.filtered.contains($0) } ?? false
        let (selection, id) = (choice.selection, dataset.published.id)
        let key = key(of: selection, by: group)
        var tally = kept(key)
        while dataset.mayCount, !tally.isComplete, !isEnough(tally), takeCountStep() {
            do throws(KhoError) {
                tally.add(try await caller.countStep(id, selection, group: group, tally.token, options()))
            } catch {
                // A load has come between its steps.
                if tally.steps > 0, error.isNode(WireError(.invalidToken)) {
                    source.counts.forget(key)
                    source.lasting?.forget(key)
                    tally = Tally()
                    continue
                }
                guard isBounded, caller.problem(error).number == ErrorCode.invalidRequest.rawValue else { break }
                tally = .refused
            }
            // A node bounds the values of one step. Each value must also fit into an address.
            if isBounded,
                tally.groups.keys.count(where: { !$0.isEmpty }) > Limits.valueGroups
                    || tally.groups.keys.contains(where: { $0.utf8.count > Limits.recordKeyBytes })
            {
                tally = .refused
            }
            source.counts.keep(tally, of: key)
            if let lasting = source.lasting, !tally.isLogged, isLarge(tally) { lasting.keep(tally, of: key) }
        }
        return tally
    }

    private func key(of selection: Selection, by group: String) -> KeptCounts.Key {
        KeptCounts.Key(
            dataset: dataset.published.id, policy: dataset.published.policy, prefix: selection.prefix,
            filter: selection.filter, group: group, scope: source.scope)
    }

    private func kept(_ key: KeptCounts.Key) -> Tally {
        let own = source.counts.tally(of: key)
        return own.steps > 0 ? own : source.lasting?.tally(of: key) ?? own
    }

    /// Whether the dataset is known to be large: by its statistics, or else by this count or that of all its records.
    private func isLarge(_ tally: Tally) -> Bool {
        let counted = max(tally.records, kept(key(of: Selection(), by: "")).records)
        return dataset.published.figures?.records ?? counted > Limits.webSmallRecords
    }

    private mutating func takeCountStep() -> Bool {
        let (now, bounds) = (MonotonicTime.now(), source.bounds)
        let since = countingSince ?? now
        (countingSince, countSteps) = (since, countSteps + 1)
        return countSteps <= bounds.countSteps && now.milliseconds(since: since) < Double(bounds.countMilliseconds)
    }

    // MARK: Names

    /// The names of these values and of the codes in these records. Codes stand alone where their list cannot be read.
    /// A retired code has the name of its successor.
    func names(of values: [RecordChoice.Filter], and records: [Record] = []) async -> CodeNames {
        var codes: [DatasetID: (list: PublishedDataset, codes: Set<String>)] = [:]
        for field in dataset.fields {
            guard let list = dataset.codeLists[field.id] else { continue }
            let used =
                values.filter { $0.field.id == field.id }.map(\.value)
                + records.map { RecordChoice.Filter.text(of: $0[field.id]) }
            codes[list.id, default: (list, [])].codes.formUnion(used)
        }
        var names = CodeNames()
        for (list, codes) in codes.values {
            let families = Dictionary(grouping: codes, by: list.successors.current)
            let keys = families.keys.map { Array($0.utf8) }.filter { (1...Limits.recordKeyBytes).contains($0.count) }
            let fields = list.nameFields(in: language).sorted()
            guard !fields.isEmpty, !keys.isEmpty,
                let found = try? await caller.client.multiGet(keys, from: list.id, options(fields: fields))
            else { continue }
            for case let record? in found.value {
                for code in families[String(decoding: record.key, as: UTF8.self)] ?? [] {
                    names.lists[list.id, default: [:]][code] = list.name(of: record, in: language)
                }
            }
        }
        return names
    }
}

extension RecordChoice {
    var selection: Selection {
        var query = PageQuery()
        (query.condition, query.prefix, query.after) = (condition, searched == .keyPrefix ? text : "", after)
        return query.selection
    }
}

extension PublishedDataset {
    /// The fields that say what a record is called, in the order of preference: English falls back on Vietnamese.
    func nameFields(in language: Language) -> [FieldID] {
        guard let first = schema.fields.nameField(inEnglish: language == .english)?.id else { return [] }
        return [first] + [schema.fields.nameField()?.id].compactMap { $0 }.filter { $0 != first }
    }

    /// The record's name; nil if the record has no name.
    func name(of record: Record, in language: Language) -> String? {
        nameFields(in: language).map { Readable.value(record[$0], in: language) }.first { !$0.isEmpty }?.cell
    }
}
