import Access
import Catalogue
import Core
import Records
import Testing

/// Whoever applies a file is told before what it does: random files on random catalogues, by fixed seeds.
@Suite struct DifferenceTests {
    private static let readers = ["a/sys", "b/sys", "b/other", "c/sys"]
    private static let records = [World.near, World.far, World.record([1: "o", 2: nil, 3: "p", 4: "219", 5: nil])]

    /// Every right that somebody has: who, which action, which record, which field.
    private func rights(_ catalogue: Catalogue, _ fields: FieldMask) throws -> Set<[UInt64]> {
        var all: Set<[UInt64]> = []
        guard let dataset = catalogue.dataset(code: "d") else { return all }
        for (reader, path) in Self.readers.enumerated() {
            guard let principal = catalogue.principal(path: path) else { continue }
            let plan = AccessPlan.compile(for: principal, dataset: dataset, in: catalogue, at: World.now)
            for action in [Actions.get, .scan, .count] {
                for (place, record) in Self.records.enumerated() {
                    guard let shown = try World.shown(plan, record, for: action) else { continue }
                    // 0 is the key.
                    for field in [0] + shown where field == 0 || fields.contains(FieldID(field)) {
                        all.insert([UInt64(reader), UInt64(action.rawValue), UInt64(place), UInt64(field)])
                    }
                }
            }
            for field in plan.writable.fields { all.insert([UInt64(reader), UInt64.max, 0, UInt64(field.rawValue)]) }
        }
        return all
    }

    private func some<T>(_ values: [T], _ random: inout SeededRandom) -> T {
        values[Int(random.next() % UInt64(values.count))]
    }

    /// A member, or nothing of it, or null.
    private func member(_ name: String, _ values: [Document], _ random: inout SeededRandom) -> [Document.Member] {
        switch random.next() % 4 {
        case 0, 1: []
        default: [.init(name, some(values, &random))]
        }
    }

    private func change(_ random: inout SeededRandom) -> CatalogueChange {
        switch random.next() % 8 {
        case 0:
            let fields = World.fields.filter { _ in random.next() % 8 > 0 }.map { field -> Document in
                let sensitivity = member("sensitivity", ["public", "internal", "personal"], &random)
                return .object([.init("name", field["name"] ?? .null)] + sensitivity)
            }
            let members: [Document.Member] =
                [.init("code", "d")] + member("kind", ["data", "codeList"], &random)
                + member("keySensitivity", ["public", "internal", .null], &random)
                + member("class", ["open", "sharedByDefault", "sharedOnRequest"], &random)
                + member("owner", ["a", "b"], &random) + member("removed", [["health"], ["open", "inner"]], &random)
            return .init(
                kind: .dataset,
                document: .object(random.next() % 2 == 0 ? members : members + [.init("fields", .array(fields))]))
        case 1:
            let members: [Document.Member] =
                [.init("agency", some(["b", "c"], &random)), .init("code", "sys")]
                + member("active", [true, false], &random)
                + member("attributes", [["district": "213"], ["district": "219", "level": "3"], .null], &random)
            return .init(kind: .principal, document: .object(members))
        case 2:
            return .init(
                verb: some([.activate, .deactivate], &random), kind: .principal,
                document: ["agency": "b", "code": "sys"])
        case 3:
            return .init(
                verb: some([.approve, .suspend], &random), kind: .agreement,
                document: ["code": some(["g0", "g1"], &random)])
        default:
            var members: [Document.Member] = [.init("code", some(["g0", "g1", "g2"], &random))]
            members += member("dataset", ["d"], &random) + member("purpose", ["p"], &random)
            members += member("actions", [["get"], ["get", "scan"], ["count"], ["get", "write"]], &random)
            members += member("fields", ["*", ["open"], ["inner", "person"], ["health"]], &random)
            members += member("where", ["district = $principal.district", "district IS NULL", .null], &random)
            members += member("until", ["1970-01-01", "2030-01-01", .null], &random)
            members += member("state", ["proposed", "approved", "suspended", "ended"], &random)
            members +=
                random.next() % 2 == 0
                ? member("consumer", ["b/sys", "c/sys"], &random) : member("consumerAgency", ["b"], &random)
            return .init(kind: .agreement, document: .object(members))
        }
    }

