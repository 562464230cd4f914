import Access
import Catalogue
import Core
import Records
import Testing

@testable import Store

/// A dataset `d` with fields of every kind that an index can have, which `b/sys` asks about by its agreements.
final class QuestionWorld {
    typealias Row = [Value]

    struct Right {
        var fields: [String]
        var condition: String?
        var actions = ["scan", "count"]
    }

    struct Asked {
        var action = Actions.scan
        var filter = "", order = "", group = ""
        var keys: (from: [UInt8], to: [UInt8]?, prefix: [UInt8]) = ([], nil, [])
    }

    /// What the caller gets.
    struct Answer: Equatable {
        var keys: [String] = []
        var records: [[UInt8]] = []
        /// Of a count: the total, then value and number of each group.
        var counts: [Value] = []
    }

    /// How it was found.
    struct Way: Equatable {
        /// Indexes, each with its number of ranges.
        var plan: [[Int]] = []
        /// Of the steps that read an index.
        var efforts: [QueryPlan.Effort] = []
        var countsEntries = false
    }

    static let long = String(repeating: "m", count: 95)
    static let communes = ["219", "220", "221", long + "mm"]
    /// Some are alike in 96 bytes, which end between two characters or within one.
    private static let texts = [
        "", "an", "an\u{0}", "Ân", "anh", "b", long, long + "m", long + "ma", long + "mb", long + "mc", long + "ăa",
        long + "ăb", "z",
    ]
    /// In the order of their numbers, each with the values that records and conditions have.
    static let fields: [(name: String, values: [Value])] = [
        ("commune", communes.map { .string($0) }), ("name", texts.map { .string($0) }),
        ("day", [Int64.min, -1, 0, 1, 2, 255, .max].map { .int64($0) }),
        ("rate", [-1.5, -0.0, 0.0, 2.5].map { .double($0) }), ("open", [.bool(false), .bool(true)]),
        ("secret", ["x", "xy", "y"].map { .string($0) }),
        ("fee", [-150, 0, 150].map { .decimal(DecimalValue(unscaled: $0, scale: 2)) }),
        ("born", [-1, 0, 9_000].map { .date(CalendarDate(day: $0)) }),
    ]
    static let names = fields.map(\.name)
    static let keys = (0..<72).map { "k\($0)" }

    let fixture: Fixture
    var random: SeededRandom
    private(set) var rows: [String: Row] = [:]

    init(seed: UInt64, rights: [Right]) throws {
        (fixture, random) = (try Fixture(), SeededRandom(seed: seed))
        try fixture.makeWorld()
        try fixture.apply(.level(.newest, actor: Fixture.admin))
        try write(Self.communes.map { try fixture.put("units", $0, []) })
        let fields: [Document] = Self.fields.map { name, values in
            var members: [Document.Member] = [
                .init("name", .string(name)), .init("kind", .string(values[0].kind?.name ?? "")),
                .init("sensitivity", "internal"),
            ]
            if name == "commune" { members.append(.init("codeList", "units")) }
            if name == "fee" { members.append(.init("scale", .int(2))) }
            return .object(members)
        }
        try change(.dataset, ["code": "d", "owner": "a", "class": "sharedOnRequest", "fields": .array(fields)])
        try change(.principal, ["code": "sys", "agency": "b", "attributes": ["district": "219", "gone": "220"]])
        for (place, right) in rights.enumerated() {
            try change(
                .agreement,
                [
                    "code": .string("g\(place)"), "dataset": "d", "consumer": "b/sys", "purpose": "test",
                    "actions": .array(right.actions.map { .string($0) }),
                    "fields": .array(right.fields.map { .string($0) }),
                    "where": right.condition.map { .string($0) } ?? .null,
                ])
        }
        try change(.principal, ["code": "sys", "agency": "b", "attributes": ["district": "219"]])
    }

    func change(_ kind: ObjectKind, _ document: Document) throws {
        let outcome = try fixture.change(kind, document)
        guard case .catalogueChanged? = outcome else { throw Refused(outcome: "\(String(describing: outcome))") }
    }

