import Configuration
import Console
import Core
import Localization
import NodeFiles

/// The tables of settings in the cluster's file, and the configuration files that are made with them.
struct NodeSettings {
    private typealias Line = (key: String, value: TOMLFile.Value)

    /// The tables whose keys are passed through.
    static let tables: [String] = ["settings"] + Gateway.Purpose.allCases.map(\.table)
    /// The first line of a configuration that was not written by hand.
    static let header: String = "# kho deploy\n"
    static let peerPort: Int = 7_401
    static let metricsPort: Int = 7_403

    /// The keys and tables that follow from the rest of the cluster's file.
    private static let ownOfNode: [String] = [
        "role", "name", "data", "listen", "advertise", "tls", "backup", "archive.folder", "archive.outbox",
    ]
    private static let ownOfGateway: [String] = ["nodes", "url", "tls"]

    private let node: [Line]
    private let http: [Gateway.Purpose: [Line]]
    /// What a node makes of the settings.
    let common: NodeConfiguration

    /// Checks the keys of `khod.toml` as a node does. Those of `kho-http` are checked on its machine.
    init(_ file: TOMLFile) throws {
        func entries(of table: String, besides own: [String]) throws -> [(line: Line, number: Int)] {
            try file.entries.filter { $0.key.hasPrefix(table + ".") }.map { entry in
                let key = String(entry.key.dropFirst(table.count + 1))
                // It is written without quotation marks.
                guard (try? TOMLFile(parsing: key + " = 0", name: ""))?.entries.map(\.key) == [key] else {
                    throw file.mistake(entry.key, "\"\(key)\" is not the name of a setting")
                }
                if Self.has(own, key) { throw file.mistake(entry.key, "\(key) is set by kho deploy") }
                return ((key, entry.value), entry.line)
            }
        }
        let given = try entries(of: Self.tables[0], besides: Self.ownOfNode)
        node = given.map(\.line)
        http = try Gateway.Purpose.allCases.reduce(into: [:]) { all, purpose in
            all[purpose] = try entries(of: purpose.table, besides: Self.ownOfGateway + purpose.fixedKeys).map(\.line)
        }
        let sample = ClusterFile.Node(name: "q", site: "", host: "127.0.0.1", isQuery: true)
        let text = (node + Self.own(of: sample, archives: true, besides: node)).map { "\($0.key) = \($0.value.text)\n" }
        do {
            common = try NodeConfiguration(TOMLFile(parsing: text.joined(), name: file.name))
        } catch {
            let line = given.indices.contains(error.line - 1) ? given[error.line - 1].number : 0
            throw ConfigurationError(file: file.name, line: line, message: error.message)
        }
    }

    private static func has(_ keys: [String], _ key: String) -> Bool {
        keys.contains { key == $0 || key.hasPrefix($0 + ".") }
    }

    /// The paths are those of the packages' examples.
    private static func own(of node: ClusterFile.Node, archives: Bool, besides settings: [Line]) -> [Line] {
        var texts: [(String, String)] = [
            ("role", node.isQuery ? "query" : "storage"), ("name", node.name), ("data", "/var/lib/kho/data"),
        ]
        var ports = [("peer", peerPort), ("admin", Reach.adminPort)]
        if node.isQuery { ports.append(("client", Reach.clientPort)) }
        // A machine's own name may lead to its loopback address.
        let listening = node.hasAddress ? node.host : "0.0.0.0"
        for (service, port) in ports + [("metrics", metricsPort)] {
            texts.append(("listen." + service, Endpoint(host: listening, port: port).description))
        }
        for (service, port) in ports where !node.hasAddress {
            texts.append(("advertise." + service, Endpoint(host: node.host, port: port).description))
        }
        texts += [
            ("tls.certificate", node.name + ".crt"), ("tls.key", "/var/lib/kho/keys/\(node.name).key"),
            ("tls.ca", "ca.crt"), ("backup.key", "/var/lib/kho/keys/backup.key"),
        ]
        if archives { texts.append(("archive.folder", "/var/backups/kho")) }
        if !settings.contains(where: { $0.key == "storage.encryption" }) {
            texts.append(("storage.encryption", "required"))
        }
        return texts.map { ($0.0, .string($0.1)) }
    }

    /// The text of a node's `khod.toml`.
    func configuration(of node: ClusterFile.Node, archives: Bool) -> String {
        let foreign = (archives ? [] : ["archive"]) + (node.isQuery ? [] : ["limits", "loops"])
        let own = Self.own(of: node, archives: archives, besides: self.node)
        return Self.text(own + self.node.filter { !Self.has(foreign, $0.key) })
    }

    /// Whether callers of these instances can have a token.
    func takesTokens(_ purpose: Gateway.Purpose) -> Bool {
        [.bus, .stewards].contains(purpose) || http[purpose, default: []].contains { Self.has(["tokens"], $0.key) }
    }

