import AdminWire
import ClusterAdmin
import Console
import Core
import KhoClient
import Localization
import NodeFiles

/// Refuses the copy of a folder while its original exists. The copy's nodes would call the original's, which would
/// then take each other for copies and never work together again.
///
/// `start.home` has the folder's path and its nodes' administration addresses at the last start, one on each line.
/// A folder that is elsewhere now was moved, unless its cluster is still found at that path, at a path that a context
/// names, or at those addresses.
///
/// Accepted copies are numbered, in `start.copy` and beside the user's contexts. A folder with a lower number than the
/// user's was replaced by a copy, even if it is the original.
struct CopyCheck {
    private static let fileName: String = "start.home"

    private let layout: StartLayout
    private let places: [NodeIdentity.Place]
    private let home: [String]

    init(_ layout: StartLayout) {
        self.layout = layout
        places = Self.places(in: layout)
        let bytes: [UInt8] = (try? FileAccess.bytes(layout.folder.file(Self.fileName))) ?? []
        home = bytes.split(separator: UInt8(ascii: "\n")).map { String(decoding: $0, as: UTF8.self) }
    }

    /// Throws if another folder of this machine is the original.
    func expectNoOriginal() throws(CommandError) {
        guard home.first != layout.folder.path else { return }
        for path in home.prefix(1) + StartContexts.namedFolders {
            let folder: StartFolder = StartFolder(path)
            guard !folder.isSame(as: layout.folder), let other = try? StartLayout(folder),
                let refusal = refusal(ofCopyOf: Self.places(in: other).map(\.cluster.description), at: folder.path)
            else { continue }
            throw refusal
        }
    }

    /// Throws if the original runs at an address that this folder had before.
    func expectNoRunningOriginal() async throws(CommandError) {
        let first: [String] = places.flatMap { $0.firstMembership.members.map(\.adminAddress) }
        let former: [Endpoint] = (home.isEmpty ? first : Array(home.dropFirst())).compactMap { Endpoint($0) }
        for address in former where !layout.admin.contains(address) {
            guard let node = await StartedCluster(layout, deadline: .seconds(2)).node(at: address),
                [layout.storage.name, layout.query.name].contains(node.name), let cluster = node.place?.clusterID,
                let refusal = refusal(ofCopyOf: [cluster], at: address.description)
            else { continue }
            throw refusal
        }
    }

    /// Throws at the first start of a copy, or of a folder that a copy has replaced. Each has an archive of its own, so
    /// nothing can show what it has lost.
    func expectNewestState() throws(CommandError) {
        let isCopy: Bool = DirectoryStamp(directory: layout.storage.data).copyID != nil
        guard isCopy || copyNumbers.contains(where: { $0.number > copyNumbers[0].number }) else { return }
        let copied: Message = "\(layout.storage.data) is a copy, and lacks whatever happened after it was made"
        let replaced: Message = "\(layout.storage.data) was replaced by a copy, and lacks whatever happened there"
        throw CommandError(
            ErrorCode.refused.rawValue, isCopy ? copied : replaced,
            details: [
                """
                if the other directory has run since, erased records come back, and revoked rights and certificates \
                are in force again: erase and revoke them before clients connect
                """
            ], remedy: .verbatim("\(layout.folder.command("start")) --accept-copy"))
    }

    /// Makes this folder the newest of its cluster. A full disk does not keep it from running.
    func accept() {
        let numbers = copyNumbers
        let next: UInt64 = numbers.reduce(0) { max($0, $1.number) } &+ 1
        try? numbers.forEach { try FileAccess.replace($0.file, Array("\(next)".utf8), mode: 0o600) }
    }

    /// The folder's number, and then the user's if it has a cluster.
    private var copyNumbers: [(file: String, number: UInt64)] {
        var files: [String] = [layout.folder.file("start.copy")]
        if let place = Self.place(of: layout.storage), let contexts = try? Settings.requiredContextFile() {
            files.append("\(contexts).copy-\(place.cluster)")
        }
        return files.map { ($0, (try? FileAccess.text($0)).flatMap { UInt64($0) } ?? 0) }
    }

    /// Records that the repository runs here. A full disk does not keep it from running.
    func settle() {
        let lines: [String] = [layout.folder.path] + layout.admin.map(\.description)
        if lines != home { try? layout.folder.write(lines.map { $0 + "\n" }.joined(), to: Self.fileName) }
    }

    /// The error if a node of this folder belongs to one of the original's clusters.
    private func refusal(ofCopyOf clusters: [String], at original: String) -> CommandError? {
        func isCopied(_ node: NodeConfiguration) -> Bool {
            Self.place(of: node).map { clusters.contains($0.cluster.description) } ?? false
        }
        let copied: [NodeConfiguration] = [layout.storage, layout.query].filter(isCopied)
        guard !copied.isEmpty else { return nil }
        let folder: StartFolder = layout.folder
        var details: [Message] = [
            "to use it in the original's place: stop the original, and rename or remove its directory"
        ]
        // A configuration with an absolute path may name the original's data.
        if copied.allSatisfy({ SymbolicLinks.resolved($0.data)?.hasPrefix(folder.path + "/") == true }) {
            details.append(
                "to make it a cluster of its own: give it other ports, stop the original for a moment, and run")
            let commands: [Message] = copied.map { node in
                node.role == .storage
                    ? "  kho node recover --config \(shell: folder.file("n1.toml"))"
                    : "  mv \(shell: node.data) \(shell: Paths.unusedName(node.data + ".old", ""))"
            }
            details += commands.map { .verbatim($0.description) }
        }
        return CommandError(
            ErrorCode.refused.rawValue,
            "\(folder.path) is a copy of the repository at \(original), and would put it out of service",
            details: details, remedy: "remove the cause, then \(folder.command("start"))")
    }

    private static func places(in layout: StartLayout) -> [NodeIdentity.Place] {
        [layout.storage, layout.query].compactMap(place(of:))
    }

    private static func place(of node: NodeConfiguration) -> NodeIdentity.Place? {
        try? NodeIdentity.open(in: node.data, clusterName: StartCertificates.cluster, name: node.name, mayBegin: false)
            .place
    }
}
