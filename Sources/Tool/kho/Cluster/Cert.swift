import ArgumentParser
import Authority
import ClusterAdmin
import Console
import Core
import Records

/// `kho cert`
struct CertCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "cert", abstract: "Manage the certificates of nodes and clients.",
        discussion: """
            Keep ca.key off the nodes: it can issue a certificate for any identity. A new certificate does not revoke a lost one: kho cert revoke does.
            """,
        subcommands: [Authority.self, Node.self, Client.self, Renew.self, Revoke.self, Revoked.self, Status.self, List.self, Expiry.self])

    struct FolderOptions: ParsableArguments {
        @Option(help: ArgumentHelp("Directory of the certificates.", valueName: "directory"), completion: .directory)
        var dir = CertificateFolder.usualPath

        var folder: CertificateFolder { CertificateFolder(dir) }
    }

    struct IssueOptions: ParsableArguments {
        @Option(help: ArgumentHelp("Validity in days, at most until the authority expires.", valueName: "days"))
        var days = 365
        @Flag(help: "Overwrite existing files.")
        var force = false

        mutating func validate() throws { try CertCommand.check(days: days) }
    }

    /// Of the commands that can lock somebody out.
    struct LockoutOptions: ParsableArguments {
        @Flag(help: "Continue even if a node or a client would be locked out.")
        var yes = false
        @OptionGroup var cluster: ClusterOptions

        var check: LockoutCheck { LockoutCheck(access: cluster.access, isOverridden: yes) }
    }

    static func check(days: Int) throws {
        guard (1...36_500).contains(days) else { throw ValidationError("--days must be from 1 to 36500") }
    }

    static func issue(_ name: CertificateName, hosts: [String], as file: String, _ issue: IssueOptions, in folder: CertificateFolder, _ authority: CertificateAuthority) throws(CommandError) {
        guard CertificateName.isPart(file), file != "ca" else {
            throw .usage("--name may contain only lower-case letters a–z, digits, '-', '_' and '.', and must not be \"ca\"")
        }
        let issued = try authority.issue(name, hosts: hosts, days: issue.days, after: folder.readable())
        try folder.write(issued, name: file, force: issue.force)
        tell(issued, name, as: file, in: folder)
        warn(ifSuperseded: authority, in: folder)
    }

    static func tell(_ issued: IssuedCertificate, _ name: CertificateName, as file: String, in folder: CertificateFolder) {
        StandardStreams.tell("\(folder.certificate(file)): \(name), expires \(TimestampText.write(issued.notAfter))")
    }

    static func warn(ifSuperseded authority: CertificateAuthority, in folder: CertificateFolder) {
        if authority.isSuperseded { StandardStreams.warn("\(folder.key("ca")) is the key of the old authority, not of the new one in ca.crt") }
    }

    /// `kho cert ca`
    struct Authority: AsyncParsableCommand {
        static let configuration = CommandConfiguration(commandName: "ca", abstract: "Create the certificate authority of a new cluster: ca.crt, ca.key.",
            discussion: """
                To change the authority of a running cluster: kho cert ca --next, and copy ca.crt to all nodes and \
                clients; kho cert renew, and copy the new certificates; kho cert ca --only-new, and copy ca.crt again. \
                Nodes reload the files automatically.

                --only-new first asks the nodes of the context whether anybody still uses the old authority.
                """)
        @Option(help: ArgumentHelp("Cluster name, a part of every certificate.", valueName: "name"))
        var cluster: String?
        @Flag(help: "Create the next authority of the same cluster. ca.crt holds both; new certificates are the new one's.")
        var next = false
        @Flag(help: "Remove the old authority from ca.crt.")
        var onlyNew = false
        @Option(help: ArgumentHelp("Validity in days.", valueName: "days"))
        var days = 3_650
        @Flag(help: "Replace an existing authority; its certificates become useless.")
        var force = false
        @OptionGroup var folder: FolderOptions
        @OptionGroup var lockout: LockoutOptions

        mutating func validate() throws {
            try CertCommand.check(days: days)
            guard !(next && onlyNew), !(force && (next || onlyNew)) else { throw ValidationError("--next, --only-new and --force exclude each other") }
            guard cluster != nil || next || onlyNew else { throw ValidationError("Missing expected argument '--cluster <name>'") }
        }

        func run() async throws {
            let lock = folder.folder.lock()
            defer { lock?.release() }
            if next { return try AuthorityChange(folder.folder, cluster: cluster).begin(days: days) }
            if onlyNew { return try await AuthorityChange(folder.folder, cluster: cluster).finish(asking: lockout.check) }
            guard let cluster else { return }
            let issued = try CertificateAuthority.make(cluster: cluster, days: days)
            try folder.folder.write(issued, name: "ca", force: force)
            StandardStreams.tell("\(folder.folder.certificate("ca")): authority of \(cluster), expires \(TimestampText.write(issued.notAfter))")
        }
    }

    /// `kho cert node`
    struct Node: ParsableCommand {
        static let configuration = CommandConfiguration(abstract: "Issue the certificate of a node: NAME.crt, NAME.key.")
        @Option(help: ArgumentHelp("Node name, as in its configuration.", valueName: "name"))
        var name: String
        @Option(help: ArgumentHelp("DNS name or IP address of the node; may be repeated.", valueName: "host"))
        var host: [String]
        @OptionGroup var issue: IssueOptions
        @OptionGroup var folder: FolderOptions

        func run() throws {
            let lock = folder.folder.lock()
            defer { lock?.release() }
            let authority = try folder.folder.authority()
            let name = try CertificateName.checked(cluster: authority.cluster, role: "node", agency: "-", system: name)
            try CertCommand.issue(name, hosts: host, as: self.name, issue, in: folder.folder, authority)
        }
    }

    /// `kho cert list`
    struct List: ParsableCommand {
        static let configuration = CommandConfiguration(abstract: "List the certificates in a directory.", aliases: ["ls"])
        @OptionGroup var folder: FolderOptions
        @OptionGroup var output: OutputOptions

        func run() throws { output.print(try CertificateReport.list(folder.folder)) }
    }

    /// `kho cert expiry`
    struct Expiry: ParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Check that no certificate in a directory expires soon.", discussion: "Exit status 2 if one does or has expired.",
            shouldDisplay: false)
        @Option(help: ArgumentHelp("Days for which every certificate must still be valid.", valueName: "days"))
        var within = 30
        @OptionGroup var folder: FolderOptions
        @OptionGroup var output: OutputOptions

        func run() throws {
            let report = try CertificateReport.list(folder.folder)
            output.print(report)
            let due = (report.body["certificates"]?.array ?? []).filter { ($0["days_left"]?.int ?? 0) < Int64(within) }
            guard due.isEmpty else {
                throw CommandError.checkFailed(
                    due.count == 1 ? "one certificate expires within \(within) days" : "\(due.count) certificates expire within \(within) days",
                    details: due.map { "\($0["name"]?.string ?? "")  \($0["days_left"]?.int ?? 0) days left" },
                    remedy: "kho cert renew, then install the new files")
            }
        }
    }
}

