import Access
import Core

@testable import Store

/// An ordered scan of a `QuestionWorld`, step by step. Each step has a snapshot and a plan of its own.
final class SortedQuestion {
    /// What the caller gets.
    struct Outcome: Equatable {
        var answer: QuestionWorld.Answer = QuestionWorld.Answer()
        /// The rows of each batch.
        var batches: [Int] = []
        var refusal: BatchSort.Refusal?
    }

    private(set) var outcome: Outcome = Outcome()
    private(set) var isOver: Bool = false
    /// Of the batch in progress.
    private(set) var sort: BatchSort?
    var (rows, examinedMax, recordsMax): (Int, Int, Int) = (7, 20, Limits.sortedRecords)
    private var (start, taken): (ReadView.Start, Int) = (.at([]), 0)
    private let (world, asked, path): (QuestionWorld, QuestionWorld.Asked, String)

    init(_ asked: QuestionWorld.Asked, in world: QuestionWorld, as path: String = "a/sys") {
        (self.world, self.asked, self.path) = (world, asked, path)
    }

    func step() throws {
        let plan: AccessPlan = try world.plan(path)
        let query: Query = try Query(.scan, filter: asked.filter, order: asked.order, through: plan)
        let end: ReadView.ScanEnd = try world.fixture.store.withReadView { view throws(StoreError) in
            var search: QueryPlan = try view.search(query, through: plan)
            sort = search.lacksIndex ? sort ?? BatchSort(rows: rows - taken, recordsMax: recordsMax) : nil
            (search.sort, search.raceEntries) = (sort, 24)
            return try view.find(&search, from: start, keys: asked.keys, examinedMax: examinedMax) { key, record in
                var bytes: [UInt8] = []
                record.write(into: &bytes, requested: nil)
                outcome.answer.keys.append(key.withUnsafeBytes { String(decoding: $0, as: UTF8.self) })
                outcome.answer.records.append(bytes)
                taken += 1
                return taken < rows
            }
        }
        if let last = end.lastKey { start = .after(last) }
        outcome.refusal = sort?.refusal
        isOver = end.isComplete || sort?.isAtEnd == true || outcome.refusal != nil
        guard isOver || taken == rows || sort?.isDrained == true else { return }
        outcome.batches.append(taken)
        (sort, taken) = (nil, 0)
    }

    func finish() throws -> Outcome {
        while !isOver { try step() }
        return outcome
    }
}
