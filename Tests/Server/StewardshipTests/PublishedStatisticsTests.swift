import AdminWire
import Catalogue
import Core
import Testing
import Wire

@testable import Stewardship

/// What the anonymous caller gets.
@Suite struct PublishedStatisticsTests {
    private static let november: Document = ["month": "2026-11"]

    /// November 2026 with an open and a listed dataset. `more` happens in October.
    private func world(_ more: (StatisticsWorld) throws -> Void = { _ in }) throws -> StatisticsWorld {
        let world = try StatisticsWorld(on: "2026-10-01")
        try world.rules(["publish": ["catalogue", "statistics"], "unnamed": ["police"], "answer": "2 days"])
        try more(world)
        try world.go(to: "2026-11-02")
        try world.dataset("units", ["class": "open"])
        try world.dataset("houses")
        try world.agreement("g", on: "houses")
        try world.read("units", by: nil, 5)
        try world.read("houses", by: "b", 7)
        return world
    }

    /// Everything that is published on the first of December, without the hash of the marks.
    private func published(_ world: StatisticsWorld) throws -> [Document] {
        try world.go(to: "2026-12-01")
        var figures = try world.sharing(as: .anonymous)
        figures.marks = ""
        let first = try world.ask(.annex, as: .anonymous, bytesMax: 100)
        return [
            try world.ask(.published, as: .anonymous), try world.ask(.annex, as: .anonymous), first, figures.document,
        ]
    }

    private func text(_ documents: [Document]) -> String {
        String(decoding: documents.flatMap { $0.encoded() }, as: UTF8.self)
    }

    @Test func twinWorldsThatDifferInUnlistedDatasetsAndHiddenRecordsPublishTheSame() throws {
        let twin = try world { world in
            // A deleted dataset whose code is used again, and reads before any that is published.
            try world.dataset("houses", ["owner": "b", "listed": false])
            try world.read("houses", of: "b", by: "police", 100)
            try world.apply(.dataset, ["code": "houses"], verb: .delete)
        }
        try twin.dataset("a-secret", ["listed": false])
        try twin.dataset("inner", ["owner": "b", "listed": false, "class": "sharedByDefault"])
        let hidden: Document = [["name": "x", "kind": "string", "sensitivity": "internal"]]
        try twin.dataset("shows-nothing", ["listed": false, "class": "open", "fields": hidden])
        try twin.agreement("h", on: "a-secret", ["consumer": "police/sys"])
        try twin.agreement("draft", on: "a-secret", ["state": "proposed"])
        for dataset in ["a-secret", "shows-nothing"] { try twin.read(dataset, by: "police", 9) }
        try twin.read("inner", of: "b", by: "a", 9)
        for key in ["k1", "k2"] { try twin.put(key, in: "houses") }
        // The same requests have found more records.
        let key = UsageKey(owner: "a", dataset: "houses", principal: "consumer/b/sys")
        try twin.mark([
            .init(day: try StatisticsWorld.day("2026-11-02"), key: key, counts: .init(records: 2, notFound: 4))
        ])
        try twin.go(to: "2026-12-01", milliseconds: 1_234)
        try twin.put("k3", in: "a-secret")
        let plain = try world()
        #expect(try published(twin) == (try published(plain)))
        #expect(try twin.sharing().owners != (try plain.sharing().owners))
    }

