import Access
import Core
import Reads
import Records
import Store

/// Consumers keep copies by `Feed` from any node's store, as a query node drives it. `ChangesOracle` judges each step.
extension World {
    private enum Step {
        /// The node is down, damaged, or behind the consumer's last answer.
        case waits
        case refused, goesOn, whole
    }

    /// More than a copy needs in steps of one row, of all that a world writes.
    private static let lastStepsMax = 100_000

    func startConsumers() {
        consumers = Consumer.all(&consumerDice)
        for number in consumers.indices { queue.push(.consumer(number), at: consumerDice.within(1...400_000_000)) }
    }

    /// One step of a consumer's answer. Now and then it stays away for a while afterwards.
    func consume(_ number: Int) {
        trace.mix(UInt64(number) << 8 | 0xC5)
        let step = step(number, at: nodes[consumers[number].answer?.place ?? consumerDice.below(nodes.count)])
        let isAway = consumers[number].answer == nil && consumerDice.permille(30)
        let pause: UInt64 = isAway ? 1_500_000_000 : step == .goesOn ? 10_000_000 : 80_000_000
        queue.push(.consumer(number), at: time + consumerDice.within(0...pause))
    }

    /// In a world at rest every copy becomes whole, unless its consumer has no right.
    func completeCopies() {
        guard let node = nodes.filter({ $0.isUp && !$0.isRotten }).max(by: { applied($0) < applied($1) }) else {
            return
        }
        for number in consumers.indices {
            consumers[number].answer = nil
            let ends = (0..<Self.lastStepsMax).contains { _ in violation != nil || step(number, at: node) != .goesOn }
            if !ends { fail("the copy of consumer \(number) does not become whole at \(node.id)") }
        }
    }

    private func applied(_ node: SimulatedNode) -> LogIndex { node.machine?.applied.position.index ?? LogIndex(0) }

    private func step(_ number: Int, at node: SimulatedNode) -> Step {
        var consumer = consumers[number]
        defer { consumers[number] = consumer }
        let begun = consumer.answer.take()
        guard let store = node.machine?.machine as? StateStore, store.damage == nil, node.isUp,
            node.life == begun?.life ?? node.life, applied(node) >= consumer.floor
        else { return .waits }
        if consumerDice.permille(10) { visitLostHistory(of: store, by: &consumer) }
        let feed = consumer.feed(at: consumer.position)
        var answer =
            begun ?? .init(place: node.place, life: node.life, rowsMax: consumerDice.pick([1, 2, 5, 100]), feed: feed)
        do throws(StoreError) {
            return try store.withReadView { view throws(StoreError) in
                let place = "consumer \(number) at \(view.state.position.index) of \(node.id)"
                return try step(&answer, of: &consumer, node, view, place)
            }
        } catch { fail("the store of \(node.id) cannot be read by consumer \(number): \(error)") }
        return .waits
    }

    private func visitLostHistory(of store: StateStore, by consumer: inout Consumer) {
        // Snapshots for other nodes may hold all of the store's readers.
        guard let base, consumer.position != nil, let source = try? store.exportSnapshot() else { return }
        defer { Self.remove(base + "/lost") }
        do throws(StoreError) {
            let history = try LostHistory(source, in: base + "/lost")
            guard try history.diverge(&consumerDice) else { return }
            consumer.lostPosition = try history.position(of: consumer, &consumerDice)
        } catch { fail("a copy of a store does not run by itself: \(error)") }
    }

