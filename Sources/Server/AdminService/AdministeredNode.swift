import AdminWire
import Core
import Logging
import NodeFiles
import QueryService
import Transport

/// What the handlers use of the running node. The composition root implements it.
package protocol AdministeredNode: Sendable {
    associatedtype Stack: AdministeredStack

    /// The configuration that the process was started with.
    var configuration: NodeConfiguration { get }
    /// The identity of the data directory.
    var identity: NodeIdentity { get }
    /// The node's certificate, key and authorities.
    var tls: RenewableIdentity { get }
    /// Reloads `tls` from its files.
    var certificates: CertificateWatch { get }
    /// The certificates that the administration port has seen.
    var administrators: CertificateEnds { get }
    /// Records commands and refusals.
    var audit: AuditFile { get }
    /// The log of the process.
    var logger: Logger { get }
    /// Whether a service manager has started the process.
    var isSupervised: Bool { get }
    /// The replica and its services; nil until the node belongs to a cluster.
    var stack: Stack? { get }
    /// The lack of space for which a member has no stack yet.
    var openingShortage: SpaceShortage? { get }

    /// Makes the node a member of a cluster, durably, and starts its stack. Repeating the call is no error.
    func join(_ place: NodeIdentity.Place) async throws(JoinError)
    /// Returns the replica's metrics and alarms; nil without a stack.
    func replicaStatus() async -> NodeStatus.Replica?
    /// Notes, for status and probes, whether `node.drain` keeps the client port closed.
    func note(sendsClientsAway: Bool)
}

/// Why a node does not join a cluster.
package enum JoinError: Error {
    /// The node is already another member, or in another cluster.
    case alreadyMember(NodeIdentity.Place)
    /// Another call is in progress.
    case busy
    case failed(NodeError)
}
