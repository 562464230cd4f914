import AdminWire
import Catalogue
import Core
import Store

extension AdminService {
    /// Accepts the losses that have closed the cluster.
    func openCluster(_ request: OpenRequest, _ caller: AdminCaller) async throws(Failure) -> OpenAnswer {
        let stack = try stack()
        try await barrier(stack, for: caller)
        let catalogue = try view(stack) { view throws(StoreError) in view.catalogue }
        let actor = try administrator(caller, catalogue)
        guard catalogue.isClosed else { throw Failure(.refused, "the cluster is not closed") }
        let last = LogIndex(UInt64(clamping: request.through))
        return try await propose(.open(through: last, actor: actor.id), stack).answer()
    }
}

extension ClosedStatus {
    /// Nil if the cluster is open.
    init?(of catalogue: Catalogue) {
        guard let first = catalogue.closedBy.first, let last = catalogue.closedBy.last else { return nil }
        self.init()
        since = first.time.milliseconds
        index = Int64(clamping: last.index.rawValue)
        // The nodes find one lost history with different ends.
        let latest = catalogue.closedBy.filter { $0.cause == .rewind }.max { $0.endTime < $1.endTime }
        reasons = catalogue.closedBy.filter { $0.cause != .rewind || $0 == latest }.map(\.sentence)
        isRewound = latest != nil
    }
}
