import Core
import Disclosures
import NodeFiles
import QueryService
import Replica
import Stewardship
import Store

/// What the handlers use of a node that belongs to a cluster. The composition root starts and stops these parts.
package protocol AdministeredStack: Sendable {
    /// The cluster's id and this node's number.
    var place: NodeIdentity.Place { get }
    /// The replicated state.
    var store: StateStore { get }
    /// Takes proposals and read barriers.
    var replica: Replica { get }
    /// The client port; nil on a storage node.
    var query: QueryServer? { get }
    /// The slow and refused requests of that port.
    var requestLog: RequestLog? { get }
    /// Answers the steward methods on the administration port.
    var stewards: StewardService { get }
    /// This node's disclosure log.
    var disclosures: DisclosureLog { get }
    /// The periods for which the logs may be incomplete.
    var gaps: GapLedger { get }
    /// The fences that the node obeys or shows.
    var fences: FenceKeeper { get }
    /// The rescan of the stored records.
    var rescan: RescanJob { get }
    /// The backup in progress.
    var backup: BackupJob { get }
    /// The record of completed backups.
    var backups: BackupLedger { get }

    /// Writes the counts so far to the disclosure log, and waits for their mark. Returns false on failure or timeout.
    func markDisclosuresNow(within limit: Duration) async -> Bool
    /// Orders a rewrite that begins after this call, and returns its number.
    func orderRewrite() -> Int64
    /// Returns the newest level that a node's build knows, as of its last handshake.
    func levelKnown(by node: NodeID) -> Level?
    /// Returns when a node's certificate became valid, in seconds since 1970; nil if the node has not connected.
    func certificateStart(of name: String) -> Int64?
}
