import ArgumentParser
import Console
import Core
import Messages

extension CertCommand {
    /// `kho cert renew`
    struct Renew: ParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Issue certificates again, with the same names and hosts.",
            discussion: """
                Without names, renews all certificates in the directory that expire within 60 days or belong to an older \
                authority. Copy the new files over the old ones: nodes take them up within seconds, without a restart.
                """)

        /// Days before its end from which a certificate is renewed without being named.
        private static let dueDays: Int64 = 60

        @Argument(help: "Certificates to renew, by their file names without extension.")
        var names: [String] = []
        @Option(help: ArgumentHelp("Validity in days, at most until the authority expires.", valueName: "days"))
        var days = 365
        @OptionGroup var folder: FolderOptions

        mutating func validate() throws { try CertCommand.check(days: days) }

        func run() throws {
            let folder = folder.folder
            // With the old key, the new authority's certificates would count as due.
            let authority = try names.isEmpty ? folder.newestAuthority() : folder.authority()
            let all = try folder.all().filter { $0.info.name?.cluster == authority.cluster }
            for name in names where !all.contains(where: { $0.name.utf8.elementsEqual(name.utf8) }) {
                throw CommandError.usage(
                    "there is no certificate \(folder.certificate(name))", remedy: "kho cert list --dir \(folder.path)")
            }
            let due = WallClock.now() + Self.dueDays * 86_400_000
            let chosen = all.filter { entry in
                names.isEmpty
                    ? entry.info.notAfter < due || !authority.signed(entry.info)
                    : names.contains { $0.utf8.elementsEqual(entry.name.utf8) }
            }
            if chosen.isEmpty {
                let text: Message =
                    "no certificate expires within \(Self.dueDays) days or belongs to an older authority"
                StandardStreams.tell("\(folder.path): \(text)")
            }
            for (file, info) in chosen {
                guard let name = info.name else {
                    throw CommandError.certificate("\(folder.certificate(file)) has no name of Kho")
                }
                let options = try IssueOptions.parse(["--days", "\(days)", "--force"])
                try CertCommand.issue(name, hosts: info.hosts, as: file, options, in: folder, authority)
            }
        }
    }
}
