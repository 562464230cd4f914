import Core
import Faults
import Harness
import JSON

extension DisclosureRun {
    /// The checkout, which has the programs of the Java, Python and HTTP clients.
    private static let checkout = #filePath.split(separator: "/", omittingEmptySubsequences: false).dropLast(5)
        .joined(separator: "/")

    /// Forms the cluster, loads the records, and starts `kho-http` and the clients.
    func setUp(seconds: Int, seed: UInt64) async throws -> [StepClient] {
        // The Java client would compile itself, in the time that it has for its first answers.
        let java = try ChildProcess.run(
            Self.checkout + "/Sources/Clients/Java/tests/build", [], timeoutMilliseconds: 600_000)
        guard java.status == 0 else { throw ScenarioFailure("the Java client was not built: \(java.errors)") }
        for node in stage.cluster.queryNodes {
            try stage.mountDisk(of: node.name, at: node.folder + "/log-disk", bytes: (64 + 2 * seconds) << 20)
            let section = "\n[disclosures]\nfolder = \"\(logFolder(of: node.name))\"\n"
            try Files.write(try Files.text(node.configuration) + section, to: node.configuration)
        }
        try await stage.form()
        try loadRegisters()
        let settings = stage.folder + "/clients.json"
        let port: Int = try stage.startHTTP(agency: Register.agency, system: PersonalRegisters.gateway)
        try Files.write(JSONWriter.compact(try clientSettings(http: port)), to: settings)
        let programs = [
            ("swift", stage.cluster.programs + "/kho-steps"), ("http", Self.checkout + "/Cluster/http-steps"),
            ("java", Self.checkout + "/Sources/Clients/Java/conformance"),
            ("python", Self.checkout + "/Sources/Clients/Python/conformance"),
        ]
        var seeds = SeededRandom(seed: seed)
        return try programs.map { way, program in
            let client = try StepClient(
                way, program: program, settings: settings, messages: "\(stage.folder)/\(way).log", seed: seeds.next())
            stage.companions.append(client.process)
            return client
        }
    }

    private var issuerKey: String { stage.folder + "/issuer.key" }

    private func loadRegisters() throws {
        let script =
            #"openssl ecparam -name prime256v1 -genkey | openssl pkey -out "$0" && openssl pkey -in "$0" -pubout"#
        let key = try ChildProcess.run("/bin/sh", ["-c", script, issuerKey])
        guard key.status == 0 else { throw ScenarioFailure("openssl made no key: \(key.errors)") }
        let catalogue = stage.folder + "/catalogue.yaml"
        try Files.write(PersonalRegisters.catalogue(issuerKey: key.output), to: catalogue)
        try stage.cluster.command(["apply", "-f", catalogue])
        for dataset in PersonalRegisters.datasets {
            let file = "\(stage.folder)/\(dataset).csv"
            try Files.write(PersonalRegisters.csv(dataset), to: file)
            try stage.cluster.commandWhenReady(["import", dataset, "-f", file], as: "client")
        }
    }

    /// The settings of Sources/Clients/Conformance/README.md, with `httpPort` and a `jwt` for each caller.
    private func clientSettings(http port: Int) throws -> Document {
        let cluster = stage.cluster
        let callers = try PersonalRegisters.callers.map { caller in
            try cluster.makeConsumer(agency: PersonalRegisters.agency(of: caller), system: caller, name: caller)
            let token = try cluster.command([
                "token", "make", "--signing-key", issuerKey, "--issuer", "bus", "--aud", "kho", "--subject", caller,
                "--expires", "\(PersonalRegisters.tokenSeconds)s",
            ])
            let files = cluster.certificates + "/" + caller
            let identity: Document = [
                "certificate": .string(files + ".crt"), "key": .string(files + ".key"),
                "jwt": .string(String(token.dropLast())),
            ]
            return Document.Member(caller, identity)
        }
        return [
            "endpoints": .array(cluster.queryNodes.map { .string($0.clientAddress) }), "httpPort": .int(Int64(port)),
            "authority": .string(cluster.certificates + "/ca.crt"), "deadline": 30, "callers": .object(callers),
        ]
    }
}
