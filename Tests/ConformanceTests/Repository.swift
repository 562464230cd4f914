import AdminClient
import AdminWire
import Core
import DemoData
import Glibc
import Harness
import JSON
import KhoClient

@testable import Demo
@testable import kho

struct ConformanceFailure: Error, CustomStringConvertible {
    let description: String
    init(_ description: String) { self.description = description }
}

/// Everything with processes runs here, one after the other.
@globalActor actor Processes {
    static let shared = Processes()
}

/// Three storage nodes and two query nodes with the data that the steps are about.
@Processes final class Repository {
    let cluster: LocalCluster
    private let folder: TemporaryFolder
    /// No node is killed any more.
    var isQuiet = false
    /// The callers that the bus names by tokens, and their issuer.
    private var tokens: [Document.Member] = []
    private var issuer: [Document.Member] = []
    /// Lets nodes run a tenth of the time.
    private var slowing: Task<Void, any Error>?

    static let households = 1_000
    nonisolated static let checkout = #filePath.split(separator: "/", omittingEmptySubsequences: false).dropLast(3)
        .joined(separator: "/")

    private static let configuration = """

        [storage]
        segment_size = "16MiB"
        map_size = "1GiB"

        [consensus]
        tick_milliseconds = 20

        [backup]
        required = false

        """

    init() async throws {
        folder = try TemporaryFolder(prefix: "kho-conformance")
        cluster = LocalCluster(name: "conformance", folder: folder.path, programs: try BuiltPrograms.folder)
        cluster.extraConfiguration = Self.configuration
        try cluster.makeAuthority()
        try cluster.makeNodes(storage: 3, query: 2)
        let hosts = ["--host", "127.0.0.1", "--host", "slow.kho.test"]
        try cluster.command(["cert", "node", "--name", "n4", "--force", "--dir", cluster.certificates] + hosts)
        for party in DemoCatalogue.parties {
            try cluster.makeConsumer(agency: party.agency, system: party.system, name: party.identity)
        }
        try cluster.startAll()
        try cluster.commandWhenReady(["init"], withinMilliseconds: 60_000)
        try await applyCatalogue()
        try load(DemoCatalogue.units, AdministrativeUnits.csv, as: DemoCatalogue.home)
        let households = BusinessHouseholds(count: Self.households)
        try load(DemoCatalogue.households, households.csv(), as: DemoCatalogue.publisher)
    }

    /// The demonstration's catalogue, then what the steps add to it.
    private func applyCatalogue() async throws {
        let tls = KhoTLS(
            certificate: cluster.certificates + "/admin.crt", key: cluster.certificates + "/admin.key",
            authority: cluster.certificates + "/ca.crt")
        let client = try AdminClient(
            endpoints: cluster.nodes.map(\.adminAddress), tls: tls, settings: KhoSettings(deadline: .seconds(30)))
        defer { client.close() }
        for change in try DemoCatalogue().changes {
            _ = try await client.call(.catalogueApply, ApplyRequest(kind: change.kind, object: change.document))
        }
        try cluster.command(["apply", "-f", Self.checkout + "/Sources/Clients/Conformance/catalogue.yaml"])
    }

    private func load(_ dataset: String, _ csv: [UInt8], as party: DemoParty) throws {
        let file = folder.path + "/\(dataset).csv"
        try Files.write(csv, to: file)
        try cluster.commandWhenReady(["import", dataset, "-f", file], as: party.identity, withinMilliseconds: 60_000)
    }

    /// Adds a gateway, and systems of the datasets' owner that it asks for.
    func admitBus(for systems: [String]) throws {
        let (bus, party) = (try DemoGateway(), DemoGateway.party)
        try cluster.issue(.client(role: "gateway", agency: party.agency, system: party.system, name: party.identity))
        let files = cluster.certificates + "/" + party.identity
        let parties = systems.map {
            DemoParty(agency: DemoCatalogue.publisher.agency, agencyName: "", system: $0, identity: "")
        }
        let objects = bus.changes(for: parties).map { kind, document in
            Document.object([.init("kind", .string(kind))] + (document.members ?? []))
        }
        try perform(["apply": .array(objects)])
        issuer = objects.first { $0["keys"] != nil }?.members ?? []
        tokens = parties.map { system in
            let token = Document.string(bus.token(for: system))
            return .init(
                system.system, ["certificate": .string(files + ".crt"), "key": .string(files + ".key"), "token": token])
        }
    }

    private func addKey() throws {
        let key: Document = ["until": "2099-12-31", "pem": .string(try DemoGateway().publicKey)]
        issuer = issuer.map { $0.name == "keys" ? .init("keys", .array(($0.value.array ?? []) + [key])) : $0 }
        try perform(["apply": .object(issuer)])
    }

    private func signal(_ number: Int32, to names: [String]) {
        for name in names { cluster.node(name)?.process?.signal(number) }
    }

