import Access
import Catalogue
import Core
import LMDB
import Records

/// What an erasure needs and does beyond a deletion.
extension Applier {
    /// Why an operation that `concernsErasure` is refused; nil if it is judged like any other.
    @inline(never)
    func objection(
        to operation: EncodedOperation, on target: WriteTarget, at index: LogIndex,
        _ transaction: borrowing WriteTransaction
    ) throws(StoreError) -> Rejection.Reason? {
        // Releases of the earlier levels stop at such an entry, so query nodes propose none.
        guard target.level.knowsErasures else { throw .unknownCommand(index) }
        guard target.plan.isOwner else { return .denied }
        guard let known = operation.noErasureAfter else { return nil }
        let row: [UInt8]? = try copied(transaction, databases.meta, LastErasure.key(target.dataset))
        return try LastErasure.index(in: row) > known ? .erasedSince : nil
    }

    /// Writes `LastErasure` for a batch that is taken, and keeps its keys out of loads.
    @inline(never)
    func noteErasures(
        of write: EncodedWrite, at entry: LogEntry, _ transaction: inout WriteTransaction
    ) throws(StoreError) {
        let erasures = write.operations.filter(\.isErasure)
        for id in Set(erasures.map(\.dataset)).sorted() {
            try put(&transaction, databases.meta, LastErasure.key(id), LastErasure.encoded(entry.index))
            let keys = erasures.filter { $0.dataset == id }.map { Array(entry.payload[$0.key]) }
            try bar(keys, of: id, at: entry.time, &transaction)
        }
    }

    /// See `StateStore.eraseOutsideLog`.
    func erase(_ keys: [[UInt8]], of id: DatasetID, _ transaction: inout WriteTransaction) throws(StoreError) -> Int {
        guard let dataset = catalogue.dataset(id) else { return 0 }
        let plan: AccessPlan = .compile(
            for: .anyone(of: dataset.owner), dataset: dataset, in: catalogue, at: state.time)
        let target: WriteTarget = .init(plan, dataset, catalogue.level, deciding: FieldMask())
        var count: Int = 0
        for key in keys {
            guard let change = try removal(of: key, from: target, transaction) else { continue }
            try storeEntries(keys: key.span.bytes, &transaction)
            try carryOut([change], keys: key.span.bytes, records: RawSpan(), &transaction)
            count += 1
        }
        try bar(keys, of: id, at: state.time, &transaction)
        return count
    }

    /// Nil if there is no such record. Leaves its index entries in `entries`.
    private func removal(
        of key: [UInt8], from target: WriteTarget, _ transaction: borrowing WriteTransaction
    ) throws(StoreError) -> Change? {
        let whole: RecordKey = .init(target.dataset, key.span.bytes)
        guard let old = try stored(whole, target.dataset, transaction) else { return nil }
        entries.removeAll()
        entries.add(key: key.indices, in: key.span.bytes, from: old, to: nil, target)
        let digest: RecordsDigest = .init(key: whole.bytes, record: old.bytes)
        return Change(dataset: target.dataset, key: key.indices, old: digest, new: nil)
    }
}

extension Command {
    /// The erasures that a command asks for. It decodes no values.
    package static func erasures(_ bytes: [UInt8]) -> [WriteOperation] {
        (EncodedWrite(bytes)?.operations ?? []).filter(\.isErasure).map {
            .erasure(of: Array(bytes[$0.key]), in: $0.dataset, if: $0.condition)
        }
    }
}

extension StateStore {
    /// The index of a record's last write, staged ones included; nil if there is no such record.
    package func lastWrite(of key: [UInt8], in dataset: DatasetID) throws(StoreError) -> LogIndex? {
        try open.writer.stage { applier, transaction throws(StoreError) in
            let whole = RecordKey(dataset, key.span.bytes)
            guard let record = try applier.stored(whole, dataset, transaction) else { return nil }
            return record.modifiedAt
        }
    }

    /// Stages the removal of records without a log entry, at any level, and returns how many there were. It stores no
    /// change. Only for a private copy: the state then differs from that of every replica.
    package func eraseOutsideLog(_ keys: [[UInt8]], of dataset: DatasetID) throws(StoreError) -> Int {
        do throws(StoreError) {
            return try open.writer.stage { applier, transaction throws(StoreError) in
                try applier.erase(keys, of: dataset, &transaction)
            }
        } catch { throw open.generation.named(error) }
    }
}
