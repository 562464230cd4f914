import Archive
import Configuration
import Core
import Volumes

/// What `khod` is started with. Read from a TOML file; every key that is not known and every value that is not right is an
/// error with its line.
package struct NodeConfiguration: Equatable, Sendable {
    package enum Role: String, Sendable, CaseIterable {
        /// A voter: keeps the log and the records.
        case storage
        /// A learner that serves clients.
        case query
    }

    package enum LogLevel: String, Sendable, CaseIterable {
        case trace, debug, info, notice, warning, error
    }

    /// The services' addresses, `host:port`. `client` is nil on a storage node, and `metrics` where the file says nothing.
    package struct Addresses: Equatable, Sendable {
        package var peer: String
        package var admin: String
        package var client: String?
        package var metrics: String?
    }

    package struct Files: Equatable, Sendable {
        package var certificate: String
        package var key: String
        package var ca: String
    }

    package struct Bounds: Equatable, Sendable {
        /// Bytes of address space that LMDB reserves; the most that the records may grow to.
        package var mapBytes = 64 << 30
        /// Whether Kho reads LMDB's pages itself: to look keys up together, and to check the pages of a scan.
        package var readsPages = true
        /// Bytes of one log segment.
        package var segmentBytes = 64 << 20
        /// Free bytes of the log's disk below which writes are refused, while deletions, reads and elections go on.
        package var lowSpaceBytes = 512 << 20
        /// Bytes of log kept for nodes that are a little behind; one that is further behind gets a snapshot.
        package var logRetentionBytes = 32 << 20
        /// A checkpoint is due after so many bytes were changed, or after so many milliseconds.
        package var checkpointBytes = 64 << 20
        package var checkpointMilliseconds = 10_000
        /// Bytes a second of a state that is sent to another node as a whole.
        package var snapshotBytesPerSecond = 64 << 20
        /// Client connections of a query node.
        package var connections = Limits.connections
        /// Microseconds that an event loop of a query node goes on looking at its sockets after it has answered, before it sleeps; 0 for never.
        package var busyPollMicroseconds = Limits.busyPollMicroseconds
        /// From so many milliseconds on a request gets a line in the request log.
        package var slowRequestMilliseconds: Int = 100
        /// Event loops for clients and administrators.
        package var clientLoops = Processors.usable
    }

    package var role: Role
    /// The node's name in its certificate; what administrators call it.
    package var name: String
    /// The data directory; made if it is missing. Paths are as the process uses them, if the configuration was read by `load`.
    package var data: String
    /// Lines of JSON about every administrative act and denial. `DATA/audit.jsonl` if not given.
    package var audit: String
    package var disclosures = DisclosureSettings()
    /// Where the services listen.
    package var listen: Addresses
    /// What other nodes, administrators and clients are told; `listen` if not given.
    package var advertise: Addresses
    /// Where other nodes are to be looked for first, by their names: for a cluster whose nodes have all moved at once.
    package var peers: [String: String] = [:]
    /// Nil if the file does not say whether the storage must be encrypted.
    package var encryption: EncryptionPolicy?
    /// Whether a place that a container takes with it keeps the node from starting.
    package var requiresVolumes: Bool = false
    package var tls: Files
    /// The file of the key that backups of this node are sealed with; nil if it gives none.
    package var backupKey: String?
    /// Whether health fails while the cluster has records and no backup.
    package var requiresBackup: Bool = true
    /// Nil if the node does not archive.
    package var archive: ArchiveSettings?
    package var logLevel = LogLevel.info
    package var bounds = Bounds()
    /// Days within which a deleted record leaves the node's files; 0 if the node rewrites them on request only.
    package var rewriteDays: Int = 7
    /// Consensus: milliseconds of a tick, and ticks without a leader until an election.
    package var tickMilliseconds = 20
    package var electionTicks = 10
    package var heartbeatTicks = 2
    /// The newest level that this process applies. No key of the file: an older one makes it a node of an older release, for tests.
    package var knownLevel = Level.newest
    /// The file that this process was started with. No key of the file.
    package var filePath: String?
}

