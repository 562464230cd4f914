import Access
import Catalogue
import Core
import Records
import Testing

@testable import Store

/// An added agreement never takes a right away.
@Suite struct AddedAgreementTests {
    private static let own = "district = $principal.district"
    private static let filters = [
        "owner IS NULL", "NOT capital > 7", "name = 'Một' OR owner = 'x'", "district = '213'",
    ]

    /// `b/sys` has the district 219, and the records are `219` and `213`, in these districts.
    private func world(_ level: Level, sharing: Document = "sharedOnRequest") throws -> Fixture {
        let world = try Fixture()
        try world.makeWorld()
        try world.apply(.level(level, actor: Fixture.admin))
        _ = try world.change(.dataset, ["code": "houses", "class": sharing])
        for code in ["219", "213"] {
            _ = try world.write([world.put("units", code, [])])
            _ = try world.write([world.put("houses", code, [(1, .string("Một")), (2, .string(code)), (4, .int64(5))])])
        }
        return world
    }

    private func agree(_ world: Fixture, _ actions: Document, _ fields: Document, where rows: String? = nil) throws {
        let outcome = try world.change(
            .agreement,
            [
                "code": .string("g\(world.log.count)"), "dataset": "houses", "consumer": "b/sys", "purpose": "p",
                "actions": actions, "fields": fields, "where": rows.map { .string($0) } ?? .null,
            ])
        if case .rejected? = outcome { Issue.record("the agreement is refused: \(String(describing: outcome))") }
    }

    private func adds(_ world: Fixture) throws -> Bool {
        let fields: [(UInt16, Value)] = [(1, .string("Mới")), (2, .string("219"))]
        let outcome = try world.write([world.put("houses", "k\(world.log.count)", fields, .absent)], as: "b/sys")
        return if case .written? = outcome { true } else { false }
    }

    @Test(arguments: [Level.revocations, .three])
    func ifAbsentStaysAllowed(level: Level) throws {
        let reader = try world(level), writer = try world(level)
        try agree(reader, ["get", "write"], "*")
        try agree(writer, ["write"], "*", where: Self.own)
        #expect(try adds(reader) && adds(writer))
        try agree(reader, ["scan"], ["owner"], where: Self.own)
        try agree(writer, ["write"], "*")
        #expect(try [adds(reader), adds(writer)] == [level.keepsWithdrawals, level.keepsWithdrawals])
    }

    /// Neither agreement alone tells which keys there are.
    @Test func rightsThatAllowNoConditionAddUpToNone() throws {
        let world = try world(.three)
        try agree(world, ["write"], "*")
        try agree(world, ["get", "write"], ["owner"], where: Self.own)
        #expect(try !adds(world))
    }

    @Test(arguments: 1...60) func whatWasAllowedStaysAllowed(seed: UInt64) throws {
        var random = SeededRandom(seed: seed)
        func some<T>(_ values: [T]) -> T { values[Int(random.next() % UInt64(values.count))] }
        let world = try world(.newest, sharing: some(["sharedOnRequest", "sharedOnRequest", "open"]))
        var before = try reads(world).union(writes(world))
        for step in 0..<5 {
            let actions: [Document] = [
                ["write"], ["write"], ["get"], ["get", "write"], ["scan", "count"], ["export"],
                ["get", "scan", "count"], ["get", "scan", "count", "write"],
            ]
            let fields: [Document] = ["*", "*", ["name", "district"], ["owner", "capital"], ["capital"]]
            let rows: [String?] = [nil, nil, Self.own, "capital > 1", "NOT district = '219'"]
            try agree(world, some(actions), some(fields), where: some(rows))
            let after = try reads(world).union(writes(world))
            #expect(before.subtracting(after).sorted() == [], "seed \(seed), agreement \(step)")
            before = after
        }
        #expect(!before.isEmpty)
    }

    /// What `b/sys` is shown, and which filters find which record.
    private func reads(_ world: Fixture) throws -> Set<String> {
        let catalogue = try world.catalogue
        let plan = AccessPlan.compile(
            for: try #require(catalogue.principal(path: "b/sys")),
            dataset: try #require(catalogue.dataset(code: "houses")), in: catalogue, at: world.store.applied.time)
        var rights = Set(plan.known.fields.map { "knows \($0)" } + (plan.hidesNothing ? ["versions"] : []))
        let filters = Self.filters.map { text in try? Condition.parse(text) { plan.schema.field(named: $0) } }
        for action in Actions.served {
            for key in ["219", "213"] {
                let found: [String]? = try world.store.withReadView { view throws(StoreError) in
                    try view.get(Array(key.utf8), through: plan, for: action) { record in
                        var found = ["key"] + record.mask.fields.map { "field \($0)" }
                        for (text, filter) in zip(Self.filters, filters) {
                            if let filter, record.fulfils(filter) { found.append(text) }
                        }
                        return found
                    }
                }
                rights.formUnion((found ?? []).map { "\(action.rawValue) \(key) \($0)" })
            }
        }
        return rights
    }

    /// The writes of `b/sys` that would be done, and the conditions that it is told to fail. Changes nothing: the second
    /// operation of each batch has no key.
    private func writes(_ world: Fixture) throws -> Set<String> {
        let (dataset, principal) = (try world.dataset("houses"), try world.principal("b/sys"))
        let catalogue = try world.catalogue
        let plan = AccessPlan.compile(
            for: try #require(catalogue.principal(principal)), dataset: try #require(catalogue.dataset(dataset)),
            in: catalogue, at: world.store.applied.time)
        let name = WriteOperation.Field(FieldID(1), .string("Hai"))
        let (near, far) = (
            WriteOperation.Field(FieldID(2), .string("219")), WriteOperation.Field(FieldID(2), .string("213"))
        )
        let changes: [(WriteOperation.Kind, [WriteOperation.Field])] = [
            (.put, [name, near]), (.put, [name, far]), (.update, [name]), (.update, [far]),
            (.update, [.init(FieldID(4), .int64(0))]), (.delete, []),
        ]
        let stop = WriteOperation(kind: .delete, dataset: dataset, key: [], fields: [])
        var probes: [(text: String, isAsIfAbsent: Bool, entry: LogEntry)] = []
        for key in ["219", "213", "new"] {
            let isShown = try world.get("houses", key, as: "b/sys") != nil
            for (place, (kind, fields)) in changes.enumerated() {
                // Deleting a hidden record succeeds and does nothing, which is no right.
                if kind == .delete, !isShown, plan.reach(of: .delete) != .everywhere { continue }
                for condition in [WriteCondition.none, .absent, .present, .modifiedAt(LogIndex(1))] {
                    let operation = WriteOperation(
                        kind: kind, dataset: dataset, key: Array(key.utf8), condition: condition, fields: fields)
                    let write = WriteCommand(
                        principal: principal, session: .none, sequence: 0, policyIndex: LogIndex(0),
                        operations: [operation, stop])
                    // A hidden record fails these as an absent one does, until an agreement shows it.
                    let isAsIfAbsent = key != "new" && !isShown && condition != .absent
                    let text = "write \(place) of \(key) if \(condition)"
                    probes.append((text, isAsIfAbsent, world.entry(.write(write))))
                }
            }
        }
        var rights = Set<String>()
        for (probe, outcome) in zip(probes, try world.store.apply(probes.map(\.entry))) {
            guard case let .rejected(rejection)? = outcome else { throw TwinWorlds.Unexpected() }
            if rejection.operation == 1 { rights.insert(probe.text) }
            if rejection.reason == .conflict, !probe.isAsIfAbsent { rights.insert("conflict of " + probe.text) }
        }
        return rights
    }
}
