import Core
import Disclosures
import KhoClient
import Records
import TestSupport
import Testing
import Wire

@testable import Gate
@testable import QueryService

/// Scans by indexes, with and without an order.
@Suite(.serialized) struct OrderTests {
    @Test func pagesOfMergedRangesFollowEachOtherInBothDirections() async throws {
        let world = try await World.indexed([["district", "capital"], ["district"]]) { $0.examinedMax = 9 }
        let (owner, near) = (try await Asker(world, as: "own"), try await Asker(world, as: "near"))
        let both = "district IN ('219', '220')"
        let cases = [
            ("capital", Array(0..<12)), ("capital DESC", Array((0..<12).reversed())),
            ("district desc", [11, 10, 8, 7, 5, 4, 2, 1, 9, 6, 3, 0]), ("", Array(0..<12)),
        ]
        for (order, expected) in cases {
            var (numbers, token) = ([Int](), [UInt8]())
            repeat {
                let page = try await owner.page(both, order: order, limit: 5, after: token)
                (numbers, token) = (numbers + page.numbers, page.token)
                #expect(token.isEmpty || token.count == PageToken.bytes)
            } while !token.isEmpty
            #expect(numbers == expected, "\(order)")
        }
        #expect(try await near.page(order: "capital DESC").numbers == [9, 6, 3, 0])
        await world.stop()
    }

    @Test func anOrderByAHiddenFieldFailsAsOneByAnUnknownField() async throws {
        let world = try await World.indexed([["owner"]])
        let stat = try await Asker(world, as: "stat")
        let unknown = try await failure { try await stat.page(order: "nothing") }
        #expect(unknown?.code == .invalidCondition)
        for order in ["owner", "fold(owner) DESC", "vi(owner)", "fold(capital)", "name sideways", " ", "DESC"] {
            #expect(try await failure { try await stat.page(order: order) } == unknown)
        }
        let unknownGroup = try await failure { try await stat.count(by: "nothing") }
        #expect(unknownGroup?.code == .invalidCondition)
        #expect(try await failure { try await stat.count(by: "owner") } == unknownGroup)
        await world.stop()
    }

    @Test func aTokenUnderAnotherOrderIsInvalid() async throws {
        let world = try await World.indexed([["capital"], ["name"]])
        let owner = try await Asker(world, as: "own")
        let orders = ["", "capital", "capital DESC", "name"]
        for made in orders {
            let token = try await owner.page(order: made, limit: 2).token
            for used in orders {
                let error = try await failure { try await owner.page(order: used, after: token) }
                #expect(error?.code == (made == used ? nil : .invalidToken))
            }
        }
        await world.stop()
    }

    @Test func whenItsIndexIsDroppedAScanGoesOnAndOneTooLargeToSortEnds() async throws {
        let world = try await World.indexed([["capital"]]) { $0.sortedRecords = 11 }
        let owner = try await Asker(world, as: "own")
        var streams: [UInt32] = []
        for order in ["", "capital"] {
            let selection = Selection(filter: "capital > 1003")
            streams.append(
                try owner.send(
                    Scan(preamble: owner.preamble, selection: selection, batchRecords: 3, credit: 1, order: order)))
            _ = try await owner.client.answer(streams[streams.count - 1])
        }
        #expect(await world.server.indexUses().values.reduce(0, +) == 2)
        try await world.index([])
        for stream in streams { try owner.client.send(ScanCredit(batches: 9), stream) }
        let (plain, ordered) = (try await owner.batches(of: streams[0]), try await owner.batches(of: streams[1]))
        #expect(plain.batches.flatMap(\.numbers) == Array(4..<12) && plain.error == nil)
        #expect(ordered.batches.flatMap(\.numbers) == [4, 5, 6] && ordered.error?.number == WireError.noIndex.number)
        await world.stop()
    }

