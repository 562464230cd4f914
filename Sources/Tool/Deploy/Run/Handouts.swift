import Configuration
import Console
import Core
import JSON
import Localization
import NodeFiles
import Recovery

/// What a deployment leaves on the workstation: a context, and files for Prometheus, the firewall and the bucket.
/// Each is written only if it has changed.
struct Handouts {
    let file: ClusterFile

    /// A dot would divide the name in the contexts file.
    var context: String { file.name.replacing(".", with: "-") }

    /// - Parameter members: the nodes for the context. An old cluster at another address would keep it from working.
    func write(members: [ClusterFile.Node], clusterID: String?) throws {
        var texts = [("prometheus/kho.yml", prometheus), ("ports.txt", ports)]
        if file.store.isBucket { texts.append(("lifecycle.json", try lifecycle())) }
        for (name, text) in texts {
            let path = file.beside(name)
            guard (try? FileAccess.text(path)) != text else { continue }
            try FileAccess.makeFolders(SymbolicLinks.split(path).folder, mode: 0o755)
            try FileAccess.replace(path, Array(text.utf8), mode: 0o644)
            StandardStreams.note("the file \(path) has been brought up to date")
        }
        try saveContext(of: members, clusterID: clusterID)
    }

    private func saveContext(of members: [ClusterFile.Node], clusterID: String?) throws(CommandError) {
        guard let path = Settings.contextFile() else { return }
        var reach = Secrets(of: file).reach(members.map(\.admin))
        reach.endpoints = members.filter(\.isQuery).map { Endpoint(host: $0.host, port: Reach.clientPort).description }
        let own = ContextFile.Context(name: context, reach: reach)
        var isChanged = false
        let saved = try ContextFile.update(path) { contexts in
            let old = contexts[context]
            // The user's own context of this name stays.
            let isOwn = old?.reach.certificate.map { $0 == reach.certificate || FileAccess.isMissing($0) } ?? true
            guard isOwn, old != own else { return }
            contexts.contexts = contexts.contexts.filter { $0.name != context } + [own]
            contexts.current = contexts.current ?? context
            isChanged = true
        }
        guard saved[context] == own else { return }
        if let clusterID { try? ClusterMemory(of: own, in: saved).follow(clusterID) }
        if isChanged, saved.current != context {
            StandardStreams.note("to leave out --context in commands: kho context use \(context)")
        }
    }

    /// It names every storage node, since any may come to archive.
    private func lifecycle() throws -> String {
        let texts = file.nodes.map { file.settings.configuration(of: $0, archives: true) }
        let nodes = try texts.map { try NodeConfiguration(TOMLFile(parsing: $0, name: file.path)) }
        return JSONWriter.indented(try BucketRules.lifecycle(of: nodes)) + "\n"
    }

    private var prometheus: String {
        let targets = file.nodes.map { node in
            let address = Endpoint(host: node.host, port: NodeSettings.metricsPort)
            return "      - {targets: [\"\(address)\"], labels: {instance: \"\(node.name)\"}}\n"
        }
        return "scrape_configs:\n  - job_name: kho\n    static_configs:\n" + targets.joined()
    }

    private var ports: String {
        let all = file.nodes.map(\.host).joined(separator: " ")
        let query = file.nodes.filter(\.isQuery).map(\.host).joined(separator: " ")
        let lines: [Message] = [
            "open TCP port \(Reach.clientPort) of \(query) for clients and kho-http",
            "open TCP port \(NodeSettings.peerPort) of \(all) for each other",
            "open TCP port \(Reach.adminPort) of \(all) for each other and for administrators",
            "open TCP port \(NodeSettings.metricsPort) of \(all) only for Prometheus",
        ]
        return lines.map { Localization.current.text($0) + "\n" }.joined()
    }
}
