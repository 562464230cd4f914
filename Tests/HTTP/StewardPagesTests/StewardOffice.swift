import Core
import Harness
import KhoClient
import TestSupport
import Testing

/// A storage node, query nodes and a `kho-http` with `[steward]` on each, as processes, with `../stewards.yaml`.
///
/// The dataset `ho` has 12 records. Record N has the key `02400000000N`, the name `Chủ hộ N`, the day `2020-01-N`, the
/// capital N × 1,000, and the commune `tan-yen`, `viet-yen` or `yen-the` if N % 3 is 0, 1 or 2.
///
/// `@unchecked Sendable` because the tests of a suite run one after the other, and their child tasks only send requests.
final class StewardOffice: @unchecked Sendable {
    /// Makes one for a suite, which must be `.serialized`.
    struct Scope: SuiteTrait, TestScoping {
        var queryNodes: Int = 1

        func provideScope(
            for test: Test, testCase: Test.Case?, performing tests: @Sendable () async throws -> Void
        ) async throws {
            let folder = try TemporaryFolder(prefix: "kho-stewards")
            defer { folder.remove() }
            let office = try StewardOffice(in: folder.path)
            defer { office.end() }
            try await office.start(queryNodes: queryNodes)
            try await StewardOffice.$current.withValue(office) { try await tests() }
        }
    }

    @TaskLocal private static var current: StewardOffice?
    static let url: String = "https://dau-moi.example.vn"

    let cluster: LocalCluster
    /// Where the first query node serves its metrics.
    let metricsPort: Int = HeldPort.forGood(1)[0]
    /// The port of each `kho-http`, beginning with one for each query node.
    private(set) var ports: [Int] = []
    private var processes: [ChildProcess] = []
    private var clients: [KhoClient] = []

