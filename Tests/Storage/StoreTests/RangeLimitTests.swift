import Core
import Testing

@testable import Store

@Suite struct RangeLimitTests {
    /// With 32 names. Beyond the limit the index is bound by the days alone.
    @Test(arguments: [(32, 1_024), (33, 33)])
    func aRequestReadsAtMost1024RangesAndLosesNoRecordBeyond(days: Int, ranges: Int) throws {
        let world = try QuestionWorld(seed: 1, rights: [])
        try world.index([["day", "name"]])
        try world.set(QuestionWorld.keys.enumerated().map { ($1, [.null, .string("n\($0)"), .int64(Int64($0))]) })
        let numbers = (0..<days).map { "\($0)" }.joined(separator: ",")
        let names = (1...32).map { "'n\($0)'" }.joined(separator: ",")
        let asked = QuestionWorld.Asked(filter: "day IN (\(numbers)) AND name IN (\(names))")
        let (answer, way) = try #require(try world.ask(asked, as: "a/sys", race: 20_000, step: 20_000))
        #expect(way.plan.map { $0[1] } == [ranges] && way.efforts[0].index != nil)
        #expect(answer.keys == (1..<days).map { "k\($0)" }.sorted())
    }

    /// A step pays for such an entry a small part of what a record would cost.
    @Test func noRecordIsLookedForOutsideTheSelectedKeys() throws {
        let world = try QuestionWorld(seed: 1, rights: [])
        let dataset = try world.plan("a/sys").dataset
        var batch = EntryBatch()
        for key in QuestionWorld.keys.prefix(EntryBatch.entriesMax) {
            let bytes = Array(key.utf8)
            batch.append(bytes.span.bytes, position: 0, key: 0)
        }
        let keys = KeyRange(from: [], to: nil, prefix: Array("k1".utf8))
        let fetched = try world.fixture.store.withReadView { batch.fetch(keys, of: dataset, in: $0)?.count }
        #expect(fetched == 11)
    }
}
