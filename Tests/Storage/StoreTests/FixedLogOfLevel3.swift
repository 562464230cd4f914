import Catalogue
import Core
import Records

@testable import Store

/// A log that never changes, of what level 3 has added: indexes, stored changes, marks, rules, stewards' verbs and
/// pauses. Its time spans months, so that changes, pauses, terms and daily counts also expire.
struct FixedLogOfLevel3 {
    private var random = SeededRandom(seed: 0x4B68_6F33)
    private(set) var entries: [LogEntry] = []
    private var time: Int64 = 1_700_000_000_000
    private var lastCatalogueEntry = 0
    private var lastMarks: [DisclosureMark.Position] = [.zero, .zero]

    // Objects are numbered in the order in which the log makes them.
    private static let admin = PrincipalID(2), owner = PrincipalID(4), consumer = PrincipalID(6)
    private static let licences = DatasetID(7)
    private static let dayMilliseconds: Int64 = 86_400_000
    /// An index of so many records takes three steps.
    private static let records = 1_200

    init(count: Int) {
        let key = [UInt8](repeating: 7, count: 32)
        add(.genesis(.init(clusterName: "test", tokenKey: key, agency: "ops", system: "admin")))
        add(.level(.three, actor: Self.admin))
        for agency: Document in ["a", "b"] {
            add(.agency, ["code": agency])
            add(.principal, ["code": "sys", "agency": agency, "steward": true, "attributes": ["unit": "1"]])
        }
        add(.dataset, Self.dataset)
        let operations: [WriteOperation] = (0..<Self.records).map { operation(.put, key: "\($0)") }
        add(
            .write(
                .init(
                    principal: Self.owner, session: .none, sequence: 0, policyIndex: LogIndex(0), operations: operations
                )))
        while entries.count < count {
            switch number(below: 200) {
            case 0: indexSteps()
            case 1..<7: time += Self.dayMilliseconds
            case 7..<15: changeDataset()
            case 15..<18: changeRules()
            case 18..<34: changeAgreement()
            case 34..<44: mark()
            case 44..<74: stewardCommand()
            default: write()
            }
        }
    }

    private mutating func number(below bound: Int) -> Int { Int(random.next() % UInt64(bound)) }
    private mutating func some<T>(_ values: [T]) -> T { values[number(below: values.count)] }

    private mutating func add(_ command: Command) {
        time += Int64(number(below: 60_000))
        entries.append(
            LogEntry(
                index: LogIndex(UInt64(entries.count + 1)), term: Term(1), kind: .command,
                time: LogTime(milliseconds: time), payload: command.encoded()))
    }

    private mutating func add(_ kind: ObjectKind, _ document: Document, verb: CatalogueChange.Verb = .apply) {
        add(.catalogueChanges([CatalogueChange(verb: verb, kind: kind, document: document)], actor: Self.admin))
        lastCatalogueEntry = entries.count
    }

    /// The object with the members of one of the others.
    private mutating func extended(_ object: Document, byOneOf others: [Document]) -> Document {
        .object((object.members ?? []) + (some(others).members ?? []))
    }

    private func day(after days: Int32) -> Document {
        .string(CalendarDate(day: LocalDay(at: time).rawValue + days).text)
    }

    // MARK: The catalogue

    private static let fields: [Document] = [
        ["name": "number", "kind": "int64", "sensitivity": "internal"],
        ["name": "unit", "kind": "string", "sensitivity": "public"],
        ["name": "holder", "kind": "string", "sensitivity": "personal"],
        ["name": "issued", "kind": "date", "sensitivity": "public"],
        ["name": "valid", "kind": "bool", "sensitivity": "public"],
        ["name": "fee", "kind": "decimal", "scale": 2, "sensitivity": "internal"],
        ["name": "area", "kind": "double", "sensitivity": "internal"],
        ["name": "seen", "kind": "timestamp", "sensitivity": "internal"],
    ]
    private static let dataset: Document = [
        "code": "licences", "kind": "data", "owner": "a", "class": "sharedOnRequest", "fields": .array(fields),
        "changes": true, "listed": true, "person": "holder", "about": ["description": "Giấy phép"],
    ]
    private static let indexes: [Document] = [
        ["fields": ["number"], "unique": ["number"]], ["fields": ["unit", "issued"]], ["fields": ["fold(holder)"]],
        ["fields": ["valid", "fee", "area"]], ["fields": ["seen", "holder"], "unique": ["seen"]],
    ]

    private mutating func changeDataset() {
        let indexes: Document = ["indexes": .array(Self.indexes.filter { _ in number(below: 8) > 0 })]
        let later: Document = ["name": some(["note", "remark"]), "kind": "string", "sensitivity": "internal"]
        let changes: [Document] = [
            indexes, indexes, ["indexes": [["fields": ["none"]]]], ["changes": some([true, true, true, false])],
            ["listed": some([true, true, false])], ["person": some(["holder", "unit", .null])],
            ["keyTitle": some(["Số", .null])], ["about": ["source": some(["Sổ", "Hồ sơ"])]],
            ["fields": .array(Self.fields + [later])], ["fields": .array(Self.fields), "removed": ["note"]],
        ]
        add(.dataset, extended(["code": "licences"], byOneOf: changes))
    }

    private mutating func changeRules() {
        let changes: [Document] = [
            ["notice": some(["2 working days", "1 month", "soon"])], ["holidays": [day(after: 1)]],
            ["review": "1 year", "answer": "3 days", "renew": ["open": "3 months"]],
            ["publish": ["catalogue", "statistics"], "unnamed": ["b"]],
        ]
        add(.rules, extended(["code": "rules"], byOneOf: changes))
    }