    private func step(
        _ answer: inout Consumer.Answer, of consumer: inout Consumer, _ node: SimulatedNode, _ view: borrowing ReadView,
        _ place: String
    ) throws(StoreError) -> Step {
        let now = view.state.position.index
        let oracle = ChangesOracle(history: record.rights, consumer: consumer)
        let plan = node.plans.plan(
            principal: consumer.principal, dataset: ModelState.dataset, in: view.catalogue, at: view.state.time)
        let isAllowed =
            plan?.actions.contains([.watch, .scan]) == true
            && view.catalogue.dataset(ModelState.dataset)?.keepsChanges == true
        if isAllowed != oracle.mayWatch(at: now) { fail("\(place) is \(isAllowed ? "answered" : "refused") wrongly") }
        guard let plan, isAllowed else { return .refused }
        if let lost = consumer.lostPosition {
            var feed = consumer.feed(at: lost)
            if try !feed.beginAnewIfBroken(through: plan, view) {
                fail("\(place) continues from \(lost.cursor.index) of a history that the cluster does not have")
            }
            if lost.newestIndex <= now { counts.lostPositions += 1 }
        }
        try judgePosition(of: &answer, oracle, plan, view, place)
        guard let position = answer.feed.position else { return .waits }

        let (known, expected) = (answer.rows.count, oracle.copy(at: now))
        let end = try addRows(to: &answer, plan, view)
        for row in answer.rows[known...] {
            let key = String(decoding: row.key, as: UTF8.self)
            trace.mix(row.key)
            trace.line("\(moment) \(place) is told \(key)\(row.values == nil ? " alone" : "")")
            if row.values != expected[row.key] { fail("\(place) is told of \(key) what the oracle does not show") }
            let isOfNewCopy = position.records != nil && row.values != nil
            if !isOfNewCopy, !oracle.hasChanged(row.key, after: position.cursor, through: now) {
                fail("\(place) is told \(key), of which it saw no change since \(position.cursor.index)")
            }
            if row.values == nil { counts.removedKeys += 1 } else if !isOfNewCopy { counts.changedRecords += 1 }
        }
        // An answer also ends by time.
        if end == .examined, consumerDice.permille(800) {
            consumer.answer = answer
            return .goesOn
        }
        // The connection is lost.
        if consumerDice.permille(50) { return .goesOn }
        consumer.take(answer, at: now)
        guard end == .whole else { return .goesOn }
        counts.wholeCopies += 1
        trace.line("\(moment) \(place) is whole")
        let scanned = try scan(for: consumer, plan, view)
        for key in Workload.keys where consumer.copy[key] != scanned[key] || scanned[key] != expected[key] {
            let all = [consumer.copy, scanned, expected].map { Self.text($0[key]) }
            let name = String(decoding: key, as: UTF8.self)
            fail("\(place) is whole, and its copy has of \(name) \(all[0]), a scan \(all[1]), the oracle \(all[2])")
        }
        return .whole
    }

    /// Begins a new copy if the store wants one. A position never outlives a gap, and never ends without a reason.
    private func judgePosition(
        of answer: inout Consumer.Answer, _ oracle: ChangesOracle, _ plan: AccessPlan, _ view: borrowing ReadView,
        _ place: String
    ) throws(StoreError) {
        let (now, old) = (view.state.position.index, answer.feed.position)
        let isUnchecked = settings.defect == .positionsOutliveGaps && old?.rights == plan.rights
        guard !isUnchecked, try answer.feed.beginAnewIfBroken(through: plan, view) else {
            guard let old, let gap = oracle.gap(after: old.cursor, through: now) else { return }
            return fail("\(place) continues from \(old.cursor.index), although its rights had a gap at \(gap)")
        }
        trace.line("\(moment) \(place) begins a new copy")
        (answer.rows, answer.base) = ([], answer.feed.position?.records == nil ? oracle.copy(at: now) : [:])
        guard let old else { return }
        if old.rights == plan.rights { counts.gaps += 1 }
        if oracle.mustContinue(after: old.cursor, through: now) {
            fail("\(place) begins a new copy, although nothing has changed its rights since \(old.cursor.index)")
        }
    }

    private func addRows(
        to answer: inout Consumer.Answer, _ plan: AccessPlan, _ view: borrowing ReadView
    ) throws(StoreError) -> Feed.End {
        var rows = answer.rows
        defer { answer.rows = rows }
        let (rowsMax, fields) = (answer.rowsMax, answer.feed.fields)
        func offer(_ key: RawSpan, _ values: Consumer.Values?) -> RowIntake {
            // The row does not fit the frame.
            if !rows.isEmpty, consumerDice.permille(100) { return .refused }
            if values == nil, settings.defect == .removalsAreLost { return .more }
            rows.append(.init(key: key.withUnsafeBytes { Array($0) }, values: values))
            return rows.count < rowsMax ? .more : .last
        }
        return try answer.feed.step(through: plan, view, examinedMax: consumerDice.pick([1, 2, 5, 50])) { key, record in
            offer(key, values(of: record, fields))
        } removed: { key in
            offer(key, nil)
        }
    }

    private func scan(
        for consumer: Consumer, _ plan: AccessPlan, _ view: borrowing ReadView
    ) throws(StoreError) -> Consumer.Copy {
        var copy = Consumer.Copy()
        _ = try view.scan(from: .at([]), prefix: consumer.prefix, through: plan, examinedMax: 1_000) { key, record in
            copy[key.withUnsafeBytes { Array($0) }] = values(of: record, consumer.fields)
            return true
        }
        return copy
    }

    private func values(of record: borrowing MaskedRecord, _ fields: FieldMask?) -> Consumer.Values {
        var bytes: [UInt8] = []
        record.write(into: &bytes, requested: fields)
        if let shown = Shown(bytes) { return shown.fields }
        fail("a consumer is told bytes that are no record")
        return [:]
    }

    private static func text(_ values: Consumer.Values?) -> String {
        values.map { "\([$0[Policy.name] ?? .null, $0[Policy.count] ?? .null])" } ?? "nothing"
    }
}
