import AdminWire
import ArgumentParser
import Authority
import ClusterAdmin
import Console
import Core
import KhoClient
import Records

extension CertCommand {
    /// `kho cert revoke`
    struct Revoke: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Lock out lost certificates, by naming their successor.",
            discussion: """
                Every node at once refuses all certificates of the same name that were issued before the given one, \
                also on open connections. First issue the successor (kho cert renew) and copy it to where it is used.

                After the theft of a node's key, change the authority as well (kho cert ca --next): a node that is behind \
                does not know of the revocation yet.
                """)
        @Option(
            help: ArgumentHelp("Certificate that replaces the lost ones (PEM).", valueName: "file"), completion: .file()
        )
        var olderThan: String
        @Flag(help: "Revoke although the given certificate is old, or its node cannot be asked which one it uses.")
        var yes = false
        @OptionGroup var cluster: ClusterOptions
        @OptionGroup var output: OutputOptions

        func run() async throws {
            let text = try Self.text(of: olderThan)
            let info = try CertificateInfo(pem: text, file: olderThan)
            guard let name = info.name else {
                throw CommandError.certificate("\(olderThan) is not the certificate of a node or client")
            }
            let administration = try cluster.administration()
            let status = try await ClusterStatus.take(administration)
            try expectTrusted(info, chain: text, status)
            guard status.isValid(from: info.notBefore, until: info.notAfter) else {
                throw CommandError.certificate(
                    "\(olderThan) is not valid by the nodes' clocks, so its holder would be locked out",
                    remedy: "check this machine's clock, then issue another successor with kho cert renew")
            }
            let inForce = await Self.cutOff(of: name, administration) ?? .min, isRevoked = info.notBefore < inForce
            let age = (status.clusterTime - info.notBefore) / 86_400_000
            guard yes || isRevoked || age < Self.usualDays else {
                throw CommandError.usage(
                    "\(olderThan) was issued \(age) days ago: is it the lost one? It would stay valid",
                    remedy: "kho cert renew, then repeat the command; --yes if this is the successor")
            }
            if name.role == "node", !isRevoked { try expectInUse(info, by: name.system, status) }
            let time = TimestampText.write(max(info.notBefore, inForce))
            let change = ApplyRequest(
                kind: "revocation", object: ["code": .string(name.description), "before": .string(time)])
            let answer = try await administration.call(.catalogueApply, change) { error in
                // The node's words say what to do.
                error.code == .refused ? CommandError(error.number, .relayed(error.detail)) : nil
            }
            if isRevoked {
                StandardStreams.warn("\(olderThan) is revoked already, with all older certificates of \(name)")
            } else {
                StandardStreams.note("all older certificates of \(name) are revoked; \(olderThan) stays valid")
            }
            if let index = answer.index { await waitForAll(index, administration) }
            output.print(
                Report(
                    schema: "kho.cert.revoke/1",
                    body: [
                        "name": .string(name.description), "before": .string(time),
                        "effect": .string(answer.object.effect),
                    ],
                    columns: [.init("CERTIFICATES OF", "name"), Revoked.cutOff, .init("EFFECT", "effect", .words)]))
        }

        /// The start before which certificates of this name are revoked; nil if none are, or the cluster does not say.
        private static func cutOff(of name: CertificateName, _ administration: Administration) async -> Int64? {
            let rows = try? await administration.list(ListRequest(kind: "revocation"))
            let row = rows?.first { $0["code"]?.string == name.description }
            return row?["before"]?.string.flatMap { TimestampText.parse($0) }
        }

        /// Days after which a certificate is more likely the lost one than its successor.
        private static let usualDays: Int64 = 30

        /// A query node that is behind still forwards the writes of a client that was connected before.
        private func waitForAll(_ index: Int64, _ administration: Administration) async {
            let end = administration.end()
            var behind = ["query nodes"]
            repeat {
                if let status = try? await ClusterStatus.take(administration) {
                    behind = status.nodes.filter {
                        $0.servesClients && $0.replica.map { $0.policyIndex >= index } != true
                    }.map(\.name)
                    if behind.isEmpty { return }
                }
                try? await Task.sleep(for: .milliseconds(100))
            } while ContinuousClock.now < end
            StandardStreams.doubt(
                "\(behind.joined(separator: ", ")) did not confirm the revocation yet; it holds there as soon as the node has caught up"
            )
        }

        private static func text(of path: String) throws(CommandError) -> String {
            do throws(FileError) { return try FileAccess.text(path) } catch {
                let isDeployed = CertificateFolder(SymbolicLinks.split(path).folder).isDeployed
                throw .file(error, remedy: isDeployed ? CertCommand.deployedRemedy : nil)
            }
        }

        /// A successor that the nodes refuse would leave its holder without a certificate.
        private func expectTrusted(_ info: CertificateInfo, chain: String, _ status: ClusterStatus) throws(CommandError)
        {
            let path = try cluster.settings().ca?.value ?? ""
            guard let authority = info.authority(among: try Self.text(of: path), chain: chain) else {
                throw .certificate(
                    "\(olderThan) was not issued by an authority in \(path), so its holder would be locked out",
                    remedy: "--context of the cluster that the certificate is for, or --ca with the current ca.crt")
            }
            let names = status.distrusting(authority.listed).map(\.name).joined(separator: ", ")
            guard names.isEmpty else {
                throw .certificate(
                    "the authority of \(olderThan) is not trusted on \(names), so its holder would be locked out",
                    remedy: "copy the current ca.crt to these nodes, or issue the successor with the current ca.key")
            }
        }

        /// A node that still uses an older certificate would be cut off by its own cluster.
        private func expectInUse(_ info: CertificateInfo, by name: String, _ status: ClusterStatus) throws(CommandError)
        {
            guard let node = status.nodes.first(where: { $0.name.utf8.elementsEqual(name.utf8) }) else { return }
            guard let begin = node.identity?.certificateStart else {
                if yes { return }
                throw .usage(
                    "\(name) cannot be asked which certificate it uses: \(node.trouble ?? "no answer")",
                    remedy: "--yes if it uses \(olderThan), or will never start again")
            }
            guard begin >= info.notBefore else {
                throw .usage(
                    "\(name) still uses an older certificate, and would be cut off",
                    remedy: "copy \(olderThan) and its key to \(name), then repeat the command")
            }
        }
    }

    /// `kho cert revoked`
    struct Revoked: AsyncParsableCommand {
        static let configuration = CommandConfiguration(abstract: "List the revocations of certificates.")
        @OptionGroup var cluster: ClusterOptions
        @OptionGroup var output: OutputOptions

        /// The catalogue has the successor's start, which is backdated. People are shown when it was issued.
        static var cutOff: Table.Column {
            Table.Column(
                "ISSUED BEFORE", "before",
                shown: { row in
                    guard let start = row["before"]?.string.flatMap({ TimestampText.parse($0) }) else { return nil }
                    return TimestampText.write(start + CertificateAuthority.toleratedClockDifference)
                })
        }

        func run() async throws {
            let rows = try await cluster.administration().list(ListRequest(kind: "revocation"))
            output.print(
                Report(
                    schema: "kho.revocation.list/1", body: ["revocations": .array(rows)], rows: "revocations",
                    columns: [.init("CERTIFICATES OF", "code"), Self.cutOff]))
        }
    }
}
