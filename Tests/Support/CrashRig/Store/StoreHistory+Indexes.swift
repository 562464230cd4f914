import Catalogue
import Core
import Records
import Store

/// What a history with indexes has besides its writes. `StoreLife` makes checkpoints at the entries 20, 45 and 100 and
/// installs a snapshot of entry 90: each of them has an index that is being built or cleared.
extension StoreHistory {
    /// More records than one step takes, so that an index is not built by the entry that declares it.
    func load(_ dataset: DatasetID) throws {
        try write((0..<600).map { WriteOperation(kind: .put, dataset: dataset, key: Array("u\($0)".utf8), fields: []) })
        try write([Self.claim("a", dataset)])
    }

    /// The entries that come before the write of this turn.
    func interleave(_ turn: Int, _ dataset: DatasetID) throws {
        switch turn {
        case 2, 52:
            let columns: Document = [turn == 2 ? "name" : "fold(name)"]
            try change(.dataset, ["code": "units", "indexes": [["fields": columns, "unique": columns]]])
        // The first index is built, then the second. Then the first is cleared.
        case 40, 70:
            let index = try store.withReadView { view throws(StoreError) in
                view.catalogue.dataset(dataset)?.indexes.map(\.id).max()
            }
            guard let index else { throw failure("no index is declared") }
            try apply(.indexReady(index))
        case 84:
            let index = try store.withReadView { view throws(StoreError) in try view.nextIndexWork(isLowOnSpace: false)
            }
            guard let index else { throw failure("no index needs a step") }
            try apply(.indexStep(index: index))
        case 45, 65, 95:
            guard case .rejected(let rejection)? = try write([Self.claim("u\(turn)", dataset)]),
                rejection.reason == .duplicate
            else { throw failure("a duplicate is not refused") }
        case 8: try apply(.act(StewardCommand(verb: .review, document: ["code": "units"]), actor: PrincipalID(2)))
        default: if turn % 10 == 3 { try mark(file: UInt32(turn / 10 + 1)) }
        }
        // An image must equal this state byte for byte, so its indexes and sums are audited here, once.
        let rescan = try store.withReadView { view throws(StoreError) in try view.rescan() }
        guard rescan?.allSatisfy(\.isSound) == true else { throw failure("a rescan objects") }
    }

    /// A put of the one name that is always taken.
    private static func claim(_ key: String, _ dataset: DatasetID) -> WriteOperation {
        WriteOperation(
            kind: .put, dataset: dataset, key: Array(key.utf8), fields: [.init(FieldID(1), .string("taken"))])
    }

    private func mark(file: UInt32) throws {
        let day = LocalDay(at: store.applied.time.milliseconds)
        let reader = UsageKey(owner: "a", dataset: "units", principal: "consumer/a/sys")
        let mark = DisclosureMark(
            log: 7, node: "q1", previous: file == 1 ? .zero : .init(file: file - 1, bytes: 100),
            position: .init(file: file, bytes: 100), hash: [UInt8](repeating: 5, count: DisclosureMark.hashBytes),
            usage: [.init(day: day, key: reader, counts: ReadCounts(requests: 1))],
            agreements: [.init(day: day, agreement: "g", records: 2)])
        guard try apply(.mark(mark)) == .catalogueChanged(["taken": true]) else { throw failure("a mark is not taken") }
    }
}

extension Figures {
    /// Counts what an image that was found right has in it.
    mutating func count(contentOf store: StateStore) throws(StoreError) {
        try store.withReadView { view throws(StoreError) in
            if try view.nextIndexWork(isLowOnSpace: false) != nil { unfinishedIndexes += 1 }
            if try view.changedDatasets(after: LogIndex(0), rowsMax: 0) != [] { withChanges += 1 }
            if view.state.loadBits != 0 { unfinishedLoads += 1 }
            if try !view.lastMarks().isEmpty { withMarks += 1 }
            if view.catalogue.level == .newest { atNewestLevel += 1 }
        }
    }
}
