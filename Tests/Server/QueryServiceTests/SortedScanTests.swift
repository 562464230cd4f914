import Core
import Disclosures
import Records
import TestSupport
import Testing
import Wire

@testable import Gate
@testable import QueryService

/// Ordered scans that no index serves.
@Suite(.serialized) struct SortedScanTests {
    @Test func pagesAreWholeAndTheLastOneHasNoToken() async throws {
        // Time is always over.
        let world = try await World.logged(houses: 12) { ($0.examinedMax, $0.stepMilliseconds) = (3, -1) }
        let owner = try await Asker(world, as: "own")
        let falling: [[Int]] = [[11, 10, 9, 8], [7, 6, 5, 4], [3, 2, 1, 0]]
        for (order, expected) in [
            ("capital DESC", falling), ("key desc", falling),
            ("district", [[0, 3, 6, 9], [1, 2, 4, 5], [7, 8, 10, 11]]),
        ] {
            var (pages, token): ([[Int]], [UInt8]) = ([], [])
            repeat {
                let page: ScanBatch = try await owner.page(order: order, limit: 4, after: token)
                (pages, token) = (pages + [page.numbers], page.token)
            } while !token.isEmpty
            #expect(pages == expected, "\(order)")
        }
        let partly: [Int] = try await Asker(world, as: "tax").page(order: "capital DESC").numbers
        #expect(partly.prefix(4) == [9, 6, 3, 0] && partly.dropFirst(4).sorted() == [1, 2, 4, 5, 7, 8, 10, 11])
        await world.stop()
    }

    @Test func ascendingKeysNeedNoSort() async throws {
        let world = try await World.logged { $0.sortedRecords = 3 }
        let owner = try await Asker(world, as: "own")
        for (order, expected) in [("key ASC", [6, 7, 8]), ("key DESC", [8, 7, 6])] {
            let scan = Scan(preamble: owner.preamble, selection: Selection(from: World.key(6)), order: order)
            #expect(try await owner.batches(of: try owner.send(scan)).batches.flatMap(\.numbers) == expected)
        }
        #expect(try await owner.page(order: "key").numbers == Array(0..<9))
        #expect(try await refusal { try await owner.page(order: "key DESC") } == WireError.noIndex.number)
        #expect(try await failure { try await owner.page(order: "fold(key)") }?.code == .invalidCondition)
        await world.stop()
    }

    @Test func anIndexComesAndGoesBetweenBatches() async throws {
        let world = try await World.logged(houses: 11)
        let owner = try await Asker(world, as: "own")
        let stream: UInt32 = try owner.send(
            Scan(preamble: owner.preamble, selection: Selection(), batchRecords: 3, credit: 1, order: "capital DESC"))
        for sent in 1...3 {
            try await until("the batch has come") { owner.client.frames.count { $0.stream == stream } >= sent }
            try await world.index(sent == 2 ? [] : [["capital"]])
            try owner.client.send(ScanCredit(batches: 1), stream)
        }
        #expect(try await owner.batches(of: stream).batches.flatMap(\.numbers) == (0..<11).reversed())
        await world.stop()
    }

    @Test func aRowThatDoesNotFitItsFrameBeginsTheNextBatch() async throws {
        let world = try await World.logged(houses: 0)
        for (house, bytes) in [50_000, 20_000].enumerated() {
            try await world.write(world.house(house, in: "219", name: String(repeating: "n", count: bytes)))
        }
        let owner = try await Asker(world, as: "own", frameBytes: 64 << 10)
        let scan = Scan(preamble: owner.preamble, selection: Selection(), credit: 9, order: "district DESC")
        #expect(try await owner.batches(of: try owner.send(scan)).batches.map(\.numbers) == [[1], [0]])
        await world.stop()
    }

    @Test func theLimitsOfRecordsAndOfTimeHaveTheirReasons() async throws {
        let world = try await World.logged { ($0.sortedRecords, $0.sortMilliseconds, $0.examinedMax) = (3, 0, 5) }
        let (owner, near) = (try await Asker(world, as: "own"), try await Asker(world, as: "near"))
        func reason(_ asker: Asker) async throws -> String? {
            let error: WireError? = try await failure { try await asker.page(order: "name") }
            return error?.number == WireError.noIndex.number ? error?.detail : nil
        }
        #expect(try await reason(owner) == "a sort without an index reads at most 3 records")
        #expect(try await reason(near) == "a sort without an index takes at most 0 ms")
        await world.stop()
    }

    @Test func aTokenHoldsTheLongestKeyThatIsSortedBesideALongText() async throws {
        let world = try await World.logged(houses: 0)
        let owner = try await Asker(world, as: "own")
        let name: Value = .string(String(repeating: "n", count: 200))
        for key in ["x", "y", "zz"].map({ Array(($0 + String(repeating: "k", count: 392)).utf8) }) {
            try await world.write(
                WriteOperation(
                    kind: .put, dataset: world.dataset("houses"), key: key, fields: [.init(FieldID(1), name)]))
        }
        let error: WireError? = try await failure { try await owner.page(order: "name") }
        #expect(error?.detail == "a sort without an index takes keys of at most 393 bytes")
        let token: [UInt8] = try await owner.page("key BETWEEN 'x' AND 'z'", order: "name", limit: 1).token
        #expect(token.count == PageToken.bytes)
        #expect(try await owner.page("key BETWEEN 'x' AND 'z'", order: "name", after: token).rows.count == 1)
        await world.stop()
    }

    @Test func onlyTheQuestionAndTheRowsThatAreSentAreLoggedAndCharged() async throws {
        let world = try await World.logged(houses: 12) { $0.examinedMax = 3 }
        try await world.grant("few", ["scan"], "*", limit: 5)
        let asker = try await Asker(world, as: "nobody")
        let first: ScanBatch = try await asker.page(order: "owner DESC", limit: 2)
        let lines: [DisclosureLine] = try world.lines()
        #expect(lines.filter { $0.event == .asked }.map(\.selection) == [[.init("order", "owner DESC")]])
        #expect(first.numbers == [9, 8] && lines.flatMap(\.keys.strings) == ["h000009", "h000008"])
        let scan = Scan(preamble: asker.preamble, selection: Selection(), credit: 9, order: "capital")
        let (batches, error) = try await asker.batches(of: try asker.send(scan))
        #expect(batches.flatMap(\.numbers) == [0, 1] && error?.number == WireError.limitReached.number)
        await world.stop()
    }
}
