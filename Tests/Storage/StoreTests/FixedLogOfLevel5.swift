import Catalogue
import Core
import Records

@testable import Store

/// A log that never changes, of what level 5 has added: extensions, shortened agreements, clerks and short steps.
///
/// It is the log of level 3 with some entries replaced. The level is raised on the way, so the raise finds agreements
/// that an administrator has changed without a note of how.
struct FixedLogOfLevel5 {
    private var random: SeededRandom = .init(seed: 0x4B68_6F35)
    private(set) var entries: [LogEntry]
    /// The offset of the next entry. Those before the first make the objects and records of level 3's log.
    private var next: Int = 8

    private static let admin: PrincipalID = .init(2), owner: PrincipalID = .init(4), consumer: PrincipalID = .init(6)
    /// The dataset that this log makes, and its first index.
    private static let cards: DatasetID = .init(8), index: UInt32 = 9

    init(count: Int) {
        entries = FixedLogOfLevel3(count: count).entries
        fillAndIndex()
        while next < 500 { changeCatalogue() }
        put(.level(.five, actor: Self.admin))
        while next < count - 20 {
            changeCatalogue()
            put(.indexStep(index: Self.index, recordsMax: some([1, 2, 7])))
        }
    }

    private mutating func number(below bound: Int) -> Int { Int(random.next() % UInt64(bound)) }
    private mutating func some<T>(_ values: [T]) -> T { values[number(below: values.count)] }

    private mutating func put(_ command: Command) {
        let old = entries[next]
        entries[next] = .init(
            index: old.index, term: old.term, kind: .command, time: old.time, payload: command.encoded())
        next += 1
    }

    private mutating func put(_ kind: ObjectKind, _ document: Document) {
        put(.catalogueChanges([CatalogueChange(kind: kind, document: document)], actor: Self.admin))
    }

    private mutating func fillAndIndex() {
        let fields: Document = [["name": "holder", "kind": "string", "sensitivity": "internal"]]
        put(.dataset, ["code": "cards", "kind": "data", "owner": "a", "class": "sharedOnRequest", "fields": fields])
        let operations = (0..<4_000).map { key in
            WriteOperation(
                kind: .put, dataset: Self.cards, key: Array("\(key)".utf8), condition: .none,
                fields: [.init(FieldID(1), .string("\(key % 97)"))])
        }
        let write = WriteCommand(
            principal: Self.owner, session: .none, sequence: 0, policyIndex: LogIndex(0), operations: operations)
        put(.write(write))
        put(.dataset, ["code": "cards", "indexes": [["fields": ["holder"]]]])
    }

    private mutating func changeCatalogue() {
        next += number(below: 6)
        let code = agreement()
        let today = LocalDay(at: entries[next].time.milliseconds).rawValue
        let until = Document.string(CalendarDate(day: today + Int32(number(below: 40))).text)
        let reference = Document.string("\(next)/CV")
        switch number(below: 10) {
        case 0: put(.principal, ["code": "sys", "agency": some(["a", "b"]), "clerk": some([true, false, .null])])
        case 1..<4:
            put(
                .agreement,
                [
                    "code": code, "dataset": "cards", "consumer": "b/sys", "purpose": "Quản lý", "actions": ["get"],
                    "fields": "*", "until": until, "reference": reference,
                ])
        case 4: act(.suspend, ["code": code, "reason": "Kiểm tra"], by: Self.owner)
        case 5: act(.approve, ["code": code, "until": until, "reference": reference], by: Self.admin)
        case 6: act(.extend, ["code": code, "until": until, "reference": some([reference, "1/CV"])], by: Self.admin)
        case 7: act(.extend, ["code": code, "also": [agreement()], "until": until], by: Self.owner)
        default: act(.extend, ["code": code, "until": until], by: some([Self.owner, Self.owner, Self.consumer]))
        }
    }

    /// The code of one of the newest agreements.
    private mutating func agreement() -> Document { .string("e\(next / 100 + number(below: 3))") }

    private mutating func act(_ verb: StewardVerb, _ document: Document, by actor: PrincipalID) {
        put(.act(StewardCommand(verb: verb, document: document), actor: actor))
    }
}
