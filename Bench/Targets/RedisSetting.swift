import BenchMeasure

/// How Valkey or Redis is run, by the name of the target.
enum RedisSetting: String, CaseIterable {
    case plain = "redis"
    case tls = "redis-tls"
    case threaded = "redis-tls-io"
    case replicated = "redis-repl"
    case replicatedAndThreaded = "redis-repl-io"

    var isTLS: Bool { self != .plain }
    var hasIOThreads: Bool { self == .threaded || self == .replicatedAndThreaded }
    var replicas: Int { self == .replicated || self == .replicatedAndThreaded ? 2 : 0 }

    /// The lines of the configuration file, without ports and paths.
    func configuration(processors: Int, isReplica: Bool = false) -> [String] {
        // The count includes the main thread. The generator takes half of the processors, and a replica has only
        // one busy connection.
        let threads = hasIOThreads && !isReplica ? max(2, processors / 2) : 1
        let common = [
            "save \"\"", "appendonly yes", "appendfsync always", "auto-aof-rewrite-percentage 0",
            "user default on nopass ~* +@all", "io-threads \(threads)",
        ]
        guard replicas > 0 else { return common }
        // Writes wait for the faster replica only. A buffer limit could disconnect the other one during a load.
        // The timeout outlasts the suspension of a primary between its runs.
        return common + [
            "tls-replication yes", "repl-diskless-sync-delay 0", "client-output-buffer-limit replica 0 0 0",
            "repl-timeout 86400",
        ]
    }

    /// What the servers promise.
    func description(version: String, processors: Int) -> TargetDescription {
        TargetDescription(
            name: rawValue, version: version,
            durability: replicas > 0
                ? "append-only file, fdatasync on the primary and one replica before a write counts "
                    + "(appendfsync always, WAITAOF 1 1 behind each batch)"
                : "append-only file, fdatasync before the answer (appendfsync always)",
            replication: replicas > 0 ? "a primary and two replicas over TLS, without failover" : "none: one server",
            encryption: isTLS ? "TLS 1.3 with certificates on both sides" : "none", filtering: "none: the whole value",
            consistency: replicas > 0
                ? "reads at the primary, which may show a write that no replica has yet" : "linearizable, one server",
            configuration: configuration(processors: processors))
    }
}
