import AdminWire
import ArgumentParser
import ClusterAdmin
import Console
import Core
import Recovery

extension ContainerCommand {
    /// `kho-setup form`: forms the cluster, or adds the nodes that are no members.
    struct Form: AsyncParsableCommand {
        static let configuration: CommandConfiguration = .init(shouldDisplay: false)
        private static let patience: Duration = .seconds(600)
        private static let publicSite: String = "{kind: principal, agency: operations, code: public, role: gateway}"

        @OptionGroup var cluster: ClusterOptions

        func run() async throws {
            let (members, programs) = (Members(), CapturedPrograms())
            var empty: [String] = []
            for name in members.all where try await isEmpty(members.host(of: name)) { empty.append(name) }
            let hosts = [members.storage, members.query].map { $0.map(members.host).joined(separator: ",") }
            let form = ["init", "--nodes", hosts[0], "--query", hosts[1], "--timeout", "2m"]
            if empty == members.all {
                // An empty cluster in the place of a lost one would serve nothing, and write into the lost one's archive.
                let store = try RcloneStore(by: programs)
                guard try await insist({ try store.confirmedListing(of: "") }).allSatisfy({ $0.name == "restorations" })
                else {
                    throw CommandError.configuration(
                        "all nodes are empty, but \(store.address) has an archive",
                        remedy: "restore it, or use an empty bucket")
                }
                try await insist { try programs.kho(form) }
            } else if try empty.isEmpty || programs.run(InstalledPrograms.own, form).status != 0 {
                // `kho init` finishes an interrupted formation, and refuses any other cluster.
                try await join(empty, of: members, by: programs)
            }
            var principals: [UInt8] = []
            try await insist { principals = try captured(["principal", "list", "-o", "csv"], by: programs) }
            guard !String(decoding: principals, as: UTF8.self).contains(/operations.public/) else { return }
            try await insist { _ = try captured(["apply", "-f", "-"], input: Self.publicSite, by: programs) }
        }

        private func isEmpty(_ host: String) async throws -> Bool {
            let status = try await insist {
                try await cluster.access.administration(of: host + ":7402").call(.nodeStatus, target: .verbatim(host))
            }
            return status.identity.place?.clusterID.allSatisfy { $0 == "0" } ?? true
        }

        private func join(_ empty: [String], of members: Members, by programs: CapturedPrograms) async throws {
            for name in empty {
                try await insist {
                    try programs.kho(["member", "add", "--learner", members.host(of: name), "--timeout", "2m"])
                }
            }
            let status = try await insist { try await ClusterStatus.take(cluster.administration()) }
            for node in status.nodes where !node.isVoter && members.storage.contains(node.name) {
                try await insist { try programs.kho(["member", "promote", node.name, "--timeout", "10m"]) }
            }
        }

        private func captured(_ words: [String], input: String = "", by programs: CapturedPrograms) throws -> [UInt8] {
            var output: [UInt8] = []
            let result = try programs.run(InstalledPrograms.own, words, input: Array(input.utf8)) { output += $0 }
            StandardStreams.writeError(asItIs: result.errors)
            guard result.status == 0 else { throw ExitCode(result.status) }
            return output
        }

        /// Repeats a step while no node answers or the cluster is busy, as when containers are being replaced.
        private func insist<T>(_ step: () async throws -> T) async throws -> T {
            let end = ContinuousClock.now + Self.patience
            while true {
                do { return try await step() } catch {
                    let status =
                        (error as? CommandError)?.status ?? ExitStatus(rawValue: Kho.exitCode(for: error).rawValue)
                    guard status == .unreachable || status == .tryAgain, .now < end else { throw error }
                }
                try await Task.sleep(for: .seconds(1))
            }
        }
    }
}
