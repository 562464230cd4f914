import Catalogue
import Core
import Records
import Store

/// Adds one load after the other to a history, an entry at a time. Each has a duplicate and loses a row to an erasure.
/// The first one fills an empty dataset, and so builds its index.
struct HistoryLoader {
    private static let batches: Int = 5, rows: Int = 420
    private unowned let history: StoreHistory
    private let dataset: DatasetID
    private var load: LogIndex?
    private var erased: [[UInt8]] = []
    private var staged: Int = 0
    private var sum: UInt64 = 0

    init(_ history: StoreHistory) throws {
        self.history = history
        try history.change(
            .dataset,
            [
                "code": "stock", "owner": "a", "class": "open", "changes": true,
                "fields": [["name": "name", "kind": "string", "sensitivity": "public"]],
                "indexes": [["fields": ["name"], "unique": ["name"]]],
            ])
        let found = try history.store.withReadView { view throws(StoreError) in
            view.catalogue.dataset(code: "stock")?.id
        }
        guard let found else { throw history.failure("the dataset was not made") }
        dataset = found
    }

    /// - Parameter mayStep: if not, a committed load stays as it is.
    mutating func advance(mayStep: Bool) throws {
        let step = try history.store.withReadView { [dataset] view throws(StoreError) in
            try view.nextEntry(toFinishLoadsOf: dataset)
        }
        if let step {
            if mayStep { _ = try take(Command(decoding: step.payload)) }
            return
        }
        guard let load else {
            (load, staged, sum) = (try take(verb(.begin(readmitting: erased))), 0, 0)
            return
        }
        staged += 1
        if staged <= Self.batches {
            let numbers = (staged - 1) * Self.rows..<staged * Self.rows
            let operations = numbers.map {
                WriteOperation(
                    kind: .put, dataset: dataset, key: Array("s\($0)".utf8),
                    fields: [.init(FieldID(1), .string("\(load)-\(max($0, 1))"))])
            }
            var write = WriteCommand(
                principal: history.owner, session: .none, sequence: 0, policyIndex: LogIndex(0), operations: operations)
            let order: UInt32 = staged == 1 ? 1 : ImportMark.keyOrder
            write.mark = ImportMark(load: load, order: order, lines: numbers.map { UInt32($0 + 1) })
            sum += try take(.write(write)).rawValue
        } else if staged == Self.batches + 1 {
            erased = [Array("s\(load)".utf8)]
            try history.write([.erasure(of: erased[0], in: dataset)])
        } else {
            _ = try take(verb(.commit(.init(sum: sum))))
            self.load = nil
        }
    }

    private func verb(_ verb: LoadVerb) -> Command {
        .load(LoadCommand(.verb(verb), of: load ?? LogIndex(0), in: dataset, by: history.owner))
    }

    private func take(_ command: Command) throws -> LogIndex {
        guard case .written(let index)? = try history.apply(command) else { throw history.failure("a load is refused") }
        return index
    }
}
