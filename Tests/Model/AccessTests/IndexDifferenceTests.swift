import Access
import Catalogue
import Core
import Records
import Testing

/// What `kho diff` and `kho apply` say of indexes.
@Suite struct IndexDifferenceTests {
    private func lines(_ world: inout World, _ members: Document) throws -> [String] {
        let (old, document) = (world.catalogue, Document.object([.init("code", "d")] + (members.members ?? [])))
        let result = try world.catalogue.apply(.init(kind: .dataset, document: document), at: old.policyIndex.next)
        var difference = CatalogueDifference(result, from: old, to: world.catalogue, at: World.now)
        difference.nameStoppedWriters(from: old, to: world.catalogue, at: World.now)
        difference.addKept(document, in: world.catalogue)
        return difference.lines.map { $0.effect == .none ? $0.change : "\($0.change) \($0.effect.rawValue)" }
    }

    @Test func indexesThatAreAddedDroppedOrKeptAreNamed() throws {
        var world = try World()
        #expect(try lines(&world, ["indexes": [["fields": ["fold(open)"]]]]) == ["+ index (fold(open))"])
        #expect(try lines(&world, [:]) == ["= indexes"])
        let changed = try lines(&world, ["indexes": [["fields": ["open", "person"], "unique": ["open"]]]])
        #expect(changed == ["- index (fold(open))", "+ index (open, person) unique (open)"])
    }

    @Test func aReplacedIndexIsSaidToStay() throws {
        var world = try World()
        func details(_ fields: Document) throws -> [String] {
            let old = world.catalogue
            let document: Document = ["code": "d", "indexes": [["fields": fields, "unique": ["open"]]]]
            let result = try world.catalogue.apply(.init(kind: .dataset, document: document), at: old.policyIndex.next)
            return CatalogueDifference(result, from: old, to: world.catalogue, at: World.now).lines.map(\.detail)
        }
        _ = try details(["open"])
        #expect(try details(["open", "person"]).first?.hasPrefix("it stays in force") == true)
        #expect(try details(["open", "person"]) == [])
        #expect(try details(["open"]).last == "it was still in force, and is not built again")
    }

    @Test func anIndexAndItsTwinHaveOneLine() throws {
        var world = try World(level: .three)
        func changes(_ indexes: Document) throws -> [String] {
            let old = world.catalogue
            let document: Document = ["code": "d", "indexes": indexes]
            let result = try world.catalogue.apply(.init(kind: .dataset, document: document), at: old.policyIndex.next)
            return CatalogueDifference(result, from: old, to: world.catalogue, at: World.now).lines.map(\.change)
        }
        _ = try changes([["fields": ["fold(open)"]]])
        world.catalogue.raise(to: .newest, at: LogIndex(60))
        #expect(world.catalogue.addTwins(at: LogIndex(60)).count == 1)
        #expect(try changes([["fields": ["fold(open)"]]]) == [])
        #expect(try changes([]) == ["- index (fold(open))"])
    }

    @Test func theExplanationNamesTheFieldThatLacksProbe() throws {
        var world = try World()
        try world.agree("w", ["write", "probe"], ["open"])
        _ = try lines(&world, ["indexes": [["fields": ["open", "person"], "unique": ["open", "person"]]]])
        let document = Explanation.document(
            of: world.plan(), dataset: world.dataset, catalogue: world.catalogue, record: nil, key: nil)
        #expect(document["warnings"]?.array?.first?.string?.hasSuffix("needs probe on person") == true)
    }

    @Test func aUniqueIndexNamesTheAgreementsThatItStops() throws {
        var world = try World()
        try world.agree("puts", ["get", "write"], ["*"])
        try world.agree("elsewhere", ["write"], ["open"])
        try world.agree("suspended", ["write"], ["*"], state: "suspended")
        try world.agree("later", ["write"], ["person"], from: World.now.milliseconds + 1_000)
        try world.agree("probes", ["write", "probe"], ["*"], consumer: "b/other")
        try world.agree("counts", ["write", "count"], ["*"], consumer: nil, agency: "c")
        let index: Document = ["fields": ["person"], "unique": ["person"]]
        let stopped = try lines(&world, ["indexes": [index]]).dropFirst()
        #expect(stopped == ["~ agreement puts STOPS WRITES", "~ agreement later STOPS WRITES"])
        #expect(try lines(&world, ["indexes": [index, ["fields": ["open"]]]]) == ["+ index (open)"])
    }

    @Test func anAgreementThatAUniqueIndexStopsIsNamedOnce() throws {
        var world = try World()
        let withoutIndex = world.catalogue
        _ = try lines(&world, ["indexes": [["fields": ["person"], "unique": ["person"]]]])
        try world.agree("w", ["get"], ["*"])
        func stopped(_ members: Document, since start: Catalogue? = nil) throws -> [String] {
            let (old, document) = (world.catalogue, Document.object([.init("code", "w")] + (members.members ?? [])))
            let result = try world.catalogue.apply(
                .init(kind: .agreement, document: document), at: old.policyIndex.next)
            var difference = CatalogueDifference(result, from: old, to: world.catalogue, at: World.now)
            difference.nameStoppedWriters(from: start ?? old, to: world.catalogue, at: World.now)
            return difference.lines.filter { $0.effect == .stopsWrites }.map(\.detail)
        }
        let warning = ["cannot put records or update person; give it the action probe on the unique fields"]
        #expect(try stopped(["actions": ["write"]]) == warning)
        #expect(try stopped(["actions": ["write"]]) == [])
        #expect(try stopped(["purpose": "another"]) == [])
        #expect(try stopped(["actions": ["write", "probe"]]) == [])
        #expect(try stopped(["actions": ["write", "count"]]) == [])
        #expect(try stopped(["where": "open = 'a'"]) == warning)
        // With the index in the same file, the dataset's line names it.
        #expect(try stopped(["purpose": "a third"], since: withoutIndex) == [])
    }
}
