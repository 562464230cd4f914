import Core
import Testing

@testable import Catalogue

/// The member `changes` of a dataset (`Level.knowsChanges`).
@Suite struct KeptChangesTests {
    @Test(arguments: [Level.first, .completedDocuments, .revocations])
    func anEarlierLevelRefusesItWithTheWayOn(_ level: Level) throws {
        var world = try World()
        world.catalogue.raise(to: level, at: LogIndex(100))
        let refusal = world.refusal(.dataset, World.houses(["changes": true]))
        #expect(refusal?.path == "changes" && refusal?.message.contains("kho cluster upgrade") == true)
    }

    @Test(arguments: [Document.null, false]) func itStaysUntilItIsTakenAway(by word: Document) throws {
        var world = try World()
        world.catalogue.raise(to: .three, at: LogIndex(100))
        let bytes = world.houses.encoded()
        try world.change(.dataset, ["code": "houses", "changes": true])
        let document = world.catalogue.document(of: world.houses)
        #expect(document["changes"] == true && world.houses.schema.version == 1)
        #expect(world.houses.encoded().first == 4 && world.houses.encoded().suffix(4) == [1, 3, 0, 0])
        #expect(try Catalogue(loading: world.entries).datasets == world.catalogue.datasets)
        for same in [document, World.houses()] { #expect(try world.change(.dataset, same).effect == .unchanged) }
        #expect(world.refusal(.dataset, ["code": "houses", "changes": "yes"])?.path == "changes")
        try world.change(.dataset, ["code": "houses", "changes": word])
        #expect(world.houses.encoded() == bytes && world.catalogue.document(of: world.houses)["changes"] == nil)
    }
}
