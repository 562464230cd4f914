import Access
import Catalogue
import Core
import LMDB
import Records

@testable import Store

/// The dataset `firms`, whose fields are the strings name, district, owner, capital and note, and its indexes.
extension Fixture {
    static let indexesPlace = 6

    static func index(_ fields: String..., unique: Int = 0) -> Document {
        let names = fields.map { Document.string($0) }
        return ["fields": .array(names), "unique": .array(Array(names.prefix(unique)))]
    }

    /// `firms` without changes, with the records `k0000`, `k0001`, … whose names are `n0`, `n1`, …
    static func withFirms(_ count: Int = 0, _ indexes: Document...) throws -> Fixture {
        let world = try Fixture.withChanges()
        try world.edit(.dataset, ["code": "firms", "changes": false])
        let dataset = try world.dataset("firms")
        let puts = (0..<count).map { number in
            WriteOperation(
                kind: .put, dataset: dataset, key: Array(key(number).utf8), condition: .none,
                fields: [.init(FieldID(1), .string("n\(number)"))])
        }
        for start in stride(from: 0, to: count, by: Limits.batchOperations) {
            _ = try world.write(Array(puts[start...].prefix(Limits.batchOperations)))
        }
        try world.declare(indexes)
        return world
    }

    static func key(_ number: Int) -> String { "k" + String(10_000 + number).dropFirst() }

    func declare(_ indexes: [Document]) throws { try edit(.dataset, ["code": "firms", "indexes": .array(indexes)]) }

    var indexes: [IndexDefinition] { get throws { try catalogue.dataset(code: "firms")?.indexes ?? [] } }

    func status(_ place: Int = 0) throws -> IndexStatus {
        let index = try indexes[place]
        return try store.withReadView { view throws(StoreError) in try view.status(of: index) }
    }

    func nextWork(isLowOnSpace: Bool = false) throws -> UInt32? {
        try store.withReadView { view throws(StoreError) in try view.nextIndexWork(isLowOnSpace: isLowOnSpace) }
    }

    /// Makes steps until nothing is left to do, and returns their number.
    @discardableResult
    func finishSteps() throws -> Int {
        var steps = 0
        while let index = try nextWork() {
            let isDeclared = try store.withReadView { view throws(StoreError) in try view.isDeclared(index) }
            try apply(isDeclared ? .indexReady(index) : .indexStep(index: index))
            steps += 1
            invariant(steps < 100, "steps make no progress")
        }
        return steps
    }

    var entryKeys: [[UInt8]] { get throws { try dump().filter { $0.database == Self.indexesPlace }.map(\.key) } }

    /// The records' keys in the order of an index.
    func walked(_ place: Int = 0, backwards: Bool = false) throws -> [String] {
        let dataset = try catalogue.dataset(code: "firms")!
        let layout = IndexKey(dataset.indexes[place], dataset.schema)
        let low = IndexKey.prefix(of: layout.index.id)
        var keys: [String] = []
        try store.withReadView { view throws(StoreError) in
            _ = try view.walkEntries(from: low, to: IndexKey.end(ofPrefix: low), backwards: backwards) {
                key throws(StoreError) in
                let range = try layout.parts(of: key).key
                keys.append(key.withUnsafeBytes { String(decoding: $0[range], as: UTF8.self) })
                return true
            }
        }
        return keys
    }

    /// Why a batch is refused; nil if it is taken.
    func refusal(_ operations: WriteOperation..., as path: String = "a/sys") throws -> Rejection? {
        guard case let .rejected(rejection)? = try write(operations, as: path) else { return nil }
        return rejection
    }

    func update(_ key: String, _ field: UInt16, _ value: String?) throws -> WriteOperation {
        try put("firms", key, [(field, value.map { Value.string($0) } ?? .null)], kind: .update)
    }

    /// Sets or removes a row past the state machine.
    func tamper(with place: Int = indexesPlace, _ key: [UInt8], _ value: [UInt8]?) throws {
        let generation = store.open.generation
        var transaction = try generation.environment.beginWrite()
        if let value {
            try transaction.put(generation.databases.all[place], key, value)
        } else {
            try transaction.delete(generation.databases.all[place], key)
        }
        try transaction.commit()
    }

    /// Another store, made of a snapshot of this one.
    func copyBySnapshot() throws -> Fixture {
        let other = try Fixture()
        let source = try store.exportSnapshot(), sink = try other.store.beginInstall(source.header)
        while let chunk = try source.nextChunk() { try sink.write(chunk) }
        try other.store.install(sink)
        return other
    }
}
