import Access
import Catalogue
import Core
import Records
import Testing

/// An approval can only narrow: random proposals and approvals, by fixed seeds, judged by `AccessPlan`.
@Suite struct NarrowingTests {
    private static let names: [Document] = ["open", "inner", "person", "health", "district"]
    private static let conditions: [Document] = [
        .null, "district = '219'", "district = $principal.district OR open = 'x'", "NOT person = 'p'",
        "health IS NULL AND inner <> 'x'", "district IS NULL OR district IS NOT NULL", "open = $principal.none",
    ]
    private static let records = [
        World.near, World.far, World.record([1: "x", 3: "q"]), World.record([2: "i", 5: nil]),
    ]

    /// Random values of what an approval can name.
    private func terms(_ random: inout SeededRandom) -> [Document.Member] {
        let fields = Self.names.filter { _ in Bool.random(using: &random) }
        let until = Document.string(TimestampText.write(1_000 * Int64.random(in: 1...4, using: &random)))
        return [
            .init("fields", fields.isEmpty ? ["open"] : .array(fields)),
            .init("where", Self.conditions.randomElement(using: &random) ?? .null),
            .init("until", Bool.random(using: &random) ? until : .null),
            .init("recordsADay", Bool.random(using: &random) ? .int(Int64.random(in: 1...4, using: &random)) : .null),
        ]
    }

    /// Everything that `b/sys` can read or update, at each time.
    private func rights(_ world: World) throws -> Set<String> {
        var rights = Set<String>()
        for time: Int64 in [0, 1_000, 2_000, 3_000, 4_000] {
            let plan = world.plan(at: LogTime(milliseconds: time))
            for (place, bytes) in Self.records.enumerated() {
                for action in [Actions.get, .scan, .count] {
                    guard let fields = try World.shown(plan, bytes, for: action) else { continue }
                    rights.formUnion(([0] + fields).map { "\(time) \(place) \(action.rawValue) \($0)" })
                }
                let view = try RecordView(bytes.span.bytes)
                for field: UInt16 in 1...5 {
                    if plan.allows(.update(mask(field)), from: view, to: view) {
                        rights.insert("\(time) \(place) w \(field)")
                    }
                }
            }
        }
        return rights
    }

    @discardableResult
    private func act(_ verb: StewardVerb, _ members: [Document.Member], as path: String, _ world: inout World) throws
        -> Document
    {
        let (act, actor) = (StewardCommand(verb: verb, document: .object(members)), world.principal(path).id)
        return try world.catalogue.perform(act, by: actor, at: world.catalogue.policyIndex.next, time: .zero).answer
    }

    @Test(arguments: 1...10) func noApprovalGrantsMoreThanWasProposedOrApprovedBefore(seed: UInt64) throws {
        var random = SeededRandom(seed: seed)
        var start = try World()
        try start.change(.dataset, ["code": "d", "listed": true, "about": ["source": "s"]])
        for agency: Document in ["a", "b"] {
            try start.change(.principal, ["agency": agency, "code": "sys", "steward": true])
        }
        var (narrowed, refused) = (0, 0)
        for _ in 0..<20 {
            var world = start
            let actions: Document = Bool.random(using: &random) ? ["get", "write"] : ["scan", "count"]
            let request: Document = ["dataset": "d", "consumer": "b/sys", "purpose": "p", "actions": actions]
            let answer = try act(.propose, (request.members ?? []) + terms(&random), as: "b/sys", &world)
            let code = Document.Member("code", try #require(answer["code"]))
            #expect(try rights(world).isEmpty, "seed \(seed): a proposal grants nothing")
            var whole = world
            try act(.approve, [code], as: "a/sys", &whole)
            var (before, limit) = (try rights(whole), whole.catalogue.agreements[0].recordsADay ?? .max)
            for _ in 0..<4 {
                let options = terms(&random).filter { _ in Bool.random(using: &random) }
                guard (try? act(.approve, [code] + options, as: "a/sys", &world)) != nil else {
                    refused += 1
                    continue
                }
                let (after, newLimit) = (try rights(world), world.catalogue.agreements[0].recordsADay ?? .max)
                #expect(after.isSubset(of: before) && newLimit <= limit, "seed \(seed): \(options)")
                if after != before { narrowed += 1 }
                (before, limit) = (after, newLimit)
            }
        }
        #expect(narrowed > 0 && refused > 0, "seed \(seed)")
    }
}
