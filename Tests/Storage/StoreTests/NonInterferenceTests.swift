import Access
import Catalogue
import Core
import Glibc
import Records
import TestSeed
import Testing

@testable import Store

/// What a principal may not see changes nothing of what it gets: not a byte, not an outcome, not an error.
///
/// `StateStore.explain`, figures and the catalogue itself are for administrators and take no part. How far a bounded step of a scan got
/// depends on hidden records and leaves the query node only sealed; what all steps bring together does not.
/// A right to write that depends on the record tells whether a key is taken.
@Suite struct NonInterferenceTests {
    enum Probe {
        case get([UInt8], Actions, requested: FieldMask?)
        case scan(ScanProbe)
        case filter(String)
        case match([UInt8], [(name: String, text: String)])
    }

    struct ScanProbe {
        var start: ReadView.Start
        var end: [UInt8]?
        var prefix: [UInt8]
        var filter: Condition?
        var action: Actions
        var limit: Int
        var examinedMax: Int
        var requested: FieldMask?
    }

    @Test func whatAPrincipalMayNotSeeChangesNothingOfWhatItGets() throws {
        let base = TestSeed.value
        var shown = 0
        for round in 0..<50 {
            let twins = try TwinWorlds(seed: base &+ UInt64(round))
            try twins.begin()
            guard try look(twins, &shown), try act(twins, &shown) else { return }
            let code = "g\(Int.random(in: 0..<2, using: &twins.random))"
            try twins.both { _ = try $0.change(.agreement, ["code": .string(code)], verb: .revoke) }
            guard try look(twins, &shown) else { return }
        }
        // The worlds are worth looking at.
        #expect(shown > 500)
    }

