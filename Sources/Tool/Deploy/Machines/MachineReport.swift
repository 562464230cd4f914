import Admission
import Authority
import Core
import JSON
import NodeFiles

/// What the script's `look` and `reach` print: a line of words for each fact.
struct MachineReport {
    static let configuration: String = "/etc/kho/khod.toml"
    static let transport: String = "/etc/kho/archive.env"
    static let credentials: String = "/etc/kho/rclone.conf"
    static let authorities: String = "/etc/kho/ca.crt"
    static let backupKey: String = "/var/lib/kho/keys/backup.key"
    /// The ids of the clusters that were known when `kho restore` began a new one here.
    static let replaced: String = "/var/lib/kho/replaced"
    private static let data: String = "/var/lib/kho/data/"
    /// An interrupted recovery leaves the identity under the second name.
    private static let dataFiles: [String] = ["identity", "identity.lost", "fences"]

    private let lines: [[String]]

    init(_ output: String) {
        lines = output.split(separator: "\n").map { $0.split(separator: " ").map(String.init) }
    }

    /// The action that makes the report.
    static func look(at node: ClusterFile.Node) -> Bundle {
        let files =
            [configuration, transport, authorities, replaced] + Gateway.Purpose.allCases.map(\.configurationPath)
        let certificates = ([node.name] + node.gateways.map(\.purpose.name)).map(certificatePath)
        return Bundle(["look", node.host] + files + certificates + dataFiles.map { data + $0 }, for: node.name)
    }

    static func certificatePath(_ name: String) -> String { "/etc/kho/\(name).crt" }

    /// The rest of the first line that begins with these words; nil if there is none.
    func fact(_ words: String...) -> [String]? {
        lines.first { $0.starts(with: words) }.map { Array($0.dropFirst(words.count)) }
    }

    func has(_ words: String...) -> Bool { lines.contains { $0.starts(with: words) } }

    /// The second words of the lines that begin with this one.
    func all(_ word: String) -> [String] { lines.filter { $0.count > 1 && $0[0] == word }.map { $0[1] } }

    /// The version of a package that is installed whole.
    func version(of package: String) -> String? { fact("package", package, "installed")?.first }

    private func bytes(_ path: String) -> [UInt8]? { fact("file", path).flatMap { Hex.decode($0.first ?? "") } }

    func text(_ path: String) -> String? { bytes(path).map { String(decoding: $0, as: UTF8.self) } }

    func certificate(_ name: String) -> CertificateInfo? {
        text(Self.certificatePath(name)).flatMap { try? CertificateInfo(pem: $0, file: name) }
    }

    /// The fingerprints of its backup key; empty if it has none.
    var keyFingerprints: [String] {
        let list = fact("keys")?.first.flatMap { Hex.decode($0) }.flatMap { try? JSONReader.document($0, file: "") }
        return (list?["keys"]?.array ?? []).compactMap { $0["fingerprint"]?.string }
    }

    /// Reads the data directory's files as the node does; nil if it has no identity. Throws if it is another node's.
    func directory(of node: String, in cluster: String) throws -> (identity: NodeIdentity, fences: FenceLedger)? {
        let files = Self.dataFiles.map { bytes(Self.data + $0) }
        guard let identity = files[0] ?? files[1] else { return nil }
        let folder = try TemporaryFolder(prefix: "kho-deploy")
        defer { folder.remove() }
        try FileAccess.create(folder.path + "/identity", identity, mode: 0o600)
        if let fences = files[2] { try FileAccess.create(folder.path + "/fences", fences, mode: 0o600) }
        do throws(NodeError) {
            let own = try NodeIdentity.open(in: folder.path, clusterName: cluster, name: node, mayBegin: false)
            return (own, try FenceLedger.open(in: folder.path))
        } catch {
            throw Fault(description: error.description.replacing(folder.path, with: Self.data.dropLast()))
        }
    }

    /// What a node would say of its data directory.
    struct Fault: Error, CustomStringConvertible { let description: String }
}
