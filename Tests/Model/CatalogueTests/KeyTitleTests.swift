import Core
import Records
import Testing

@testable import Catalogue

/// The title of a dataset's key (`Level.knowsKeyTitles`).
@Suite struct KeyTitleTests {
    private func world(_ level: Level = .three) throws -> World {
        var world = try World()
        if level > .first { world.catalogue.raise(to: level, at: LogIndex(100)) }
        return world
    }

    @Test(arguments: [Level.first, .completedDocuments, .revocations])
    func anEarlierLevelRefusesItWithTheWayOn(_ level: Level) throws {
        var world = try world(level)
        let refusal = world.refusal(.dataset, World.houses(["keyTitle": "Số nhà"]))
        #expect(refusal?.path == "keyTitle" && refusal?.message.contains("kho cluster upgrade") == true)
    }

    @Test func itStaysUntilNullTakesItAway() throws {
        var world = try world()
        let bytes = world.houses.encoded()
        try world.change(.dataset, ["code": "houses", "keyTitle": "Số nhà"])
        let document = world.catalogue.document(of: world.houses)
        #expect(document["keyTitle"] == "Số nhà" && world.houses.schema.version == 1)
        #expect(try world.change(.dataset, document).effect == .unchanged)
        #expect(try world.change(.dataset, World.houses()).effect == .unchanged)
        for wrong: Document in ["", "a\nb", .string(String(repeating: "ố", count: Limits.nameBytes + 1)), true] {
            #expect(world.refusal(.dataset, ["code": "houses", "keyTitle": wrong])?.path == "keyTitle")
        }
        try world.change(.dataset, ["code": "houses", "keyTitle": .null])
        #expect(world.houses.encoded() == bytes)
        #expect(try world.change(.dataset, ["code": "houses", "keyTitle": "key"]).effect == .unchanged)
    }

    @Test(arguments: [false, true]) func itIsATaggedMemberOfFormat4(hasAbout: Bool) throws {
        var world = try world()
        try world.change(.dataset, ["code": "houses", "keyTitle": "No", "keySensitivity": "internal"])
        if hasAbout { try world.change(.dataset, ["code": "houses", "about": ["nameEnglish": "Houses"]]) }
        var bytes = world.houses.encoded()
        #expect(bytes.first == 4 && bytes.suffix(6) == [1, 1, 0, 2, 0x4E, 0x6F])
        #expect(try Catalogue(loading: world.entries).datasets == world.catalogue.datasets)
        #expect(world.catalogue.isToldOf(world.houses.id) == hasAbout)
        bytes[bytes.count - 5] = 200
        #expect(throws: DecodingError.self) { try Dataset(decoding: bytes) }
    }
}
