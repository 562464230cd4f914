import Configuration
import Foundation
import Testing

@testable import HTTPGateway
@testable import NodeFiles

/// Makes docs/reference/configuration.md from `ConfigurationKey`, and checks that table against the readers.
@Suite struct ConfigurationPageTests {
    /// A program's reader, and a file that leaves it all its defaults.
    private struct Reader<Settings: Equatable> {
        let lines: [String]
        let parse: (TOMLFile) throws -> Settings

        /// Reads the file with a key set to a TOML value, or without the key.
        func read(_ key: String, _ value: String?) throws -> Settings {
            var all: [String] = lines + ["certificate", "key", "ca"].map { "tls.\($0) = \"file\"" }
            if key.hasPrefix("archive.") { all += [#"archive.folder = "folder""#, #"backup.key = "file""#] }
            let kept: String = all.filter { !$0.hasPrefix(key + " ") }.joined(separator: "\n")
            return try parse(TOMLFile(parsing: kept + (value.map { "\n\(key) = \($0)" } ?? ""), name: "a.toml"))
        }

        /// Returns the reader's message, or an empty text if it accepts the file.
        func refusal(_ key: String, _ value: String?) -> String {
            do { _ = try read(key, value) } catch { return "\(error)" }
            return ""
        }

        func checkDefault(of key: ConfigurationKey) throws {
            // The default `listen` addresses need their `advertise` keys.
            if !key.name.hasPrefix("advertise.") {
                #expect(refusal(key.name, nil).isEmpty == (key.fallback != .required), "\(key.name)")
            }
            guard case .value(let value) = key.fallback else { return }
            #expect(try read(key.name, value) == read(key.name, nil), "\(key.name)")
        }

        func table(_ keys: [ConfigurationKey]) -> String {
            keys.reduce("| key | default | meaning |\n|---|---|---|") { table, key in
                let fallback: String =
                    switch key.fallback {
                    case .required: "required"
                    case .value(let value): "`\(value)`"
                    case .described(let text): text
                    }
                let range: String? = refusal(key.name, "-1").firstMatch(of: #/must be from ([^,]+)/#).map {
                    " From \($0.1)."
                }
                return table + "\n| `\(key.name)` | \(fallback) | \(key.meaning)\(range ?? "") |"
            }
        }
    }

    private static let node: [String] = [#"name = "n1""#, #"data = "/data""#, #"advertise.peer = "n1""#]
    private let storage = Reader(lines: node + [#"role = "storage""#]) { try NodeConfiguration($0) }
    private let query = Reader(lines: node + [#"role = "query""#, #"advertise.client = "n1""#]) {
        try NodeConfiguration($0)
    }
    private let gateway = Reader(lines: [#"nodes = ["q1"]"#, #"url = "https://kho.example""#]) {
        try WebConfiguration($0)
    }

    @Test func theTableHasExactlyTheKeysOfTheReaders() {
        let ofNodes: [String] = (ConfigurationKey.ofEveryNode + ConfigurationKey.ofQueryNodes).map(\.name)
        #expect(ofNodes.sorted() == (NodeConfiguration.keys + ["peers.NAME"]).sorted())
        #expect(ConfigurationKey.ofTheGateway.map(\.name).sorted() == WebConfiguration.keys.sorted())
        let refused: [String] = ofNodes.filter { storage.refusal($0, #""n1""#).contains("serves no clients") }
        #expect(refused == ConfigurationKey.ofQueryNodes.map(\.name))
    }

    @Test func theDefaultsAreThoseOfTheReaders() throws {
        try ConfigurationKey.ofEveryNode.forEach(storage.checkDefault)
        try ConfigurationKey.ofQueryNodes.forEach(query.checkDefault)
        try ConfigurationKey.ofTheGateway.forEach(gateway.checkDefault)
    }

    @Test func theManualsPageIsMadeOfTheTable() throws {
        let path = URL(filePath: #filePath).appending(path: "../../../../docs/reference/configuration.md").standardized
        if ProcessInfo.processInfo.environment["KHO_REWRITE"] == "1" {
            try page.write(to: path, atomically: true, encoding: .utf8)
        }
        #expect(
            try String(contentsOf: path, encoding: .utf8) == page,
            "KHO_REWRITE=1 Tests/run --filter ConfigurationPageTests")
    }

    private var page: String {
        """
        # Configuration

        <!-- Generated from Tests/Server/NodeTests/ConfigurationKey.swift by
             KHO_REWRITE=1 Tests/run --filter ConfigurationPageTests -->

        [`khod`](#khod) and [`kho-http`](#kho-http) each read one TOML file when they start. An unknown key or an
        invalid value is an error that names its line.

        - `listen.peer` is the key `peer` in the table `[listen]`.
        - A relative path begins at the folder of the configuration file.
        - An address is `"host:port"`. A host alone gets the port of the default.
        - A size is a number of bytes, or a text such as `"64 GiB"` (KiB, MiB, GiB, TiB).
        - Certificates and their keys are PEM files, [reloaded when they change](../operating/certificates.md).

        ## khod

        The package installs `/etc/kho/storage.toml.example` for a storage node, and
        `/etc/kho/query.toml.example` for a query node. A service that listens on `0.0.0.0` or `::` needs
        its `advertise` key, and so does one behind NAT.

        \(storage.table(ConfigurationKey.ofEveryNode))

        A query node also has these keys. A storage node refuses them.

        \(query.table(ConfigurationKey.ofQueryNodes))

        `kho config check FILE` and `khod --check` validate the file and the certificates. They warn if
        `disclosures.keep_days` is below 366, and of a `disclosures.folder` that lacks space or that their user cannot
        write. So run them as the user of `khod`.

        ## kho-http

        The package installs `/etc/kho/kho-http.toml.example`. `kho-http --check`
        validates the file and the certificates, and exits.

        \(gateway.table(ConfigurationKey.ofTheGateway))

        """
    }
}