    /// Where an instance listens.
    func addresses(
        of purpose: Gateway.Purpose, on node: ClusterFile.Node
    ) -> (callers: Endpoint, monitor: Endpoint, metrics: Endpoint?) {
        func given(_ key: String, port: Int) -> Endpoint? {
            guard case .string(let text)? = http[purpose]?.first(where: { $0.key == key })?.value else { return nil }
            return Endpoint(text, defaultPort: port)
        }
        let metrics = purpose.ports.metrics.map { Endpoint(host: node.hasAddress ? node.host : "0.0.0.0", port: $0) }
        return (
            given("listen.address", port: 8_080) ?? Endpoint(host: "127.0.0.1", port: purpose.ports.callers),
            given("listen.monitor", port: 8_081) ?? Endpoint(host: "127.0.0.1", port: purpose.ports.callers + 1),
            given("listen.metrics", port: 7_404) ?? metrics
        )
    }

    /// The text of an instance's configuration. It asks the query nodes of its own site first.
    func configuration(of gateway: Gateway, on node: ClusterFile.Node, among nodes: [ClusterFile.Node]) -> String {
        let name = gateway.purpose.name
        let given = http[gateway.purpose, default: []]
        let asked = (nodes.filter { $0.site == node.site } + nodes).unique.filter(\.isQuery)
        let lines: [Line] = [
            ("nodes", .array(asked.map { .string(Endpoint(host: $0.host, port: Reach.clientPort).description) })),
            ("url", .string(gateway.url)), ("tls.certificate", .string(name + ".crt")),
            ("tls.key", .string(name + ".key")), ("tls.ca", .string("ca.crt")),
        ]
        var defaults: [Line] = [("files.folder", .string("/var/lib/" + name))] + gateway.defaults
        // Only a caller with a token can upload, or export what is not open.
        if takesTokens(gateway.purpose), let policy = common.encryption {
            defaults.append(("storage.encryption", .string(policy.rawValue)))
        }
        let own = addresses(of: gateway.purpose, on: node)
        if gateway.purpose != .general, let metrics = own.metrics {
            for (key, address) in [("address", own.callers), ("monitor", own.monitor), ("metrics", metrics)] {
                defaults.append(("listen." + key, .string(address.description)))
            }
        }
        return Self.text(lines + defaults.filter { line in !given.contains { $0.key == line.key } } + given)
    }

    private static func text(_ lines: [Line]) -> String {
        func table(_ line: Line) -> String { line.key.contains(".") ? String(line.key.prefix { $0 != "." }) : "" }
        var text = header
        for name in ([""] + lines.map(table)).unique {
            if !name.isEmpty { text += "\n[\(name)]\n" }
            for line in lines where table(line) == name {
                text += "\(line.key.dropFirst(name.isEmpty ? 0 : name.count + 1)) = \(line.value.text)\n"
            }
        }
        return text
    }

    // MARK: Replacing a configuration

    /// Why a machine's `khod.toml` or `kho-http.toml` must not be replaced. The new one may not give the node another
    /// identity or other files, nor drop a key that was set by hand.
    static func obstacles(toReplacing old: String, by new: String, at path: String) throws -> [Message] {
        let before = try TOMLFile(parsing: old, name: path)
        let after = try TOMLFile(parsing: new, name: path)
        let isNode = after["role"] != nil
        var found: [Message] = []
        for (was, will) in zip(try places(in: before, isNode), try places(in: after, isNode)) {
            guard let value = was.value, value != will.value else { continue }
            found.append("\(path) has \(was.key) = \(value), and would get \(will.value ?? "–")")
        }
        guard !old.hasPrefix(header) else { return found }
        let table = Gateway.Purpose.allCases.first { path.hasSuffix($0.configurationPath) }?.table ?? tables[0]
        for entry in before.entries where after[entry.key] == nil && !has(isNode ? ownOfNode : [], entry.key) {
            found.append("\(path) has a key that [\(table)] lacks: \("\(entry.key) = \(entry.value.text)")")
        }
        return found
    }

    private static func places(in file: TOMLFile, _ isNode: Bool) throws -> [(key: String, value: String?)] {
        func absolute(_ path: String?) -> String? {
            path.map { $0.hasPrefix("/") || $0.hasPrefix("credential:") ? $0 : "/etc/kho/" + $0 }
        }
        let reader = ConfigurationReader(file: file)
        let files: [(key: String, value: String?)] = try ["tls.certificate", "tls.key", "tls.ca", "backup.key"].map {
            ($0, absolute(try reader.optionalString($0)))
        }
        guard isNode else { return files }
        let node = try NodeConfiguration(file)
        let others: [(key: String, value: String?)] = [
            ("name", node.name), ("role", node.role.rawValue), ("data", absolute(node.data)),
            ("audit", absolute(node.audit)), ("disclosures.folder", absolute(node.disclosures.folder)),
            ("archive.folder", absolute(node.archive?.folder)), ("advertise.peer", node.advertise.peer),
            ("advertise.admin", node.advertise.admin), ("advertise.client", node.advertise.client),
        ]
        return others + files
    }

    /// The lines that a file loses and gains. Those of a TOML file are its keys, whatever their order and comments.
    static func differences(from old: String, to new: String) -> [String] {
        func lines(_ text: String) -> [String] {
            let entries = (try? TOMLFile(parsing: text, name: ""))?.entries
            return entries?.map { "\($0.key) = \($0.value.text)" } ?? text.split(separator: "\n").map(String.init)
        }
        let before = lines(old)
        let after = lines(new)
        return before.filter { !after.contains($0) }.map { "- " + $0 }
            + after.filter { !before.contains($0) }.map { "+ " + $0 }
    }
}
