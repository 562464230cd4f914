import Core
import Records
import Synchronization
import Wire

/// The snapshot that the batches of one export are read from. One event loop of one node keeps it.
///
/// If it is lost, the export continues from a new snapshot only where the dataset's figures prove that no record has
/// changed. Otherwise the scan fails with `MOMENT_LOST`.
package final class ScanMoment: Sendable {
    private struct State {
        var index: LogIndex = Scan.newMoment
        var connection: Connection?
        /// Whether the next batch is from another snapshot than those before it.
        var isRenewed: Bool = false
    }

    private let figures: DatasetSummary.Figures?
    private let state: Mutex<State> = Mutex(State())

    /// - Parameter dataset: as it was described before the first batch.
    package init(of dataset: DatasetDescription) { figures = dataset.summary?.figures }

    var index: LogIndex { state.withLock { $0.index } }
    /// The connection that leads to the snapshot, as long as it takes requests.
    var connection: Connection? { state.withLock { $0.connection }.flatMap { $0.isUsable ? $0 : nil } }

    /// Lets the client choose the next connection, as after an error.
    func leave() { state.withLock { $0.connection = nil } }

    /// Asks for a new snapshot. False if that cannot be compared with the lost one.
    func renew() -> Bool {
        guard figures != nil else { return false }
        state.withLock { $0 = State(isRenewed: true) }
        return true
    }

    /// Notes where a batch is from. Throws if its records may be of another state than the earlier ones.
    func note(_ info: ReplyInfo, on connection: Connection, of scan: KhoScan) async throws(KhoError) {
        if state.withLock({ $0.isRenewed }) {
            let now = try await scan.client.describe("", scan.dataset, after: DatasetID(0), scan.options.deadline)
            guard now.datasets.first?.summary?.figures == figures else { throw .node(.momentLost) }
        }
        state.withLock { $0 = State(index: info.appliedIndex, connection: connection) }
    }
}