    @Test func twinWorldsSendTheSameFramesWithAndWithoutIndexes() async throws {
        var all: [[[ScanBatch.Row]]] = []
        // Houses 10 and 11 are hidden from `near`.
        for (houses, indexes) in [(10, [["district", "capital"], ["capital"]]), (12, [["district"]]), (12, [])] {
            let world = try await World.indexed(indexes, houses: houses) { $0.examinedMax = 3 }
            let near = try await Asker(world, as: "near")
            var batches: [[ScanBatch.Row]] = []
            for filter in ["", "capital > 1000", "capital = 1010", "fold(name) STARTS WITH 'HOUSE'"] {
                batches += try await near.scan(Selection(filter: filter), batch: 2).batches.map(\.rows)
            }
            all.append(batches)
            await world.stop()
        }
        #expect(all[0] == all[1] && all[1] == all[2] && all[0].map(\.count) == [2, 2, 0, 2, 1, 0, 2, 2, 0])
    }

    @Test func lookupsPassTheQueueOfLongRequestsAndOtherScansStillEnd() async throws {
        let world = try await World.indexed([["owner", "district"], ["capital"]], houses: 400)
        let owner = try await Asker(world, as: "own")
        func lookUp(_ number: Int) async throws {
            // With `=` it would be a prepared lookup.
            #expect(try await owner.page("owner IN ('OWNER-CANARY-\(number)!')").numbers == [number])
        }
        for number in 0..<20 { try await lookUp(number) }
        #expect(await world.server.indexUses().values.reduce(0, +) == 20)
        #expect(await world.server.turns().map(\.briefScans).reduce(0, +) == 19)
        // Each begins with a brief step that is not enough.
        for (filter, expected) in [("name = 'house 399!'", [399]), ("capital >= 1100", Array(100..<400))] {
            try await lookUp(1)
            #expect(try await owner.page(filter).numbers == expected)
        }
        await world.stop()
    }

    @Test func anOrderByAPersonalFieldHasAnAskedLine() async throws {
        let world = try await World.indexed([["district", "owner"], ["district", "name"]])
        let near = try await Asker(world, as: "near")
        near.preamble = near.preamble([1])
        #expect(try await near.page(order: "name").info.disclosure == 0)
        let page = try await near.page(order: "owner DESC", limit: 2)
        let lines = try world.lines()
        #expect(lines.map(\.event) == [.asked, .read] && lines.allSatisfy { $0.id == page.info.disclosure })
        #expect(lines.map(\.fields) == [["owner"], ["owner"]] && lines[0].selection == [.init("order", "owner DESC")])
        await world.stop()
    }

    @Test func theSummaryListsTheOrdersOfEachCaller() async throws {
        let world = try await World.indexed([["district", "capital"], ["fold(name)"], ["owner"]])
        for (name, orders) in [
            ("own", ["fold(name)", "owner"]), ("stat", ["fold(name)"]), ("tax", ["capital", "fold(name)"]),
            ("near", ["capital"]),
        ] {
            let asker = try await Asker(world, as: name)
            let described: Description = try await asker.answer(to: try asker.send(Describe(preamble: asker.preamble)))
            #expect(described.datasets.first?.summary?.orders == orders, "\(name)")
        }
        await world.stop()
    }

    @Test func questionsWithoutAnIndexAreKeptWithoutTheirLiterals() async throws {
        let world = try await World.indexed([["owner"]])
        let near = try await Asker(world, as: "near")
        for number in 0..<3 { _ = try await near.page("owner = 'OWNER-CANARY-\(number)!'") }
        _ = try await near.page(order: "capital")
        let shapes = await world.server.costlyShapes().sorted { $0.requests > $1.requests }
        #expect(
            shapes.map { "\($0.dataset) \($0.requests) \($0.text): \($0.columns.joined(separator: ", "))" } == [
                "houses 3 SCAN WHERE owner = ? UNDER district = ?: owner, district",
                "houses 1 SCAN UNDER district = ? ORDER BY capital: district, capital",
            ])
        #expect(await world.server.indexUses().isEmpty)
        await world.stop()
    }
}
