import Catalogue
import Core
import Cryptography
import Records

@testable import Store

/// A log that never changes: what a released build makes of it, every later one must make of it too, at the same level.
/// It has commands of every kind, right and wrong ones, by a fixed seed.
struct FixedLog {
    private var random = SeededRandom(seed: 0x4B68_6F31)
    private(set) var entries: [LogEntry] = []
    private var time: Int64 = 1_700_000_000_000
    private var sessions: [UInt64] = [0, 0, 5]
    private let level: Level

    /// - Parameter level: raised by the second entry, and what it knows is in the log.
    init(count: Int, level: Level = .first) {
        self.level = level
        add(
            .genesis(
                .init(clusterName: "test", tokenKey: [UInt8](repeating: 7, count: 32), agency: "ops", system: "admin")))
        if level > .first { add(.level(level, actor: PrincipalID(2))) }
        // The numbers of objects follow: agencies and their systems, then the datasets.
        for agency in ["a", "b"] {
            add(.agency, ["code": .string(agency), "name": .string("Sở \(agency)")])
            add(.principal, ["code": "sys", "agency": .string(agency), "attributes": ["district": "219"]])
        }
        add(.dataset, Self.dataset("units", kind: "codeList", [1]))
        add(.dataset, Self.dataset("houses", kind: "data", [1, 2, 3, 4, 5, 6, 7, 8, 9, 10]))
        if level >= .completedDocuments {
            add(.principal, ["code": "bus", "agency": "a", "role": "gateway"])
            add(.issuer, Self.issuer)
            add(.principal, ["code": "sys", "agency": "b", "identities": ["lgsp": "3f0c"]])
        }
        while entries.count < count {
            switch random.next() % 16 {
            case 0: change()
            case 1:
                sessions.append(UInt64(entries.count + 1))
                add(.openSession(PrincipalID(some([4, 6, 2, 99]))))
            default: write()
            }
        }
    }

    private mutating func some<T>(_ values: [T]) -> T { values[Int(random.next() % UInt64(values.count))] }
    private mutating func isSo(oneIn count: UInt64) -> Bool { random.next() % count == 0 }

    private mutating func add(_ command: Command) {
        time += Int64(random.next() % 60_000)
        let index = LogIndex(UInt64(entries.count + 1))
        entries.append(
            LogEntry(
                index: index, term: Term(1), kind: .command, time: LogTime(milliseconds: time),
                payload: command.encoded()))
    }

    private mutating func add(_ kind: ObjectKind, _ document: Document, verb: CatalogueChange.Verb = .apply) {
        let actor = PrincipalID(isSo(oneIn: 50) ? 4 : 2)
        let change = CatalogueChange(verb: verb, kind: kind, document: document)
        guard level >= .completedDocuments, isSo(oneIn: 2) else {
            return add(.catalogue(.init(actor: actor, change: change)))
        }
        let other = CatalogueChange(kind: .agency, document: ["code": some(["a", "b", "c", "C"])])
        add(.catalogueChanges(isSo(oneIn: 3) ? [other, change] : [change], actor: actor))
    }

    // MARK: The catalogue

    private static let fields: [Document] = [
        ["name": "name", "kind": "string", "sensitivity": "public", "required": true],
        ["name": "unit", "kind": "string", "sensitivity": "public", "codeList": "units"],
        ["name": "owner", "kind": "string", "sensitivity": "personal", "maxBytes": 60],
        ["name": "capital", "kind": "int64", "sensitivity": "internal"],
        ["name": "rate", "kind": "decimal", "scale": 2, "sensitivity": "internal"],
        ["name": "born", "kind": "date", "sensitivity": "sensitive"],
        ["name": "seen", "kind": "timestamp", "sensitivity": "internal"],
        ["name": "open", "kind": "bool", "sensitivity": "public"],
        ["name": "tags", "kind": "list", "sensitivity": "public"],
        ["name": "area", "kind": "double", "sensitivity": "internal"],
    ]

    private static func dataset(_ code: String, kind: String, _ fields: [Int]) -> Document {
        [
            "code": .string(code), "name": .string("Danh mục \(code)"), "owner": "a",
            "class": kind == "data" ? "sharedOnRequest" : "open",
            "kind": .string(kind), "fields": .array(fields.map { Self.fields[$0 - 1] }),
        ]
    }