    /// The office of the running suite.
    static func shared() throws -> StewardOffice { try #require(current) }

    private init(in folder: String) throws {
        cluster = LocalCluster(name: "office", folder: folder, programs: try BuiltPrograms.folder)
    }

    private func start(queryNodes: Int) async throws {
        cluster.extraConfiguration = "[storage]\nsegment_size = \"16MiB\"\nmap_size = \"1GiB\"\nlow_space = \"1MiB\"\n"
        cluster.placement = { [metricsPort] in .init(metricsPort: $0 == "n2" ? metricsPort : nil) }
        try cluster.makeAuthority()
        try cluster.makeNodes(storage: 1, query: queryNodes)
        try cluster.issue(.client(role: "gateway", agency: "owner", system: "pages", name: "pages"))
        for agency in ["owner", "tax"] { try cluster.makeConsumer(agency: agency, system: "system", name: agency) }
        for node in cluster.nodes { try cluster.start(node.name) }
        try cluster.commandWhenReady(["init"], withinMilliseconds: 30_000)
        let folder: String = "/" + #filePath.split(separator: "/").dropLast(2).joined(separator: "/")
        let stewards: [String] = [("owner", "owner"), ("owner", "colleague"), ("tax", "tax"), ("health", "health")].map
        {
            "- {kind: principal, agency: \($0), code: \($1), steward: true, identities: {sso: \($1)}}"
        }
        try apply(
            try Files.text(folder + "/stewards.yaml"), stewards.joined(separator: "\n"),
            "{kind: principal, agency: owner, code: clerk, identities: {sso: clerk}}",
            "{kind: principal, agency: owner, code: pages, role: gateway}", try issuer("sso", gateways: "owner/pages"))
        try load("xa", ["key,name", "tan-yen,Tân Yên", "viet-yen,Việt Yên", "yen-the,Yên Thế"])
        let households: [String] = (1...12).map { number -> String in
            let (padded, commune) = ("\(number / 10)\(number % 10)", ["tan-yen", "viet-yen", "yen-the"][number % 3])
            return "0240000000\(padded),Chủ hộ \(number),\(commune),2020-01-\(padded),\(number * 1_000)"
        }
        try load("ho", ["cccd,name,commune,since,capital"] + households)
        for node in 0..<queryNodes { _ = try await serve(node: node) }
    }

    private func end() {
        for client in clients { client.close() }
        for process in processes { process.destroy() }
        cluster.killAll()
    }

    /// Starts another `kho-http`, and returns its port. Its request log is `pages-PORT.out` in the cluster's folder.
    func serve(
        node: Int = 0, url: String = StewardOffice.url, certificate: String = "pages",
        tables: String = "[tokens]\nheader = \"Authorization\"\n[steward]\nsign_out = \"/sign-out\""
    ) async throws -> Int {
        let service = try LocalHTTP(
            cluster, certificate: certificate, url: url, nodes: [cluster.queryNodes[node].clientAddress], more: tables)
        processes.append(service.process)
        try await until("kho-http listens") { try Files.text(service.files + ".err").contains("ready: ") }
        ports.append(service.port)
        return service.port
    }

    /// A person at a new `kho-http` with `[steward] records`. `more` has further tables.
    func clerk(_ subject: String, records: String, more: String = "") async throws -> Person {
        let tables = "[tokens]\nheader = \"Authorization\"\n[steward]\nrecords = \"\(records)\"\n\(more)"
        return Person(port: try await serve(tables: tables), token: try token(subject))
    }

    // MARK: The catalogue and the records

    /// Applies YAML documents as the administrator.
    func apply(_ objects: String...) throws {
        let file: String = cluster.folder + "/objects.yaml"
        try Files.write(objects.joined(separator: "\n---\n") + "\n", to: file)
        try cluster.commandWhenReady(["apply", "--yes", "-f", file])
    }

    /// Makes an agreement that gives `tax/system` names and communes of `ho`. `more` continues its members.
    func agreement(_ code: String, state: String = "proposed", purpose: String = "Thuế", more: String = "") throws {
        try apply(
            "{kind: agreement, code: \(code), dataset: ho, consumer: tax/system, actions: [get, scan], "
                + "fields: [name, commune], state: \(state), purpose: '\(purpose)', \(more)}")
    }

    /// Imports lines of CSV as `owner/system`.
    func load(_ dataset: String, _ lines: [String]) throws {
        let file: String = "\(cluster.folder)/\(dataset).csv"
        try Files.write(lines.joined(separator: "\n") + "\n", to: file)
        try cluster.commandWhenReady(["import", dataset, "-f", file], as: "owner")
    }

    /// A client with the certificate of this name: `owner` and `tax` are these agencies' `system`.
    func client(_ name: String) throws -> KhoClient {
        let path: String = "\(cluster.certificates)/\(name)"
        let tls = KhoTLS(certificate: path + ".crt", key: path + ".key", authority: cluster.certificates + "/ca.crt")
        let client = try KhoClient(endpoints: [cluster.queryNodes[0].clientAddress], tls: tls)
        clients.append(client)
        return client
    }

    // MARK: Signing in

    /// Makes the key `CODE.key`, and returns the document of an issuer that trusts it.
    func issuer(_ code: String, gateways: String) throws -> String {
        let key: String = try shell(
            "openssl genrsa -out \(code).key 2048 && openssl pkey -in \(code).key -pubout | sed 's/^/      /'")
        return "kind: issuer\ncode: \(code)\nissuer: \(code)\ngateways: [\(gateways)]\nconsumer: sub\nendUser: name\n"
            + "require: {aud: pages}\nkeys:\n  - until: 2099-12-31\n    pem: |\n\(key)"
    }

    /// An ID token whose person is `Cán bộ SUBJECT`. `key` is another issuer's, to forge it.
    func token(
        _ subject: String, hasName: Bool = true, audience: String = "pages", issuer: String = "sso", key: String? = nil,
        seconds: Int64 = 3_000
    ) throws -> String {
        let name: String = hasName ? #""name":"Cán bộ \#(subject)","# : ""
        let end: Int64 = WallClock.now() / 1_000 + seconds
        let claims: String = #"{"iss":"\#(issuer)","aud":"\#(audience)","sub":"\#(subject)",\#(name)"exp":\#(end)}"#
        let signed: String = [#"{"alg":"RS256"}"#, claims].map { Base64.encodeURL(Array($0.utf8)) }.joined(
            separator: ".")
        let sign: String = #"printf %s "$1" | openssl dgst -sha256 -sign "$2".key | basenc --base64url -w0 | tr -d ="#
        return signed + "." + (try shell(sign, [signed, key ?? issuer]))
    }

    /// The stewards are `owner`, its `colleague`, `tax` and `health`. The owner's `clerk` is none.
    func person(_ subject: String, node: Int = 0) throws -> Person {
        Person(port: ports[node], token: try token(subject))
    }

    private func shell(_ script: String, _ arguments: [String] = []) throws -> String {
        let result = try ChildProcess.run("/bin/sh", ["-c", "cd \"$0\" && " + script, cluster.folder] + arguments)
        try #require(result.status == 0, "\(result.errors)")
        return result.output
    }
}
