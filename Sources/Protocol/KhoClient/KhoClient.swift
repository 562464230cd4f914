import Core
import Logging
import NIOPosix
import NIOSSL
import Records
import Transport
import Wire

/// A client of a Kho cluster. Connects to one of the query nodes, to another when that fails, and sends again what may be sent again. Share one
/// among all tasks: requests of many tasks travel together.
///
/// The connection is made with the first call or by `connect`, kept, and made anew when it is lost. Every call ends within the deadline of the
/// settings or of its options.
///
/// The certificate files are read again every 5 s and before each connection, so renewed ones need no restart. Files that do not fit together
/// are not used.
public final class KhoClient: Sendable {
    let settings: KhoSettings
    var connector: Connector { requester.connector }
    let requester: Requester
    /// Of the certificate's own principal, and of others.
    let session: WriteSession
    let sessions: WriteSessions
    let keptDescriptions: Descriptions
    /// It has the connection from another client.
    private let isSharing: Bool

    /// Reads the certificate files and connects, so that what is wrong with them shows here. `endpoints`: query nodes as `host:port`, tried in
    /// turn. Throws `identity`, `invalid`, `unreachable` after one round, or `node` if the cluster does not know the certificate's principal.
    public static func connect(
        endpoints: [String], tls: KhoTLS, settings: KhoSettings = KhoSettings()
    ) async throws(KhoError) -> KhoClient {
        let client = try KhoClient(endpoints: endpoints, tls: tls, settings: settings)
        do throws(KhoError) { _ = try await client.connector.connection(by: .after(settings.deadline)) } catch {
            client.close()
            throw error
        }
        return client
    }

    /// The same without connecting yet.
    public init(endpoints: [String], tls: KhoTLS, settings: KhoSettings = KhoSettings()) throws(KhoError) {
        self.settings = settings
        let one = try Connector(endpoints: endpoints, port: .client, tls: tls, settings: settings)
        if settings.connectsPerLoop {
            requester = Requester(connectors: MultiThreadedEventLoopGroup.singleton.makeIterator().map(one.bound))
        } else {
            requester = Requester(connectors: [one])
        }
        session = WriteSession()
        sessions = WriteSessions()
        keptDescriptions = Descriptions()
        isSharing = false
    }

    init(sharing client: KhoClient, caller: CallerToken?) {
        settings = client.settings
        requester = Requester(connectors: client.requester.connectors, caller: caller)
        session = client.session
        sessions = client.sessions
        keptDescriptions = client.keptDescriptions
        isSharing = true
    }

    /// Ends the connection. Calls under way fail with `closed`, `unreachable` or, writes, `outcomeUnknown`. Of a client that `as` has made
    /// it ends nothing: the connection belongs to the client that was connected.
    public func close() {
        guard !isSharing else { return }
        for connector in requester.connectors { connector.close() }
    }

    /// Who the cluster takes this client for (`role/agency/system`), and which node it is connected to; connects if need be.
    public func identity() async throws(KhoError) -> KhoIdentity {
        let deadline = deadline(nil)
        let principal = requester.caller == nil ? nil : try await bound(by: deadline).principal
        let connection = try await connector.connection(by: deadline)
        return KhoIdentity(
            principal: principal ?? connection.principal, node: connection.welcome.node, clusterName: connection.welcome.clusterName,
            clusterID: connection.welcome.clusterID)
    }

    /// Reports each change of node, and slow or failed lookups, to this logger, at the level `info`.
    public func log(to logger: Logger) { onChangeOfNode { logger.info("\($0)") } }

    /// Calls the action with a sentence for a log, on any thread.
    package func onChangeOfNode(_ action: @escaping @Sendable (String) -> Void) {
        for connector in requester.connectors { connector.changeAction.withLock { $0 = action } }
    }

    /// The name of the node that is in use, or was last; empty before the first connection. A loop that has not
    /// connected yet names the node of another loop.
    package var node: String {
        let own = connector.node
        guard own.isEmpty else { return own }
        return requester.connectors.lazy.map(\.node).first { !$0.isEmpty } ?? ""
    }

    /// A sentence for each host name whose lookup is slow or has failed.
    package var lookupTroubles: [String] { connector.lookupTroubles.map(\.text) }

    /// Calls the action once, on any thread, when a request first has to wait for space in the cluster.
    package func onFirstLowSpace(_ action: @escaping @Sendable () -> Void) {
        connector.lowSpaceAction.withLock { $0 = action }
    }

    /// The certificate files in use.
    package var certificates: ClientIdentity { connector.identity }

    /// Reads the certificate files now. Blocks on the disk; the connection is replaced in the background.
    package func reloadCertificates() {
        connector.identity.reload()
        for connector in requester.connectors { Task { await connector.replaceOutdatedConnection() } }
    }

    /// Whom the node takes the caller for, on the connection that there is.
    func bound(by deadline: MonotonicTime) async throws(KhoError) -> Bound {
        var attempt = Attempt(deadline: deadline, .always)
        return try await requester.call(.bind, &attempt) { _ in [] }.decoded(as: Bound.self, .bound)
    }

    func deadline(_ given: Duration?) -> MonotonicTime { .after(given ?? settings.deadline) }
}

/// Both ends of a client's connection.
public struct KhoIdentity: Sendable, Equatable {
    /// Who the cluster takes the client for: `role/agency/system`.
    public var principal: String
    /// The node's name.
    public var node: String
    public var clusterName: String
    public var clusterID: ClusterID
}

/// An answer with what the node says about it.
public struct KhoReply<Value: Sendable>: Sendable {
    /// What was asked for.
    public var value: Value
    /// At which index, under which rights, how fresh.
    public var info: ReplyInfo
}

/// How a read is to be made.
public struct ReadOptions: Sendable {
    /// The fields wanted; nil for every visible one.
    public var fields: [FieldID]?
    /// How fresh the answer must be.
    public var consistency: Consistency
    /// For whom and why, for the log of disclosures.
    public var context: RequestContext
    /// Instead of the settings' deadline.
    public var deadline: Duration?

    public init(
        fields: [FieldID]? = nil, consistency: Consistency = .linearizable, context: RequestContext = RequestContext(),
        deadline: Duration? = nil
    ) {
        self.fields = fields
        self.consistency = consistency
        self.context = context
        self.deadline = deadline
    }

    /// The preamble but for the handle, which belongs to a connection.
    func preamble(_ dataset: DatasetID) throws(KhoError) -> RequestPreamble {
        try Arguments.check(context)
        return RequestPreamble(handle: 0, dataset: dataset, consistency: consistency, fields: try Arguments.mask(fields), context: context)
    }
}

extension RequestPreamble {
    func with(handle: UInt32) -> RequestPreamble {
        var copy = self
        copy.handle = handle
        return copy
    }
}

extension Connector {
    /// Reads the TLS files.
    convenience init(endpoints: [String], port: WirePort, tls: KhoTLS, settings: KhoSettings) throws(KhoError) {
        guard settings.program.utf8.count <= Limits.nameBytes, settings.programVersion.utf8.count <= Limits.nameBytes else {
            throw .invalid("the program's name and version have at most \(Limits.nameBytes) bytes each")
        }
        let endpoints = try Dialling.endpoints(settings.spreads ? endpoints.shuffled() : endpoints)
        let identity = try port == .administration ? ClientIdentity.shared(tls) : ClientIdentity(tls)
        let cluster = identity.current.name.cluster
        self.init(dialling: Dialling(endpoints: endpoints, port: port, cluster: cluster, settings: settings), identity: identity)
    }
}
