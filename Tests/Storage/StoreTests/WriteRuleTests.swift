import Catalogue
import Core
import Cryptography
import Records
import Testing

@testable import Store

/// Writes that break several rules at once, under changing rights. Which rule is named is stored with the session, so
/// it belongs to the level like the records do (`LevelTests`).
@Suite struct WriteRuleTests {
    private static let fields: [Document] = [
        ["name": "text", "kind": "string", "sensitivity": "public", "required": true, "maxBytes": 24],
        ["name": "unit", "kind": "string", "sensitivity": "public", "codeList": "units"],
        ["name": "yes", "kind": "bool", "sensitivity": "public"],
        ["name": "number", "kind": "int64", "sensitivity": "public"],
        ["name": "real", "kind": "double", "sensitivity": "public"],
        ["name": "money", "kind": "decimal", "scale": 2, "sensitivity": "public"],
        ["name": "day", "kind": "date", "sensitivity": "public"],
        ["name": "moment", "kind": "timestamp", "sensitivity": "public"],
        ["name": "raw", "kind": "bytes", "sensitivity": "public", "maxBytes": 8],
        ["name": "many", "kind": "list", "sensitivity": "public"],
        ["name": "secret", "kind": "string", "sensitivity": "public", "codeList": "secrets"],
    ]
    private static let texts = [
        "", "a", "Hộ kinh doanh Ánh", "日本", "12345678", "1234567é", "Nguye\u{302}n", "\u{1C89}",
        "longer than the twenty-four bytes",
    ]
    private static let codes = ["219", "213", "Ở", "999", "", String(repeating: "9", count: 600)]

    private struct Draws {
        var random = SeededRandom(seed: 47)

        mutating func below(_ count: Int) -> Int { Int(random.next() % UInt64(count)) }
        mutating func one<T>(of all: [T]) -> T { all[below(all.count)] }
        /// Mostly one of the first `usual`.
        mutating func one<T>(of all: [T], usual: Int) -> T { all[below(below(16) == 0 ? all.count : usual)] }

        mutating func value(_ field: Int) -> Value {
            if below(30) == 0 { return .null }
            switch below(100) == 0 ? below(10) + 1 : field {
            case 1: return .string(one(of: texts, usual: 6))
            case 3: return .bool(below(2) == 0)
            case 4: return .int64(Int64(below(10)))
            case 5: return .double(one(of: [0.5, -0.0, .infinity], usual: 2))
            case 6: return .decimal(DecimalValue(unscaled: Int64(below(1_000)), scale: one(of: [2, 3], usual: 1)))
            case 7: return .date(CalendarDate(day: one(of: [20_000, .max], usual: 1)))
            case 8: return .timestamp(one(of: [1_000_000, .max], usual: 1))
            case 9: return .bytes([UInt8](repeating: 7, count: one(of: [0, 8, 9], usual: 2)))
            case 10: return .list((0..<below(3)).map { _ in one(of: texts, usual: 6) })
            default: return .string(one(of: codes, usual: 3))
            }
        }

        mutating func operation(in datasets: [DatasetID], at index: UInt64) -> WriteOperation {
            let kind = one(of: [WriteOperation.Kind.put, .put, .put, .update, .update, .delete])
            var numbers = (1...11).filter { kind == .put && $0 <= 2 ? below(20) > 0 : below(4) == 0 }
            if below(30) == 0 { numbers.append(below(14)) }
            if below(3) == 0 { numbers.reverse() }
            let recently = LogIndex(index - UInt64(below(10)))
            return WriteOperation(
                kind: kind, dataset: one(of: datasets, usual: 2),
                key: Array(one(of: ["a", "b", "c", "d", "khóa", "日", "e\u{302}", "", "\u{1C89}"], usual: 6).utf8),
                condition: one(of: [.none, .none, .none, .none, .none, .absent, .present, .modifiedAt(recently)]),
                fields: numbers.map { .init(FieldID(UInt16($0)), value($0)) })
        }

        mutating func agreement() -> Document {
            let dataset = one(of: ["one", "two", "secrets"])
            let isList = dataset == "secrets"
            let actions: [Document] = [
                ["write"], ["get", "write"], ["scan", "write"], ["get", "scan", "count", "write"], ["get"],
            ]
            let fields: [Document] = ["*", "*", "*", ["text", "unit", "number"]]
            let conditions: [Document] = [.null, isList ? "text = '219'" : "unit = '219'", "text != 'a'"]
            return [
                "code": .string("\(dataset)-\(below(2))"), "dataset": .string(dataset), "consumer": "b/sys",
                "purpose": "p",
                "actions": one(of: actions), "fields": isList ? "*" : one(of: fields), "where": one(of: conditions),
            ]
        }
    }

    private func world(at level: Level) throws -> Fixture {
        let world = try Fixture()
        try world.makeWorld()
        try world.apply(.level(level, actor: Fixture.admin))
        _ = try world.change(
            .dataset,
            [
                "code": "secrets", "owner": "a", "class": "sharedOnRequest", "kind": "codeList",
                "fields": [Self.fields[0]],
            ])
        for list in ["units", "secrets"] {
            _ = try world.write(Self.codes.prefix(3).map { try world.put(list, $0, [(1, .string($0))]) })
        }
        for code: Document in ["one", "two"] {
            _ = try world.change(
                .dataset, ["code": code, "owner": "a", "class": "sharedOnRequest", "fields": .array(Self.fields)])
        }
        return world
    }

    @Test(arguments: [
        (Level.first, "66ed7ba5c4b86a8b627441ed3937b2beac6b6012d471343b259018df5542788f"),
        (.completedDocuments, "318bbcc77e72ada6c191725c5d8de6e754978ba2060b419089679e74af000287"),
    ])
    func aLevelDecidesAsItWasReleased(level: Level, digest: String) throws {
        let world = try world(at: level)
        let datasets = [try world.dataset("one"), try world.dataset("two"), DatasetID(99)]
        let principals = try ["b/sys", "b/sys", "a/sys"].map(world.principal) + [PrincipalID(99), .anonymous]
        let all = SHA256()
        var draws = Draws()
        var (written, rules, reasons) = (0, Set<SchemaRule>(), Set<Rejection.Reason>())
        for _ in 0..<400 {
            _ = try world.change(.agreement, draws.agreement())
            let entries = (0..<50).map { _ in
                let operations = (0..<draws.one(of: [1, 1, 2, 0, 6], usual: 3)).map { _ in
                    draws.operation(in: datasets, at: UInt64(world.log.count))
                }
                let write = WriteCommand(
                    principal: draws.one(of: principals, usual: 3), session: .none, sequence: 0,
                    policyIndex: LogIndex(0), operations: operations)
                return world.entry(.write(write))
            }
            for outcome in try world.store.apply(entries) {
                all.update(outcome?.encoded() ?? [])
                if case .written? = outcome { written += 1 }
                guard case let .rejected(rejection)? = outcome else { continue }
                reasons.insert(rejection.reason)
                if let rule = rejection.rule { rules.insert(rule) }
            }
            all.update(Array("\(try world.store.digest())".utf8))
        }
        #expect("\(all.finish())" == digest)
        #expect(written > 2_000 && rules == Set(SchemaRule.allCases).subtracting([.notStorable]))
        #expect(reasons == [.unauthenticated, .invalid, .denied, .conflict, .notFound, .schema])
    }
}