    /// Whether a value fits does not depend on how long those are that the writer does not see: they have every length that they can have.
    @Test(arguments: [nil, 524_000, 700_000] as [Int?]) func howLongHiddenValuesAreShowsInNoOutcome(_ bound: Int?) throws {
        let long = bound ?? Limits.fieldBytes
        var outcomes: [[CommandOutcome?]] = []
        for hidden in [0, 1, long - 1, long, 500_000] {
            let world = try Fixture()
            try world.makeWorld()
            func field(_ name: String) -> Document {
                var members: [Document.Member] = [.init("name", .string(name)), .init("kind", "string"), .init("sensitivity", "personal")]
                if let bound { members.append(.init("maxBytes", .int(Int64(bound)))) }
                return .object(members)
            }
            let made = try world.change(
                .dataset, ["code": "wide", "owner": "a", "class": "sharedOnRequest", "fields": .array([field("seen"), field("hidden")])])
            // Fields that may not both be full are not to be had.
            if case .rejected = made { return #expect(bound == 700_000) }
            _ = try world.change(
                .agreement,
                ["code": "g", "dataset": "wide", "consumer": "b/sys", "actions": ["get", "write"], "fields": ["seen"], "purpose": "test"])
            let first = try world.write([world.put("wide", "k", [(1, .string("")), (2, .string(String(repeating: "h", count: hidden)))])])
            guard case .written = first else {
                #expect(hidden > long)
                continue
            }
            var found: [CommandOutcome?] = []
            for length in [0, 1, long / 2, long - 1, long, long + 1, 600_000, Limits.recordBytes] {
                let value = Value.string(String(repeating: "w", count: length))
                found.append(try world.write([world.put("wide", "k", [(1, value)], kind: .update)], as: "b/sys"))
            }
            outcomes.append(found)
        }
        #expect(outcomes.count >= 4 && outcomes.dropFirst().allSatisfy { $0 == outcomes[0] })
        // A value of the greatest length always fits.
        #expect(outcomes.allSatisfy { if case .written? = $0[4] { true } else { false } })
    }

    // MARK: Looking

    /// Whether both stores answer every probe alike.
    private func look(_ twins: TwinWorlds, _ shown: inout Int) throws -> Bool {
        for probe in probes(twins) {
            let left = try answer(probe, twins.left), right = try answer(probe, twins.right)
            shown += left.count > 2 ? 1 : 0
            guard left == right else {
                Issue.record("KHO_SEED=\(twins.seed): \(probe) gives \(left) here and \(right) there; \(twins.plan.grants)")
                return false
            }
        }
        return true
    }

    private func probes(_ twins: TwinWorlds) -> [Probe] {
        var probes = ["amount > 1", "owner = 'x'", "mark IS NULL", "nothing = 1", "phone = 'p' AND", "NOT unit IN ('c1')"].map { Probe.filter($0) }
        for key in TwinWorlds.keys + [Array("absent".utf8)] {
            for action in TwinWorlds.reading { probes.append(.get(key, action, requested: Bool.random(using: &twins.random) ? nil : mask(twins))) }
        }
        // The values that one of the worlds has, whether the record is hidden or not.
        for grant in twins.plan.grants where grant.actions.contains(.match) {
            for key in TwinWorlds.keys {
                let record = try? twins.left.get("houses", String(decoding: key, as: UTF8.self))
                let values = grant.fields.fields.map {
                    (TwinWorlds.names[Int($0.rawValue) - 1], record?[$0]?.text ?? "")
                }
                probes.append(.match(key, values))
            }
        }
        for _ in 0..<12 {
            let key = TwinWorlds.keys.randomElement(using: &twins.random)!
            probes.append(
                .scan(
                    ScanProbe(
                        start: Bool.random(using: &twins.random) ? .at([]) : Bool.random(using: &twins.random) ? .at(key) : .after(key),
                        end: Bool.random(using: &twins.random) ? nil : TwinWorlds.keys.randomElement(using: &twins.random)!,
                        prefix: ["", "", "b", "b1", "d"].randomElement(using: &twins.random).map { Array($0.utf8) }!,
                        filter: Bool.random(using: &twins.random) ? nil : Condition(condition(twins, depth: 2)),
                        action: TwinWorlds.reading.randomElement(using: &twins.random)!,
                        limit: [1, 3, 100].randomElement(using: &twins.random)!, examinedMax: [1, 2, 1_000].randomElement(using: &twins.random)!,
                        requested: Bool.random(using: &twins.random) ? nil : mask(twins))))
        }
        return probes
    }

    private func mask(_ twins: TwinWorlds) -> FieldMask {
        FieldMask((1...9).filter { _ in Bool.random(using: &twins.random) }.map { FieldID($0) })
    }

    /// A filter on any field, those included that the principal does not know: the edge refuses to parse those, but no more depends on it.
    private func condition(_ twins: TwinWorlds, depth: Int) -> Condition.Node {
        func parts() -> [Condition.Node] { [condition(twins, depth: depth - 1), condition(twins, depth: depth - 1)] }
        let field = Int.random(in: 1...7, using: &twins.random)
        let id = FieldID(UInt16(field))
        switch Int.random(in: 0..<(depth > 0 ? 8 : 5), using: &twins.random) {
        case 0: return .isNull(id)
        case 1: return .among(id, [.literal(twins.value(of: field)), .literal(twins.value(of: field))])
        case 2: return .startsWith(id, .literal(.string("2")))
        case 3, 4: return .compare(id, [.equal, .notEqual, .less, .greaterOrEqual].randomElement(using: &twins.random)!, .literal(twins.value(of: field)))
        case 5: return .not(condition(twins, depth: depth - 1))
        case 6: return .and(parts())
        default: return .or(parts())
        }
    }

    private func answer(_ probe: Probe, _ world: Fixture) throws -> [UInt8] {
        try world.store.withReadView { view throws(StoreError) in
            let who = view.catalogue.principal(path: TwinWorlds.principal)!, what = view.catalogue.dataset(code: "houses")!
            let plan = AccessPlan.compile(for: who, dataset: what, in: view.catalogue, at: view.state.time)
            switch probe {
            case let .get(key, action, requested):
                let bytes = try view.get(key, through: plan, for: action) { record in
                    var out: [UInt8] = []
                    record.write(into: &out, requested: requested)
                    return out
                }
                return bytes.map { [1, 1] + $0 } ?? [0]
            case let .match(key, values):
                return [try view.answer(values, about: key, through: plan).map { $0 ? 1 : 0 } ?? 2]
            case let .scan(probe): return try Self.scan(probe, view, plan)
            case let .filter(text):
                do throws(ConditionError) {
                    return try Condition.parse(text, allowsAttributes: false) { plan.schema.field(named: $0) }.encoded()
                } catch { return [UInt8(error.position)] }
            }
        }
    }

    private static func scan(_ probe: ScanProbe, _ view: borrowing ReadView, _ plan: AccessPlan) throws(StoreError) -> [UInt8] {
        var out: [UInt8] = []
        var rows = 0
        var start = probe.start
        while true {
            let end = try view.scan(
                from: start, to: probe.end, prefix: probe.prefix, through: plan, for: probe.action, examinedMax: probe.examinedMax
            ) { key, record in
                guard probe.filter.map({ record.fulfils($0) }) ?? true else { return true }
                rows += 1
                key.withUnsafeBytes { out += $0 }
                record.write(into: &out, requested: probe.requested)
                return rows < probe.limit
            }
            if rows >= probe.limit || end.isComplete {
                // A step that was not cut short says no more than its rows do.
                if probe.examinedMax == 1_000 { out += end.lastKey ?? [] }
                return out + [end.isComplete ? 1 : 0]
            }
            guard let last = end.lastKey else { return out + [2] }
            start = .after(last)
        }
    }

    // MARK: Writing

    /// Whether both stores give the principal's writes the same outcomes, and answer alike after each.
    private func act(_ twins: TwinWorlds, _ shown: inout Int) throws -> Bool {
        let session = try twins.left.apply(.openSession(twins.left.principal(TwinWorlds.principal)))
        let other = try twins.right.apply(.openSession(twins.right.principal(TwinWorlds.principal)))
        guard case let .sessionOpened(id)? = session, other == session else { throw TwinWorlds.Unexpected() }
        for step in 1...20 {
            let operations = (0..<Int.random(in: 1...2, using: &twins.random)).map { _ in operation(twins) }
            let session = Bool.random(using: &twins.random) ? id : .none
            let sequence = UInt64(Int.random(in: max(1, step - 2)...step, using: &twins.random))
            let left = try twins.left.write(operations, as: TwinWorlds.principal, session: session, sequence: sequence)
            let right = try twins.right.write(operations, as: TwinWorlds.principal, session: session, sequence: sequence)
            guard left == right else {
                Issue.record("KHO_SEED=\(twins.seed): \(operations) gives \(left as Any) here and \(right as Any) there; \(twins.plan.grants)")
                return false
            }
            try twins.changeHidden(TwinWorlds.keys.randomElement(using: &twins.random)!)
            if step % 4 == 0, try !look(twins, &shown) { return false }
        }
        return true
    }

    private func operation(_ twins: TwinWorlds) -> WriteOperation {
        let kind: WriteOperation.Kind = [.put, .update, .update, .delete].randomElement(using: &twins.random)!
        let key = TwinWorlds.keys.randomElement(using: &twins.random)!
        let seen = try? twins.left.get("houses", String(decoding: key, as: UTF8.self), as: TwinWorlds.principal)
        let version = seen?.version ?? LogIndex(20)
        let conditions: [WriteCondition] = [.none, .none, .none, .absent, .present, .modifiedAt(version)]
        var fields = (1...7).filter { _ in Int.random(in: 0..<3, using: &twins.random) == 0 }
        if kind == .put, Bool.random(using: &twins.random) { fields = twins.plan.writable.fields.map { Int($0.rawValue) } }
        if Int.random(in: 0..<10, using: &twins.random) == 0 { fields.append(9) }
        // Who may write a field that a condition of its own looks at opens records to itself, as agreed.
        if kind == .update { fields.removeAll { twins.conditionFields.contains(FieldID(UInt16($0))) } }
        let values = fields.map { field -> WriteOperation.Field in
            var value: Value = field > 7 ? .null : twins.value(of: field)
            if Int.random(in: 0..<30, using: &twins.random) == 0 { value = .string(String(repeating: "w", count: Limits.fieldBytes + 1)) }
            if field == 6, Bool.random(using: &twins.random) { value = .string(["c0", "c0", "c1", "c2", "c3", "zz"].randomElement(using: &twins.random)!) }
            return .init(FieldID(UInt16(field)), value)
        }
        return WriteOperation(
            kind: kind, dataset: twins.plan.dataset, key: key,
            condition: conditions.randomElement(using: &twins.random)!, fields: values)
    }
}
