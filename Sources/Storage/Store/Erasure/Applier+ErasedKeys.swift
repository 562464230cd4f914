import Access
import Catalogue
import Core
import LMDB
import Records

/// Keeps erased records out of imports.
extension Applier {
    /// Erased keys that expire in one minute of log time.
    private static let expiredKeysMax: Int = 4_096

    /// Whether an import's operation would add a record whose key was erased.
    ///
    /// - Parameter readmitted: see `Load.readmitted`.
    @inline(never)
    func isErased(
        _ operation: EncodedOperation, in bytes: RawSpan, on target: WriteTarget, readmitted: [[UInt8]]?,
        _ transaction: borrowing WriteTransaction
    ) throws(StoreError) -> Bool {
        guard operation.kind == .put, let erased = try erasedKeys(on: target, transaction) else { return false }
        let key = bytes.extracting(operation.key)
        guard try stored(RecordKey(target.dataset, key), target.dataset, transaction) == nil else { return false }
        let row = erased.row(of: key)
        return try readmitted?.contains(row) == true
            ? false : ErasedKeys.bars(databases.loads.value(of: row, transaction))
    }

    /// Nil if the dataset has none.
    private func erasedKeys(on target: WriteTarget, _ transaction: borrowing WriteTransaction) throws(StoreError)
        -> ErasedKeys?
    {
        if target.hasErasedKeys == nil, let dataset = catalogue.dataset(target.dataset) {
            let keys = ErasedKeys(of: dataset, in: catalogue)
            target.erasedKeys = try keys.exist(transaction, databases) ? keys : nil
            target.hasErasedKeys = target.erasedKeys != nil
        }
        return target.erasedKeys
    }

    /// Readmits the keys of the records that the owner's write has added.
    @inline(never)
    func readmit(
        _ changes: [Change], keys: RawSpan, by principal: PrincipalID, at time: LogTime,
        _ transaction: inout WriteTransaction
    )
        throws(StoreError)
    {
        for change in changes where change.old == nil {
            guard
                let target = target?.dataset == change.dataset
                    ? target : newTarget(change.dataset, of: principal, at: time, for: .write),
                let erased = try erasedKeys(on: target, transaction), target.plan.isOwner
            else { continue }
            let row = erased.row(of: keys.extracting(change.key))
            guard let time = try databases.loads.value(of: row, transaction), ErasedKeys.bars(time) else { continue }
            try set(row, to: time + [1], in: .loads, &transaction)
        }
    }

    private func forgetErasedKey(_ row: [UInt8], _ transaction: inout WriteTransaction) throws(StoreError) {
        guard let time = try databases.loads.value(of: row, transaction) else { return }
        try set(row, to: nil, in: .loads, &transaction)
        try set(LoadKey.expiries + Array(time.prefix(8)) + row, to: nil, in: .loads, &transaction)
    }

    /// Stores the digests of erased keys, and takes their rows out of all loads.
    func bar(_ keys: [[UInt8]], of id: DatasetID, at time: LogTime, _ transaction: inout WriteTransaction)
        throws(StoreError)
    {
        guard catalogue.level.knowsLoads, let dataset = catalogue.dataset(id) else { return }
        let erased = ErasedKeys(of: dataset, in: catalogue)
        let (rows, stamp) = (keys.map { erased.row(of: $0.span.bytes) }, LoadKey.bytes(time.milliseconds))
        for row in rows {
            try forgetErasedKey(row, &transaction)
            try set(row, to: stamp, in: .loads, &transaction)
            try set(LoadKey.expiries + stamp + row, to: [], in: .loads, &transaction)
        }
        target = nil
        discardBuild(withAnyOf: keys, in: id)
        for var load in try Load.active(transaction, databases) where load.dataset == id {
            load.readmitted.removeAll(where: rows.contains)
            try remove(Set(keys.map { $0[...] }), from: &load, &transaction)
            try store(load, &transaction)
        }
    }

    /// Reads every piece of the load.
    private func remove(_ keys: Set<ArraySlice<UInt8>>, from load: inout Load, _ transaction: inout WriteTransaction)
        throws(StoreError)
    {
        let prefix = LoadKey.pieces(load.number)
        var start = prefix
        while case let found = try databases.loads.rows(prefix, from: start, max: Self.clearedPieces, transaction),
            let last = found.last
        {
            for stored in found {
                let piece = try StagedPiece(key: stored.key, bytes: stored.value)
                let erased = piece.rows.filter { keys.contains(piece.bytes[$0.operation.key]) }
                guard !erased.isEmpty else { continue }
                let kept = piece.rows.filter { !keys.contains(piece.bytes[$0.operation.key]) }
                // To another writer it is as if its row had been written first.
                let blanks = load.isOwners ? [] : erased.flatMap { _ in StagedPiece.blankRow }
                let value = (piece.value(of: kept) ?? []) + blanks
                // Its own key may have the erased one.
                try set(piece.key, to: nil, in: .loads, &transaction)
                if !value.isEmpty { try set(LoadKey.piece(piece.key), to: value, in: .loads, &transaction) }
                for row in erased where row.operation.kind != .delete && load.isOwners {
                    try reject(row.line, Rejection(.erased), in: &load, &transaction)
                }
            }
            start = last.key + [0]
        }
    }

    /// Each minute of log time.
    func expireErasedKeys(at time: LogTime, _ transaction: inout WriteTransaction) throws(StoreError) {
        let end = LoadKey.expiries + LoadKey.bytes(max(0, time.milliseconds - Limits.erasedKeyMilliseconds))
        for row in try databases.loads.rows(LoadKey.expiries, to: end, max: Self.expiredKeysMax, transaction) {
            try forgetErasedKey(Array(row.key.dropFirst(end.count)), &transaction)
        }
    }
}