    private static let key =
        "MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEC9NhtXWrONMLpNZhokVTak3d3cjh"
        + "iSFJCexhfDyLRWMi4hMBZi+EMyUu1RPLnU1av1k9hQyu+q99th6t25JiAQ=="
    private static let fingerprint: UInt64 = {
        let (bytes, none) = (Base64.decode(Array(key.utf8).span) ?? [], [UInt8]())
        return UInt64(truncatingIfNeeded: XXH3.hash(bytes.span.bytes, none.span.bytes))
    }()
    static let issuer: Document = [
        "code": "lgsp", "issuer": "bus", "gateways": ["a/bus"], "consumer": "azp", "require": ["aud": "kho"],
        "maxLifetime": 900,
        "keys": [
            [
                "until": "2030-01-01",
                "pem": .string("-----BEGIN PUBLIC KEY-----\n\(key)\n-----END PUBLIC KEY-----\n"),
            ]
        ],
    ]

    /// Of a cluster that knows tokens and what datasets tell of themselves.
    private mutating func changeOfLaterKind() {
        switch random.next() % 4 {
        case 0: add(.issuer, ["code": "lgsp", "maxLifetime": some([900, 60, 0])])
        case 1: add(.issuer, ["code": "lgsp"], verb: some([.activate, .activate, .deactivate, .delete]))
        case 2:
            let identities: Document = some([["lgsp": "3f0c"], ["lgsp": "3f0c"], ["lgsp": "ữ"], .null, ["none": "x"]])
            add(.principal, ["code": "sys", "agency": some(["b", "b", "a"]), "identities": identities])
        default:
            let about: Document = some([
                ["description": "Nhà ở", "keywords": ["nhà"]], ["contact": "a@example.vn"], .null, ["licence": "none"],
            ])
            add(.dataset, ["code": some(["units", "houses", "more"]), "about": about])
        }
    }

    /// Of a cluster that knows revocations of certificates.
    private mutating func revocation() {
        let name = some(["kho://test/node/-/n1", "kho://test/consumer/a/sys", "kho://other/node/-/n1"])
        let time = some(["2026-01-01T00:00:00Z", "2026-02-01T00:00:00Z", "now"])
        add(.revocation, ["code": .string(name), "before": .string(time)], verb: isSo(oneIn: 8) ? .delete : .apply)
    }

    private mutating func change() {
        if level >= .revocations, isSo(oneIn: 8) { return revocation() }
        if level >= .completedDocuments, isSo(oneIn: 4) { return changeOfLaterKind() }
        let known: [CatalogueChange.Verb] = [.approve, .suspend, .revoke]
        let verbs = level >= .completedDocuments ? known + [.activate, .deactivate, .delete] : known
        let code = some(["g1", "g2", "g3"])
        switch random.next() % 8 {
        case 0:
            let fields = (1...10).filter { _ in !isSo(oneIn: 12) }
            add(.dataset, Self.dataset("houses", kind: "data", fields))
        case 1:
            let document = Self.dataset(some(["units", "more"]), kind: some(["codeList", "masterData"]), [1, 8])
            guard level.correctsRights else { return add(.dataset, document) }
            let sensitivity = Document.Member("keySensitivity", some(["public", "internal", "personal", .null]))
            let sharing = Document.Member("class", some(["open", "sharedByDefault", "sharedOnRequest"]))
            let others = (document.members ?? []).filter { $0.name != "class" }
            add(.dataset, .object(others + [sensitivity, sharing]))
        case 2:
            let attributes: Document = ["district": some(["219", "213"])]
            add(
                .principal,
                [
                    "code": some(["sys", "new"]), "agency": some(["a", "b", "none"]), "attributes": attributes,
                    "active": .bool(!isSo(oneIn: 4)),
                ])
        case 3:
            let verb = some(verbs)
            let isOfPrincipal = verb.rawValue.hasSuffix("activate")
            add(
                isOfPrincipal ? .principal : .agreement,
                isOfPrincipal ? ["agency": "b", "code": "sys"] : ["code": .string(code)], verb: verb)
        default:
            var members: [Document.Member] = [
                .init("code", .string(code)), .init("dataset", some(["houses", "houses", "units", "none"])),
                .init("actions", some(level.correctsRights ? Self.actions + Self.newActions : Self.actions)),
                .init("purpose", "Giải quyết thủ tục"),
                .init("fields", some(["*", ["name", "capital"], ["name", "owner", "missing"]])),
                some([.init("consumer", "b/sys"), .init("consumerAgency", "b")]),
            ]
            if isSo(oneIn: 2) {
                members.append(
                    .init(
                        "where",
                        some(level.correctsRights ? Self.conditions + Self.newConditions : Self.conditions)))
            }
            if isSo(oneIn: 3) { members.append(.init("until", some(["2030-01-01", "2024-01-01", "not a day"]))) }
            if isSo(oneIn: 3) { members.append(.init("state", some(["proposed", "approved", "suspended", "ended"]))) }
            add(.agreement, .object(members))
        }
    }

