import Core
import Records
import Store
import TestSupport
import Testing
import Wire

@testable import QueryService

/// Sorts that serve several batches, and the order by the alphabet.
@Suite(.serialized) struct KeptSortTests {
    /// Begins a scan in batches of two, and waits for two of them.
    private func begin(_ order: String, as asker: Asker) async throws -> UInt32 {
        let stream: UInt32 = try asker.send(
            Scan(preamble: asker.preamble, selection: Selection(), batchRecords: 2, credit: 2, order: order))
        try await until("two batches have come") { asker.client.frames.count { $0.stream == stream } == 2 }
        return stream
    }

    private func finish(_ stream: UInt32, as asker: Asker) async throws -> [Int] {
        try asker.client.send(ScanCredit(batches: 99), stream)
        let (batches, error) = try await asker.batches(of: stream)
        #expect(error == nil)
        return batches.flatMap(\.numbers)
    }

    /// The selection grows beyond the bound, so a further pass over it would be refused.
    @Test func theSelectionIsNotReadAgainForEachBatch() async throws {
        let clock = TestClock()
        let world = try await World.logged(houses: 9) {
            clock.set(&$0)
            $0.sortedRecords = 9
        }
        let owner = try await Asker(world, as: "own")
        func page(after token: [UInt8]) async throws -> ScanBatch {
            try await owner.page(order: "capital", limit: 2, after: token)
        }
        let stream: UInt32 = try await begin("capital DESC", as: owner)
        let second: ScanBatch = try await page(after: try await page(after: []).token)
        try await world.write(world.house(9, in: "219"))
        #expect(try await finish(stream, as: owner) == Array((0..<9).reversed()))
        let third: ScanBatch = try await page(after: second.token)
        #expect(third.numbers == [4, 5])
        #expect(try await refusal { try await page(after: second.token) } == WireError.noIndex.number)
        await world.stop()
    }

    @Test func aKeptPositionShowsNoRecordThatIsHiddenOrHasMovedSince() async throws {
        let world = try await World.logged(houses: 21)
        let near = try await Asker(world, as: "near")
        let stream: UInt32 = try await begin("capital", as: near)
        try await world.write(world.house(12, in: "220"), world.house(15, in: "219", capital: 1))
        #expect(try await finish(stream, as: near) == [0, 3, 6, 9, 18])
        await world.stop()
    }

    @Test func aScanSelectsAgainByOtherRights() async throws {
        let world = try await World.logged(houses: 15)
        let near = try await Asker(world, as: "near")
        let stream: UInt32 = try await begin("capital", as: near)
        try await world.agree("near-more", "near/sys", on: "houses", where: "capital > 0")
        #expect(try await finish(stream, as: near) == [0, 3, 6, 9, 10, 11, 12, 13, 14])
        await world.stop()
    }

    @Test func aRowThatDoesNotFitItsFrameBeginsTheNextBatchOfTheSameSort() async throws {
        let world = try await World.logged(houses: 0)
        for (house, bytes) in [40_000, 20_000, 50_000, 20_000].enumerated() {
            try await world.write(world.house(house, in: "219", name: String(repeating: "n", count: bytes)))
        }
        let owner = try await Asker(world, as: "own", frameBytes: 64 << 10)
        let scan = Scan(preamble: owner.preamble, selection: Selection(), credit: 9, order: "capital")
        #expect(try await owner.batches(of: try owner.send(scan)).batches.map(\.numbers) == [[0], [1], [2], [3]])
        await world.stop()
    }

    @Test func fourSortsWaitUntilTheyAreIdleOrOld() {
        var (sorts, now) = (KeptSorts(), MonotonicTime.now())
        /// Whether a new sort is kept.
        func isKept(rows: Int = 2) -> Bool {
            var sort: BatchSort? = sorts.sort(after: [1], rows: rows, rights: 0, recordsMax: 1, at: now)
            if let sort { sorts.keep(sort, until: [2], at: now) }
            weak var known: BatchSort?
            known = sort
            sort = nil
            return known != nil
        }
        #expect(!isKept(rows: 1))
        #expect((0...KeptSorts.most).map { _ in isKept() } == [true, true, true, true, false])
        now = now.adding(milliseconds: UInt64(KeptSorts.idleMilliseconds) + 1)
        #expect(isKept())
        weak var last: BatchSort?
        do {
            let sort = sorts.sort(after: [1], rows: 2, rights: 0, recordsMax: 1, at: now)
            sorts.keep(sort, until: [2], at: now)
            last = sort
        }
        sorts.sweep(now.adding(milliseconds: UInt64(KeptSorts.millisecondsMax)))
        #expect(last != nil)
        sorts.sweep(now.adding(milliseconds: UInt64(KeptSorts.millisecondsMax) + 1))
        #expect(last == nil)
    }

    @Test func keysAreInTheAlphabet() async throws {
        let world = try await World.logged(houses: 0)
        let (houses, first) = (try world.dataset("houses"), try world.house(0, in: "219"))
        for key in ["y0", "E1", "d2", "A3", "b4"] {
            let put = WriteOperation(kind: .put, dataset: houses, key: Array(key.utf8), fields: first.fields)
            try await world.write(put)
        }
        let owner = try await Asker(world, as: "own")
        #expect(try await finish(try await begin("vi(key)", as: owner), as: owner) == [3, 4, 2, 1, 0])
        #expect(try await finish(try await begin("vi(key) DESC", as: owner), as: owner) == [0, 1, 2, 4, 3])
        await world.stop()
    }

    @Test func namesAreInTheAlphabetBesideAnIndexOfTheirField() async throws {
        let world = try await World.logged(houses: 0)
        for (house, name) in ["Yên Bái", "Điện Biên", "Dĩ An", "Ân Thi", "Duy Tiên", "Ayun Pa"].enumerated() {
            try await world.write(world.house(house, in: "219", name: name))
        }
        try await world.index([["name"], ["fold(name)"]])
        let owner = try await Asker(world, as: "own")
        #expect(try await finish(try await begin("vi(name)", as: owner), as: owner) == [5, 3, 2, 4, 1, 0])
        #expect(try await owner.page(order: "VI ( name ) desc").numbers == [0, 1, 4, 2, 3, 5])
        for order in ["vi(capital)", "fold(key)", "vi(fold(name))"] {
            #expect(try await failure { try await owner.page(order: order) }?.code == .invalidCondition)
        }
        await world.stop()
    }
}
