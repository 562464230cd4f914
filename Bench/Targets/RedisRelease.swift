/// The product and version behind the `redis…` targets: Valkey if it is on the `PATH`, else Redis.
package struct RedisRelease: Sendable, CustomStringConvertible {
    /// "Valkey 9.1.0".
    package let description: String
    private let numbers: [Int]

    /// Parses the output of `--version`: "Valkey server v=9.1.0 sha=…". Nil for any other text.
    package init?(versionLine: String) {
        let words = versionLine.split(separator: " ")
        guard let version = words.dropFirst().first(where: { $0.hasPrefix("v=") })?.dropFirst(2) else { return nil }
        numbers = version.split(separator: ".").compactMap { Int($0) }
        guard numbers.count >= 2 else { return nil }
        description = "\(words[0]) \(version)"
    }

    /// The release that the targets would start; nil if there is none. Runs the server with `--version`.
    package static func installed() -> RedisRelease? {
        (try? programs()).flatMap { RedisRelease(versionLine: Programs.version($0.server, ["--version"])) }
    }

    /// Why this release cannot be the target; nil if it can, or if the target is another store.
    package func refusal(ofTarget name: String) -> String? {
        guard let setting = RedisSetting(rawValue: name) else { return nil }
        if setting.replicas > 0, numbers.lexicographicallyPrecedes([7, 2]) {
            return "\(self) has no WAITAOF, so it cannot confirm a replica's fsync"
        }
        if setting.hasIOThreads, numbers[0] < 8 { return "\(self) does not support I/O threads with TLS" }
        return nil
    }

    /// The paths of the server and of its command-line client.
    static func programs() throws(BenchError) -> (server: String, client: String) {
        if let server = try? Programs.find("valkey-server", package: "valkey-server") {
            return (server, try Programs.find("valkey-cli", package: "valkey-tools"))
        }
        return (
            try Programs.find("redis-server", package: "valkey-server or redis-server"),
            try Programs.find("redis-cli", package: "redis-tools")
        )
    }
}
