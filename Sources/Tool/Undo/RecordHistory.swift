import Core
import Records
import Replay
import Store

/// What happened to the records that a period wrote. Owned by one task; its methods block, and throw `ReplayError` or
/// the spool's `FileError`.
final class RecordHistory {
    /// What is known of one key.
    struct Trace {
        /// The place in the spool of the record before the period; nil if there was none, or it was erased.
        let before: Range<Int>?
        /// A write that is to be undone took effect.
        var isWritten: Bool = false
        /// The record after the period differs from that before it.
        var isChanged: Bool = false
        /// The last write that must stay: one after the period, or by another writer.
        var keptWrite: LogIndex?
        /// The period wrote it, and it was erased then or later. The other members describe what followed.
        var isErased: Bool = false
    }

    let writes: WriteReplay
    let spool: RecordSpool
    /// Has the keys of refused writes too.
    private(set) var traces: [[UInt8]: Trace] = [:]
    /// The writes to undo.
    private(set) var runs: WriteRuns = .init()
    /// The other principals that wrote in the period.
    private(set) var otherWriters: Set<String> = []
    /// The later writes that stay, and have left out unchanged rows. Those rows are in no entry of the log. At a level
    /// that does not note this, any put or update by the owner may be such a write.
    private(set) var confirmations: WriteRuns = WriteRuns()
    /// The level before the period.
    let level: Level
    private let dataset: LiveDataset
    private let request: UndoRequest

    /// Replays to the beginning of the period, or as near to it as the archive goes.
    /// Whether the entries so far have the commit of the request's load.
    private var isCommitted: Bool = false

    init(_ request: UndoRequest, of dataset: LiveDataset, in cluster: ArchivedCluster, scratch: String) throws {
        (self.request, self.dataset) = (request, dataset)
        let base: LogIndex = try request.period.base(in: cluster)
        writes = try WriteReplay(cluster, dataset: dataset.description.code, base: base, in: scratch)
        level = writes.catalogue.level
        spool = try RecordSpool(in: scratch)
    }

    /// Applies the entries through the index. It can be called again when the archive has grown: a key that is new then
    /// still has its record from before the period.
    func advance(through end: LogIndex) throws {
        let id: DatasetID = dataset.description.id
        var written: Set<[UInt8]> = []
        var span: ClosedRange<LogIndex>?
        try writes.replay.cluster.forEachEntry(after: writes.replay.position.index, through: end) { entry in
            // Its rows come after what others wrote while it was staged.
            if let load = request.load, !isCommitted { isCommitted = entry.committedLoad == load }
            guard request.period.contains(entry.point), request.load == nil || isCommitted else { return }
            span = (span?.lowerBound ?? entry.index)...entry.index
            for operation in entry.write?.operations ?? [] where operation.dataset == id {
                written.insert(operation.key)
            }
        }
        if let span {
            try writes.advance(through: span.lowerBound.previous) { _ in }
            // A load may have staged its rows before the period.
            try writes.replay.read { view throws(StoreError) in
                try view.forEachStagedRow(of: id) { written.insert($0.key) }
            }
            // In key order, the state and the spool are read from front to back.
            let keys: [[UInt8]] = written.sorted { $0.lexicographicallyPrecedes($1) }
            let before: ReplayedRecords = .init(of: id, in: writes)
            for key in keys where traces[key] == nil {
                traces[key] = Trace(before: try before.bytes(of: key).map(spool.append))
            }
            try writes.advance(through: span.upperBound, observe: note)
            let after: ReplayedRecords = .init(of: id, in: writes)
            for key in keys {
                let old: Record? = try spool.record(at: traces[key]?.before, key: key)
                traces[key]?.isChanged = !Record.areEqual(old, try after.record(of: key), in: dataset.fields)
            }
        }
        try writes.advance(through: end, observe: note)
    }

    private func mayBeImport(_ write: AppliedWrite) -> Bool {
        write.principal.utf8.starts(with: "\(dataset.description.owner)/".utf8)
            && write.operations.contains { $0.kind != .delete }
    }

    private func note(_ write: AppliedWrite) {
        let isInPeriod: Bool = request.period.contains(write.point)
        let isUndone: Bool =
            isInPeriod && write.principal == request.writer ?? write.principal
            && (request.load == nil || write.load == request.load)
        if !write.operations.isEmpty {
            if isUndone { runs.add(write) } else if isInPeriod { otherWriters.insert(write.principal) }
        }
        if !isUndone, !runs.all.isEmpty, write.omitsRows ?? mayBeImport(write) { confirmations.add(write) }
        for operation in write.operations {
            if operation.isErasure, let trace = traces[operation.key] {
                traces[operation.key] = Trace(before: nil, isErased: isUndone || trace.isWritten || trace.isErased)
            } else if isUndone {
                traces[operation.key]?.isWritten = true
            } else {
                traces[operation.key]?.keptWrite = write.point.index
            }
        }
    }
}