    @Test func thePublicGetsRecordsAndFieldsOfOpenDataAlone() throws {
        let world = try world()
        try world.go(to: "2026-12-01")
        let figures = try world.sharing(as: .anonymous)
        #expect(figures.index == nil && figures.owners.map(\.reads.requests) == [12])
        #expect(
            ((figures.owners + figures.consumers).map(\.reads) + figures.months.map(\.reads)).allSatisfy {
                $0.records == nil
            })
        #expect(figures.openDatasets.map(\.code) == ["units"] && figures.openDatasets.map(\.reads.records) == [50])
        let annex = try Annex(document: try world.ask(.annex, as: .anonymous))
        #expect(annex.index == nil && annex.unlisted == nil)
        #expect(annex.datasets.map { $0.fields.dropFirst().map(\.name) } == [[], ["name"]])
        #expect(annex.datasets.map(\.fields.count) == [0, 2])
    }

    @Test func unnamedAndDeletedAgenciesAreOneOtherAgency() throws {
        let world = try world()
        try world.dataset("permits", ["owner": "police"])
        try world.agreement("p", on: "houses", ["consumer": "police/sys"])
        try world.read("houses", by: "police", 2)
        try world.read("houses", by: "dissolved", 3)
        let all = text(try published(world))
        #expect(all.contains("permits") && !all.contains("police") && !all.contains("dissolved"))
        let figures = try world.sharing(as: .anonymous)
        #expect(
            figures.consumers.map(\.agency) == ["b", nil, nil] && figures.consumers.map(\.reads.requests) == [7, 5, 5])
        #expect(
            figures.consumers.map(\.isPublic) == [false, false, true] && figures.owners.map(\.agency) == ["a", nil])
        #expect(try world.sharing().consumers.map(\.agency) == ["b", "dissolved", "police", nil])
        for agency: Document in ["a", "police", "nobody"] {
            let request: Document = ["month": "2026-11", "agency": agency]
            #expect(try world.refusal(.sharing, request, as: .anonymous) == WireError(.denied))
            #expect(try world.refusal(.annex, request, as: .anonymous) == WireError(.denied))
        }
    }

    @Test func canariesInKeysValuesConditionsAndReasonsAreInNoAnswer() throws {
        let world = try world()
        for dataset in ["units", "houses"] { try world.put("canary", in: dataset) }
        try world.agreement("c", on: "houses", ["where": "holder = 'canary'", "purpose": "canary"])
        try world.act(.refuse, ["code": try world.propose("houses", for: "canary"), "reason": "canary"])
        var all = try published(world)
        #expect(!text(all).contains("holder") && !text(all).contains("capital"))
        for method in [StewardMethod.due, .usage, .annex, .sharing] { all.append(try world.ask(method, Self.november)) }
        #expect(text(all).contains("holder") && !text(all).contains("canary"))
    }

    @Test func onlyClosedMonthsArePublishedAndNotForEver() throws {
        let world = try world()
        func months() throws -> [String] { try Publication(document: try world.ask(.published, as: .anonymous)).months }
        try world.go(to: "2026-11-30", milliseconds: 86_399_999)
        #expect(try months() == [] && world.refusal(.sharing, Self.november, as: .anonymous) == WireError(.denied))
        try world.go(to: "2027-01-01")
        #expect(try months() == ["2026-12", "2026-11"])
        try world.go(to: "2028-11-30")
        #expect(try months().count == Limits.publishedMonths)
        #expect(try world.refusal(.sharing, Self.november, as: .anonymous) == nil)
        try world.go(to: "2028-12-01")
        #expect(try world.refusal(.sharing, Self.november, as: .anonymous) == WireError(.denied))
    }

    @Test(arguments: [[String]?.none, [], ["catalogue"], ["statistics"]])
    func onlyWhatTheRulesNameIsPublished(_ pages: [String]?) throws {
        let world = try StatisticsWorld()
        if let pages { try world.rules(["publish": .array(pages.map { .string($0) })]) }
        try world.dataset("units", ["class": "open"])
        try world.read("units", by: nil, 1)
        try world.go(to: "2026-12-01")
        let (hasCatalogue, hasStatistics) = (pages == ["catalogue"], pages == ["statistics"])
        let publication = try Publication(document: try world.ask(.published, as: .anonymous))
        #expect(publication.hasCatalogue == hasCatalogue && publication.months.isEmpty != hasStatistics)
        #expect(publication.openMonth == (hasStatistics ? "2026-12" : nil))
        #expect(try world.refusal(.annex, as: .anonymous) == (hasCatalogue ? nil : WireError(.denied)))
        #expect(
            try world.refusal(.sharing, Self.november, as: .anonymous) == (hasStatistics ? nil : WireError(.denied)))
    }
}