    /// Whole records need the right to write every field: who had it loses it by a new one.
    @Test(arguments: [false, true]) func aNewFieldNamesTheAgreementsThatItStops(isRequired: Bool) throws {
        var world = try World()
        try world.agree("g0", ["get", "write"], ["*"])
        try world.agree("g1", ["write"], ["*"], consumer: nil, agency: "c")
        try world.agree("g2", ["write"], ["open"], consumer: "b/other")
        try world.agree("g3", ["write"], ["*"], consumer: "b/other", state: "suspended")
        let old = world.catalogue
        let field: Document = ["name": "new", "kind": "string", "sensitivity": "public", "required": .bool(isRequired)]
        let document: Document = [
            "code": "d", "owner": "a", "class": "sharedOnRequest", "fields": .array(World.fields + [field]),
        ]
        let result = try world.catalogue.apply(.init(kind: .dataset, document: document), at: LogIndex(90))
        func lines() -> [CatalogueDifference.Line] {
            var difference = CatalogueDifference(result, from: old, to: world.catalogue, at: World.now)
            difference.nameStoppedWriters(from: old, to: world.catalogue, at: World.now)
            return difference.lines.filter { $0.effect == .stopsWrites }
        }
        let detail =
            isRequired
            ? "can no longer put or delete records: it lacks new"
            : "can still add and update records, but no longer replace or delete them: it lacks new"
        #expect(lines() == ["g0", "g1"].map { .init("~ agreement \($0)", .stopsWrites, detail: detail) })
        // One that is widened by the same change of the catalogue goes on.
        try world.agree("g0", ["get", "write"], world.dataset.schema.fields.map(\.name))
        #expect(lines().map(\.change) == ["~ agreement g1"])
        try world.change(.agreement, ["code": "g1"], verb: .revoke)
        #expect(lines().isEmpty, "it is not the field that stops it")
    }

    /// A field that everybody sees shows the keys of all records.
    @Test func theFirstPublicFieldShowsMore() throws {
        var world = try World()
        try world.share(as: "open", fields: Array(World.fields[2...]))
        let old = world.catalogue
        let document: Document = ["code": "d", "owner": "a", "class": "open", "fields": .array(World.fields)]
        let result = try world.catalogue.apply(.init(kind: .dataset, document: document), at: LogIndex(90))
        let lines = CatalogueDifference(result, from: old, to: world.catalogue, at: World.now).lines
        #expect(lines == [.init("+ field open", .showsMore), .init("+ field inner")])
    }

    @Test(arguments: 1...40) func nobodySeesMoreThanBeforeUnlessALineSaysSo(seed: UInt64) throws {
        var random = SeededRandom(seed: seed)
        var world = try World(sharing: some(["sharedOnRequest", "open"], &random))
        try world.agree("g0", ["get", "scan"], ["open", "inner"], where: "district = $principal.district")
        try world.agree("g1", ["get"], ["person"], consumer: nil, agency: "b", state: "suspended")
        var applied = 0
        for step in 0..<60 {
            let change = change(&random)
            var changed = world.catalogue
            guard let result = try? changed.apply(change, at: LogIndex(UInt64(100 + step)), time: World.now) else {
                continue
            }
            let difference = CatalogueDifference(result, from: world.catalogue, to: changed, at: World.now)
            applied += 1
            #expect(
                (result.effect == .unchanged) == difference.lines.allSatisfy { $0.change.hasPrefix("=") },
                "\(change): \(difference.lines)")
            // A field that is new holds nothing yet.
            let known = world.dataset.schema.mask
            let gained = try rights(changed, known).subtracting(rights(world.catalogue, known))
            let isSaid = difference.lines.contains { $0.effect == .showsMore }
            #expect(gained.isEmpty || isSaid, "seed \(seed), step \(step), \(change): \(difference.lines)")
            let isLost = known.fields.contains { changed.dataset(code: "d")?.schema.field($0) == nil }
            #expect(isLost == difference.lines.contains { $0.effect == .losesData })
            world.catalogue = changed
        }
        #expect(applied > 10)
    }
}
