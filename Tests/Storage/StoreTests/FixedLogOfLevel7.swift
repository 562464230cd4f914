import Catalogue
import Core
import Records

@testable import Store

/// A log that never changes, of what level 7 has added: groups, verbs on members, lists as attributes, `add`, moved
/// identities, the names of deleted agencies, fences and last steps.
///
/// It also has what only later levels refuse or correct, such as public keys that are made of personal fields.
struct FixedLogOfLevel7 {
    private var random: SeededRandom = .init(seed: 0x4B68_6F37)
    private(set) var entries: [LogEntry] = []
    private var time: Int64 = 1_700_000_000_000

    // Objects are numbered in the order in which the log makes them.
    private static let admin: PrincipalID = .init(2), owner: PrincipalID = .init(4)
    private static let consumers: [PrincipalID] = [6, 8, 10, 12].map { PrincipalID($0) }
    private static let shops: DatasetID = .init(15), cards: DatasetID = .init(17), index: UInt32 = 18
    private static let members: [Document] = ["b", "c/sys", "d", "e/sys"]

    init(count: Int) {
        begin()
        add(.level(.seven, actor: Self.admin))
        buildByHints()
        while entries.count < count {
            switch number(below: 100) {
            case 0..<2: time += 86_400_000
            case 2..<4: fence()
            case 4..<8: changeAgency()
            case 8..<12: moveIdentities()
            case 12..<17: changeAttributes()
            case 17..<22: changeDataset()
            case 22..<32: changeGroup()
            case 32..<44: changeAgreement()
            case 44..<70: decide()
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
    }

    private mutating func add(_ operations: [WriteOperation], by writer: PrincipalID) {
        let write = WriteCommand(
            principal: writer, session: .none, sequence: 0, policyIndex: LogIndex(0), operations: operations)
        add(.write(write))
    }

    /// The object with the members of one of the others.
    private mutating func extended(_ object: Document, byOneOf others: [Document]) -> Document {
        .object((object.members ?? []) + (some(others).members ?? []))
    }

    // MARK: The beginning

    private static func field(_ name: Document, _ sensitivity: Document = "internal") -> Document {
        ["name": name, "kind": "string", "sensitivity": sensitivity]
    }

    private static let fields: [Document] = [field("unit", "public"), field("name"), field("holder", "personal")]

    /// At level 6, so that the raise finds an agreement that allows whole records.
    private mutating func begin() {
        let key = [UInt8](repeating: 7, count: 32)
        add(.genesis(.init(clusterName: "test", tokenKey: key, agency: "ops", system: "admin")))
        add(.level(.six, actor: Self.admin))
        for agency: Document in ["a", "b", "c", "d", "e"] {
            add(.agency, ["code": agency])
            add(.principal, ["code": "sys", "agency": agency, "steward": true, "attributes": ["unit": "1"]])
        }
        add(.principal, ["code": "bus", "agency": "a", "role": "gateway"])
        add(.issuer, FixedLog.issuer)
        let fields = Document.array(Self.fields)
        add(.dataset, ["code": "shops", "owner": "a", "class": "sharedOnRequest", "fields": fields])
        add(
            .agreement,
            [
                "code": "whole", "dataset": "shops", "consumer": "b/sys", "purpose": "Quản lý", "fields": "*",
                "actions": ["get", "write"], "where": "unit = $principal.unit",
            ])
        add(.dataset, ["code": "cards", "owner": "a", "class": "sharedOnRequest", "fields": fields])
        add(.group, ["code": "early"])
    }

    private mutating func buildByHints() {
        let keys = (0..<700).map { Array("\($0)".utf8) }
        let name = WriteOperation.Field(FieldID(2), .string("n"))
        add(keys.map { WriteOperation(kind: .put, dataset: Self.cards, key: $0, fields: [name]) }, by: Self.owner)
        add(.dataset, ["code": "cards", "indexes": [["fields": ["name"]]]])
        for part in [keys[..<350], keys[350...]] {
            var hint = IndexHint(index: Self.index)
            for key in part { hint.append(key.span.bytes) }
            add(.indexHint(hint))
        }
        add(.indexStep(index: Self.index, recordsMax: 0))
    }

    // MARK: Agencies, principals and datasets

    private mutating func fence() {
        let other = ClusterID(high: 7, low: UInt64(number(below: 2)))
        add(.fence(LoggedFence(on: other, time: time, isLifted: some([true, false]))))
    }

    private mutating func changeAgency() {
        let code = Document.string("x\(entries.count / 300)")
        guard number(below: 2) > 0 else { return add(.agency, ["code": code], verb: .delete) }
        add(.agency, ["code": code, "name": .string("Xã \(entries.count)")])
    }

    /// Often the first principal takes what the second gives up.
    private mutating func moveIdentities() {
        let changes = (["b", "c"] as [Document]).map { agency in
            let identities: Document = some([["lgsp": "x"], ["lgsp": "y"], .null])
            return CatalogueChange(
                kind: .principal, document: ["agency": agency, "code": "sys", "identities": identities])
        }
        add(.catalogueChanges(changes, actor: Self.admin))
    }

    private mutating func changeAttributes() {
        let unit: Document = some(["1", "2", ["1", "2"], ["3", "2", "2"], []])
        add(.principal, ["code": "sys", "agency": some(["b", "c", "d", "e"]), "attributes": ["unit": unit]])
    }

    private mutating func changeDataset() {
        let wider = Document.array(Self.fields + [Self.field("note")]), fields = Document.array(Self.fields)
        let joined: Document = [
            "code": .string("joined\(entries.count / 500)"), "owner": "a", "class": some(["open", "sharedByDefault"]),
            "fields": fields, "keyFrom": some([["holder"], ["unit", "name"], .null]),
            "person": some(["holder", .null]),
        ]
        let changes: [Document] = [
            joined, ["code": "shops", "fields": wider], ["code": "shops", "fields": wider],
            ["code": "shops", "fields": fields, "removed": ["note"]],
        ]
        add(.dataset, some(changes))
    }

    // MARK: Groups

    /// Codes move on with the log, since what has left or is revoked stays so.
    private mutating func groupCode() -> Document { .string("g\(entries.count / 400)") }
    private mutating func agreementCode() -> Document { .string("t\(entries.count / 100 + number(below: 2))") }

    private mutating func changeGroup() {
        let group: Document = [
            "code": groupCode(), "members": .array(Self.members.filter { _ in number(below: 5) > 0 }),
        ]
        switch number(below: 12) {
        case 0: add(.group, ["code": groupCode()], verb: .delete)
        case 1..<7: add(.group, group, verb: .admit)
        default: add(.group, group)
        }
    }

    private mutating func terms() -> Document {
        let terms: Document = [
            "purpose": some(["Quản lý", "Báo cáo"]), "fields": some(["*", ["unit", "name"], ["unit", "name"]]),
            "actions": some([["get", "scan"], ["get", "write"], ["get", "write", "add"], ["write", "add"], ["add"]]),
        ]
        let limits: [Document] = [
            ["where": "unit = $principal.unit"], ["where": "unit NOT IN ('3', $principal.unit)"],
            ["where": "note IS NULL"], ["recordsADay": 50], ["reference": .string("\(entries.count)/CV")],
        ]
        return extended(terms, byOneOf: limits)
    }

    private mutating func changeAgreement() {
        let code = agreementCode(), group: Document = ["consumerGroup": groupCode()]
        guard number(below: 10) > 0 else { return add(.agreement, ["code": code], verb: some([.suspend, .delete])) }
        let consumers: [Document] = Array(repeating: group, count: 8) + [["consumer": "a/sys"]]
        add(.agreement, extended(extended(["code": code, "dataset": "shops"], byOneOf: consumers), byOneOf: [terms()]))
    }

    private mutating func decide() {
        let verb: StewardVerb = some([.approve, .approve, .approve, .approve, .suspend, .suspend, .revoke, .offer])
        let letter = Document.string("\(entries.count)/QĐ"), members: Document = [some(Self.members)]
        let subjects: [Document] = [["members": members], ["members": members], ["members": members], [:]]
        let approvals: [Document] = [
            ["members": members], ["members": members, "reference": letter], ["reference": letter], ["recordsADay": 10],
        ]
        let document =
            verb == .offer
            ? extended(["code": "shops", "consumerGroup": groupCode()], byOneOf: [terms()])
            : extended(["code": agreementCode(), "reason": "Lý do"], byOneOf: verb == .approve ? approvals : subjects)
        let actor = some([Self.admin, Self.admin, Self.owner, Self.owner, Self.owner, Self.consumers[0]])
        add(.act(StewardCommand(verb: verb, document: document), actor: actor))
    }

    /// The answers tell the rights that members, lists and `add` give.
    private mutating func write() {
        let kind: WriteOperation.Kind = some([.put, .put, .put, .update, .delete])
        let values: [WriteOperation.Field] = [
            .init(FieldID(1), .string(some(["1", "2", "3"]))), .init(FieldID(2), .string("n\(entries.count)")),
        ]
        let operation = WriteOperation(
            kind: kind, dataset: Self.shops, key: Array("\(entries.count / 20 + number(below: 8))".utf8),
            condition: kind == .put ? some([.none, .absent]) : .none, fields: kind == .delete ? [] : values)
        add([operation], by: some(Self.consumers))
    }
}
