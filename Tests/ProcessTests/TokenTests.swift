import Console
import Core
import Harness
import KhoClient
import Testing

@testable import ClusterAdmin
@testable import Demo
@testable import kho

/// Signed tokens, as administrators and thieves of files see them.
extension ProcessTests {
    /// Files of the nodes that have one of the texts: logs, audit files, the replicated log and the state.
    private func files(of world: World, with texts: [String]) async throws -> String {
        let patterns = world.folder + "/patterns"
        try Files.write(texts.joined(separator: "\n"), to: patterns)
        let folders = world.cluster.nodes.map(\.folder)
        let search = try world.begin(
            program: "/bin/grep", ["-r", "-l", "-a", "-z", "-F", "-f", patterns] + folders, name: "search")
        let result = try await search.end(seconds: 60)
        // 1: nothing was found.
        #expect(result.status == (result.output.isEmpty ? 1 : 0), "\(result.errors)")
        return result.output
    }

    @Test func tokensAreInNoLogAndAnUnknownKeyIsAnAlarm() async throws {
        let world = try await World.ready()
        let bus = DemoGateway.party, tax = DemoCatalogue.tax
        let gateway = try DemoGateway(), stranger = try DemoGateway()
        try world.cluster.issue(.client(role: "gateway", agency: bus.agency, system: bus.system, name: bus.identity))
        for (kind, document) in gateway.changes(for: [tax]) { try await world.apply(kind, document) }
        let until = TimestampText.write(WallClock.now() + 21 * 86_400_000 + 3_600_000)
        try await world.apply(
            "issuer",
            [
                "code": .string(DemoGateway.issuer),
                "keys": [["until": .string(until), "pem": .string(gateway.publicKey)]],
            ])

        // One token is taken, reads and is denied; the other is refused by nodes and by the command.
        let (good, bad) = (gateway.token(for: tax), stranger.token(for: tax))
        let client = try world.client(bus.identity)
        let asTax = client.as(.token(good))
        let households = try await asTax.dataset(named: DemoCatalogue.households).id
        #expect(try await asTax.get(Array("none".utf8), from: households).value == nil)
        await #expect(throws: KhoError.self) { _ = try await asTax.count(DatasetID(4_000_000)) }
        await #expect(throws: KhoError.node(WireError(.unauthenticated))) {
            _ = try await client.as(.token(bad)).count(households)
        }
        for (token, status) in [(good, Int32(0)), (bad, 2)] {
            let file = world.folder + "/token.jwt"
            try Files.write(token, to: file)
            #expect(try await world.run(["token", "check", file, "--issuer", DemoGateway.issuer]).status == status)
        }
        // The advice depends on what is unknown, not on the words in its name.
        for (issuer, remedy) in [("nobody", "kho issuer list"), (DemoGateway.issuer, "kho principal list")] {
            let arguments = [world.folder + "/token.jwt", "--issuer", issuer, "--gateway", "no/issuer"]
            #expect(try await world.run(["token", "check"] + arguments).errors.contains("try: \(remedy)"))
        }
        // Header, claims and signature, whole or in part. What is searched for is found where it is.
        let parts = [good, bad].flatMap { $0.split(separator: ".").dropFirst().map { String($0.prefix(40)) } }
        #expect(try await files(of: world, with: parts) == "")
        #expect(try await files(of: world, with: ["\"event\":\"refusedToken\""]).contains("audit.jsonl"))

        let health = try await world.run(["cluster", "health"])
        #expect(health.status == 2)
        #expect(health.output.contains("TOKENS (issuer \(DemoGateway.issuer), rule 5)"), "\(health.output)")
        #expect(health.output.contains("one of issuer \(DemoGateway.issuer) expires in 21 days"), "\(health.output)")
        // The alarm ends with the node's process, or by itself later than other tests want to wait.
        for node in world.cluster.queryNodes { world.cluster.kill(node.name) }
    }
}
