import Configuration
import Core
import NodeFiles

@testable import Deploy

/// `cluster.toml`, and the files that are made of it.
let clusterFileTarget: FuzzTarget = .init(
    name: "cluster-file", run: checkClusterFile,
    seeds: {
        let small = """
            name = 'a'
            packages = "."
            archive = "/mnt/a"
            active = 'b' # "c"
            sites.b.storage.n = "::1"
            sites.b.query.q = "q.example"
            sites.b.http.q = "http://\\"\\u0009"
            [settings]
            storage.checkpoint_bytes = "8 MiB"
            storage.encryption = "none"
            [http_settings]
            tokens.header = ["a", 'b']
            """
        return try [ExampleFile.text(), small].map { text in
            _ = try ClusterFile(parsing: text, path: "")
            return Array(text.utf8)
        }
    })

private func checkClusterFile(_ bytes: [UInt8]) throws {
    guard let text = String(validating: bytes, as: UTF8.self), let file = try? ClusterFile(parsing: text, path: "")
    else { return }
    for node in file.nodes {
        for word in [node.name, node.host, file.store.target] where !isPlain(word) {
            throw FuzzFinding(what: "\(word.debugDescription) is more than a word to ssh or a shell")
        }
        for archives in [false, true] {
            let made = file.settings.configuration(of: node, archives: archives)
            let read = try NodeConfiguration(TOMLFile(parsing: made, name: "khod.toml"))
            guard read.name == node.name else { throw FuzzFinding(what: "\(node.name) becomes \(read.name)") }
        }
        for gateway in node.gateways {
            let made = file.settings.configuration(of: gateway, on: node, among: file.nodes)
            guard try ConfigurationReader(file: TOMLFile(parsing: made, name: "")).string("url") == gateway.url
            else { throw FuzzFinding(what: "kho-http gets another address") }
        }
    }
    for site in file.sites where file.obstacle(toActivating: site) == nil {
        let moved = try ClusterFile(parsing: ClusterFile.text(text, activating: site), path: "")
        guard moved.active == site, moved.nodes == file.nodes, moved.store == file.store else {
            throw FuzzFinding(what: "activating \(site) changes too little or too much")
        }
    }
}

private func isPlain(_ word: String) -> Bool {
    word.utf8.first != UInt8(ascii: "-")
        && word.utf8.allSatisfy { (0x61...0x7A).contains($0 | 0x20) || "0123456789-_./:+".utf8.contains($0) }
}
