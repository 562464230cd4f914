import Core
import KhoClient
import Records
import TestSupport
import Testing
import Wire

@testable import QueryService

/// A refusal names its reason where the caller keeps other rights, and tells of nothing that is hidden.
@Suite(.serialized) struct RefusalReasonTests {
    private let reads: Document = ["get", "scan", "count", "watch"]

    @Test func aPausedFieldIsNamedWithItsOwnEnd() async throws {
        let world = try await World.watched()
        for name in ["name", "district", "owner"] as [Document] { try await world.grant(name, reads, [name]) }
        let sooner: WireError = try await world.pause(agreement: "district", until: 2098)
        let paused: WireError = try await world.pause(agreement: "owner")
        let asker = try await Asker(world, as: "nobody")
        let (owners, key) = (asker.preamble([1, 2, 3]), World.key(0))
        #expect(try await asker.error(of: Get(preamble: asker.preamble([2]), key: key)) == sooner)
        #expect(try await asker.error(of: Get(preamble: owners, key: key)) == paused)
        #expect(try await asker.error(of: MultiGet(preamble: owners, keys: [key])) == paused)
        #expect(try await asker.error(of: Watch(preamble: owners)) == paused)
        #expect(try await asker.scan(fields: [3]).error == paused)
        #expect(try await asker.scan(Selection(filter: "owner = 'x'")).error == paused)
        #expect(try await refusal { try await asker.count(Selection(filter: "owner = 'x'")) } == paused.number)
        #expect(try await refusal { try await asker.page(order: "owner") } == paused.number)
        #expect(try await asker.scan(fields: [1, 4, 9]).error == nil)
        let hidden: WireError? = try await asker.scan(Selection(filter: "owner = 'x' AND capital = 1")).error
        #expect(hidden?.position == 16)
        #expect(try await asker.scan(Selection(filter: "owner = 'x' AND missing = 1")).error == hidden)
        #expect(!asker.hasCanary)

        let client = try await world.client("nobody")
        let description = try #require(try await client.describe(code: "houses"))
        #expect(description.schema.fields.map(\.name) == ["name"])
        #expect(description.pausedRights.map { $0.fields.map(\.name) } == [["district"], ["owner"]])
        await #expect(throws: KhoError.node(paused)) { try await client.dataset("houses").get("k", fields: ["owner"]) }
        client.close()
        await world.stop()
    }

    @Test func soIsAPauseBehindAnOrderATokenOrALimit() async throws {
        let world = try await World.indexed([["capital"], ["district", "name"]]) {
            TestClock().set(&$0)
            $0.sortedRecords = 3
        }
        try await world.grant("all", reads, "*")
        try await world.grant("own", reads, "*", where: "district = '219'", limit: 1)
        let asker = try await Asker(world, as: "nobody")
        let token: [UInt8] = try #require(try await asker.scan(batch: 1).batches.first?.token)
        let paused: WireError = try await world.pause(agreement: "all")
        let outdated = try await asker.error(of: Scan(preamble: asker.preamble, selection: Selection(), token: token))
        #expect(outdated == WireError(.invalidToken, detail: "sharing is paused " + paused.detail))
        #expect(try await refusal { try await asker.page(order: "capital") } == paused.number)
        #expect(try await refusal { try await asker.page(order: "owner") } == WireError.noIndex.number)
        #expect(try await asker.scan().error == paused)
        #expect(try await refusal { try await asker.get(World.key(0)) } == paused.number)
        #expect(try await asker.get(World.key(1)).record == nil)
        await world.stop()
    }

    @Test func aWriteThatNeedsAPausedAgreementForItsRecordOrItsCondition() async throws {
        let world = try await World.logged()
        try await world.grant("here", ["get", "write"], "*", where: "district = '219'")
        try await world.grant("there", ["get", "write"], "*", where: "district = '220'")
        let paused: WireError = try await world.pause(agreement: "there")
        let asker = try await Asker(world, as: "nobody")
        for house in [1, 99] {
            #expect(try await asker.error(writing: world.house(house, in: "220")) == paused)
            #expect(try await asker.error(writing: world.house(house, in: "221")) == WireError(.denied))
            #expect(try await asker.error(writing: world.update(house, 1, to: "x")) == WireError(.notFound))
        }
        // The refusal must not tell the district while that is withheld.
        for (field, error) in [("name", WireError(.denied)), ("district", paused)] {
            try await world.grant("sees", ["get"], [.string(field)])
            #expect(try await asker.error(writing: world.update(1, 1, to: "x")) == error)
            #expect(try await asker.error(writing: world.removal(World.key(1))) == error)
        }
        var replacement: WriteOperation = try world.house(0, in: "219")
        replacement.condition = .present
        #expect(try await asker.error(writing: replacement) == nil)
        var update = try world.update(0, 1, to: "x")
        update.condition = .absent
        #expect(try await asker.error(writing: update)?.code == .conflict)
        let sooner: WireError = try await world.pause(agreement: "sees", until: 2098)
        #expect(try await asker.error(writing: update) == sooner)
        #expect(try await asker.error(writing: replacement) == nil, "its own record needs no other agreement")
        await world.stop()
    }

    @Test func codesOfAPausedAgreementAreRefusedAlikeWhetherTheyExistOrNot() async throws {
        let world = try await World.logged(houses: 0)
        let unit: Document = ["name": "unit", "kind": "string", "sensitivity": "public", "codeList": "units"]
        try await world.change(.dataset, ["code": "units", "class": "sharedOnRequest"])
        try await world.change(.dataset, ["code": "shops", "owner": "own", "class": "open", "fields": [unit]])
        try await world.write(WriteOperation(kind: .put, dataset: world.dataset("units"), key: Array("u".utf8)))
        try await world.grant("shops", ["write"], "*", on: "shops")
        try await world.grant("codes", ["get"], "*", on: "units")
        let paused: WireError = try await world.pause(agreement: "codes")
        let asker = try await Asker(world, as: "nobody", about: "shops")
        for code in ["u", "none"] {
            let put = WriteOperation(
                kind: .put, dataset: asker.preamble.dataset, key: World.key(0),
                fields: [.init(FieldID(1), .string(code))])
            #expect(try await asker.error(writing: put) == paused)
        }
        await world.stop()
    }

    @Test func aMissingProbeIsNamedOnlyOnAFieldThatTheWriterKnows() async throws {
        let world = try await World.logged()
        let index: Document = ["fields": ["district", "capital"], "unique": ["district", "capital"]]
        try await world.change(.dataset, ["code": "houses", "indexes": [index]])
        try await world.grant("moves", ["get", "write", "probe"], ["district"])
        let (asker, move) = (try await Asker(world, as: "nobody"), try world.update(0, 2, to: "220"))
        #expect(try await asker.error(writing: move)?.detail.hasSuffix("kho access explain") == true)
        try await world.grant("sees", ["get"], ["capital"])
        #expect(try await asker.error(writing: move)?.detail.hasSuffix("probe on capital") == true)
        await world.stop()
    }
}