/// What a folder of certificates holds.
enum CertificateReport {
    static func list(_ folder: CertificateFolder, now: Int64 = WallClock.now()) throws(CommandError) -> Report {
        let authority = try? folder.authority()
        let rows = try folder.all().map { name, info -> Document in
            [
                "name": .string(name), "role": .string(info.isAuthority ? "authority" : info.name?.role ?? "unknown"),
                "uri": (info.name?.description ?? info.authorityCluster.map { "kho://" + $0 }).map { .string($0) } ?? .null,
                "hosts": .array(info.hosts.map { .string($0) }), "not_after": .string(TimestampText.write(info.notAfter)),
                "days_left": .int(CertificateInfo.days(until: info.notAfter, from: now)),
                "by_this_authority": authority.map { .bool($0.signed(info)) } ?? .null,
            ]
        }
        return Report(
            schema: "kho.cert.list/1", body: ["certificates": .array(rows)], rows: "certificates",
            columns: [
                .init("NAME", "name"), .init("ROLE", "role", shown: { $0["role"] == "authority" ? "authority" : nil }), .init("URI", "uri"), .init("HOSTS", "hosts"), .init("EXPIRES", "not_after"),
                .init("DAYS LEFT", "days_left", .count), .init("SIGNED BY CA", "by_this_authority"),
            ],
            emphasis: { member, value in
                guard member == "days_left", let days = value.int else { return nil }
                return days < 0 ? .bad : days < 30 ? .warning : nil
            })
    }
}
