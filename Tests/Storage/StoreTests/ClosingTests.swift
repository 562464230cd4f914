import Access
import Catalogue
import Core
import Records
import Testing

@testable import Store

/// A cluster that may have forgotten a withdrawal shows nothing, and only takes away.
@Suite struct ClosingTests {
    private let world: Fixture

    init() throws {
        world = try Fixture()
        try world.makeWorld()
        try world.apply(.level(.eight, actor: Fixture.admin))
        let terms: Document = [
            "code": "letter", "dataset": "houses", "consumer": "b/sys", "actions": ["get", "scan"],
            "fields": ["name", "owner"], "purpose": "p", "recordsADay": 10,
        ]
        _ = try world.change(.agreement, terms)
        _ = try world.write([world.put("houses", "1", [(1, .string("a"))]), world.put("units", "219", [])])
    }

    private func finding(_ end: UInt64, at time: Int64) -> Closing {
        Closing(.rewind, of: world.cluster, end: LogIndex(end), at: LogTime(milliseconds: time))
    }

    private func open() throws {
        try world.apply(.open(through: world.store.applied.position.index, actor: Fixture.admin))
    }

    /// How many of the owner's, the consumer's and the public's reads find their record, by the plans of a query node.
    private func shown(_ plans: inout PlanCache) throws -> Int {
        let reads = try [
            (world.principal("a/sys"), world.dataset("houses"), "1"),
            (world.principal("b/sys"), world.dataset("houses"), "1"), (.anonymous, world.dataset("units"), "219"),
        ]
        return try world.store.withReadView { view throws(StoreError) in
            var count = 0
            for (principal, dataset, key) in reads {
                let plan = plans.plan(principal: principal, dataset: dataset, in: view.catalogue, at: view.state.time)
                if let plan, try view.get(Array(key.utf8), through: plan, { _ in true }) == true { count += 1 }
            }
            return count
        }
    }

    private func isTaken(_ outcome: CommandOutcome?) -> Bool { if case .rejected? = outcome { false } else { true } }

    @Test func nobodyReadsUntilTheLossIsAcceptedAlsoAfterARestart() throws {
        var plans = PlanCache()
        #expect(try shown(&plans) == 3)
        try world.apply(.close(finding(90, at: 5_000)), time: 9_000)
        #expect(try shown(&plans) == 0)
        try world.store.checkpoint()
        try world.reopen()
        plans = PlanCache()
        #expect(try shown(&plans) == 0)
        let consumer = try world.principal("b/sys")
        #expect(try world.apply(.open(through: LogIndex(99), actor: consumer)) == .rejected(Rejection(.denied)))
        try open()
        #expect(try shown(&plans) == 3)
    }

    @Test func onlyErasuresAreWritten() throws {
        try world.apply(.close(finding(90, at: 5_000)))
        let erasure = WriteOperation.erasure(of: Array("1".utf8), in: try world.dataset("houses"), if: .present)
        let put = try world.put("houses", "2", [(1, .string("b"))])
        for refused in try [[put], [erasure, put], [world.put("houses", "1", [], kind: .delete)]] {
            #expect(try world.write(refused) == .rejected(Rejection(.closed)))
        }
        #expect(isTaken(try world.write([erasure])))
        #expect(try world.keys("houses") == [])
    }

    private static let changes: [(kind: ObjectKind, document: Document, narrows: Bool)] = [
        (.agreement, ["code": "letter", "fields": ["name"]], true),
        (.agreement, ["code": "letter", "recordsADay": 5], true),
        (.agreement, ["code": "letter", "where": "district = '219'"], true),
        (.principal, ["code": "sys", "agency": "b", "active": false], true),
        (.dataset, ["code": "units", "class": "sharedByDefault"], true),
        (.agency, ["code": "a"], true),
        (.agreement, ["code": "letter", "fields": ["name", "owner", "capital"]], false),
        (.agreement, ["code": "letter", "recordsADay": 50], false),
        (.principal, ["code": "sys", "agency": "b", "steward": true], false),
        (.principal, ["code": "new", "agency": "a"], false),
        (.dataset, ["code": "houses", "owner": "b"], false),
        (.agency, ["code": "c"], false),
    ]