extension NodeConfiguration {
    /// Every key there is.
    static let keys = [
        "role", "name", "data", "audit", "listen.peer", "listen.admin", "listen.client", "listen.metrics", "advertise.peer", "advertise.admin",
        "advertise.client", "tls.certificate", "tls.key", "tls.ca", "backup.key", "log.level", "storage.map_size", "storage.segment_size",
        "storage.log_retention", "storage.low_space", "storage.checkpoint_bytes", "storage.checkpoint_milliseconds", "storage.snapshot_rate", "storage.page_reader", "limits.connections",
        "storage.encryption", "storage.rewrite_days", "loops.clients", "loops.busy_poll_microseconds",
        "loops.slow_milliseconds",
        "consensus.tick_milliseconds", "consensus.election_ticks", "consensus.heartbeat_ticks",
        "disclosures.folder", "disclosures.keep_days", "expand", "storage.require_volumes", "backup.required",
    ] + ArchiveSettings.keys

    /// Loops for clients that can be configured. Those beyond `PeerLane.readsMax` have no lane of their own, and ask
    /// for read barriers through the replica's loop.
    static let clientLoopsMax = 256

    /// Before the name of a node.
    private static let peersTable = "peers."

    /// Reads and checks a whole configuration. The first mistake in the order of the file is thrown; what is missing comes last.
    package init(_ file: TOMLFile) throws(ConfigurationError) {
        let reader = ConfigurationReader(file: file)
        let named = file.entries.map(\.key).filter { $0.hasPrefix(Self.peersTable) }
        // The table may be there before its first line.
        try reader.checkKeys(Self.keys + named + [Self.peersTable + "NAME"])

        role = try reader.choice("role")
        name = try reader.name("name")
        data = try reader.string("data")
        audit = try reader.optionalString("audit") ?? data + "/audit.jsonl"
        let peer = try reader.address("listen.peer", port: 7401) ?? "0.0.0.0:7401"
        let admin = try reader.address("listen.admin", port: 7402) ?? "127.0.0.1:7402"
        var client = try reader.address("listen.client", port: 7400)
        if role == .storage {
            for key in [
                "listen.client", "advertise.client", "limits.connections", "loops.clients",
                "loops.busy_poll_microseconds", "loops.slow_milliseconds",
            ] {
                if let entry = file[key] { throw reader.error(entry, "a storage node serves no clients; only role \"query\" has \(key)") }
            }
        } else {
            client = client ?? "0.0.0.0:7400"
        }
        listen = Addresses(peer: peer, admin: admin, client: client, metrics: try reader.address("listen.metrics", port: 7403))
        advertise = Addresses(
            peer: try reader.advertised("peer", listening: peer), admin: try reader.advertised("admin", listening: admin),
            client: nil)
        if let client { advertise.client = try reader.advertised("client", listening: client) }
        for key in named { peers[String(key.dropFirst(Self.peersTable.count))] = try reader.address(key, port: 7401) }
        tls = Files(certificate: try reader.string("tls.certificate"), key: try reader.string("tls.key"), ca: try reader.string("tls.ca"))
        backupKey = try reader.optionalString("backup.key")
        try SystemdCredential.check(backupKey, of: "backup.key", in: file)
        requiresBackup = try reader.boolean("backup.required") ?? true
        archive = try ArchiveSettings.read(from: file)
        disclosures.folder = try reader.optionalString("disclosures.folder") ?? DisclosureSettings.folder(beside: data)
        disclosures.keepDays = try reader.integer("disclosures.keep_days", in: 1...36_600) ?? disclosures.keepDays

        if file["log.level"] != nil { logLevel = try reader.choice("log.level") }
        if file["storage.encryption"] != nil { encryption = try reader.choice("storage.encryption") }
        requiresVolumes = try reader.boolean("storage.require_volumes") ?? false
        bounds.mapBytes = try reader.size("storage.map_size", in: 16 << 20...16 << 40) ?? bounds.mapBytes
        bounds.segmentBytes = try reader.size("storage.segment_size", in: 16 << 20...1 << 30) ?? bounds.segmentBytes
        bounds.logRetentionBytes = try reader.size("storage.log_retention", in: 1 << 20...1 << 40) ?? bounds.logRetentionBytes
        bounds.lowSpaceBytes = try reader.size("storage.low_space", in: 1 << 20...1 << 50) ?? bounds.lowSpaceBytes
        bounds.snapshotBytesPerSecond = try reader.size("storage.snapshot_rate", in: 1 << 20...1 << 40) ?? bounds.snapshotBytesPerSecond
        rewriteDays = try reader.integer("storage.rewrite_days", in: 0...366) ?? rewriteDays
        bounds.checkpointBytes = try reader.size("storage.checkpoint_bytes", in: 1 << 20...1 << 40) ?? bounds.checkpointBytes
        bounds.checkpointMilliseconds = try reader.integer("storage.checkpoint_milliseconds", in: 10...3_600_000) ?? bounds.checkpointMilliseconds
        bounds.readsPages = try reader.boolean("storage.page_reader") ?? bounds.readsPages
        bounds.connections = try reader.integer("limits.connections", in: 1...Limits.connections) ?? bounds.connections
        bounds.clientLoops = try reader.integer("loops.clients", in: 1...Self.clientLoopsMax) ?? bounds.clientLoops
        bounds.slowRequestMilliseconds =
            try reader.integer("loops.slow_milliseconds", in: 0...60_000) ?? bounds.slowRequestMilliseconds
        bounds.busyPollMicroseconds =
            try reader.integer("loops.busy_poll_microseconds", in: 0...Limits.busyPollMicrosecondsMax) ?? bounds.busyPollMicroseconds
        tickMilliseconds = try reader.integer("consensus.tick_milliseconds", in: 1...1_000) ?? tickMilliseconds
        electionTicks = try reader.integer("consensus.election_ticks", in: 3...1_000) ?? electionTicks
        heartbeatTicks = try reader.integer("consensus.heartbeat_ticks", in: 1...500) ?? heartbeatTicks
        if heartbeatTicks * 2 > electionTicks, let entry = file["consensus.heartbeat_ticks"] ?? file["consensus.election_ticks"] {
            throw reader.error(entry, "election_ticks must be at least twice heartbeat_ticks, or followers start elections against a healthy leader")
        }
    }

