import AdminWire
import Authority
import ClusterAdmin
import Console
import Core
import Cryptography
import KhoClient
import Localization

/// `kho start --stewards`: two stewards, a request that waits, and the files of the `kho-http` with their pages.
struct StewardTrial: Sendable {
    /// The name of that `kho-http`: of its configuration, log, certificate and principal.
    static let name: String = "stewards"

    private let layout: StartLayout
    private let url: String
    /// The addresses of the pages and of their monitor.
    let addresses: [Endpoint]

    private var folder: StartFolder { layout.folder }

    /// Reads the configuration, or plans one with the next two ports. Throws unless they are free.
    init(_ layout: StartLayout) throws(CommandError) {
        self.layout = layout
        let path: String = layout.folder.file(Self.name + ".toml"), isNew: Bool = FileAccess.isMissing(path)
        if isNew {
            let first: Int = layout.client?.port ?? FirstFiles.usualPort
            let port: Int = first + FirstFiles.portCount < 65_535 ? first + FirstFiles.portCount : first - 2
            // A link is a credential, so it never crosses the network.
            addresses = [port, port + 1].map { Endpoint(host: FirstFiles.usualHost, port: $0) }
            url = "http://\(FirstFiles.usualHost):\(port)"
        } else {
            (url, addresses) = try StartLayout.web(configuredIn: path)
        }
        do throws(CommandError) { try Ports.expectFree(addresses) { _ in "set other ports in \(path)" } } catch {
            try writeConfiguration()
            throw error
        }
    }

    /// Why the trial must not run here: the repository has a dataset of the user's own.
    func refusal(_ administration: Administration) async throws(CommandError) -> CommandError? {
        let issuers = try await administration.list(ListRequest(kind: "issuer"))
        let hasRun = issuers.contains { $0["code"]?.string == LinkSignOn.issuer }
        var own: [String] = []
        for dataset in try await administration.list(ListRequest(kind: "dataset")) {
            let code = dataset["code"]?.string ?? ""
            if hasRun, [ExampleRegister.code, ExampleRegister.codeList].contains(code) { continue }
            if await !ExampleSharing(layout: layout).isUnused(dataset) { own.append(code) }
        }
        guard let code = own.first else { return nil }
        return CommandError(
            ErrorCode.refused.rawValue,
            "--stewards adds an invented agency, which could get access to your dataset \(code)",
            remedy: .verbatim("\(StartFolder(folder.path + "-stewards").command("start")) --stewards"))
    }

    /// Registers and writes what is missing. What exists stays as it is, since somebody may have narrowed it.
    ///
    /// - Returns: the lines that give each steward a link.
    func prepare(_ administration: Administration) async throws(CommandError) -> [Message] {
        func list(_ kind: String, _ member: String = "code") async throws(CommandError) -> [String] {
            try await administration.list(ListRequest(kind: kind)).compactMap { $0[member]?.string }
        }
        let hasNewKey: Bool = FileAccess.isMissing(folder.certificates.key(LinkSignOn.issuer))
        let signOn: LinkSignOn = try signOn(), consumer = ExampleRegister.consumer
        try StartCertificates(folder.certificates).addGateway(Self.name)
        try writeConfiguration()
        let objects: [(kind: String, object: Document)] = [
            (
                "principal",
                ["code": .string(Self.name), "agency": .string(StartCertificates.operators), "role": "gateway"]
            ),
            ("issuer", signOn.issuerDocument(gateway: "\(StartCertificates.operators)/\(Self.name)")),
            ("principal", LinkSignOn.steward(of: FirstAgency.code, isClerk: true)),
            ("agency", ["code": .string(consumer.agency), "name": .string(consumer.name)]),
            ("principal", LinkSignOn.steward(of: consumer.agency, isClerk: false)),
            ("principal", ExampleRegister.system),
        ]
        var canPropose: Bool = true
        for (kind, object) in objects + ExampleRegister.datasets.map({ (kind: "dataset", object: $0) }) {
            let old: Document? = try await administration.list(ListRequest(kind: kind)).first {
                $0["code"] == object["code"] && $0["agency"] == object["agency"]
            }
            if let old, old["active"] == false || old["steward"] != object["steward"] { canPropose = false }
            guard old == nil || kind == "issuer" && hasNewKey else { continue }
            let missing = (object.members ?? []).filter { old == nil || $0.name == "code" || $0.name == "keys" }
            _ = try await administration.call(.catalogueApply, ApplyRequest(kind: kind, object: .object(missing)))
        }
        let owner: String = signOn.token(agency: FirstAgency.code, person: "Cán bộ A")
        let asker: String = signOn.token(agency: consumer.agency, person: "Cán bộ B")
        if canPropose, try await !list("agreement", "dataset").contains(ExampleRegister.code) {
            do throws(KhoError) { try await propose(owner: owner, asker: asker) } catch { throw CommandError(error) }
        }
        let language: String = Localization.current.language == .english ? "en/" : ""
        return [
            "Pages for stewards, on this machine only. Each link signs you in for \(LinkSignOn.hours) hours.",
            "As \(FirstAgency.name), which owns the data and decides:", .verbatim("  \(url)/\(owner)/\(language)"),
            "As \(consumer.name), which asks for it:", .verbatim("  \(url)/\(asker)/\(language)"),
        ]
    }

    /// Fills the register and asks for it, with the stewards' tokens.
    private func propose(owner: String, asker: String) async throws(KhoError) {
        let files: CertificateFolder = folder.certificates
        let tls = KhoTLS(
            certificate: files.certificate(Self.name), key: files.key(Self.name), authority: files.certificate("ca"))
        let gateway = try KhoClient(
            endpoints: [layout.client?.description ?? ""], tls: tls, settings: KhoSettings(deadline: .seconds(30)))
        defer { gateway.close() }
        try await ExampleRegister.fill(by: gateway.as(.token(owner)))
        _ = try await gateway.as(.token(asker)).steward(.change(.propose), ExampleRegister.proposal)
    }

    /// The signer, whose key is made at the first use.
    private func signOn() throws(CommandError) -> LinkSignOn {
        let path: String = folder.certificates.key(LinkSignOn.issuer)
        if FileAccess.isMissing(path) {
            try folder.write(KeyPair().privatePEM, to: "certificates/\(LinkSignOn.issuer).key")
        }
        guard let pair = CertificateFolder.readKey(path), let signOn = try? LinkSignOn(pair) else {
            throw .file("\(path) holds no key that can sign links", remedy: CertificateFolder.moveAside(path))
        }
        return signOn
    }

    private func writeConfiguration() throws(CommandError) {
        guard FileAccess.isMissing(folder.file(Self.name + ".toml")) else { return }
        let text: String = """
            nodes = ["\(layout.client?.description ?? "")"]
            url = "\(url)"

            [listen]
            address = "\(addresses[0])"
            monitor = "\(addresses[1])"

            \(FirstFiles.tls(Self.name))

            \(LinkSignOn.configuration)
            """
        try folder.write(text, to: Self.name + ".toml")
    }
}
