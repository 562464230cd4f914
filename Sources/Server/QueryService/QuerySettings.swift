import Core
import NIOCore
import Stewardship
import Wire

/// What a query server is made with.
package struct QuerySettings: Sendable {
    /// The node's name, and the cluster's, as the greeting says them.
    package var node: String
    package var version: String
    package var clusterName: String
    package var clusterID: ClusterID
    /// Client connections at a time.
    package var connectionsMax = Limits.connections
    /// Those of one principal among them.
    package var connectionsPerPrincipalMax = Limits.connectionsPerPrincipal
    /// Bytes of frames, received in part or being answered, of all connections, and of those of one principal.
    package var receivedBytesMax = Limits.receivedBytes
    package var receivedBytesPerPrincipalMax = Limits.receivedBytesPerPrincipal
    /// Milliseconds for the TLS handshake and HELLO, and for a frame that has begun (and 1 ms more for 64 bytes of it).
    package var patienceMilliseconds = UInt64(Limits.handshakeMilliseconds)
    /// Milliseconds without a byte taken by a client whose answers wait.
    package var stallMilliseconds = UInt64(Limits.stallMilliseconds)
    /// Bytes that wait to be written to a connection before its requests are answered and read no longer.
    package var outgoingBytesMax = Limits.outgoingBytesPerConnection
    /// Bytes that wait to be written to all connections of a principal, roughly: a connection that finds many others of its
    /// principal has less than `outgoingBytesMax`, and `outgoingBytesMin` at the least.
    var outgoingBytesPerPrincipal = 256 << 20
    var outgoingBytesMin = 256 << 10
    /// Bytes of requests of one connection that are under way.
    package var requestBytesMax = Limits.requestBytesInFlight
    /// Handles by token of all connections.
    package var handlesByTokenMax = Limits.handlesByToken
    /// Bytes after which a connection is to be replaced by another, with other keys.
    var tlsKeyBytesMax = Limits.tlsKeyBytes
    /// The clock that patience and the waits of large writes are measured by.
    package var clock: @Sendable () -> MonotonicTime = { MonotonicTime.now() }
    /// Counts the pages that the calling thread has read from the disk. With nil no loop is ever cold (`StepPacer`).
    package var diskReads: (@Sendable () -> Int)?
    /// The clock that certificates end by, milliseconds since 1970.
    package var wallClock: @Sendable () -> Int64 = { WallClock.now() }
    /// Milliseconds after which a scan's batch that is not full, or a count that is not complete, is answered as it is.
    package var stepMilliseconds: Double = 250
    /// Visible records, and milliseconds of its own steps, within which a batch is sorted without an index.
    var sortedRecords: Int = Limits.sortedRecords, sortMilliseconds: Int = Limits.sortMilliseconds
    /// Records that one step of a scan or a count examines before others on the loop are served.
    package var examinedMax = Limits.scanExaminedRecords
    /// Milliseconds of requests that an event loop answers before it reads its sockets again.
    package var turnMilliseconds: Double = 5
    /// For so long after a short request a loop expects another, and its scans pause often (`StepPacer`).
    var sharedMilliseconds: UInt64 = 100
    /// For so long after a barrier has succeeded, a loop may speculate. Without a quorum, every frame would be dropped.
    var speculationMilliseconds: UInt64 = 1_000
    /// Microseconds that an event loop goes on looking at its sockets after it has answered, before it sleeps; 0 for never.
    package var busyPollMicroseconds = Limits.busyPollMicroseconds
    /// Bytes after which a batch of a scan ends.
    package var batchBytes = 1 << 20
    /// Bytes of lines that wait for the disclosure log before logged requests wait too.
    package var disclosureBacklogBytes = Limits.disclosureBacklogBytes
    /// Asks the members how long they keep deleted data.
    package var memberTerms: MemberTermsSource = { _ in [] }
    /// Asks the query nodes about their disclosure logs.
    package var memberLogs: (any MemberLogs)?
    /// From so many milliseconds on a request is slow.
    package var slowMilliseconds: Int = 100
    /// Takes each slow or refused request. It is called on event loops, and must not block.
    package var noteRequest: @Sendable (NotableRequest) -> Void = { _ in }
    /// Replaces the cluster's window for large writes.
    var bulkWindowBytes: Int?
    /// The nanoseconds for which the calling thread has waited for a processor.
    var processorWait: @Sendable () -> Int? = ProcessorWaits.ofThisThread

    package init(node: String, version: String, clusterName: String, clusterID: ClusterID) {
        self.node = node
        self.version = version
        self.clusterName = clusterName
        self.clusterID = clusterID
    }

    /// `examinedMax` less a random part. A client that stalls its own request makes it end by time after few steps. With
    /// steps of a known size, that would count the hidden records for it.
    func examinedInStep() -> Int {
        let spread = Limits.scanExaminedRecords / 2
        return examinedMax > spread ? examinedMax - Int.random(in: 0...spread) : examinedMax
    }

    /// Bytes that may wait to be written to a connection that is its principal's so manieth.
    func outgoingBytesMax(ofConnection number: Int) -> Int {
        min(outgoingBytesMax, max(outgoingBytesMin, outgoingBytesPerPrincipal / max(1, number)))
    }
}

/// What an auditor hears of. Says who and what was asked, never a key or a value.
package enum QueryEvent: Hashable, Sendable {
    /// A request was refused for want of a right. `gateway`: who passed it on, if it was not the principal itself. `dataset`: the number that
    /// was asked for, which may be none's. `context`: for whom and why it was made, as the token says, or else the request.
    case denied(
        principal: String, gateway: String? = nil, operation: String, dataset: DatasetID, context: RequestContext = RequestContext(),
        remote: String)
    /// A certificate that names no active principal, or of another role or cluster; or a `principal` for whom its holder asked, and whose
    /// token stands for nobody any longer.
    case unauthenticated(certificate: String, principal: String? = nil, remote: String)
    /// A token was not taken. `issuer`: whose it claims to be, if somebody is registered who signs such tokens. `rule`: the number of the first
    /// that it breaks (`TokenRule`).
    case refusedToken(gateway: String, issuer: String?, rule: UInt8, remote: String)
    /// A connection broke the protocol and was closed with this error.
    case misbehaved(certificate: String, code: UInt16, remote: String)
    /// A stored record does not fit its checksum.
    case damagedRecord(dataset: DatasetID)
    /// A steward method that changes the catalogue was called, or one that reads was denied.
    case stewardship(StewardLine)
}

/// The protocol's name in the TLS handshake.
package enum QueryProtocol {
    package static let name = "kho/1"
}
