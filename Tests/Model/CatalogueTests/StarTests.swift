import Core
import Records
import Testing

@testable import Catalogue

/// `fields: "*"` does not take in fields that come later.
@Suite struct StarTests {
    private static let first = ["name", "unit", "rate", "owner"]

    private func world(_ level: Level = .three) throws -> World {
        var world = try World()
        world.catalogue.raise(to: level, at: LogIndex(100))
        return world
    }

    private func add(_ name: String, to world: inout World) throws {
        let fields = world.houses.schema.fields.map { world.catalogue.document(of: $0) }
        let field: Document = ["name": .string(name), "kind": "string", "sensitivity": "sensitive"]
        try world.change(.dataset, World.houses(fields: fields + [field]))
    }

    /// The fields that the agreement has after a file with these.
    @discardableResult
    private func grant(_ fields: Document, in world: inout World) throws -> [String]? {
        try world.change(.agreement, World.agreement(["fields": fields]))
        return world.catalogue.document(of: .agreement, code: "g")?["fields"]?.array?.compactMap(\.string)
    }

    /// Also one that was made before the upgrade.
    @Test(arguments: [Level.revocations, .three])
    func anUnchangedFileDoesNotWiden(madeAt level: Level) throws {
        var world = try world(level)
        try grant("*", in: &world)
        world.catalogue = try Catalogue(loading: world.entries, level: .three)
        let file = World.agreement(["fields": "*"])
        var result = try world.change(.agreement, file)
        #expect(result.effect == .unchanged && result.notes.isEmpty)
        try add("illness", to: &world)
        result = try world.change(.agreement, file)
        #expect(result.effect == .unchanged && result.notes.map(\.kept) == ["fields without illness"])

        // A field that was granted by name in between stays, and opens no other.
        let named = Self.first + ["illness"]
        #expect(try grant(.array(named.map { .string($0) }), in: &world) == named)
        try add("income", to: &world)
        #expect(try grant("*", in: &world) == named)
        try grant(["name"], in: &world)
        #expect(try grant("*", in: &world) == ["name"])
        try grant(["owner"], in: &world)
        result = try world.change(.agreement, file)
        #expect(result.notes.map(\.kept) == ["withdrawn fields name,unit,rate", "fields without illness,income"])
    }

    @Test func aListThatBecomesAStarWidensOnce() throws {
        var world = try world()
        try grant(["name"], in: &world)
        try add("illness", to: &world)
        #expect(try grant("*", in: &world) == Self.first + ["illness"])
        try add("income", to: &world)
        #expect(try grant("*", in: &world) == Self.first + ["illness"])
    }

    /// As in a cluster that was filled from an export.
    @Test func aListOfAllFieldsIsTheSameAsAStar() throws {
        var world = try world()
        try grant(.array(Self.first.map { .string($0) }), in: &world)
        #expect(try world.change(.agreement, World.agreement(["fields": "*"])).effect == .unchanged)
        try add("illness", to: &world)
        #expect(try grant("*", in: &world) == Self.first)
    }

    @Test func earlierLevelsWidenAndKeepTheirFormat() throws {
        var world = try world(.revocations)
        try grant("*", in: &world)
        try add("illness", to: &world)
        #expect(try grant("*", in: &world) == Self.first + ["illness"])
        #expect(world.catalogue.agreements[0].encoded()[0] == 1)
    }

    @Test func format2EndsInTaggedMembers() throws {
        var world = try world()
        try grant("*", in: &world)
        let agreement = world.catalogue.agreements[0]
        let bytes = agreement.encoded()
        #expect(bytes[0] == 2 && Array(bytes.suffix(6)) == [1, 1, 0, 2, 0, 5])
        #expect(try Agreement(decoding: bytes) == agreement)
        // None, an unknown tag, a tag twice, a value that is too long.
        let ends: [[UInt8]] = [[0], [1, 200, 0, 0], [2, 1, 0, 2, 0, 5, 1, 0, 2, 0, 5], [1, 1, 0, 3, 0, 5, 0]]
        for end in ends {
            #expect(throws: DecodingError.self) { try Agreement(decoding: Array(bytes.dropLast(6)) + end) }
        }
    }
}
