import Admission
import Catalogue
import Core
import Glibc
import Replay
import SegmentLog
import Store

/// Turns a surviving node into the only voter of a new cluster, with everything on its disk. That includes log entries
/// that it does not know to be committed, since acknowledged writes may be among them.
///
/// The old state stays as it is found, in the folder `lost` of the data directory, where no node starts from it. A stop
/// at any step leaves a directory that no node starts from either, and of which the command goes on. Holds the
/// directory's lock for as long as it lives.
package struct DirectoryRecovery {
    private let configuration: NodeConfiguration
    private let directory: DataDirectory
    /// The node's identity as a member of the cluster that is lost.
    private let identity: NodeIdentity
    private let old: NodeIdentity.Place
    /// A copy of `contents` that has passed the gate, and is recovered in their place.
    package var passed: ScratchState?
    /// The files of `EarlierTerms`.
    package var earlierTerms: [EarlierTerms.File] = []
    /// The ends of the clusters that the gate has taken into account.
    package var seen: [Descent.Relative] = []
    /// Whether the new cluster begins closed.
    package var verdict: Founding.Verdict = Founding.Verdict()

    private var data: String { configuration.data }
    /// The new cluster's files, until they are complete.
    private var folder: String { data + "/recovered" }
    /// The old identity while the new one is being made: without an identity no node starts.
    private var hidden: String { NodeIdentity.hiddenPath(in: data) }
    private var lost: String { data + "/lost" }

    /// Takes the directory of a node that is stopped. Changes nothing but what an earlier run had begun.
    package init(_ configuration: NodeConfiguration) throws(RestoreError) {
        guard configuration.role == .storage else { throw .notAStorageNode(configuration.name) }
        self.configuration = configuration
        // Files of root's would keep the node from starting. A volume is root's, and writable for its group.
        var status = stat()
        if stat(configuration.data, &status) == 0, ![geteuid(), 0].contains(status.st_uid) {
            let user = getpwuid(status.st_uid).map { String(cString: $0.pointee.pw_name) } ?? "\(status.st_uid)"
            throw .otherUser(path: configuration.data, user: user)
        }
        let name = configuration.name, path = NodeIdentity.path(in: configuration.data)
        do throws(NodeError) {
            directory = try DataDirectory(configuration, mayBegin: false)
            let cluster = directory.tls.name.cluster
            let hidden = NodeIdentity.hiddenPath(in: configuration.data)
            if FileAccess.isMissing(path), FileAccess.exists(hidden) {
                try Self.undo(in: configuration.data)
                try Self.move(hidden, to: path)
            }
            identity = try NodeIdentity.open(in: configuration.data, clusterName: cluster, name: name, mayBegin: false)
        } catch { throw .node(error) }
        guard let place = identity.place, identity.hasFiles else { throw .noMember(path: configuration.data) }
        old = place
        guard !FileAccess.exists(lost) else { throw .leftOver(path: lost) }
    }

    // MARK: Looking

    /// Describes the data that would be recovered. Throws if the disk is certain to be too small for the copy.
    package func look() throws(RestoreError) -> FormerCluster {
        try RestoreError.expectSpace(in: data)
        let store = try openStore()
        // The pages of a state are at least half full, and those of its copy are full.
        try RestoreError.expectSpace(store.filledBytes / 2, in: data)
        let tail = try tail(after: store.applied.position)
        var membership: Membership
        let descent: Descent?
        var gaps: [KnownGap]
        let catalogue: Catalogue
        do throws(StoreError) {
            membership = try store.withReadView { view throws(StoreError) in try view.membership() }
            descent = try store.withReadView { view throws(StoreError) in try view.descent() }
            gaps = try store.withReadView { view throws(StoreError) in try view.gaps() }
            catalogue = try store.withReadView { view throws(StoreError) in view.catalogue }
        } catch { throw .node(.store(error)) }
        if membership.members.isEmpty { membership = old.firstMembership }
        if let entry = tail.last(where: { $0.kind == .membership }) {
            do throws(DecodingError) { membership = try Membership(decoding: entry.payload) } catch {
                throw .damagedState("\(error)")
            }
        }
        for entry in tail where entry.kind == .command && Command.kind(of: entry.payload) == .gaps {
            if case .gaps(let more)? = try? Command(decoding: entry.payload) { gaps += more }
        }
        var former = FormerCluster(
            name: identity.clusterName, id: old.cluster, membership: membership,
            last: tail.last.map { LogPosition(index: $0.index, term: $0.term) } ?? store.applied.position,
            time: (tail.last?.time ?? store.applied.time).milliseconds, descent: descent)
        guard !catalogue.hasAcceptedLoss || catalogue.isClosed else { return former }
        former.finderOfLostHistory = gaps.first { $0.id == KnownGap.idOfLostHistory(of: old.cluster) }?.node
        return former
    }

    /// The node's state, for reading only, and the entries that follow it. To be released before `recover`.
    package func contents() throws(RestoreError) -> (store: StateStore, tail: [LogEntry]) {
        let store = try openStore()
        return (store, try tail(after: store.applied.position))
    }

    /// The entries that the node still has, and how many of them follow its state.
    package func log() throws(RestoreError) -> (entries: [LogEntry], tail: Int) {
        let applied = try openStore().applied.position
        let entries = try entries(around: applied)
        return (entries, entries.count { $0.index > applied.index })
    }

    private func openStore() throws(RestoreError) -> StateStore {
        let options = StateStore.Options(
            mapBytes: configuration.bounds.mapBytes, knownLevel: configuration.knownLevel
        ).withOverflow
        let store: StateStore
        do throws(StoreError) {
            store = try StateStore(directory: data + "/state", cluster: old.cluster, options: options)
        } catch { throw .node(.store(error)) }
        if let damage = store.damage { throw .damagedState(damage) }
        return store
    }

    /// Entries that the state does not have yet.
    private func tail(after applied: LogPosition) throws(RestoreError) -> [LogEntry] {
        try entries(around: applied).filter { $0.index > applied.index }
    }

    /// The log's entries, if it has the state's last one.
    private func entries(around applied: LogPosition) throws(RestoreError) -> [LogEntry] {
        let log: RecoveredLog
        let bounds = configuration.bounds
        do throws(LogError) {
            (_, log) = try SegmentLog.open(
                directory: data + "/log",
                identity: LogIdentity(cluster: old.cluster, node: old.node, incarnation: identity.incarnation),
                options: LogOptions(
                    segmentBytes: bounds.segmentBytes, lowSpaceBytes: bounds.lowSpaceBytes, mayCreate: false))
        } catch { throw .node(.log(error)) }
        guard log.base.index <= applied.index else {
            throw .damagedState("the log begins at \(log.base.index), after the state at \(applied.index)")
        }
        let count = Int(applied.index.rawValue - log.base.index.rawValue)
        // A state that came from another node may be ahead of the log, or have replaced what stands there.
        let term = count == 0 ? log.base.term : count <= log.entries.count ? log.entries[count - 1].term : nil
        return term == applied.term ? log.entries : []
    }

    // MARK: Recovering

    package struct Outcome: Sendable {
        package var cluster: ClusterID
        package var founding: Founding
        /// The code and the number of records of each dataset.
        package var datasets: [(code: String, records: UInt64)]
        /// Where the old state lies now.
        package var lost: String
        /// Why the new cluster is closed.
        package var closedBy: [Closing]
        /// The level of the recovered state, and so of the new cluster.
        package var level: Level
    }

    /// Recovers the node. Blocks while it copies the state, for which the disk needs free space.
    ///
    /// - Parameter clock: the new cluster's time, in milliseconds since 1970; nil keeps the log's.
    package func recover(clock: Int64?, progress: (UInt64) -> Void = { _ in }) throws(RestoreError) -> Outcome {
        FileAccess.removeTree(folder)
        do throws(NodeError) {
            // From here on the old cluster cannot come to life with entries that it may not have decided.
            try Self.move(NodeIdentity.path(in: data), to: hidden)
            do throws(FileError) { try FileAccess.makeFolders(folder) } catch { throw .file(error) }
        } catch { throw .node(error) }
        let voter = FoundingVoter(configuration: configuration, seen: seen, verdict: verdict)
        let outcome: Outcome
        do throws(RestoreError) { outcome = try makeState(voter, clock, progress) } catch {
            // Half a copy would keep the disk full.
            FileAccess.removeTree(folder)
            throw error
        }
        do throws(LogError) { try voter.makeLog(in: folder + "/log", after: outcome.founding.position) } catch {
            throw .node(.log(error))
        }
        do throws(NodeError) {
            try takeOver()
            try voter.identity(clusterName: identity.clusterName).save(in: data)
        } catch { throw .node(error) }
        unlink(hidden)
        FileAccess.removeTree(folder)
        return outcome
    }

    /// Applies the log to its end, and copies the state into that of the new cluster.
    private func makeState(
        _ voter: FoundingVoter, _ clock: Int64?, _ progress: (UInt64) -> Void
    ) throws(RestoreError) -> Outcome {
        let store: StateStore
        if let passed { store = passed.store } else { store = try openStore() }
        var tail = try tail(after: store.applied.position)[...]
        let made: (founding: Founding, datasets: [(code: String, records: UInt64)], old: SnapshotHeader)
        let members: [Membership.Member]
        let closedBy: [Closing]
        do throws(StoreError) {
            while !tail.isEmpty {
                _ = try store.apply(Array(tail.prefix(Self.entriesAtOnce)))
                tail = tail.dropFirst(Self.entriesAtOnce)
            }
            members = try store.withReadView { view throws(StoreError) in try view.membership().members }
            let image = try store.exportSnapshot()
            var header = image.header
            let founding = voter.founding(after: header, clock: clock)
            header.cluster = voter.cluster
            let new = try StateStore(
                directory: folder + "/state", cluster: voter.cluster,
                options: .init(mapBytes: configuration.bounds.mapBytes, knownLevel: configuration.knownLevel))
            let sink = try new.beginInstall(header)
            while let chunk = try image.nextChunk() {
                try sink.write(chunk)
                progress(image.entries)
            }
            try sink.prepare(founding: founding)
            try new.install(sink)
            let datasets = try new.withReadView { view throws(StoreError) in
                let catalogue = view.catalogue
                return try view.figures().map {
                    (code: catalogue.dataset($0.dataset)?.code ?? "\($0.dataset)", records: $0.figures.records)
                }
            }
            closedBy = try new.withReadView { view throws(StoreError) in view.catalogue.closedBy }
            made = (founding, datasets, image.header)
        } catch { throw RestoreError(error, writingTo: data) }
        try GapFile(directory: data, node: configuration.name).noteRestoration(of: made.old, members: members)
        do throws(NodeError) { try FenceLedger.notePredecessor(old.cluster, members: members, in: data) } catch {
            throw .node(error)
        }
        try EarlierTerms(directory: data).write(earlierTerms)
        try RightsReview(directory: data).begin(for: verdict, at: made.old.level)
        return Outcome(
            cluster: voter.cluster, founding: made.founding, datasets: made.datasets, lost: lost, closedBy: closedBy,
            level: made.old.level)
    }

    private static let entriesAtOnce = 4_096

    /// Puts the old files aside and the new ones in their place.
    private func takeOver() throws(NodeError) {
        do throws(FileError) { try FileAccess.makeFolders(lost) } catch { throw .file(error) }
        for name in ["state", "log", "met", NodeIdentity.copyMark] where FileAccess.exists(data + "/" + name) {
            try Self.move(data + "/" + name, to: lost + "/" + name)
        }
        for name in ["state", "log"] { try Self.move(folder + "/" + name, to: data + "/" + name) }
    }

    /// Puts the old files back after a stop in `takeOver`.
    private static func undo(in data: String) throws(NodeError) {
        for name in ["state", "log", "met", NodeIdentity.copyMark] where FileAccess.exists(data + "/lost/" + name) {
            // What stands there is the new cluster's.
            FileAccess.removeTree(data + "/" + name)
            try move(data + "/lost/" + name, to: data + "/" + name)
        }
        rmdir(data + "/lost")
    }

    private static func move(_ path: String, to new: String) throws(NodeError) {
        guard rename(path, new) == 0 else { throw .file(FileError(operation: "rename", path: path, code: errno)) }
        do throws(FileError) {
            try FileAccess.syncFolder(of: path)
            try FileAccess.syncFolder(of: new)
        } catch { throw .file(error) }
    }
}
