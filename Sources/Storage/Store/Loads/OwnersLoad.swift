import Core
import LMDB

/// What readers of a dataset need to know of its owner's last load.
///
///     meta   "loaded" | dataset u32  →  state u8 | time i64 | changed at u64
package struct OwnersLoad: Equatable, Sendable {
    package enum State: UInt8, Sendable {
        /// No load of the owner is partly applied, or about to be.
        case idle
        /// Each record is as before the load or as after it. Whatever reads many records must wait.
        case applying
        /// The dataset lacks its indexes, and may have rows that will be rejected. Every read and write must wait.
        case exclusive
    }

    package var state: State = .idle
    /// The log time of its commit; nil if there was none.
    package var committedAt: LogTime?
    /// The log index at which the last load that needed steps began them. An answer whose parts are from snapshots
    /// with the same, in the state `idle`, has all of that load.
    package var changedAt: LogIndex = LogIndex(0)

    static func key(_ dataset: DatasetID) -> [UInt8] { Array("loaded".utf8) + Applier.key(dataset, []) }

    func encoded() -> [UInt8] {
        [state.rawValue] + LoadKey.bytes(committedAt?.milliseconds ?? 0) + LoadKey.bytes(changedAt.rawValue)
    }

    static func read(
        _ dataset: DatasetID, _ transaction: borrowing some ReadableTransaction & ~Copyable, _ databases: Databases
    ) throws(StoreError) -> OwnersLoad {
        guard let row = try databases.meta.value(of: key(dataset), transaction) else { return OwnersLoad() }
        guard row.count == 17, let state = State(rawValue: row[0]) else { throw Load.damage }
        let bytes = row.span.bytes
        return OwnersLoad(
            state: state, committedAt: LogTime(milliseconds: bytes.number(at: 1)),
            changedAt: LogIndex(bytes.number(at: 9)))
    }
}