    private func slow(_ names: [String]) async throws {
        while !Task.isCancelled {
            signal(SIGSTOP, to: names)
            try await Task.sleep(for: .milliseconds(360))
            signal(SIGCONT, to: names)
            try await Task.sleep(for: .milliseconds(40))
        }
    }

    /// Compiles the stand-in for the resolver, and returns its path.
    func resolver() throws -> String {
        let (source, library) = (Self.checkout + "/Tests/Support/resolver.c", folder.path + "/resolver.so")
        let compiled = try ChildProcess.run(
            "/usr/bin/env", ["clang", "-shared", "-fPIC", "-o", library, source, "-ldl"])
        guard compiled.status == 0 else { throw ConformanceFailure(compiled.errors) }
        return library
    }

    /// A caller whose certificate is of another authority.
    private func stranger() throws -> Document.Member {
        let other = folder.path + "/other"
        try cluster.command(["cert", "ca", "--cluster", "conformance", "--dir", other])
        let name = ["--role", "consumer", "--agency", "a", "--system", "s", "--name", "stranger"]
        try cluster.command(["cert", "client", "--dir", other] + name)
        return .init(
            "stranger", ["certificate": .string(other + "/stranger.crt"), "key": .string(other + "/stranger.key")])
    }

    /// Settings for a client's program.
    ///
    /// - Parameter byName: with the host names of `resolver`, and the caller `stranger`.
    func settings(byName: Bool) throws -> String {
        let addresses = cluster.queryNodes.map(\.clientAddress)
        // The node's certificate has its name without the final dot.
        let names = ["silent.kho.test", "slow.kho.test."].map { addresses[0].replacing("127.0.0.1", with: $0) }
        let callers = DemoCatalogue.parties.map { party -> Document.Member in
            let files = cluster.certificates + "/" + party.identity
            return .init(party.system, ["certificate": .string(files + ".crt"), "key": .string(files + ".key")])
        }
        let settings: Document = [
            "endpoints": .array((byName ? names : addresses).map { .string($0) }),
            "authority": .string(cluster.certificates + "/ca.crt"), "deadline": 60,
            "callers": .object(callers + tokens + (byName ? [try stranger()] : [])),
        ]
        let path = folder.path + "/settings.json"
        try Files.write(JSONWriter.compact(settings), to: path)
        return path
    }

    /// SIGKILL to a node, which is started again at once. Returns when every node is up with the others again.
    func kill(_ name: String) async throws {
        guard let node = cluster.node(name) else { throw ConformanceFailure("no node \(name)") }
        cluster.kill(name)
        let before = try Files.bytes(node.logFile).count
        try cluster.start(name)
        let end = MonotonicTime.now().adding(milliseconds: 60_000)
        while try !String(decoding: Files.bytes(node.logFile).dropFirst(before), as: UTF8.self).contains("] ready") {
            guard MonotonicTime.now() < end else { throw ConformanceFailure("\(name) did not become ready again") }
            try await Task.sleep(nanoseconds: 20_000_000)
        }
        try cluster.commandWhenReady(["cluster", "health"], withinMilliseconds: 60_000)
    }

    /// Waits until the nodes list exactly so many refusals with this cause.
    func awaitRefusals(_ count: Int, because cause: String) async throws {
        var listed = ""
        for _ in 0..<100 {
            listed = try cluster.run(["requests", "-o", "csv"]).output
            if listed.split(whereSeparator: \.isNewline).count(where: { $0.contains(cause) }) == count { return }
            try await Task.sleep(for: .milliseconds(200))
        }
        throw ConformanceFailure("not \(count) times \"\(cause)\" in\n\(listed.suffix(3_000))")
    }

    /// Does a step of the runner.
    func perform(_ event: Document) throws {
        func words(_ name: String) -> [String] { (event[name]?.array ?? []).compactMap(\.string) }
        if let object = event["apply"] {
            let file = folder.path + "/change.json"
            try Files.write(JSONWriter.compact(object), to: file)
            try cluster.command(["apply", "--yes", "-f", file])
        } else if event["kho"] != nil {
            try cluster.command(words("kho").map { $0.replacing("$certificates", with: cluster.certificates) })
        } else if event["stop"] != nil {
            for name in words("stop") { cluster.kill(name) }
        } else if event["start"] != nil {
            for name in words("start") { try cluster.start(name) }
        } else if event["hang"] != nil {
            signal(SIGSTOP, to: words("hang"))
        } else if event["slow"] != nil {
            slowing = Task { [names = words("slow")] in try await slow(names) }
        } else if event["wake"] != nil {
            slowing?.cancel()
            signal(SIGCONT, to: words("wake"))
        } else if event["addKey"] != nil {
            try addKey()
        } else {
            throw ConformanceFailure("no step: \(JSONWriter.compact(event))")
        }
    }

    func end() {
        slowing?.cancel()
        cluster.killAll()
        folder.remove()
    }

    /// A folder for one program's pipes and messages.
    func folder(for program: String) throws -> String {
        let path = folder.path + "/" + program
        try Files.makeFolder(path)
        return path
    }
}
