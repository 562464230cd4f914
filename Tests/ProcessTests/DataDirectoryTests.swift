import Core
import Glibc
import Harness
import KhoClient
import Testing

/// A node finds its data wherever it is started, and is told from one whose disk is not there.
extension ProcessTests {
    /// The configuration of `n1` with paths that begin at its folder.
    private func relative(_ small: SmallCluster) throws {
        let node = try small.storage
        let text = try Files.text(node.configuration).replacing(node.dataFolder, with: "data")
            .replacing(small.cluster.certificates, with: "../certificates")
        try Files.write(text, to: node.configuration)
    }

    @Test func aNodeFindsItsFilesFromEveryFolder() async throws {
        let small = try SmallCluster()
        defer { small.end() }
        try relative(small)
        let node = try small.storage
        let made = try await small.trial(in: node.folder)
        #expect(made.status == 0 && made.errors.contains("a new data directory was made"), "\(made.errors)")
        let elsewhere = small.folder + "/elsewhere"
        try Files.makeFolder(elsewhere)
        for folder in ["/", elsewhere] {
            let again = try await small.trial(in: folder, ["--existing"])
            #expect(again.status == 0 && !again.errors.contains("new data directory"), "\(again.errors)")
        }
        #expect(Files.names(in: elsewhere) == [])
        let shown = try small.cluster.command(["config", "show", node.configuration, "-o", "json"])
        #expect(shown.contains("\"data\": \"data\""), "\(shown)")
        #expect(shown.contains("\"dataDirectory\": \"\(node.dataFolder)\""), "\(shown)")

        // Data in the working directory is not taken, and no new directory is made in its place.
        try #require(rename(node.dataFolder, elsewhere + "/data") == 0)
        let old = try await small.trial(in: elsewhere)
        #expect(old.status == 78 && old.errors.contains("write data = \"\(elsewhere)/data\""), "\(old.errors)")
        #expect(!Files.exists(node.dataFolder))
    }

    @Test func aDiskThatIsNotMountedIsNotANewNode() async throws {
        let small = try SmallCluster()
        defer { small.end() }
        try relative(small)
        let node = try small.storage
        // Neither without the directory nor where an empty one is in its place.
        for _ in 0..<2 {
            let refused = try await small.trial(in: "/", ["--existing"])
            #expect(refused.status == 75, "\(refused.errors)")
            #expect(
                refused.errors.contains("try: mount its disk, or kho node new if it never had data"),
                "\(refused.errors)")
            #expect(Files.names(in: node.dataFolder) == [])
            try Files.makeFolder(node.dataFolder)
        }
        let new = ["node", "new", node.configuration, "-o", "json"]
        #expect(try small.cluster.command(new).contains("\"created\": true"))
        #expect(try small.cluster.command(new).contains("\"created\": false"))
        let started = try await small.trial(in: "/", ["--existing"])
        #expect(started.status == 0, "\(started.errors)")
        // A configuration that is wrong makes nothing.
        FileAccess.removeTree(node.dataFolder)
        try Files.write(try Files.text(node.configuration).replacing("n1.crt", with: "n2.crt"), to: node.configuration)
        let wrong = try small.cluster.run(new)
        #expect(
            wrong.status == 78 && wrong.errors.contains("n2.crt") && !Files.exists(node.dataFolder), "\(wrong.errors)")
    }

    /// Root makes the directory for the user who will run the node.
    @Test(.enabled(if: geteuid() == 0, "only root gives files away"))
    func theDirectoryBelongsToWhoeverOwnsTheFolderAbove() async throws {
        let small = try SmallCluster()
        defer { small.end() }
        let node = try small.storage
        try Files.write(
            try Files.text(node.configuration).replacing(node.dataFolder, with: "a/b/data"), to: node.configuration)
        try OrdinaryUser.own(node.folder)
        try small.cluster.command(["node", "new", node.configuration])
        for path in ["a", "a/b", "a/b/data", "a/b/data/identity", "a/b/data/lock"] {
            var status = stat()
            #expect(stat(node.folder + "/" + path, &status) == 0 && status.st_uid == OrdinaryUser.id, "\(path)")
        }
    }

    /// Who follows the advice on nodes that have lost their disks must not end with an empty cluster.
    @Test func nodesWithoutAClusterMayHaveLostTheirDisks() async throws {
        let small = try SmallCluster()
        defer { small.end() }
        try small.cluster.startAll()
        var error = ""
        try await wait(for: "the nodes", seconds: 30, saying: { error }) {
            error = try small.cluster.run(["cluster", "status"]).errors
            return error.contains("these nodes have not formed a cluster")
        }
        let disks = try #require(error.firstRange(of: "mount their disks")),
            form = try #require(error.firstRange(of: "kho init"))
        #expect(disks.lowerBound < form.lowerBound, "\(error)")

        // A certificate for another machine is said to be that.
        let (node, cluster) = (try small.storage, small.cluster)
        cluster.kill(node.name)
        try cluster.command([
            "cert", "node", "--name", node.name, "--host", "192.0.2.7", "--host", "n1.example", "--force", "--dir",
            cluster.certificates,
        ])
        try cluster.start(node.name)
        try await wait(for: "the node", seconds: 30, saying: { error }) {
            error = try cluster.run(["node", "status", node.adminAddress]).errors
            return !error.contains("Connection refused")
        }
        #expect(error.contains("the node's certificate is for 192.0.2.7, n1.example, not for 127.0.0.1"), "\(error)")
    }
}
