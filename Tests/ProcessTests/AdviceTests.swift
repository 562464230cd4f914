import Core
import Glibc
import Harness
import KhoClient
import Testing

@testable import Demo
@testable import kho

/// Errors say what is wrong and what to do, not what sends an administrator the wrong way.
extension ProcessTests {
    @Test func aMemberThatThereIsNotIsNotSaidToBeRemoved() async throws {
        let world = try await World.ready()
        for command in [
            "member remove nosuch", "member replace nosuch --by n4", "member replace n1 --by nosuch",
            "node rebuild nosuch",
        ] {
            let result = try await world.run(command.split(separator: " ").map(String.init))
            #expect(result.status == 64, "\(command): \(result.errors)")
            #expect(
                result.errors.contains("there is no member \"nosuch\"; the members are n1, n2, n3, n4"),
                "\(result.errors)")
        }
    }

    /// A query node serves clients, and every write would wait for it.
    @Test func aQueryNodeGetsNoVote() async throws {
        let world = try await World.ready()
        for command in ["member promote n4", "member replace n1 --by n4", "member replace n1 --by n4 --yes"] {
            let result = try await world.run(command.split(separator: " ").map(String.init))
            #expect(
                result.status != 0 && result.errors.contains("n4 is a query node; only storage nodes vote"),
                "\(command): \(result.errors)")
        }
        let members = try #require(await world.ask("member.list").first?.answer.array)
        #expect(members.filter { $0["voter"]?.bool == true }.compactMap { $0["name"]?.string } == ["n1", "n2", "n3"])
    }

    @Test func aConsumerIsToldThatItIsNoAdministrator() async throws {
        let world = try await World.ready()
        let result = try await world.run(["cluster", "status"], as: DemoCatalogue.tax.identity)
        #expect(
            result.status == 77
                && result.errors.contains("\(DemoCatalogue.tax.path) is not an administrator's certificate"),
            "\(result.errors)")
        #expect(
            result.errors.contains("try: --context, or --cert and --cert-key, with an administrator's certificate"),
            "\(result.errors)")
    }

    @Test(.enabled(if: geteuid() == 0, "only root can become another user"))
    func aFileThatMayNotBeReadIsNotSaidToBeMissing() async throws {
        guard OrdinaryUser.mayRun("kho") else { return }
        let small = try SmallCluster()
        defer { small.end() }
        let node = try small.storage, launcher = OrdinaryUser.launcher
        guard chmod(small.folder, 0o755) == 0, chmod(small.cluster.certificates, 0o700) == 0 else {
            throw Failure("chmod \(errno)")
        }
        let words = Array(launcher.dropFirst()) + [small.cluster.kho, "config", "check", node.configuration]
        let result = try ChildProcess.run(launcher[0], words)
        #expect(result.status == 78 && result.errors.contains("cannot be read: Permission denied"), "\(result.errors)")
        #expect(!result.errors.contains("does not exist"))
    }
}
