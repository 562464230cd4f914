import AdminWire
import Backup
import Core
import Cryptography
import NodeFiles
import Replica
import Store
import Threads

extension AdminService {
    /// Begins a backup of the node's state, sealed with the key that the node's configuration names: the number to ask for its pieces with, and what it is of. Works
    /// without a quorum.
    func beginBackup(_: BackupRequest, _ caller: AdminCaller) async throws(Failure) -> BackupStart {
        let stack = try stack()
        let hasAllWrites: Bool = await catchesUp(stack)
        try authorise(caller, stack)
        // A restoration of this backup would know nothing of the review.
        let review: RightsReview = .init(directory: runtime.configuration.data)
        if await Blocking.run({ review.isDue }) {
            throw Failure(.refused, "review the rights before a backup; kho member add --rights-reviewed ends the review")
        }
        guard let path = runtime.configuration.backupKey else {
            throw Failure(.refused, "this node cannot make backups: its configuration names no encryption key ([backup] key); `kho node backup-key` creates one")
        }
        if let damage = stack.replica.damage { throw Failure(.unavailable, "this node's state is damaged and is being rebuilt: \(damage)") }
        guard stack.store.applied.policyIndex > LogIndex(0) else {
            guard hasAllWrites else {
                throw Failure(.unavailable, "this node has no data to back up until it hears from a leader")
            }
            throw Failure(.refused, "the cluster has not been formed yet: there is nothing to back up")
        }
        let key: BackupKey
        do throws(KeyFileError) { key = try BackupKey(path: path) } catch { throw Failure(.refused, "\(error)") }
        let (identity, cluster) = (runtime.identity, stack.place.cluster)
        // The newest in the log: a node that is removed gets that entry, but never hears that it was committed.
        let membership = await stack.replica.currentStatus().membership
        let isMember = membership.contains(stack.place.node) && !membership.leaving.contains(stack.place.node)
        // Before the image is taken, which is then at least as new.
        let (staleness, now) = (stack.replica.stalenessMilliseconds, WallClock.now())
        let begun: (number: UInt64, header: SnapshotHeader)
        do throws(BackupJob.Refusal) {
            begun = try stack.backup.begin(stack.store, key: key, for: caller.description) { header in
                BackupDescription(
                    cluster: cluster, clusterName: identity.clusterName, node: identity.name, version: Version.current, time: WallClock.now(),
                    snapshot: header.encoded())
            }
        } catch { throw failure(error, stack) }
        let (number, header) = begun
        let time = header.time.milliseconds
        // A fenced single voter confirms its own state, but the successor has the later writes.
        let isFenced = stack.fences.isFenced
        let moment = isMember && !isFenced ? BackupLedger.moment(logTime: time, staleness: staleness, now: now) : nil
        if let moment { stack.backups.begin(number, moment: moment) }
        return BackupStart(
            name: identity.name, backup: Int64(number), appliedIndex: Int64(header.applied.index.rawValue), entries: Int64(header.entries),
            origin: .init(cluster: identity.clusterName, clusterID: cluster.description, time: time, isMember: isMember, isCurrent: moment != nil),
            mayLackWrites: isFenced || !hasAllWrites)
    }

    /// Waits until the state has every acknowledged write; false if no leader confirms that. A restarted node is back
    /// at its checkpoint, which may be empty, so the wait outlasts an election, unless the backup is stale anyway.
    private func catchesUp(_ stack: any AdministeredStack) async -> Bool {
        let end: MonotonicTime = MonotonicTime.now().adding(milliseconds: 3_000)
        var patience: Duration = .milliseconds(500)
        while await !stack.replica.passesBarrier(within: patience) {
            let moment: Int64? = BackupLedger.moment(
                logTime: stack.store.applied.time.milliseconds, staleness: stack.replica.stalenessMilliseconds,
                now: WallClock.now())
            let isEmpty = stack.store.applied.policyIndex == LogIndex(0)
            guard moment != nil || isEmpty, !stack.replica.isDamaged else { return false }
            do { try await Task.sleep(for: .milliseconds(50)) } catch { return false }
            let now: MonotonicTime = .now()
            guard now < end else { return false }
            patience = .nanoseconds(end.nanoseconds(since: now))
        }
        return true
    }

    /// How far the backup is, and the bytes of the piece.
    func backupPiece(_ request: BackupPieceRequest, _ caller: AdminCaller) async throws(Failure) -> (BackupPiece, [UInt8]) {
        let stack = try stack()
        try authorise(caller, stack)
        let (number, place) = (request.backup, request.piece)
        guard number > 0, place >= 0 else {
            throw Failure(.invalidRequest, path: "piece", "expected the numbers of a backup and of a piece")
        }
        let piece: BackupJob.Piece
        do throws(BackupJob.Refusal) { piece = try await stack.backup.piece(UInt64(place), of: UInt64(number), for: caller.description) } catch { throw failure(error, stack) }
        let whole = piece.whole.map { BackupPiece.Whole(bytes: Int64($0.bytes), sha256: $0.digest.description) }
        if whole != nil { stack.backups.sent(UInt64(number)) }
        return (BackupPiece(piece: place, entries: Int64(piece.entries), whole: whole), piece.bytes)
    }

    /// Counts a backup that its client has stored, or aborts one that it cannot store. Only that client knows the number.
    func endBackup(_ request: BackupEndRequest, _ caller: AdminCaller) async throws(Failure) -> BackupEnd {
        let stack = try stack()
        try authorise(caller, stack)
        let number = UInt64(clamping: request.backup)
        if request.isStored { return BackupEnd(isCounted: await count(number, stack)) }
        stack.backup.abort("the client could not store it", number: number)
        return BackupEnd(isCounted: false)
    }

    func backupStatus(_ stack: any AdministeredStack) async -> BackupStatus {
        let now = WallClock.now()
        let age: Int64? = stack.backups.newest(now: now).map { max(0, now - $0) / 1_000 }
        var status: BackupStatus = .init(hasKey: runtime.configuration.backupKey != nil, ageSeconds: age)
        status.hasRecords = (try? records(stack)) != 0
        status.isWaived = !runtime.configuration.requiresBackup
        guard let path = runtime.configuration.backupKey else { return status }
        status.fingerprints = await Blocking.run { try? BackupKey(path: path).fingerprints }
        if status.fingerprints == nil { status.unreadableKey = path }
        return status
    }

    private func count(_ number: UInt64, _ stack: any AdministeredStack) async -> Bool {
        await Blocking.run { [ledger = stack.backups, logger = runtime.logger] in
            do throws(FileError) { return try ledger.count(number) } catch {
                logger.warning("the time of the newest backup is not saved: a restart forgets it", metadata: ["error": "\(error)"])
                return true
            }
        }
    }

    private func failure(_ refusal: BackupJob.Refusal, _ stack: any AdministeredStack) -> Failure {
        switch refusal {
        case .job(.busy): Failure(.throttled, "another backup of this node is in progress", retryAfterMilliseconds: 1_000)
        case .job(.unknown): Failure(.refused, "this administrator has no such backup in progress on this node")
        case let .job(.aborted(reason)): Failure(.refused, "the backup was aborted: \(reason)")
        case let .outOfOrder(next): Failure(.invalidRequest, path: "piece", "the next piece is \(next)")
        case let .failed(error):
            if error.isDamage, stack.replica.reportDamage("\(error)") { Failure(.unavailable, "this node's state is damaged and is being rebuilt: \(error)") } else { Failure(.internal, "\(error)") }
        }
    }
}
