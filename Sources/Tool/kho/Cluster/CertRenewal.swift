import ArgumentParser
import Authority
import ClusterAdmin
import Console
import Core
import Localization

extension CertCommand {
    /// The remedy when the secrets directory of `kho deploy` lacks a certificate.
    static let deployedRemedy: Message =
        "for a node or kho-http, kho deploy renews it, and kho deploy --revoke NAME replaces a lost one"

    /// `kho cert renew`
    struct Renew: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Issue certificates again, with the same names and hosts.",
            discussion: """
                Without names, renews all certificates in the directory that expire within 60 days or belong to an \
                older authority. Copy the new files over the old ones: nodes reload them within seconds, without a \
                restart.

                Before a certificate changes its authority, the nodes of the context are asked whether they trust it.
                """)

        /// Days before its expiry from which a certificate is renewed without being named.
        private static let dueDays: Int64 = 60

        @Argument(help: "Certificates to renew, by their file names without extension.")
        var names: [String] = []
        @Option(help: ArgumentHelp("Validity in days, at most until the authority expires.", valueName: "days"))
        var days = 365
        @OptionGroup var folder: FolderOptions
        @OptionGroup var lockout: LockoutOptions

        mutating func validate() throws { try CertCommand.check(days: days) }

        func run() async throws {
            let folder = folder.folder, lock = folder.lock()
            defer { lock?.release() }
            guard !names.contains("ca") else {
                throw CommandError.usage(
                    "an authority is not renewed, but replaced by the next one",
                    remedy: .verbatim(folder.command("ca --next")))
            }
            // With the old key, the new authority's certificates would count as due.
            let authority = try names.isEmpty ? folder.newestAuthority() : folder.authority()
            let chosen = try choose(in: folder, authority)
            if folder.isDeployed, names.isEmpty {
                StandardStreams.note("afterwards, kho deploy renews the certificates of nodes and of kho-http")
            }
            guard !chosen.isEmpty else {
                let text: Message =
                    "no certificate expires within \(Self.dueDays) days or belongs to an older authority"
                return StandardStreams.tell("\(folder.path): \(text)")
            }
            // A certificate of the same authority is trusted wherever its predecessor is.
            let changing = chosen.filter { !authority.signed($0.info) }
            if !changing.isEmpty {
                let includesNodes = changing.contains { $0.name.role == "node" }
                try await lockout.check.run(.renew(by: authority.listed, includesNodes: includesNodes), in: folder)
            }
            let earlier = folder.readable()
            let renewed = try chosen.map {
                (name: $0.file, issued: try authority.issue($0.name, hosts: $0.info.hosts, days: days, after: earlier))
            }
            try folder.write(renewed: renewed)
            for (entry, new) in zip(chosen, renewed) {
                CertCommand.tell(new.issued, entry.name, as: entry.file, in: folder)
            }
            CertCommand.warn(ifSuperseded: authority, in: folder)
            if folder.isDeployed, !changing.isEmpty {
                StandardStreams.warn("give all clients the new ca.crt before the next kho deploy, or it locks them out")
            }
        }

        private func choose(
            in folder: CertificateFolder, _ authority: CertificateAuthority
        ) throws(CommandError) -> [(file: String, name: CertificateName, info: CertificateInfo)] {
            let all = try folder.all().compactMap { entry in
                entry.info.name.map { (file: entry.name, name: $0, info: entry.info) }
            }.filter { $0.name.cluster == authority.cluster }
            for name in names where !all.contains(where: { $0.file.utf8.elementsEqual(name.utf8) }) {
                throw .usage(
                    "there is no certificate \(folder.certificate(name))",
                    remedy: folder.isDeployed ? CertCommand.deployedRemedy : .verbatim(folder.command("list")))
            }
            let due = WallClock.now() + Self.dueDays * 86_400_000
            return all.filter { entry in
                names.isEmpty
                    ? entry.info.notAfter < due || !authority.signed(entry.info)
                    : names.contains { $0.utf8.elementsEqual(entry.file.utf8) }
            }
        }
    }
}
