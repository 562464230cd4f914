import Core
import Records
import Testing

@testable import Catalogue

@Suite struct AboutTests {
    private static let about: Document = [
        "nameEnglish": "Houses", "description": "Nhà ở.\n\nTheo quý.", "descriptionEnglish": "Houses of the province.",
        "keywords": ["nhà", "đất"], "frequency": "quarterly", "licence": "https://creativecommons.org/licenses/by/4.0/",
        "contact": "du-lieu@example.vn",
    ]

    private func world() throws -> World {
        var world = try World()
        world.catalogue.raise(to: .completedDocuments, at: LogIndex(100))
        return world
    }

    @Test func whatIsSaidOfADatasetIsShownAsItWasWritten() throws {
        var world = try world()
        try world.change(.dataset, World.houses(["about": Self.about]))
        #expect(world.houses.about?.keywords == ["nhà", "đất"] && world.houses.about?.frequency == .quarterly)
        #expect(world.catalogue.document(of: world.houses)["about"] == Self.about)
        #expect(try Dataset(decoding: world.houses.encoded()) == world.houses)
        // A file that does not mention it leaves it; null takes it away, and so does nothing said.
        #expect(try world.change(.dataset, World.houses()).effect == .unchanged)
        for none in [.null, ["keywords": []]] as [Document] {
            try world.change(.dataset, World.houses(["about": Self.about]))
            try world.change(.dataset, World.houses(["about": none]))
            #expect(world.houses.about == nil)
        }
    }

    @Test(
        arguments: [
            (["descripton": "x"], "about.descripton"), (["licence": "javascript:alert(1)"], "about.licence"),
            (["licence": "https://"], "about.licence"), (["licence": "https://a b"], "about.licence"),
            (["contact": "so-y-te"], "about.contact"), (["contact": "a@b><script>"], "about.contact"),
            (["frequency": "often"], "about.frequency"), (["description": ""], "about.description"),
            (["description": .string(String(repeating: "x", count: Limits.descriptionBytes + 1))], "about.description"),
            (["nameEnglish": "a\nb"], "about.nameEnglish"), (["keywords": [["a": 1]]], "about.keywords[0]"),
            (["keywords": .array((0...Limits.keywords).map { .string("k\($0)") })], "about.keywords[32]"),
            ("text", "about"),
        ] as [(Document, String)])
    func whatCannotBeIsRefusedWithItsPlace(_ about: Document, _ path: String) throws {
        var world = try world()
        #expect(world.refusal(.dataset, World.houses(["about": about]))?.path == path)
    }

    @Test func aClusterOfTheFirstLevelRefusesIt() throws {
        var world = try World()
        #expect(world.refusal(.dataset, World.houses(["about": Self.about]))?.path == "about")
    }
}
