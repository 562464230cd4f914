import Catalogue
import Core
import Records

@testable import Store

/// A log that never changes, of what level 4 has added: checksums, sweeps, erasures, gaps, histories, replaced and
/// folded indexes, guarded decisions and the days of datasets.
///
/// It is the log of level 3 with some entries replaced. The level is raised on the way, so the raise finds rows without
/// checksums, deleted fields and indexes of folding 1.
struct FixedLogOfLevel4 {
    private var random: SeededRandom = .init(seed: 0x4B68_6F34)
    private(set) var entries: [LogEntry]
    /// The offset of the next entry. Those before the first make the objects and records of level 3's log.
    private var next: Int = 8
    /// The number of the field of `cards` that is deleted next.
    private var lastField: UInt16 = 2

    private static let admin: PrincipalID = .init(2), owner: PrincipalID = .init(4), consumer: PrincipalID = .init(6)
    private static let licences: DatasetID = .init(7), cards: DatasetID = .init(8), notes: DatasetID = .init(9)
    /// A sweep of so many records takes three steps.
    private static let records: Int = 300
    /// The two foldings differ on the punctuation beyond ASCII.
    private static let holders: [String] = ["Nguyễn Văn Ánh", "Bà Rịa – Vũng Tàu", "“Hoa Sen”…", "H’Hen (Niê)", ""]

    init(count: Int) {
        entries = FixedLogOfLevel3(count: count).entries
        for code: Document in ["cards", "notes"] { create(code) }
        fill()
        changeIndexes(["fold(holder)"])
        replaceField()
        next = 700
        put(.level(.four, actor: Self.admin))
        while next < count - 20 {
            next += number(below: 10)
            switch number(below: 40) {
            case 0: replaceField()
            case 1: fill()
            case 2: changeIndexes(some([["fold(holder)"], ["holder"]]))
            case 3: put(.dataset, ["code": "cards", "changes": some([true, true, false])])
            case 4: replaceNotes()
            case 5..<7: approve()
            case 7..<10: gap()
            case 10..<13: writeInSession()
            case 13..<25: put(.indexStep(index: some([0, Self.licences.rawValue, Self.cards.rawValue])))
            default: eraseAndPutBack()
            }
        }
    }

    private mutating func number(below bound: Int) -> Int { Int(random.next() % UInt64(bound)) }
    private mutating func some<T>(_ values: [T]) -> T { values[number(below: values.count)] }

    /// The index of the last replaced entry, or at random of the one before it.
    private mutating func recentIndex() -> LogIndex { LogIndex(UInt64(next - number(below: 2))) }

    private mutating func put(_ command: Command) {
        let old: LogEntry = entries[next]
        entries[next] = .init(
            index: old.index, term: old.term, kind: .command, time: old.time, payload: command.encoded())
        next += 1
    }

    // MARK: The catalogue

    private mutating func put(_ kind: ObjectKind, _ document: Document, verb: CatalogueChange.Verb = .apply) {
        put(.catalogueChanges([CatalogueChange(verb: verb, kind: kind, document: document)], actor: Self.admin))
    }

    private var fields: Document {
        .array(["holder", "f\(lastField)"].map { ["name": .string($0), "kind": "string", "sensitivity": "internal"] })
    }

    private mutating func create(_ code: Document) {
        put(
            .dataset,
            ["code": code, "kind": "data", "owner": "a", "class": "sharedOnRequest", "fields": fields, "changes": true])
    }

    private mutating func replaceField() {
        lastField += 1
        put(.dataset, ["code": "cards", "fields": fields, "removed": [.string("f\(lastField - 1)")]])
    }

    private mutating func changeIndexes(_ columns: Document) {
        put(.dataset, ["code": "cards", "indexes": [["fields": columns, "unique": columns]]])
    }

    private mutating func replaceNotes() {
        write([.erasure(of: [1], in: Self.notes)])
        put(.dataset, ["code": "notes"], verb: .delete)
        create("notes")
    }

    private mutating func approve() {
        let code: Document = .string("h\(next / 400)")
        put(
            .agreement,
            [
                "code": code, "dataset": "cards", "consumer": "b/sys", "purpose": .string("Quản lý \(next)"),
                "actions": ["get", "scan", "watch", "write"], "fields": "*", "state": "proposed",
            ])
        let actions: Document = some([["get", "write"], ["scan", "watch"], ["watch"], ["count"]])
        var command: StewardCommand = .init(verb: .approve, document: ["code": code, "actions": actions])
        command.policyIndex = recentIndex()
        put(.act(command, actor: Self.owner))
    }

    private mutating func gap() {
        let time: Int64 = entries[next].time.milliseconds
        var gap: KnownGap = .init(
            id: UInt64(number(below: 12)), some([.queryNodeLost, .restored, .filesDamaged, .leftBehind]), node: "q1",
            from: some([0, time - 1_000]), until: time)
        (gap.log, gap.start, gap.lastFile) = (1, .init(file: 1, bytes: UInt64(next)), 2)
        gap.record = some([nil, nil, .init(time: time, principal: "ops/admin", reason: "Hỏng đĩa")])
        put(.gaps([gap]))
    }

    // MARK: Records

    private mutating func card(_ key: Int, if condition: WriteCondition = .none) -> WriteOperation {
        WriteOperation(
            kind: .put, dataset: Self.cards, key: Array("\(key)".utf8), condition: condition,
            fields: [
                .init(FieldID(1), .string(some(Self.holders) + " \(key)")),
                .init(FieldID(lastField), .string("\(next)")),
            ])
    }

    private mutating func write(_ all: [WriteOperation], by writer: PrincipalID = owner, in session: SessionID = .none)
    {
        let command: WriteCommand = .init(
            principal: writer, session: session, sequence: session == .none ? 0 : 1, policyIndex: LogIndex(0),
            operations: all)
        put(.write(command))
    }

    private mutating func fill() { write((0..<Self.records).map { card($0) }) }

    /// The session is idle afterwards.
    private mutating func writeInSession() {
        put(.openSession(Self.owner))
        write([card(number(below: Self.records))], in: SessionID(UInt64(next)))
    }

    /// The second write is that of an undo, which may not know of the erasure.
    private mutating func eraseAndPutBack() {
        let key: Int = number(below: Self.records)
        let erasure: WriteOperation = .erasure(of: Array("\(key)".utf8), in: some([Self.cards, Self.licences]))
        write([erasure], by: some([Self.owner, Self.owner, Self.consumer]))
        var operation: WriteOperation = card(key, if: .absent)
        operation.noErasureAfter = recentIndex()
        write([operation])
    }
}
