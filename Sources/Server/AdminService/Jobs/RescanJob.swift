import AdminWire
import Core
import Replica
import Store
import Synchronization
import Threads

/// The rescan of a node's stored records: one at a time, begun by an administrator's call and looked at by later ones, since it may take
/// minutes. It reads an image, and is given up when that stands in the way of the state (`SnapshotSource.obstacle`).
package final class RescanJob: Sendable {
    enum State: Sendable {
        case idle
        case running(examined: UInt64)
        case ended(appliedIndex: LogIndex, found: [RescannedDataset])
        case failed(String)
    }

    private struct Job {
        var number: UInt64 = 0
        var state = State.idle
        var isCancelled = false
    }

    private let job = Mutex(Job())

    /// Creates the job of a node that has made no rescan.
    package init() {}

    /// The number of the newest rescan, from 1, and how far it is. 0: there was none.
    var now: (number: UInt64, state: State) { job.withLock { ($0.number, $0.state) } }

    /// Begins a rescan, unless one is under way. If the stored bytes are not what was written, the replica hears of it.
    func begin(_ store: StateStore, of replica: Replica) {
        let begins = job.withLock { job in
            if case .running = job.state { return false }
            job.number += 1
            job.state = .running(examined: 0)
            job.isCancelled = false
            return true
        }
        guard begins else { return }
        // Blocks for the disk, so not on the pool that everybody shares.
        Task {
            let state = await Blocking.run { self.run(store, replica) }
            job.withLock { $0.state = state }
        }
    }

    /// Ends the one under way; for a node that stops.
    package func cancel() { job.withLock { $0.isCancelled = true } }

    private func run(_ store: StateStore, _ replica: Replica) -> State {
        var read: SnapshotSource?
        do throws(StoreError) {
            let image = try store.exportSnapshot()
            read = image
            var obstacle: String?
            let found = try image.rescan { examined in
                obstacle = image.obstacle
                return job.withLock { job in
                    job.state = .running(examined: examined)
                    return !job.isCancelled && replica.damage == nil && obstacle == nil
                }
            }
            guard let found else {
                return .failed(replica.damage.map { "the state is damaged: \($0)" } ?? obstacle.map { "aborted: \($0)" } ?? "the node is stopping")
            }
            // What is wrong with a state that is gone says nothing of the one that took its place.
            if let obstacle = image.obstacle, !image.isInForce { return .failed("aborted: \(obstacle)") }
            let unsound = found.filter { !$0.isSound }.map { "\($0.dataset)" }
            if !unsound.isEmpty {
                replica.reportDamage("a rescan found records that are not what was written, of dataset \(unsound.joined(separator: ", "))")
            }
            return .ended(appliedIndex: image.header.applied.index, found: found)
        } catch {
            if error.isDamage, read?.isInForce != false { replica.reportDamage("\(error)") }
            return .failed("\(error)")
        }
    }
}

extension AdminService {
    /// If asked to, begins a rescan of the stored records unless one is under way, and says how far it is. Once it has ended: what is kept and what
    /// was found of each dataset, in one snapshot. A difference is this node's own damage: it is out of service then until it is rebuilt. Works without a quorum.
    func rescan(_ request: RescanRequest, _ caller: AdminCaller) async throws(Failure) -> RescanStatus {
        let stack = try stack()
        await barrierIfPossible(stack)
        try authorise(caller, stack)
        if request.begins { stack.rescan.begin(stack.store, of: stack.replica) }
        let now = stack.rescan.now, number = Int64(now.number)
        switch now.state {
        case .idle: return RescanStatus(number: number, state: .idle)
        case let .running(examined):
            return RescanStatus(number: number, state: .running, progress: .init(examined: Int64(examined), total: Int64(try records(stack))))
        case let .failed(reason): return RescanStatus(number: number, state: .failed, reason: reason)
        case let .ended(index, found):
            let catalogue = try view(stack) { view throws(StoreError) in view.catalogue }
            let rows = found.map { row in Self.dataset(row, code: catalogue.dataset(row.dataset)?.code ?? "\(row.dataset)") }
            return RescanStatus(number: number, state: .ended, result: .init(appliedIndex: Int64(index.rawValue), datasets: rows))
        }
    }

    private static func dataset(_ row: RescannedDataset, code: String) -> RescanStatus.Dataset {
        .init(
            code: code, isSound: row.isSound, records: Int64(row.kept.records), found: Int64(row.found.records), digest: row.kept.digest.description,
            foundDigest: row.found.digest.description, damaged: Int64(row.damaged), content: row.content.description)
    }

    func records(_ stack: any AdministeredStack) throws(Failure) -> UInt64 {
        try view(stack) { view throws(StoreError) in try view.figures().reduce(0) { $0 + $1.figures.records } }
    }
}
