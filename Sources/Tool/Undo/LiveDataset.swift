import AdminWire
import Catalogue
import ClusterAdmin
import Console
import Core
import KhoClient
import Records
import Replay
import Store
import Wire

/// A dataset as the cluster described it to its owner, at one log index.
struct LiveDataset {
    let description: DatasetDescription
    let cluster: ClusterID
    let index: LogIndex
    /// The fields of today's schema.
    let fields: [FieldID]
    /// The index of the dataset's last erasure, or 0.
    let lastErasure: LogIndex

    init(_ description: DatasetDescription, cluster: ClusterID, at index: LogIndex, lastErasure: LogIndex) {
        self.lastErasure = lastErasure
        (self.description, self.cluster, self.index) = (description, cluster, index)
        fields = description.schema.fields.map(\.id)
    }

    /// Asks a query node. Throws unless the caller is a system of the dataset's owner.
    init(_ code: String, by client: KhoClient) async throws(CommandError) {
        let id: DatasetID = try await client.dataset(named: code).id
        // Before the description, so that it is not after `index`.
        var terms: ErasureTerms?
        do throws(CommandError) { terms = try await client.erasureTerms(of: code, withMembers: false) } catch {
            // A caller that is not the owner is refused below.
            guard error.number == ErrorCode.denied.rawValue else { throw error }
        }
        let answer: Description, identity: (cluster: ClusterID, principal: String)
        do throws(KhoError) {
            identity = (try await client.welcome().clusterID, try await client.identity().principal)
            answer = try await client.describe("", id, after: DatasetID(0), nil)
        } catch { throw CommandError(error) }
        guard let dataset = answer.datasets.first else { throw CommandError(WireError(.denied)) }
        // Any other writer may be shown only some fields or records, and would restore the rest wrongly.
        guard let terms, identity.principal.hasPrefix("consumer/\(dataset.owner)/") else {
            throw CommandError(
                ErrorCode.denied.rawValue, "only a system of agency \(dataset.owner) can undo writes to \(code)",
                remedy: "--context with the owner's; kho context list", status: .noPermission)
        }
        self.init(
            dataset, cluster: identity.cluster, at: answer.info.appliedIndex,
            lastErasure: LogIndex(UInt64(clamping: terms.lastErasure)))
    }

    /// Whether the replayed state has this catalogue and these records.
    func isState(of replay: ArchiveReplay) throws(ReplayError) -> Bool {
        try replay.read { view throws(StoreError) in
            let digest: UInt128 = try view.figures(of: description.id)
                .keyedDigest(of: description.id, key: view.catalogue.tokenKey)
            return view.state.policyIndex == description.describedAt && digest == description.summary?.figures?.digest
        }
    }
}
