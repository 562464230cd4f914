import Catalogue
import Core
import Records
import Replay
import Store

/// A write that took effect, as far as it concerns one dataset.
struct AppliedWrite {
    let point: ArchivePoint
    /// `AGENCY/SYSTEM`, as of the entry.
    let principal: String
    let session: SessionID
    let operations: [WriteOperation]
    /// See `WriteCommand.omitsRows`. Nil at a level that does not note it.
    var omitsRows: Bool?
    /// The number of its load, if it is the commit or a step of one. It may then have no operations.
    var load: LogIndex?
}

/// A replay that reports the writes to the dataset of one code. Owned by one task; its methods block.
final class WriteReplay {
    let replay: ArchiveReplay
    /// Each version of the dataset that the replay has passed. One that was deleted and made again has another id.
    private(set) var versions: [Dataset] = []
    /// As of the replay's position.
    private(set) var catalogue: Catalogue = .init()
    private let code: String
    /// The index at which the level began to note omitted rows. A write that was checked earlier has no note.
    private var notedSince: LogIndex = LogIndex(0)

    /// Replays through `base`.
    init(_ cluster: ArchivedCluster, dataset code: String, base: LogIndex, in scratch: String) throws(ReplayError) {
        self.code = code
        replay = try ArchiveReplay(cluster, toward: base, in: scratch)
        try replay.advance(through: base)
        replay.state.reportsLoads = true
        try readCatalogue()
    }

    /// The last entry that the replay can reach without a gap.
    var reach: ArchivePoint {
        get throws(ReplayError) { try replay.cluster.period(at: .index(replay.position.index)).end }
    }

    /// Applies the entries through the index.
    func advance(through end: LogIndex, observe: (AppliedWrite) -> Void) throws(ReplayError) {
        // Names are those of the write's time: the principal may be deleted later.
        var stops: [LogIndex] = []
        try replay.cluster.forEachEntry(after: replay.position.index, through: end) { entry in
            guard entry.kind == .command, Command.operations(entry.payload) == 1 else { return }
            switch try? Command(decoding: entry.payload) {
            case .catalogue, .catalogueChanges, .level: stops.append(entry.index)
            default: break
            }
        }
        for stop in stops + [end] {
            let dataset: DatasetID? = catalogue.dataset(code: code)?.id
            try replay.advance(through: stop) { entry, outcome in
                if case .loaded(let rows)? = outcome, rows.dataset == dataset {
                    return observe(
                        AppliedWrite(
                            point: entry.point, principal: catalogue.path(of: rows.principal),
                            session: SessionID(rows.load.rawValue), operations: rows.operations,
                            omitsRows: rows.omitsRows,
                            load: rows.load))
                }
                // A retry is answered with the index of its first application.
                guard outcome == .written(entry.index), let write = entry.write, write.mark?.isStaged != true else {
                    return
                }
                let operations: [WriteOperation] = write.operations.filter { $0.dataset == dataset }
                guard !operations.isEmpty else { return }
                let principal: String = catalogue.path(of: write.principal)
                let isNoted = catalogue.level.notesOmittedRows && write.policyIndex >= notedSince
                observe(
                    AppliedWrite(
                        point: entry.point, principal: principal, session: write.session, operations: operations,
                        omitsRows: isNoted || write.omitsRows ? write.omitsRows : nil))
            }
            if !catalogue.level.notesOmittedRows { notedSince = stop }
            try readCatalogue()
        }
    }

    private func readCatalogue() throws(ReplayError) {
        catalogue = try replay.read { view throws(StoreError) in view.catalogue }
        if let dataset = catalogue.dataset(code: code), dataset != versions.last { versions.append(dataset) }
    }
}

extension LogEntry {
    /// The entry's write, whether or not it took effect. It may only stage its rows.
    var write: WriteCommand? {
        switch kind == .command ? try? Command(decoding: payload) : nil {
        case .write(let write), .byToken(_, .write(let write)): write
        default: nil
        }
    }
}
