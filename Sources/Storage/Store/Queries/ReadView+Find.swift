import Access
import Core
import LMDB
import Records

extension ReadView {
    package typealias Found = (_ key: RawSpan, _ record: borrowing MaskedRecord) -> Bool

    /// Calls with the records that answer a query, in its order, until `body` says false, none is left, or the step has
    /// cost as much as `examinedMax` records of a scan. The records and their order do not depend on indexes.
    ///
    /// - Parameters:
    ///   - search: of this snapshot. It must have a `sort` if it lacks the index for its order.
    ///   - start: empty for the beginning, or a key. With an order it is the `lastKey` of an earlier step: the
    ///     order's column and the key.
    ///   - keys: of the selection. Without an order a key in `start` is not below its `from`.
    package func find(
        _ search: inout QueryPlan, from start: Start, keys: (from: [UInt8], to: [UInt8]?, prefix: [UInt8]),
        examinedMax: Int, _ body: Found
    ) throws(StoreError) -> ScanEnd {
        Self.check(search.plan, state.policyIndex)
        let query = search.query
        var (keys, start) = (keys, start)
        if let terms = query.keys { (keys.from, keys.to) = terms.narrowing(from: keys.from, to: keys.to) }
        if let order = query.order {
            if search.lacksIndex {
                guard let sort = search.sort else { unreachable("an order has neither an index nor a sort") }
                return try sort.step(&search, order, from: start, keys: keys, examinedMax: examinedMax, in: self, body)
            }
            if let field = query.orderedBy, start.isAmongWithheld {
                return try find(withholding: field, &search, from: start, keys: keys, examinedMax: examinedMax, body)
            }
            var ranges = EntryRange.all(of: search.paths[0], isOrdered: true)
            for slot in ranges.indices { ranges[slot].resume(start, backwards: order.isDescending) }
            let keys = KeyRange(from: keys.from, to: keys.to, prefix: keys.prefix)
            let end = try merge(ranges, of: search.paths[0], keys, &search, examinedMax: examinedMax, body)
            guard end.isComplete, IndexPlanner(query, through: search.plan, schema: search.schema).mayWithholdOrder
            else { return end }
            return ScanEnd(lastKey: [SortColumn.withheld], isComplete: false)
        }
        if case let .at(key) = start, key.isEmpty { start = .at(keys.from) }
        if let terms = query.keys {
            if start.first.lexicographicallyPrecedes(keys.from) { start = .at(keys.from) }
            if let sought = terms.sought {
                let keys = KeyRange(from: start.first, to: keys.to, prefix: keys.prefix)
                return try seek(sought, within: keys, &search, examinedMax: examinedMax, body)
            }
        }
        let paths = search.paths.isEmpty ? [] : search.candidates
        if !paths.isEmpty {
            let keys = KeyRange(from: start.first, to: keys.to, prefix: keys.prefix)
            let ordered = paths.first(where: \.isInKeyOrder)
            if paths.count > 1 || ordered == nil, let winner = try race(paths, keys, &search) {
                return try read(winner, &search, examinedMax: examinedMax, body)
            }
            if let ordered {
                var ranges = EntryRange.all(of: ordered)
                for slot in ranges.indices { ranges[slot].narrow(to: keys) }
                return try merge(ranges, of: ordered, keys, &search, examinedMax: examinedMax, body)
            }
        }
        guard search.readsDataset else { return ScanEnd(lastKey: nil, isComplete: false) }
        let end = try scanDataset(
            &search, from: start, to: keys.to, prefix: keys.prefix, examinedMax: examinedMax, body)
        search.scanned += end.examined
        return end
    }

    /// The end of an order that an index serves: the records that withhold its field. Their entries would tell their
    /// values, so they are found as the same selection without an order would be.
    private func find(
        withholding field: FieldID, _ search: inout QueryPlan, from start: Start,
        keys: (from: [UInt8], to: [UInt8]?, prefix: [UInt8]), examinedMax: Int, _ body: Found
    ) throws(StoreError) -> ScanEnd {
        var pass = try self.search(search.query.unordered, through: search.plan)
        pass.raceEntries = search.raceEntries
        pass.readsDataset = search.readsDataset
        let key = Array(start.first.dropFirst())
        let from = Start.at(key.lexicographicallyPrecedes(keys.from) ? keys.from : key)
        let end = try find(&pass, from: from, keys: keys, examinedMax: examinedMax) { key, record in
            record.mask.contains(field) ? true : body(key, record)
        }
        search.effort = pass.effort
        search.scanned = pass.scanned
        return ScanEnd(lastKey: end.lastKey.map { [SortColumn.withheld] + $0 }, isComplete: end.isComplete)
    }

    /// Reads the record of an entry, through the mask and the whole filter. False if `body` says so.
    func visit(
        _ key: RawSpan, at slot: RecordLocation = .unknown, _ search: inout QueryPlan, _ body: Found
    ) throws(StoreError) -> Bool {
        search.effort.records += 1
        return try Self.visit(
            reader.transaction, databases, key, slot, search.plan, search.query, &search.effort.foldedBytes, body)
    }