    private static let actions: [Document] = [["get", "scan"], ["write"], ["get", "nothing"]]
    private static let newActions: [Document] = [["get", "write"], ["get", "scan", "count", "write"]]
    private static let conditions: [Document] = [
        "capital > 5", "unit = $principal.district", "name LIKE 'Hộ%' OR born IS NULL", "rate >=",
    ]
    private static let newConditions: [Document] = [
        "capital = $principal.district", "deleted_1 > 5", "open = TRUE", "capital < 400",
    ]

    // MARK: Records

    private static let newTexts = ["\u{1FAE9}", "\u{378}", "日本"]
    private static let texts = [
        "Tạp hóa Mẫu", "", "e\u{301}", "x'y", "219", "213", String(repeating: "ữ", count: 30), "\u{1F642}",
    ]

    private mutating func value(of field: UInt16) -> Value {
        let number = Int64(truncatingIfNeeded: random.next() % 1_000)
        if isSo(oneIn: 10) { return .null }
        return switch isSo(oneIn: 40) ? 4 : field {
        case 1, 2, 3: .string(some(level.boundsCharacters ? Self.texts + Self.newTexts : Self.texts))
        case 4: .int64(number - 500)
        case 5: .decimal(DecimalValue(unscaled: number, scale: isSo(oneIn: 20) ? 3 : 2))
        case 6: .date(CalendarDate(day: Int32(number)))
        case 7: .timestamp(number * 1_000)
        case 8: .bool(number % 2 == 0)
        case 9: .list([some(Self.texts), some(Self.texts)])
        default: .double(Double(number) / 8)
        }
    }

    private mutating func operation() -> WriteOperation {
        let dataset = DatasetID(some([8, 8, 8, 8, 7, 9]))
        let kind = some([WriteOperation.Kind.put, .put, .put, .update, .update, .delete])
        let key =
            isSo(oneIn: 60)
            ? Array(some(["", "e\u{301}"]).utf8)
            : Array("\(some([219, 213, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12]))".utf8)
        let condition = some([
            WriteCondition.none, .none, .none, .absent, .present, .modifiedAt(LogIndex(random.next() % 300)),
        ])
        var fields: [WriteOperation.Field] = []
        if kind != .delete {
            for field in 1...(dataset.rawValue == 8 ? UInt16(10) : 1)
            where field == 1 || !isSo(oneIn: kind == .put ? 6 : 2) {
                fields.append(.init(FieldID(isSo(oneIn: 200) ? 77 : field), value(of: field)))
            }
        }
        return WriteOperation(kind: kind, dataset: dataset, key: key, condition: condition, fields: fields)
    }

    private mutating func write() {
        let count = isSo(oneIn: 3) ? Int(random.next() % 6) : 1
        let operations = (0..<count).map { _ in operation() }
        let sequence = isSo(oneIn: 10) ? random.next() % 20 : UInt64(entries.count)
        let isByToken = level >= .completedDocuments && isSo(oneIn: 4)
        let write = Command.write(
            .init(
                principal: PrincipalID(some(isByToken ? [6, 6, 6, 4] : [4, 4, 4, 4, 6, 2])),
                session: SessionID(isSo(oneIn: 2) ? 0 : some(sessions)),
                sequence: sequence, policyIndex: LogIndex(0), operations: operations))
        guard isByToken else { return add(write) }
        let bearer = Bearer(
            gateway: PrincipalID(9), issuer: IssuerID(10), key: isSo(oneIn: 9) ? 1 : Self.fingerprint,
            identity: Bearer.number(of: some(["3f0c", "3f0c", "ữ"])))
        add(.byToken(bearer, write))
    }

    // MARK: What is made of it

    struct Digests: Equatable {
        /// Of the log itself, of the state that it makes, and of what each write was answered.
        var log: String, state: String, answers: String
    }

    static func digests(of entries: [LogEntry], in store: StateStore) throws -> Digests {
        let log = SHA256(), answers = SHA256()
        var outcomes: [CommandOutcome?] = []
        // How they are batched makes no difference but for the disk.
        for start in stride(from: 0, to: entries.count, by: 500) {
            outcomes += try store.apply(Array(entries[start..<min(start + 500, entries.count)]))
        }
        for (entry, outcome) in zip(entries, outcomes) {
            log.update(entry.payload)
            // What a change of the catalogue is answered is for people, and not kept.
            switch outcome {
            case let .rejected(rejection)? where rejection.reason == .catalogue: break
            case .written?, .sessionOpened?, .rejected?: answers.update(outcome?.encoded() ?? [])
            case .catalogueChanged?, .loaded?, nil: break
            }
        }
        return Digests(log: "\(log.finish())", state: "\(try store.digest())", answers: "\(answers.finish())")
    }
}