    /// Where metrics and probes are served: where the file says, or else on this machine at the port after the administrators'. Nil if that is another service's.
    package var metricsAddress: String? {
        if let asked = listen.metrics { return asked }
        guard let admin = Endpoint(listen.admin), admin.port < 65_535 else { return nil }
        let taken = [listen.peer, listen.client].compactMap { $0.flatMap { Endpoint($0)?.port } }
        return taken.contains(admin.port + 1) ? nil : "127.0.0.1:\(admin.port + 1)"
    }

    /// Reads the file of this path. Its relative paths begin at its folder (`ConfigurationFolder`), for every program that reads it.
    ///
    /// - Parameter asWritten: leaves the paths as the file has them, for showing it.
    /// - Parameter isStandalone: whether the file is of `kho start`; the working directory is then not looked at.
    package static func load(
        _ path: String, asWritten: Bool = false, isStandalone: Bool = false
    ) throws(ConfigurationError) -> NodeConfiguration {
        let text: String
        do {
            text = try FileAccess.text(path)
        } catch {
            throw ConfigurationError(file: path, line: 0, message: error.reason)
        }
        let file = try TOMLFile(parsing: text, name: path).expanded()
        var configuration = try NodeConfiguration(file)
        if !asWritten {
            try configuration.findPaths(
                of: path, namesAudit: file["audit"] != nil, namesDisclosures: file["disclosures.folder"] != nil,
                isStandalone: isStandalone)
        }
        return configuration
    }
}
