import ClusterAdmin
import Configuration
import Console
import Core
import LocalCluster
import Localization
import NodeFiles

/// What the configurations of a folder say now. They are the user's to edit, and nothing else records the addresses.
struct StartLayout: Sendable {
    let folder: StartFolder
    let storage: NodeConfiguration
    let query: NodeConfiguration
    /// Where people find the pages.
    let url: String
    /// The addresses of `kho-http`, in the order in which it opens them.
    let web: [Endpoint]

    init(_ folder: StartFolder) throws(CommandError) {
        self.folder = folder
        storage = try NodeConfiguration.loadForCommand(folder.file("n1.toml"), isStandalone: true)
        query = try NodeConfiguration.loadForCommand(folder.file("q1.toml"), isStandalone: true)
        (url, web) = try Self.web(configuredIn: folder.file("http.toml"))
    }

    /// The URL and the addresses in a configuration of `kho-http`.
    static func web(configuredIn path: String) throws(CommandError) -> (String, [Endpoint]) {
        let text: String
        do throws(FileError) { text = try FileAccess.text(path) } catch { throw .file(error) }
        do throws(ConfigurationError) {
            let reader = ConfigurationReader(file: try TOMLFile(parsing: text, name: path).expanded())
            let url: String = try reader.string("url")
            let addresses: [Endpoint] = [
                try reader.address("listen.address", port: 8_080) ?? "127.0.0.1:8080",
                try reader.address("listen.monitor", port: 8_081) ?? "127.0.0.1:8081",
            ].compactMap { Endpoint($0) }
            return (url, addresses)
        } catch { throw .configuration("\(error)", remedy: "correct \(path)") }
    }

    /// The administration addresses of the storage node and the query node.
    var admin: [Endpoint] { [storage, query].compactMap { Endpoint($0.advertise.admin) } }
    var client: Endpoint? { query.advertise.client.flatMap { Endpoint($0) } }

    /// Every address on which a process listens.
    var addresses: [Endpoint] {
        [storage.listen, query.listen].flatMap { [$0.peer, $0.admin, $0.client, $0.metrics] }
            .compactMap { $0.flatMap { Endpoint($0) } } + web
    }

    /// Throws if the options ask for other addresses.
    func expect(host: String?, port: Int?) throws(CommandError) {
        guard let client, (host ?? client.host, port ?? client.port) != (client.host, client.port) else { return }
        var error = CommandError.usage(
            "\(folder.path) was made for \(client), and --host and --port apply only to the first start",
            remedy: folder.command("start"))
        error.details = [Self.howToMove]
        throw error
    }

    static let howToMove: Message = "other addresses can be set in n1.toml, q1.toml and http.toml"

    /// The refusal to go on without the data of a cluster that was formed.
    var lostData: CommandError {
        if let error = NodeIdentity.interruption(in: storage.data) {
            return CommandError(error.number, Message(error), remedy: .relayed(error.remedy), status: .badData)
        }
        let key = storage.backupKey ?? folder.file("backup.key")
        // An archive also has the writes and erasures since its last backup.
        let archive: String? = (storage.archive?.folder).flatMap { path in
            Files.names(in: path).contains { $0.hasSuffix(".kho") } ? path : nil
        }
        let (source, config): (String, String) = (archive ?? "BACKUP", folder.file("n1.toml"))
        return CommandError(
            NodeError.noDirectory(path: storage.data).number,
            "the data of \(storage.name) is missing from \(storage.data), and no new cluster is formed in its place",
            details: [
                "if it was moved or its disk is not mounted, put it back; for an empty cluster, use a new directory",
                "\(query.data) may still have all records: kho node recover --help says how to recover them",
            ],
            remedy: "kho node restore \(shell: source) --backup-key \(shell: key) --config \(shell: config)",
            status: .badData)
    }
}
