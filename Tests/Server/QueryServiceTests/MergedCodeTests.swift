import Core
import Records
import Testing
import Wire

@testable import QueryService

/// Reads after district 220 has become part of 219.
@Suite(.serialized) struct MergedCodeTests {
    private static let merger: Document = ["code": "units", "successors": ["220": "219"]]

    /// Houses 0 and 3 are in 219, house 6 is in 221, and the four others are in 220.
    private func world() async throws -> World {
        let world = try await World.watched(houses: 6) { $0.stepMilliseconds = 60_000 }
        let units = try world.dataset("units")
        try await world.write(
            ["219", "220", "221"].map { WriteOperation(kind: .put, dataset: units, key: Array($0.utf8)) })
        let fields: Document = [
            ["name": "name"], ["name": "district", "codeList": "units"], ["name": "owner"], ["name": "capital"],
        ]
        try await world.change(.dataset, ["code": "houses", "fields": fields])
        try await world.write(world.house(6, in: "221"))
        return world
    }

    @Test(arguments: [false, true]) func filtersAndGroupsCountThePredecessors(_ isIndexed: Bool) async throws {
        let world = try await world()
        if isIndexed { try await world.index([["district"]]) }
        let (owner, near) = (try await Asker(world, as: "own"), try await Asker(world, as: "near"))
        func uses() async -> Int { Int(await world.server.indexUses().values.reduce(0, +)) }
        // The second lookup is a prepared one.
        for _ in 0..<2 { #expect(try await owner.page("district = '219'").numbers == [0, 3]) }
        try await world.change(.dataset, Self.merger)
        let before = await uses()
        for code in ["221", "219", "220"] {
            #expect(try await owner.page("district = '\(code)'").numbers == (code == "221" ? [6] : Array(0..<6)))
        }
        #expect(try await near.page().numbers == Array(0..<6))
        #expect(try await owner.count(Selection(filter: "district = '219'")).records == 6)
        let groups = try await owner.count(by: "district").groups
        #expect(groups == [.init(value: .string("219"), records: 6), .init(value: .string("221"), records: 1)])
        #expect(await uses() - before >= (isIndexed ? 5 : 0))
        await world.stop()
    }

    @Test func theFeedOfAMergedDistrictBeginsANewCopy() async throws {
        let world = try await world()
        let (near, stat) = (try await Follower.whole(world, as: "near"), try await Follower.whole(world, as: "stat"))
        #expect(near.copy.count == 2)
        try await world.change(.dataset, Self.merger)
        #expect(try await near.catchUp().first == "begins")
        #expect(try await near.scanned() == near.copy && near.copy.count == 6)
        #expect(near.copy[World.key(1)]?[1] == .string("220"), "no record is rewritten")
        #expect(try await stat.catchUp() == [])
        await world.stop()
    }
}