    private struct Refused: Error { let outcome: String }

    private func write(_ operations: [WriteOperation]) throws {
        guard !operations.isEmpty else { return }
        let outcome = try fixture.write(operations)
        guard case .written? = outcome else { throw Refused(outcome: "\(String(describing: outcome))") }
    }

    func index(_ indexes: [[String]]) throws {
        let documents: [Document] = indexes.map { ["fields": .array($0.map { .string($0) })] }
        try change(.dataset, ["code": "d", "indexes": .array(documents)])
    }

    // MARK: Records

    func pick<T>(_ all: [T]) -> T { all[Int.random(in: all.indices, using: &random)] }
    func chance(_ oneIn: Int) -> Bool { Int.random(in: 0..<oneIn, using: &random) == 0 }
    func value(_ field: Int) -> Value { chance(6) ? .null : pick(Self.fields[field].values) }
    func row() -> Row { Self.fields.indices.map(value) }

    /// Puts the rows, and deletes those that are nil.
    func set(_ changed: [(key: String, row: Row?)]) throws {
        let dataset = try fixture.dataset("d")
        try write(
            changed.filter { $0.row != nil || rows[$0.key] != nil }.map { key, row in
                WriteOperation(
                    kind: row == nil ? .delete : .put, dataset: dataset, key: Array(key.utf8),
                    fields: (row ?? []).enumerated().map { .init(FieldID(UInt16($0 + 1)), $1) })
            })
        for (key, row) in changed { rows[key] = row }
    }

    /// Writes or deletes about half of the records.
    func churn() throws { try set(Self.keys.filter { _ in chance(2) }.map { ($0, chance(8) ? nil : row()) }) }

    func plan(_ path: String = "b/sys") throws -> AccessPlan {
        let catalogue = try fixture.catalogue
        return AccessPlan.compile(
            for: try #require(catalogue.principal(path: path)), dataset: try #require(catalogue.dataset(code: "d")),
            in: catalogue, at: fixture.store.applied.time)
    }

    /// Makes the twin world: other hidden records, and other values wherever a field is not shown to the action.
    func changeWhatIsHidden(from action: Actions) throws {
        let plan = try plan()
        func shown(_ row: Row?) throws -> Row? {
            guard let row else { return nil }
            let bytes = RecordCodec.encode(
                key: [1], schemaVersion: 1, modifiedAt: LogIndex(1), time: .zero,
                fields: row.indices.map { (FieldID(UInt16($0 + 1)), row[$0], Self.fields[$0].values[0].kind ?? .bool) })
            guard let mask = plan.mask(of: try RecordView(bytes.span.bytes), for: action) else { return nil }
            return row.indices.map { mask.contains(FieldID(UInt16($0 + 1))) ? row[$0] : .withheld }
        }
        var changed: [(key: String, row: Row?)] = []
        for key in Self.keys {
            let before = try shown(rows[key])
            for _ in 0..<8 {
                let other = before.map { row in row.indices.map { row[$0] == .withheld ? value($0) : row[$0] } }
                let twin = other ?? (chance(4) ? nil : row())
                guard twin != rows[key], try shown(twin) == before else { continue }
                changed.append((key, twin))
                break
            }
        }
        try set(changed)
    }

    // MARK: Asking

    func question(_ asked: Asked, _ plan: AccessPlan) -> Query? {
        guard plan.actions.contains(asked.action) else { return nil }
        return try? Query(asked.action, filter: asked.filter, order: asked.order, group: asked.group, through: plan) {
            _ in true
        }
    }

    /// Takes the records of an answer.
    private struct Collector {
        var answer = Answer()
        var tally: Tally
        let isCount: Bool

        init(_ question: Query, _ plan: AccessPlan) {
            tally = Tally(groupedBy: question.group.flatMap { plan.schema.field($0) }, bytesMax: .max)
            isCount = question.isCount
        }