    /// Codes move on with the log, since a revoked agreement stays revoked.
    private mutating func agreementCode() -> Document { .string("g\(entries.count / 80 + number(below: 2))") }

    private mutating func terms() -> Document {
        let terms: Document = [
            "dataset": "licences", "consumer": "b/sys", "purpose": "Quản lý",
            "actions": some([["get", "scan", "watch"], ["get", "write"], ["get", "write", "probe"]]),
            "fields": some(["*", "*", ["number", "unit"]]),
        ]
        let limits: [Document] = [
            ["where": "unit = $principal.unit"], ["recordsADay": some([50, 0])], ["until": day(after: 3)],
            ["reference": .string("\(entries.count)/CV")],
        ]
        return extended(terms, byOneOf: limits)
    }

    private mutating func changeAgreement() {
        let named: Document = ["code": agreementCode()]
        guard number(below: 8) > 0 else { return add(.agreement, named, verb: some([.approve, .suspend, .delete])) }
        let agreement: Document = extended(named, byOneOf: [terms()])
        add(.agreement, extended(agreement, byOneOf: [[:], ["state": "proposed"]]))
    }

    private mutating func stewardCommand() {
        let verb: StewardVerb = some([
            .propose, .withdraw, .approve, .approve, .approve, .approve, .refuse, .suspend, .revoke, .pauseAgreement,
            .pauseAgreement, .pauseDataset, .review, .confirm,
        ])
        let code: Document = [.pauseDataset, .review, .confirm].contains(verb) ? "licences" : agreementCode()
        let named: Document = ["code": code, "reason": "Lý do"]
        let letter: Document = .string("\(number(below: 20))/QĐ")
        let narrowings: [Document] = [
            [:], ["fields": ["number"]], ["where": "valid = TRUE"], ["until": day(after: 2)], ["recordsADay": 10],
            ["reference": letter],
        ]
        let pauses: [Document] = [
            ["from": day(after: some([1, 5])), "until": day(after: 5)], ["urgent": true, "until": day(after: 0)],
            ["cancel": true], ["cancel": true, "reference": letter],
        ]
        let document: Document =
            switch verb {
            case .propose: terms()
            case .approve: extended(named, byOneOf: narrowings)
            case .pauseAgreement, .pauseDataset: extended(named, byOneOf: pauses)
            default: named
            }
        let command = StewardCommand(verb: verb, document: document, endUser: some(["", "lan"]))
        add(.act(command, actor: some([Self.admin, Self.owner, Self.owner, Self.consumer])))
    }

    // MARK: What nodes propose

    /// Indexes share their numbers with all other objects, so most of these steps find nothing to do.
    private mutating func indexSteps() {
        for index in 8..<UInt32(16 + entries.count / 45) { add(.indexStep(index: index)) }
    }

    private mutating func mark() {
        let log: Int = number(below: lastMarks.count), today = LocalDay(at: time)
        let last: DisclosureMark.Position = lastMarks[log]
        let previous: DisclosureMark.Position = some([last, last, last, .zero])
        let end = DisclosureMark.Position(file: UInt32(1 + entries.count / 1_000), bytes: UInt64(entries.count))
        if previous == last { lastMarks[log] = end }
        let reader = UsageKey(owner: "a", dataset: "licences", principal: some(["consumer/b/sys", "anonymous"]))
        let counts = ReadCounts(requests: 1, records: UInt64(number(below: 9)), notFound: 3, downloads: 4)
        let mark = DisclosureMark(
            log: UInt64(log + 1), node: "q\(log)", previous: previous, position: end,
            hash: [UInt8](repeating: 5, count: 32), usage: [.init(day: today, key: reader, counts: counts)],
            agreements: [.init(day: today, agreement: some(["g1", "g2"]), records: 2)])
        add(.mark(mark))
    }

    // MARK: Records

    private static let holders: [String] = [
        "Nguyễn Văn Ánh", "NGUYEN van-anh", "Đỗ Sen", "", String(repeating: "ữ", count: 120),
    ]

    private mutating func operation(_ kind: WriteOperation.Kind, key: String) -> WriteOperation {
        let drawn = Int64(number(below: 6_000) - 3_000)
        let values: [Value] = [
            .int64(drawn), .string(some(["1", "2"])), .string(some(Self.holders)),
            .date(CalendarDate(day: Int32(drawn))), .bool(drawn % 2 == 0),
            .decimal(DecimalValue(unscaled: drawn, scale: 2)), .double(Double(drawn) / 8), .timestamp(drawn * 1_000),
        ]
        var fields: [WriteOperation.Field] = []
        for (index, value) in values.enumerated() where kind == .put || (kind == .update && number(below: 3) == 0) {
            fields.append(.init(FieldID(UInt16(index + 1)), number(below: 10) == 0 ? .null : value))
        }
        return WriteOperation(
            kind: kind, dataset: Self.licences, key: Array(key.utf8), condition: .none, fields: fields)
    }

    private mutating func write() {
        let operations: [WriteOperation] = (0..<some([1, 1, 3])).map { _ in
            // The long key does not fit into an index.
            let key: String =
                number(below: 100) == 0 ? String(repeating: "k", count: 161) : "\(number(below: Self.records))"
            return operation(some([.put, .put, .update, .update, .delete]), key: key)
        }
        var write = WriteCommand(
            principal: some([Self.owner, Self.owner, Self.consumer]), session: .none, sequence: 0,
            policyIndex: LogIndex(0), operations: operations)
        write.describedAt = LogIndex(UInt64(some([0, 0, 0, lastCatalogueEntry])))
        add(.write(write))
    }
}