    @Test(arguments: 0..<12) func theCatalogueOnlyNarrows(_ number: Int) throws {
        let (kind, document, narrows) = Self.changes[number]
        try world.apply(.close(finding(90, at: 5_000)))
        #expect(isTaken(try world.change(kind, document)) == narrows)
        try open()
        #expect(isTaken(try world.change(kind, document)))
    }

    @Test(arguments: [CatalogueChange.Verb.suspend, .revoke])
    func anAgreementIsWithdrawnAndNotGivenBack(_ verb: CatalogueChange.Verb) throws {
        try world.apply(.close(finding(90, at: 5_000)))
        #expect(isTaken(try world.change(.agreement, ["code": "letter"], verb: verb)))
        #expect(!isTaken(try world.change(.agreement, ["code": "letter"], verb: .approve)))
    }

    @Test func anAcceptedLossNeverClosesAgainAndALaterOneDoes() throws {
        // The log time lags, so the lost history ends after its closing.
        try world.apply(.close(finding(90, at: 20_000)), time: 9_000)
        try open()
        for known in [finding(90, at: 20_000), finding(70, at: 8_999)] {
            try world.apply(.close(known), time: 30_000)
            #expect(try !world.catalogue.isClosed)
        }
        try world.apply(.close(finding(40, at: 9_000)))
        #expect(try world.catalogue.closedBy.map(\.end) == [LogIndex(40)])
    }

    @Test func eachEndIsKeptOnceForTheRecoveryToRead() throws {
        for end in [finding(90, at: 5_000), finding(95, at: 6_000), finding(90, at: 5_000)] {
            try world.apply(.close(end), time: 9_000)
        }
        #expect(try world.catalogue.closedBy.map(\.end) == [LogIndex(90), LogIndex(95)])
    }

    @Test func aLossThatTheAdministratorHasNotSeenStays() throws {
        try world.apply(.close(finding(90, at: 5_000)), time: 9_000)
        let seen = world.store.applied.position.index
        try world.apply(.close(finding(95, at: 9_500)), time: 10_000)
        try world.apply(.open(through: seen, actor: Fixture.admin))
        #expect(try world.catalogue.closedBy.map(\.end) == [LogIndex(95)])
    }

    @Test(arguments: [true, false], [true, false])
    func aNewClusterIsClosedByItsVerdictAndByWhatIsNotRepaired(isRepaired: Bool, hasArchive: Bool) throws {
        try world.apply(.close(finding(90, at: 5_000)))
        let (source, other) = (try world.store.exportSnapshot(), try Fixture())
        let sink = try other.store.beginInstall(source.header)
        while let chunk = try source.nextChunk() { try sink.write(chunk) }
        let own = hasArchive ? nil : Closing(.noArchive, of: world.cluster, end: LogIndex(9), at: .zero)
        let verdict = Founding.Verdict(closing: own) { _ in isRepaired }
        try sink.prepare(founding: Founding(after: source.header, with: .empty, now: 0, verdict: verdict))
        try other.store.install(sink)
        try other.reopen()
        let causes: [Closing.Cause] = (isRepaired ? [] : [.rewind]) + (hasArchive ? [] : [.noArchive])
        #expect(try other.catalogue.closedBy.map(\.cause) == causes)
    }

    @Test func levelSevenStopsAtTheEntry() throws {
        let old = try Fixture()
        try old.makeWorld()
        try old.apply(.level(.seven, actor: Fixture.admin))
        #expect(throws: StoreError.self) { try old.apply(.close(finding(90, at: 5_000))) }
    }
}
