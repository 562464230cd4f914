import Core
import Records
import Testing

@testable import Access
@testable import Catalogue

/// A file that needs no consent loses no value, ends no unique rule, and gives no existing principal more than
/// agreements and groups say. The oracle knows nothing of risks: it reads and writes records through access plans.
@Suite struct RandomConsentTests {
    @Test func aFileWithoutConsentDoesNoHarm() throws {
        var tally: [String: Int] = [:]
        for seed in 1...UInt64(120) {
            var files = RandomFiles(random: SeededRandom(seed: seed))
            var world = try files.world()
            for step in 0..<25 {
                let (old, file, records) = (world.catalogue, files.file(), files.records(of: world.dataset))
                var new = old
                let results = try? file.map { try new.apply($0, at: LogIndex(UInt64(100 + step)), time: World.now) }
                guard let results, (try? new.expectConditionFields(of: "d", since: old, at: World.now)) != nil else {
                    continue
                }
                let deleted = world.dataset.schema.mask.subtracting(try #require(new.dataset(code: "d")).schema.mask)
                let valued = FieldMask(records.flatMap(\.keys).map { FieldID($0) }).intersection(deleted)
                let risks = results.flatMap {
                    new.risks(
                        to: $0.kind, $0.code, since: old, at: World.now, filled: [world.dataset.id], valued: valued)
                }
                let harms = try Oracle(old: old, new: new, records: records).harms()
                #expect(harms.isEmpty || !risks.isEmpty, "seed \(seed), step \(step): \(harms) by \(file)")
                for kind in harms.isEmpty ? [risks.isEmpty ? "unasked" : "cautious"] : harms {
                    tally[kind, default: 0] += 1
                }
                world.catalogue = new
                if files.isSo(oneIn: 4) { world.decide(files.some(["g0", "g1", "g2"])) }
            }
        }
        #expect(tally["unasked", default: 0] > 800, "\(tally)")
        for harm in ["value", "unique", "read", "write", "delete", "post"] {
            #expect(tally[harm, default: 0] > 0, "no file has tried this harm: \(harm) in \(tally)")
        }
    }
}

/// Says what has become worse between two catalogues of the dataset `d`.
private struct Oracle {
    let old: Catalogue
    let new: Catalogue
    /// The values by their fields' numbers.
    let records: [[UInt16: String]]

    private struct Right: Hashable {
        let kind: String
        var action: Actions = []
        let record: Int
        var field: UInt16 = 0
    }

    func harms() throws -> Set<String> {
        let before = try #require(old.dataset(code: "d")), after = try #require(new.dataset(code: "d"))
        var harms: Set<String> = []
        let owner = AccessPlan.compile(for: .anyone(of: after.owner), dataset: after, in: new, at: World.now)
        for record in records
        where Set(try World.shown(owner, World.record(record)) ?? []).isSuperset(of: record.keys) == false {
            harms.insert("value")
        }
        // Two records that agree in just these fields.
        for same in before.indexes.map(\.uniqueFields) {
            func isRefused(by dataset: Dataset) -> Bool {
                dataset.listedIndexes.contains { $0.uniqueColumns > 0 && $0.uniqueFields.isSubset(of: same) }
            }
            if isRefused(by: before), !isRefused(by: after) { harms.insert("unique") }
        }
        for was in old.principals + [.anonymous] {
            let now = new.principal(was.id) ?? was
            if now.steward && !was.steward || now.clerk && !was.clerk && now.agency == after.owner {
                harms.insert("post")
            }
            let gained = try rights(AccessPlan.compile(for: now, dataset: after, in: new, at: World.now))
                .subtracting(rights(entitlement(of: was, now, before, after)))
            harms.formUnion(gained.map(\.kind))
        }
        return harms
    }

    /// The old principal's plan of the old dataset, under the new agreements and groups. What an owner has decided
    /// holds for the attributes of that time.
    private func entitlement(of was: Principal, _ now: Principal, _ before: Dataset, _ after: Dataset) -> AccessPlan {
        var catalogue = old
        for group in new.groups { catalogue.put(group) }
        for var agreement in new.agreements {
            if agreement != old.agreement(agreement.id) {
                agreement.fields = agreement.fields.union(before.schema.mask.subtracting(after.schema.mask))
            }
            let attributes = agreement.isOwnersDecision ? was.attributes : now.attributes
            agreement.condition = agreement.condition?.substituting(attributes.map { ($0.name, $0.value) })
            catalogue.put(agreement)
        }
        var principal = was
        principal.attributes = []
        // A unique index only holds back what an agreement allows.
        var dataset = before
        dataset.indexes = []
        return AccessPlan.compile(for: principal, dataset: dataset, in: catalogue, at: World.now)
    }