    static func visit(
        _ transaction: borrowing ReadTransaction, _ databases: Databases, _ key: RawSpan, _ slot: RecordLocation,
        _ plan: AccessPlan, _ query: Query, _ foldedBytes: inout Int, _ body: Found
    ) throws(StoreError) -> Bool {
        do {
            if let bytes = try transaction.get(databases.records, plan.dataset.rawValue, key, at: slot.found) {
                let view = try RecordView(bytes)
                try view.verify(key: key)
                guard let record = MaskedRecord(view, key: key, through: plan, for: query.action),
                    record.answers(query, foldedBytes: &foldedBytes)
                else { return true }
                return body(key, record)
            }
        } catch let error as LMDBError { throw .environment(error) } catch {
            throw .corruptRecord(dataset: plan.dataset)
        }
        throw IndexKey.damage
    }

    /// Reads the records of several ranges in the order of their entries' positions.
    private func merge(
        _ ranges: [EntryRange], of path: IndexPath, _ keys: KeyRange, _ search: inout QueryPlan, examinedMax: Int,
        _ body: Found
    ) throws(StoreError) -> ScanEnd {
        search.effort.index = path.index.id
        let backwards = search.query.order?.isDescending ?? false
        let layout = search.query.order == nil ? nil : IndexKey(path.index, search.schema)
        let costMax = search.effort.cost + ranges.count / 4 + examinedMax
        var last: [UInt8]?
        var batch = EntryBatch()
        var pause = PauseCheck(self)
        let recordsWanted = search.effort.records + min(search.wantedRecords, examinedMax)
        /// Reads the records of the batch. False if the step ends at one of them.
        func readBatch() throws(StoreError) -> Bool {
            let (bytes, entries) = (batch.bytes, batch.entries)
            let ahead = batch.fetch(keys, of: search.plan.dataset, in: self)
            var visited = 0
            for entry in entries {
                search.effort.entries += 1
                let key = bytes.span.bytes.extracting(entry.key)
                var goesOn = true
                if keys.contains(key) {
                    goesOn = try visit(key, at: ahead?[visited] ?? .unknown, &search, body)
                    visited += 1
                }
                let left = costMax - search.effort.cost
                if goesOn, left > 0, !pause.isDue(after: QueryPlan.recordCost, leaving: left) { continue }
                last = Array(bytes[entry.position])
                return false
            }
            return true
        }
        func take(_ entry: RawSpan, sharedBytes: Int) throws(StoreError) -> Bool {
            batch.append(entry, position: sharedBytes, key: try layout?.parts(of: entry).key.lowerBound ?? sharedBytes)
            let count = batch.entries.count
            guard count == EntryBatch.entriesMax || search.effort.records + count == recordsWanted else { return true }
            defer { batch.removeAll() }
            return try readBatch()
        }
        func end() throws(StoreError) -> ScanEnd {
            if last == nil { _ = try readBatch() }
            return ScanEnd(lastKey: last, isComplete: last == nil)
        }
        if ranges.count == 1, let range = ranges.first, !range.isEmpty {
            try walkEntries(from: range.low, to: range.high, backwards: backwards) { entry throws(StoreError) in
                try take(entry, sharedBytes: range.sharedBytes)
            }
            return try end()
        }
        // One search for each range and one for each entry taken. Staying in a range while it is the first would be
        // faster, but its time would tell which records share a range, and a row condition's field may be hidden.
        var ranges = ranges
        var heads = [[UInt8]](repeating: [], count: ranges.count)
        func advance(_ slot: Int) throws(StoreError) -> Bool {
            guard !ranges[slot].isEmpty else { return false }
            let isUsedUp = try walkEntries(from: ranges[slot].low, to: ranges[slot].high, backwards: backwards) {
                entry in
                heads[slot].removeAll(keepingCapacity: true)
                entry.withUnsafeBytes { heads[slot].append(contentsOf: $0) }
                return false
            }
            if backwards { ranges[slot].high = heads[slot] } else { ranges[slot].low = heads[slot] + [0] }
            return !isUsedUp
        }
        func precedes(_ a: Int, _ b: Int) -> Bool {
            let (first, second) = (heads[a][ranges[a].sharedBytes...], heads[b][ranges[b].sharedBytes...])
            return first.lexicographicallyPrecedes(second) != backwards
        }
        var slots: [Int] = []
        for slot in ranges.indices where try advance(slot) { slots.append(slot) }
        search.effort.entries += ranges.count
        var heap = RangeHeap(slots, by: precedes)
        while let slot = heap.first {
            let head = heads[slot]
            guard try take(head.span.bytes, sharedBytes: ranges[slot].sharedBytes) else { break }
            if try advance(slot) { heap.firstChanged(by: precedes) } else { heap.removeFirst(by: precedes) }
        }
        return try end()
    }
}

extension ReadView.Start {
    /// In an order by a field: whether only records that withhold the field follow.
    package var isAmongWithheld: Bool { first.first == SortColumn.withheld }

    /// The least key that it includes.
    fileprivate var first: [UInt8] {
        switch self {
        case let .at(key): key
        case let .after(key): key + [0]
        }
    }
}

extension EntryRange {
    /// Leaves out the entries that come before a position in this direction.
    fileprivate mutating func resume(_ start: ReadView.Start, backwards: Bool) {
        // A sort's position may have a longer key than any entry. Its rest decides nothing, and LMDB would refuse it.
        let most: Int = Limits.indexColumnBytes + Limits.indexedKeyBytes + 1
        switch start {
        case .at([]): break
        case let .at(position):
            if backwards { end(before: (position + [0]).prefix(most)) } else { begin(at: position.prefix(most)) }
        case let .after(position):
            if backwards { end(before: position.prefix(most)) } else { begin(at: (position + [0]).prefix(most)) }
        }
    }
}