        mutating func take(_ key: RawSpan, _ record: borrowing MaskedRecord) {
            if isCount {
                _ = tally.add(record)
                return
            }
            var bytes: [UInt8] = []
            record.write(into: &bytes, requested: nil)
            answer.keys.append(key.withUnsafeBytes { String(decoding: $0, as: UTF8.self) })
            answer.records.append(bytes)
        }

        var result: Answer {
            guard isCount else { return answer }
            return Answer(
                counts: [.int64(Int64(tally.records))] + tally.groups.flatMap { [$0.value, .int64(Int64($0.records))] })
        }
    }

    /// As a query node asks, in small steps and batches. Nil if the question is refused or lacks its index.
    func ask(_ asked: Asked, as path: String = "b/sys", race: Int = 24, step: Int = 40) throws -> (Answer, Way)? {
        let plan = try plan(path)
        guard let question = question(asked, plan) else { return nil }
        var (collector, way) = (Collector(question, plan), Way())
        return try fixture.store.withReadView { view throws(StoreError) in
            var planned = try view.search(question, through: plan)
            guard !planned.lacksIndex else { return nil }
            planned.raceEntries = race
            way.plan = planned.paths.map { [Int($0.index.id), $0.rangeCount] }
            var search = planned
            let hasKeys = !asked.keys.from.isEmpty || asked.keys.to != nil || !asked.keys.prefix.isEmpty
            if collector.isCount, !hasKeys, var count = try view.entryCount(&search, into: collector.tally) {
                while try count.step(in: view, examinedMax: step / 20) == .more {}
                (collector.tally, way.efforts, way.countsEntries) = (count.tally, [count.search.effort], true)
                return (collector.result, way)
            }
            var start = ReadView.Start.at(question.order == nil ? asked.keys.from : [])
            while true {
                search = planned
                var taken = 0
                search.wantedRecords = step / 10 - 1
                let end = try view.find(&search, from: start, keys: asked.keys, examinedMax: step) { key, record in
                    // As a record that does not fit its batch: the next one begins at it.
                    taken += 1
                    if taken < step / 10 { collector.take(key, record) }
                    return taken < step / 10
                }
                // Where the dataset is read, hidden records move the ends of the steps.
                if search.effort.index != nil || way.efforts.isEmpty { way.efforts.append(search.effort) }
                if search.effort.isRaceLost { planned.raceEntries = 0 }
                guard !end.isComplete, let last = end.lastKey else { return (collector.result, way) }
                start = taken == 4 ? .at(last) : .after(last)
            }
        }
    }

    /// The same by reading every record, and sorting them.
    func expected(_ asked: Asked, as path: String = "b/sys") throws -> Answer? {
        let plan = try plan(path)
        guard let question = question(asked, plan) else { return nil }
        var collector = Collector(question, plan)
        _ = try fixture.store.withReadView { view throws(StoreError) in
            try view.scan(
                from: .at(asked.keys.from), to: asked.keys.to, prefix: asked.keys.prefix, through: plan,
                for: question.action, examinedMax: .max
            ) { key, record in
                if record.answers(question) { collector.take(key, record) }
                return true
            }
        }
        let answer = collector.result
        guard let order = question.order else { return answer }
        let withholding = try answer.keys.indices.filter {
            try Record(decoding: answer.records[$0], key: Array(answer.keys[$0].utf8))[order.column.field] == .withheld
        }
        let positions = try zip(answer.keys, answer.records).map { key, bytes in
            var position: [UInt8] = []
            if withholding.contains(where: { answer.keys[$0] == key }) { return position }
            IndexKey.append(order.column, of: try RecordView(bytes.span.bytes), to: &position)
            if order.isAlphabetical,
                case .string(let text)? = try Record(decoding: bytes, key: Array(key.utf8))[order.column.field]
            {
                position = [1] + Alphabet.key(of: text)
            }
            return position + key.utf8
        }
        var places = positions.indices.sorted { positions[$0].lexicographicallyPrecedes(positions[$1]) }
        if order.isDescending { places.reverse() }
        places = places.filter { !withholding.contains($0) } + withholding
        return Answer(keys: places.map { answer.keys[$0] }, records: places.map { answer.records[$0] })
    }
}
