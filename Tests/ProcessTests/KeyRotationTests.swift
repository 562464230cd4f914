import Core
import Glibc
import Harness
import Testing

/// `kho node backup-key --rotate` beside running nodes, each with its own key file.
extension ProcessTests {
    @Test func oneKeyFileRestoresAcrossTwoRotations() async throws {
        let small: SmallCluster = try SmallCluster(
            configuration: "[backup]\nkey = \"backup.key\"\n[archive]\nfolder = \"../archive\"\noutbox = false\n")
        defer { small.end() }
        let (cluster, archive): (LocalCluster, String) = (small.cluster, small.folder + "/archive")
        let (key, other): (String, String) = try (
            small.storage.folder + "/backup.key", small.query.folder + "/backup.key"
        )
        let config: String = try small.storage.configuration
        let untranslated: UntranslatedSentences = .init(in: small.folder)
        defer { untranslated.check() }
        @discardableResult
        func kho(_ words: String..., status: Int32? = 0) throws -> String {
            let environment: [String: String] = cluster.environment(as: "admin").merging(untranslated.environment) {
                $1
            }
            let result: CommandResult = try ChildProcess.run(cluster.kho, words, environment: environment)
            try #require(result.status == status ?? result.status, "\(words): \(result.output)\(result.errors)")
            return result.output + result.errors
        }
        func health() throws -> String { try kho("cluster", "health", status: nil) }
        // A node that stops closes its piece.
        func putAndStop(_ record: String) async throws {
            try await small.succeed(["put", "dan", record, "note=x"], as: "so")
            _ = cluster.stop("n1")
        }

        try kho("node", "backup-key", key)
        try Files.write(Files.text(key), to: other)
        try Files.makeFolder(archive)
        try cluster.makeConsumer(agency: "so", system: "app", name: "so")
        try await small.form()
        let catalogue: String = """
            kind: agency\ncode: so\n---\nkind: principal\nagency: so\ncode: app\n---\nkind: dataset\ncode: dan
            owner: so\nclass: sharedOnRequest\nfields: [{name: note, kind: string, sensitivity: public}]
            """
        try Files.write(catalogue, to: small.folder + "/dan.yaml")
        try await small.succeed(["apply", "-f", small.folder + "/dan.yaml"])
        try await small.succeed(["node", "backup", "--local", archive, "--config", config])

        let shown: String = try kho("node", "backup-key", key, "--rotate")
        let fingerprint: Substring = try #require(shown.firstMatch(of: /[0-9a-f]{16}/)?.output)
        #expect(try kho("node", "status", "n1").contains(fingerprint))
        #expect(try health().contains("n2 lacks the backup key \(fingerprint) of n1"))
        try await putAndStop("A")
        try cluster.start("n1")
        try await small.succeed(["put", "dan", "B", "note=x"], as: "so")

        // The second rotation is made on the node that has missed the first.
        try kho("node", "backup-key", other, "--rotate")
        let merged: String = try kho("node", "backup-key", key, "--merge", other)
        #expect(merged.contains("lacks the key \(fingerprint)"))
        #expect(merged.contains("if it is a retired key") && !merged.contains("0.4.0"))
        #expect(try !kho("node", "backup-key", other, "--merge", key).contains("retired"))
        #expect(try !health().contains("backup key"))
        unlink(other)
        #expect(try health().contains("n2 cannot read a backup key"))
        try await putAndStop("C")
        cluster.kill("n2")

        let list: String = try kho("archive", "list", archive, "--backup-key", key)
        for line in 2...3 { #expect(list.contains("line \(line) is still needed"), "\(list)") }
        #expect(!list.contains("gap"))
        FileAccess.removeTree(try small.storage.dataFolder)
        let lines: [Substring] = try Files.text(key).split(separator: "\n")
        try Files.write("\(lines[0])\n\(lines[2])\n", to: other)
        let refusal: String = try kho("node", "restore", archive, "--backup-key", other, "--config", config, status: 2)
        #expect(refusal.contains("the keys of all rotations"))
        #expect(try kho("node", "restore", archive, "--backup-key", key, "--config", config).contains(/dan +3\s/))
    }

    @Test func aRotationThatCannotWriteChangesNothing() async throws {
        let folder: TemporaryFolder = try TemporaryFolder(prefix: "kho-keys")
        defer { folder.remove() }
        let (key, text): (String, String) = (folder.path + "/key", String(repeating: "7", count: 64))
        try Files.write(text, to: key)
        let limited: String = "trap '' XFSZ; ulimit -f 0; exec \"$0\" node backup-key \"$1\" --rotate"
        #expect(try ChildProcess.run("/bin/sh", ["-c", limited, BuiltPrograms.folder + "/kho", key]).status != 0)
        #expect(try Files.text(key) == text)
        #expect(Files.names(in: folder.path) == ["key"])
    }
}
