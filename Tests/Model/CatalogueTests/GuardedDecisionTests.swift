import Core
import Testing

@testable import Catalogue

/// What level 4 adds to stewardship, and that level 3 has none of it.
@Suite struct GuardedDecisionTests {
    @Test func anApprovalKeepsSomeActionsAndNoFileGivesTheOthersBack() throws {
        var province: Province = try Province()
        let asked: Document = ["actions": ["get", "scan", "watch", "write"]]
        let code: Document = try province.propose(asked)
        let faults: [(actions: Document, path: String)] = [
            ([], "actions"), ("get", "actions"), (["get", "watch"], "actions"), (["get", "count"], "actions[1]"),
            ([1], "actions[0]"),
        ]
        for (actions, path) in faults {
            #expect(province.refusal(.approve, ["code": code, "actions": actions]) == path)
        }
        try province.act(.approve, ["code": code, "actions": ["watch", "scan"]])
        try province.file(code, asked)
        #expect(province.shown(code, "actions") == ["scan", "watch"])
        #expect(province.refusal(.approve, ["code": code, "actions": ["get"]]) == "actions[0]")
    }

    @Test(arguments: ["actions", "action", "seen"])
    func levelThreeNeitherKnowsNorSuggestsTheNewMembers(name: String) throws {
        var province: Province = try Province(level: .three)
        let body: Document = .object([.init("code", try province.propose()), .init(name, ["get"])])
        #expect(province.error(.approve, body) == .refused(CatalogueError(path: name, message: "unknown member")))
    }

    @Test(arguments: [Level.three, .four])
    func aBoundCommandTakesEffectOnlyInItsCatalogue(level: Level) throws {
        var catalogue: Catalogue = try Province(level: level).catalogue
        let steward: PrincipalID = try #require(catalogue.principal(path: "a/steward")).id
        var command = StewardCommand(verb: .review, document: ["code": "d"]), out = ByteWriter()
        command.policyIndex = catalogue.policyIndex
        command.encode(into: &out)
        let read: StewardCommand = try out.bytes.reading { reader throws(DecodingError) in
            try StewardCommand(from: &reader)
        }
        #expect(read == command)
        let taken: [Bool] = [LogIndex(100), LogIndex(101)].map {
            (try? catalogue.perform(read, by: steward, at: $0, time: .zero)) != nil
        }
        #expect(taken == [level == .four, false])
    }

    @Test(arguments: [Level.three, .four])
    func aDatasetKeepsTheDayOfItsEntry(level: Level) throws {
        var province: Province = try Province(level: level)
        province.catalogue.raise(to: .four, at: LogIndex(1))
        province.now += 9 * Province.day
        try province.apply(.dataset, ["code": "d", "name": "Other"])
        let stored: Dataset = try Dataset(decoding: try #require(province.catalogue.dataset(code: "d")).encoded())
        #expect(stored.entered == (level == .four ? LocalDay(at: Province.start) : nil))
    }
}