    /// What the plan allows with the records' keys, which are field 0, and with their values.
    private func rights(_ plan: AccessPlan) throws -> Set<Right> {
        var rights: Set<Right> = []
        for (place, record) in records.enumerated() {
            let bytes = World.record(record)
            for action in Actions.served {
                guard let shown = try World.shown(plan, bytes, for: action) else { continue }
                for field in [0] + shown.filter({ record[$0] != nil }) {
                    rights.insert(Right(kind: "read", action: action, record: place, field: field))
                }
            }
            let view = try RecordView(bytes.span.bytes)
            for field in record.keys where plan.allows(.update(mask(field))) {
                let isAllowed = plan.allows(.update(mask(field)), from: view, to: view)
                if isAllowed { rights.insert(Right(kind: "write", record: place, field: field)) }
            }
            let deletes = plan.allows(.delete, from: view, to: nil)
            if deletes, plan.allows(.delete) { rights.insert(Right(kind: "delete", record: place)) }
        }
        return rights
    }
}

/// Draws catalogues, files and records.
private struct RandomFiles {
    var random: SeededRandom

    private static let conditions: [Document] = [
        "district = $principal.district", "district <> $principal.district", "district > $principal.district",
        "NOT (district IN ($principal.district, '213'))", "district = $principal.district OR open = $principal.level",
        "NOT (district <> $principal.district AND open = 'x')", .null,
    ]

    mutating func some<T>(_ values: [T]) -> T { values[Int(random.next() % UInt64(values.count))] }
    mutating func isSo(oneIn count: UInt64) -> Bool { random.next() % count == 0 }

    mutating func world() throws -> World {
        var world = try World(sharing: some(["sharedOnRequest", "sharedOnRequest", "sharedByDefault", "open"]))
        try world.change(.group, ["code": "all", "members": ["c"]])
        try world.agree("g0", ["get", "scan"], ["person"], where: some(Self.conditions).string)
        try world.agree("g1", ["get", "write"], ["open", "inner", "person", "district"], consumer: nil, agency: "c")
        world.decide("g0")
        return world
    }

    /// Some fields have no value in any of them.
    mutating func records(of dataset: Dataset) -> [[UInt16: String]] {
        let fields = dataset.schema.fields.filter { $0.name == "district" || !isSo(oneIn: 3) }
        return ["211", "213", "219"].map { text in
            Dictionary(uniqueKeysWithValues: fields.map { ($0.id.rawValue, text) })
        }
    }

    mutating func file() -> [CatalogueChange] {
        let kinds = [ObjectKind.principal, .dataset, .group, .agreement].filter { _ in isSo(oneIn: 3) }
        return kinds.map { CatalogueChange(kind: $0, document: .object(members(of: $0))) }
    }

    private mutating func maybe(_ name: String, _ values: [Document], oneIn count: UInt64 = 6) -> [Document.Member] {
        isSo(oneIn: count) ? [.init(name, some(values))] : []
    }

    private mutating func members(of kind: ObjectKind) -> [Document.Member] {
        var members: [Document.Member] = []
        switch kind {
        case .principal:
            members = [.init("agency", some(["a", "b", "b", "c"])), .init("code", "sys")]
            let districts: [Document] = ["213", "219", ["213", "219"], ["211", "219"], []]
            members += maybe("attributes", districts.map { ["district": $0] } + [["level": "213"], .null], oneIn: 2)
            for name in ["active", "steward", "clerk", "limited"] {
                members += maybe(name, [true, false, .null], oneIn: 8)
            }
        case .dataset:
            members = [.init("code", "d")] + maybe("owner", ["a", "b"]) + maybe("kind", ["data", "codeList"])
            members += maybe("class", ["open", "sharedByDefault", "sharedOnRequest"])
            members += maybe("keySensitivity", ["public", "internal", .null])
            let unique: [Document] = [["open"], ["open", "inner"], ["inner"], []]
            members += maybe(
                "indexes", unique.map { [["fields": $0 == ["inner"] ? $0 : ["open", "inner"], "unique": $0]] })
            let removed = some([[], [], [], ["health"], ["inner"], ["district"], ["open"]] as [[Document]])
            var fields: [Document] = []
            for field in World.fields where !removed.contains(field["name"] ?? .null) {
                let sensitivity = isSo(oneIn: 8) ? some(["public", "internal", "personal"]) : field["sensitivity"]
                fields.append(["name": field["name"] ?? .null, "kind": "string", "sensitivity": sensitivity ?? .null])
            }
            members += [.init("removed", .array(removed))] + maybe("fields", [.array(fields)], oneIn: 2)
        case .group: members = [.init("code", "all"), .init("members", some([["b"], ["b", "c"], ["c/sys"]]))]
        default:
            let code = some(["g0", "g1", "g2"] as [Document])
            members = [.init("code", code), .init("dataset", "d"), .init("purpose", "p")]
            members += code == "g2" ? [.init("consumerGroup", "all")] : maybe("consumer", ["b/sys", "c/sys"])
            members += maybe("actions", [["get"], ["get", "scan", "count"], ["get", "write"]], oneIn: 2)
            members += maybe("fields", ["*", ["open"], ["open", "person", "district"], ["health"]], oneIn: 2)
            members += maybe("where", Self.conditions, oneIn: 2) + maybe("state", ["approved", "suspended"], oneIn: 12)
        }
        return members
    }
}
