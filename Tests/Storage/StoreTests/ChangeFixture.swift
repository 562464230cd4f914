import Access
import Catalogue
import Core
import Records

@testable import Store

/// A dataset with changes, and a consumer that follows it.
extension Fixture {
    /// The small world, and `firms` with changes. The agreement `g` shows `b/sys` name and capital in its district, 219.
    static func withChanges(at level: Level = .three) throws -> Fixture {
        let world = try Fixture.world(at: level)
        let fields = [field("name", "public"), field("district"), field("owner"), field("capital"), field("note")]
        try world.edit(
            .dataset,
            ["code": "firms", "owner": "a", "class": "sharedOnRequest", "changes": true, "fields": .array(fields)])
        try world.edit(.agreement, agreement("g", where: "district = $principal.district", ["name", "capital"]))
        return world
    }

    static func field(_ name: String, _ sensitivity: String = "internal") -> Document {
        ["name": .string(name), "kind": "string", "sensitivity": .string(sensitivity)]
    }

    static func agreement(_ code: String, where condition: Document, _ fields: Document, of agency: String = "b")
        -> Document
    {
        [
            "code": .string(code), "dataset": "firms", "consumerAgency": .string(agency), "actions": ["scan", "watch"],
            "fields": fields, "where": condition, "purpose": "tax",
        ]
    }

    struct Refused: Error { let outcome: CommandOutcome? }

    /// A change of the catalogue that must be taken.
    func edit(_ kind: ObjectKind, _ document: Document, _ verb: CatalogueChange.Verb = .apply) throws {
        let outcome = try change(kind, document, verb: verb)
        guard case .catalogueChanged? = outcome else { throw Refused(outcome: outcome) }
    }

    /// Applies `firms` with the fields that the closure makes of its own.
    func editFields(removed: [Document] = [], _ edit: (inout [Document]) -> Void = { _ in }) throws {
        var fields = try catalogue.document(of: .dataset, code: "firms")?["fields"]?.array ?? []
        fields.removeAll { removed.contains($0["name"] ?? .null) }
        edit(&fields)
        try self.edit(.dataset, ["code": "firms", "fields": .array(fields), "removed": .array(removed)])
    }

    /// A put of the first fields; nil is null.
    func firm(_ key: String, _ values: String?...) throws -> WriteOperation {
        try put("firms", key, values.enumerated().map { (UInt16($0 + 1), $1.map { Value.string($0) } ?? .null) })
    }

    func removal(_ key: String) throws -> WriteOperation { try put("firms", key, [], kind: .delete) }

    /// A batch that must be taken.
    func send(_ operations: WriteOperation..., time: Int64 = 0) throws {
        let outcome = try write(operations, time: time)
        guard case .written? = outcome else { throw Refused(outcome: outcome) }
    }

    /// An entry that only moves the log's time.
    func pass(to time: Int64) throws { try apply(.level(.first, actor: Self.admin), time: time) }

    var end: ChangeCursor { ChangeCursor(endOf: store.applied) }
    var changeRows: Int { get throws { try dump().count { $0.database == 5 } } }

    func following<T>(
        as path: String = "b/sys", _ body: (borrowing ReadView, AccessPlan) throws(StoreError) -> T
    ) throws -> T {
        try store.withReadView { view throws(StoreError) in
            let (who, what) = (view.catalogue.principal(path: path)!, view.catalogue.dataset(code: "firms")!)
            return try body(view, AccessPlan.compile(for: who, dataset: what, in: view.catalogue, at: view.state.time))
        }
    }

    func canContinue(after cursor: ChangeCursor, as path: String = "b/sys") throws -> Bool {
        try following(as: path) { view, plan throws(StoreError) in try view.canContinue(after: cursor, through: plan) }
    }

    /// The keys that are told after the cursor.
    func told(
        after cursor: ChangeCursor, as path: String = "b/sys", prefix: String = "", fields: [UInt16]? = nil,
        examinedMax: Int = 1_000
    ) throws -> [String] {
        var (cursor, keys) = (cursor, [String]())
        let mask = fields.map { FieldMask($0.map { FieldID($0) }) }
        try following(as: path) { view, plan throws(StoreError) in
            var isWhole = false
            while !isWhole {
                let before = cursor
                isWhole = try view.changes(
                    after: &cursor, prefix: Array(prefix.utf8), fields: mask, through: plan, examinedMax: examinedMax
                ) { key, _ throws(StoreError) in
                    keys.append(key.text)
                    return .more
                }
                invariant(isWhole || before < cursor, "no progress")
            }
        }
        return keys
    }

    /// What a scan shows of each record.
    func scanned(as path: String = "b/sys", fields: FieldMask? = nil) throws -> [String: [UInt8]] {
        var all: [String: [UInt8]] = [:]
        try following(as: path) { view, plan throws(StoreError) in
            _ = try view.scan(from: .at([]), through: plan, examinedMax: .max) { key, record in
                var out: [UInt8] = []
                record.write(into: &out, requested: fields)
                all[key.text] = out
                return true
            }
        }
        return all
    }
}

extension RawSpan {
    fileprivate var text: String { withUnsafeBytes { String(decoding: $0, as: UTF8.self) } }
}
