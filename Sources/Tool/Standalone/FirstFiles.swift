import Backup
import Console
import Core
import Localization
import NodeFiles

/// What the first start writes: keys, certificates, and configurations whose paths are relative, so that the folder
/// can be moved.
package struct FirstFiles {
    static let usualHost = "127.0.0.1"
    static let usualPort = 7_400
    /// Ports in a row: clients; peer, admin and metrics of n1; the same of q1; pages and their monitor.
    package static let portCount = 9

    let host: String
    let port: Int

    /// Where the processes will listen.
    var addresses: [Endpoint] { (0..<Self.portCount).map(address) }

    /// Metrics and the monitor have no authentication, and stay on the loopback interface.
    private func address(_ offset: Int) -> Endpoint {
        Endpoint(host: [3, 6, 8].contains(offset) ? Self.usualHost : host, port: port + offset)
    }

    /// Whether the host is the loopback interface, the only one on which `kho-http` serves plain HTTP.
    private var isLoopback: Bool {
        ["localhost", "::1"].contains(host) || host.hasPrefix("127.") && host.allSatisfy { $0 == "." || $0.isNumber }
    }

    /// Writes all files, over whatever an interrupted call has left.
    func write(to folder: StartFolder) throws(CommandError) {
        try StartCertificates(folder.certificates).make(host: host, servesHTTPS: !isLoopback)
        try folder.write(String(decoding: BackupKey().text, as: UTF8.self), to: "backup.key")
        for file in nodeFiles(in: folder) { try folder.write(file.text + file.archive, to: file.name) }
        try folder.write(pages, to: "http.toml")
        try folder.write(ExampleSharing.text, to: ExampleSharing.fileName)
        try folder.write(try ExampleWorkbook.bytes(), to: ExampleWorkbook.fileName)
    }

    /// Adds the archive to the nodes' configurations that lack it. If one of these was edited, none is changed.
    static func addArchive(to layout: StartLayout) throws(CommandError) {
        let folder: StartFolder = layout.folder
        let first: FirstFiles = .init(host: layout.client?.host ?? usualHost, port: layout.client?.port ?? usualPort)
        let lacking: [(file: NodeFile, node: NodeConfiguration)] = zip(
            first.nodeFiles(in: folder), [layout.storage, layout.query]
        ).filter { $1.archive == nil }
        for (file, node) in lacking where !isUnedited(file, in: folder) {
            let lines: String = (node.backupKey == nil ? backupTable : "") + file.archive.trimmingPrefix(backupTable)
            throw .configuration(
                "\(folder.file(file.name)) was edited, and is not rewritten",
                details: lines.split(separator: "\n").map { .verbatim(String($0)) },
                remedy: "add these lines at its end, then repeat the command")
        }
        for (file, _) in lacking { try folder.write(file.text + file.archive, to: file.name) }
    }

    /// Older releases wrote no line on encryption.
    private static func isUnedited(_ file: NodeFile, in folder: StartFolder) -> Bool {
        let text: String? = try? FileAccess.text(folder.file(file.name))
        return text == file.text || text == file.text.replacing(encryptionLine, with: "")
    }

    /// A node's configuration without an archive, and the tables that add one.
    private typealias NodeFile = (name: String, text: String, archive: String)

    private static let encryptionLine: String = "encryption = \"none\"\n"
    private static let backupTable: String = "\n[backup]\nkey = \"backup.key\"\n"
    /// The most that the pieces take: some four million written records of 400 bytes.
    private static let piecesMiBMax: Int = 2_048

    private func nodeFiles(in folder: StartFolder) -> [NodeFile] {
        let share: Int = ((DiskSpace(at: folder.path)?.bytes ?? .max) >> 20) / ArchiveKeeper.diskShare
        let archive: String = "\n[archive]\nfolder = \"archive\"\noutbox = false\n"
        let bounds: String = "keep_days = 7\nkeep_size = \"\(max(1, min(share, Self.piecesMiBMax))) MiB\"\n"
        return [("n1.toml", storageNode, archive + bounds), ("q1.toml", queryNode, Self.backupTable + archive)]
    }

    private var storageNode: String { node("n1", role: "storage", firstOffset: 1) + Self.backupTable }

    /// With `[peers]` the query node finds n1 also after the addresses of both were changed.
    private var queryNode: String {
        node("q1", role: "query", firstOffset: 4, more: "client = \"\(address(0))\"\n") + """

            [peers]
            n1 = "\(address(1))"

            """
    }

    /// A log takes three segments at once, so the usual sizes would not fit on a disk with 300 MiB free. The
    /// disclosure log needs twice `low_space` after that.
    private func node(_ name: String, role: String, firstOffset: Int, more: String = "") -> String {
        """
        role = "\(role)"
        name = "\(name)"
        data = "\(name)/data"

        [listen]
        peer = "\(address(firstOffset))"
        admin = "\(address(firstOffset + 1))"
        metrics = "\(address(firstOffset + 2))"
        \(more)
        \(Self.tls(name))

        [storage]
        segment_size = "16 MiB"
        low_space = "32 MiB"
        \(Self.encryptionLine)
        """
    }

    private var pages: String {
        """
        nodes = ["\(address(0))"]
        url = "\(isLoopback ? "http" : "https")://\(address(7))"

        [listen]
        address = "\(address(7))"
        monitor = "\(address(8))"
        \(isLoopback ? "" : Self.pair(StartCertificates.https) + "\n")
        \(Self.tls("http"))

        [log]
        requests = false

        """
    }

    /// The table `[tls]` with the certificate of this name.
    static func tls(_ name: String) -> String { "[tls]\n\(pair(name))\nca = \"certificates/ca.crt\"" }

    private static func pair(_ name: String) -> String {
        "certificate = \"certificates/\(name).crt\"\nkey = \"certificates/\(name).key\""
    }
}
