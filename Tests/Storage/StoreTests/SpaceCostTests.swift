import Catalogue
import Core
import Records
import Testing

@testable import Store

/// What commands cost, and which of them pass where space is short.
@Suite struct SpaceCostTests {
    private func write(_ operations: [WriteOperation], in world: Fixture) throws -> Command {
        let writer: PrincipalID = try world.principal("a/sys")
        return .write(
            .init(principal: writer, session: .none, sequence: 0, policyIndex: LogIndex(0), operations: operations))
    }

    /// The fixture takes no checkpoint, so its file grows by every page that is written.
    private func expectBounded(_ command: Command, in world: Fixture, _ what: Comment) throws {
        let (costs, before) = (try #require(world.store.costs), try #require(world.store.space))
        let cost: SpaceCost = costs.cost(of: command.encoded())
        if case let .rejected(rejection)? = try world.apply(command) { Issue.record("\(rejection)") }
        let after: StateSpace = try #require(world.store.space)
        #expect(after.fileBytes - before.fileBytes <= cost.peak(ofData: before.dataBytes), what)
        // The list of free pages grows too.
        #expect(after.dataBytes - before.dataBytes <= cost.growth(ofData: before.dataBytes) + (32 << 10), what)
    }

    @Test func noCommandTakesMoreThanItsCost() throws {
        let world = try Fixture.withChanges(), padding = String(repeating: "x", count: 80)
        let indexes: [Document] = ["district", "owner", "capital"].map { Fixture.index($0, "name") }
        try world.declare(indexes)
        func firm(_ number: Int, _ suffix: String = "", value: Int? = nil) throws -> WriteOperation {
            let text: String = Fixture.key(value ?? number) + suffix + padding
            return try world.firm(Fixture.key(number) + suffix, text, text, text, text)
        }
        let scattered: [Int] = Array(stride(from: 0, to: 3_000, by: 30))
        try expectBounded(try write((0..<3_000).map { try firm($0) }, in: world), in: world, "sorted")
        try expectBounded(try write(scattered.map { try firm($0, "a") }, in: world), in: world, "insertions")
        try expectBounded(try write(scattered.map { try firm($0, value: $0 + 15) }, in: world), in: world, "moves")
        let deletions: [WriteOperation] = try scattered.map { try world.removal(Fixture.key($0)) }
        try expectBounded(try write(deletions, in: world), in: world, "deletions")
        let list: Document = ["code": "firms", "indexes": [Fixture.index("name", "owner")]]
        try expectBounded(Self.command([.init(kind: .dataset, document: list)]), in: world, "other indexes")
        while let index = try world.nextWork() { try expectBounded(.indexStep(index: index), in: world, "a step") }
    }

    @Test(arguments: [900, 1_800, 4_000]) func aStepOfASweepFitsTheSmallestReserve(bytes: Int) throws {
        let world = try Fixture.withChanges(at: .four), text = String(repeating: "x", count: bytes)
        _ = try world.write((0..<400).map { try world.firm(Fixture.key($0), text, "219", text) })
        try world.editFields(removed: ["district", "owner"])
        while let number = try world.nextWork(isLowOnSpace: true) {
            let step: Command = .indexStep(index: number)
            #expect(Command.need(step.encoded(), in: try world.catalogue, at: .zero) == .urgent)
            let cost: SpaceCost = try #require(world.store.costs).cost(of: step.encoded())
            #expect(cost.peak(ofData: 14 << 20) <= Fullness.reserve(ofMap: 16 << 20) / 4 * 3)
            try expectBounded(step, in: world, "a step")
        }
    }

    @Test func aSmallUpdateOfALargeRecordCostsTheRecord() throws {
        let world = try Fixture()
        try world.makeWorld(nameBytes: 200_000)
        let name: Value = .string(String(repeating: "x", count: 200_000))
        let puts: [WriteOperation] = try (0..<8).map { try world.put("houses", "h\($0)", [(1, name)]) }
        try expectBounded(try write(puts, in: world), in: world, "puts")
        let updates = try (0..<8).map { try world.put("houses", "h\($0)", [(3, .string("o"))], kind: .update) }
        try expectBounded(try write(updates, in: world), in: world, "updates")
    }

    @Test func replacedPagesAreFreeUnlessAnImageKeepsThem() throws {
        let world = try Fixture.withFirms(2_000)
        var image: SnapshotSource? = try world.store.exportSnapshot()
        let before: StateSpace = try #require(world.store.space)
        _ = try world.write((0..<2_000).map { try world.removal(Fixture.key($0)) })
        #expect(try #require(world.store.space).roomBytes <= before.roomBytes)
        withExtendedLifetime(image) { #expect(world.store.isHeldByReader) }
        image = nil
        #expect(!world.store.isHeldByReader)
        let after: StateSpace = try #require(world.store.space)
        #expect(after.roomBytes > before.roomBytes)
        try world.store.commitNothing()
        try world.store.checkpoint()
        // Without the two meta pages and that of the databases' names.
        #expect(world.store.releasedBytes == after.freeBytes - 3 * world.store.open.generation.environment.pageBytes)
    }

    @Test func stepsThatNoLeaderHoldsBackEndAnImage() throws {
        let world = try Fixture.withFirms(4_000)
        let others: [String] = ["district", "owner", "capital"]
        try world.declare(others.flatMap { [Fixture.index("name", $0), Fixture.index($0, "name")] })
        let image: SnapshotSource = try world.store.exportSnapshot()
        for _ in 0..<16 { try world.apply(.indexStep(index: try #require(try world.nextWork()))) }
        #expect(image.obstacle == nil)
        #expect(try world.finishSteps() > 16)
        #expect(image.obstacle != nil)
        #expect(try world.store.exportSnapshot().obstacle == nil)
    }

    // MARK: Rights

    private static func command(_ changes: [CatalogueChange]) -> Command {
        .catalogueChanges(changes, actor: Fixture.admin)
    }

    private static func terms(_ member: String, _ value: Document) -> CatalogueChange {
        .init(kind: .agreement, document: .object([.init("code", "g"), .init(member, value)]))
    }

    private static func owner(_ sensitivity: String) -> CatalogueChange {
        let fields: [Document] = [
            Fixture.field("name", "public"), Fixture.field("district"), Fixture.field("owner", sensitivity),
            Fixture.field("capital"), Fixture.field("note"),
        ]
        return .init(kind: .dataset, document: ["code": "firms", "fields": .array(fields)])
    }

    private func need(_ command: Command, in world: Fixture) throws -> Command.Need {
        Command.need(command.encoded(), in: try world.catalogue, at: world.store.applied.time)
    }

    @Test func whateverOnlyTakesRightsAwayIsAWithdrawal() throws {
        let world = try Fixture.withChanges(), system: Document = ["agency": "b", "code": "sys"]
        let withdrawals: [CatalogueChange] = [
            .init(
                kind: .revocation, document: ["code": "kho://test/consumer/b/sys", "before": "2026-01-01T00:00:00Z"]),
            Self.terms("fields", ["name"]), Self.terms("actions", ["scan"]), Self.terms("recordsADay", 5),
            Self.terms("where", "district = '219'"), Self.terms("until", "2030-01-01T00:00:00Z"),
            Self.terms("state", "suspended"), Self.owner("personal"), .init(kind: .agency, document: ["code": "a"]),
            .init(kind: .principal, document: ["agency": "b", "code": "sys", "active": false]),
            .init(verb: .deactivate, kind: .principal, document: system),
            .init(verb: .revoke, kind: .agreement, document: ["code": "g"]),
            .init(verb: .delete, kind: .principal, document: system),
        ]
        for change in withdrawals { #expect(try need(Self.command([change]), in: world) == .withdrawal, "\(change)") }
        #expect(try need(Self.command(withdrawals), in: world) == .withdrawal)
        let additions: [CatalogueChange] = [
            Self.terms("fields", ["name", "note"]), Self.terms("actions", ["get"]), Self.terms("where", .null),
            Self.owner("public"), .init(kind: .agency, document: ["code": "new"]),
            .init(kind: .principal, document: ["agency": "b", "code": "sys", "steward": true]),
        ]
        for change in additions {
            #expect(try need(Self.command([withdrawals[0], change]), in: world) == .patient, "\(change)")
        }
    }

    @Test func aStewardNarrowsAndPausesButDoesNotResume() throws {
        let world = try Fixture.withChanges()
        try world.edit(.principal, ["agency": "a", "code": "sys", "steward": true])
        func act(_ verb: StewardVerb, _ document: Document) throws -> Command {
            .act(StewardCommand(verb: verb, document: document), actor: try world.principal("a/sys"))
        }
        let pause: Document = ["code": "g", "from": "1970-02-01", "until": "1970-02-02", "reason": "r"]
        #expect(try need(act(.pauseAgreement, pause), in: world) == .withdrawal)
        #expect(try need(act(.approve, ["code": "g", "fields": ["name"]]), in: world) == .withdrawal)
        try world.apply(act(.suspend, ["code": "g", "reason": "r"]))
        #expect(try need(act(.approve, ["code": "g"]), in: world) == .patient)
    }

    @Test func aStepThatBuildsCanWaitAndOneThatClearsCannot() throws {
        let world = try Fixture.withFirms(600, Fixture.index("name"))
        let step: Command = .indexStep(index: try world.indexes[0].id)
        #expect(try need(step, in: world) == .patient)
        try world.declare([])
        #expect(try need(step, in: world) == .urgent)
    }
}
