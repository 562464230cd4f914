import Core
import Testing

@testable import Disclosures

/// Reads from a time when their dataset had no `person`.
@Suite struct UnnamedReadTests {
    @Test func aReadThatNamesNoPersonIsFoundByItsKeyOrIsAGap() throws {
        let log = try WrittenLog()
        try log.add([WrittenLog.read(["k1"]), WrittenLog.read(["k2", "k3"]), WrittenLog.read(["k4"], [nil])])
        func search(knowing persons: [String: String], _ ask: (inout LogQuery) -> Void = { _ in }) throws -> [Int] {
            var query = LogQuery()
            query.person = "0241"
            ask(&query)
            let search = LogSearch(query, in: try LogFolder(log.path), showsAll: false, marked: nil)
            search.person = { key, _ in persons[key] }
            let found: WalkStep = log.finish(search)
            return [found.rows.count, found.gaps.count]
        }
        #expect(try search(knowing: [:]) == [0, 1])
        #expect(try search(knowing: ["k1": "0241", "k2": "9"]) == [1, 1])
        #expect(try search(knowing: ["k1": "0241", "k2": "9", "k3": "0241"]) == [2, 0])
        #expect(try search(knowing: [:]) { $0.dataset = "other" } == [0, 0])
        #expect(try search(knowing: [:]) { $0.days = WrittenLog.day...WrittenLog.day } == [0, 0])
        #expect(try search(knowing: [:]) { $0.person = nil } == [3, 0])
    }
}
