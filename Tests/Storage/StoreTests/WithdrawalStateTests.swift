import Catalogue
import Core
import Testing

@testable import Store

/// What the catalogue remembers of deleted objects is part of the state.
@Suite struct WithdrawalStateTests {
    private static let system: Document = ["agency": "b", "code": "sys"]

    /// A store that has the other's state from a snapshot, as a backup holds it too.
    private func copy(of world: Fixture) throws -> Fixture {
        let other = try Fixture()
        let source = try world.store.exportSnapshot()
        let sink = try other.store.beginInstall(source.header)
        while let chunk = try source.nextChunk() { try sink.write(chunk) }
        try other.store.install(sink)
        return other
    }

    private func world(deleting code: Document) throws -> Fixture {
        let world = try Fixture()
        try world.makeWorld()
        try world.apply(.level(.three, actor: Fixture.admin))
        _ = try world.change(.principal, ["agency": "b", "code": code])
        _ = try world.change(.principal, ["agency": "b", "code": code], verb: .delete)
        return world
    }

    @Test func aDatasetWithRecordsStaysAlsoIfItsCodeIsANumber() throws {
        let world = try world(deleting: "x")
        let fields: Document = [["name": "name", "kind": "string", "sensitivity": "public"]]
        _ = try world.change(.dataset, ["code": "219", "owner": "a", "class": "open", "fields": fields])
        _ = try world.write([world.put("219", "k", [(1, .string("x"))])])
        _ = try world.change(.dataset, ["code": 219], verb: .delete)
        #expect(try world.catalogue.dataset(code: "219") != nil)
    }

    @Test func itIsInTheDigest() throws {
        #expect(try world(deleting: "x").store.digest() == world(deleting: "x").store.digest())
        #expect(try world(deleting: "x").store.digest() != world(deleting: "y").store.digest())
    }

    @Test func itOutlastsARestartAndASnapshot() throws {
        let world = try world(deleting: "sys")
        _ = try world.store.checkpoint()
        try world.reopen()
        let other = try copy(of: world)
        let change = CatalogueChange(kind: .principal, document: Self.system)
        let entry = world.entry(.catalogueChanges([change], actor: Fixture.admin))
        for replica in [world, other] {
            _ = try replica.store.apply([entry])
            #expect(try replica.catalogue.principal(path: "b/sys")?.active == false)
            #expect(try !replica.dump().contains { $0.database == 1 && $0.key.first == 255 })
        }
    }

    /// A replica that loads the catalogue again and again ends as one that never does.
    @Test func aRandomLogMakesOneStateOnEveryReplica() throws {
        let entries = FixedLog(count: 6_000, level: .three).entries
        let steady = try Fixture()
        var moving = try Fixture()
        var tagged = 0
        for start in stride(from: 0, to: entries.count, by: 200) {
            let part = Array(entries[start..<start + 200])
            #expect(try steady.store.apply(part) == moving.store.apply(part))
            moving = try copy(of: moving)
            #expect(try steady.store.digest() == moving.store.digest())
            tagged += try moving.catalogue.agreements.count { $0.starBound != nil }
        }
        #expect(tagged > 0)
    }
}
