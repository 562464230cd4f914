import Core
import Glibc
import Harness
import JSON
import KhoClient
import TestSupport
import Testing

/// A storage node, a query node and two `kho-http` as processes, for the tests of one suite.
///
/// `@unchecked Sendable` because those tests run one after the other, and their child tasks only send requests.
final class ServedCluster: @unchecked Sendable {
    /// Makes one for a suite.
    struct Scope: SuiteTrait, TestScoping {
        func provideScope(
            for test: Test, testCase: Test.Case?, performing tests: @Sendable () async throws -> Void
        ) async throws {
            let folder = try TemporaryFolder(prefix: "kho-served")
            defer { folder.remove() }
            let served = try ServedCluster(in: folder.path)
            defer { served.end() }
            try await served.start()
            try await ServedCluster.$current.withValue(served) { try await tests() }
        }
    }

    @TaskLocal static var current: ServedCluster?

    let cluster: LocalCluster
    private var services: [LocalHTTP] = []
    /// Takes tokens.
    var bus: LocalHTTP { services[0] }
    /// Everybody is anonymous.
    var open: LocalHTTP { services[1] }

    init(in folder: String) throws {
        cluster = LocalCluster(name: "served", folder: folder, programs: try BuiltPrograms.folder)
    }

    /// `nodes` continues the table `[storage]` of the nodes, and `gateway` the configuration of `bus`.
    func start(nodes: String = "", gateway: String = "") async throws {
        cluster.extraConfiguration = "[storage]\nsegment_size = \"16MiB\"\nmap_size = \"1GiB\"\nlow_space = \"1MiB\"\n"
        cluster.extraConfiguration += nodes
        cluster.placement = { _ in .init(metricsPort: HeldPort.forGood(1)[0]) }
        try cluster.makeAuthority()
        try cluster.makeNodes(storage: 1, query: 1)
        try cluster.issue(.client(role: "gateway", agency: "owner", system: "http", name: "http"))
        try cluster.startAll()
        try cluster.commandWhenReady(["init"], withinMilliseconds: 30_000)
        let key = try shell("openssl genrsa -out bus.key 2048 && openssl pkey -in bus.key -pubout | sed 's/^/      /'")
        try apply(
            "{kind: agency, code: owner, name: A}", "{kind: agency, code: tax, name: B}",
            "{kind: principal, agency: owner, code: http, role: gateway}",
            "{kind: principal, agency: owner, code: owner, identities: {bus: owner}}",
            "kind: issuer\ncode: bus\nissuer: bus\ngateways: [owner/http]\nconsumer: sub\nrequire: {aud: kho}\n"
                + "keys:\n  - until: 2099-12-31\n    pem: |\n\(key)")
        _ = try await serve(takesTokens: true, more: gateway)
        _ = try await serve(takesTokens: false)
    }

    func end() {
        for service in services { service.process.destroy() }
        cluster.killAll()
    }

    /// Starts another `kho-http`. With `timeouts`, each of its timeouts is so many milliseconds.
    func serve(takesTokens: Bool, timeouts: Int = 30_000, more: String = "") async throws -> LocalHTTP {
        let service = try LocalHTTP(
            cluster, certificate: "http", url: "https://data.example.vn", nodes: [cluster.queryNodes[0].clientAddress],
            more: (takesTokens ? "[tokens]\nheader = \"Authorization\"\n" : "") + more,
            arguments: ["--patience", "\(timeouts)"])
        services.append(service)
        try await until("kho-http listens") { try Files.text(service.files + ".err").contains("ready: ") }
        return service
    }

    func apply(_ objects: String...) throws {
        let file = cluster.folder + "/objects.yaml"
        try Files.write(objects.joined(separator: "\n---\n") + "\n", to: file)
        try cluster.commandWhenReady(["apply", "--yes", "-f", file])
    }

    private func shell(_ script: String, _ arguments: [String] = []) throws -> String {
        let result = try ChildProcess.run("/bin/sh", ["-c", "cd \"$0\" && " + script, cluster.folder] + arguments)
        try #require(result.status == 0, "\(result.errors)")
        return result.output
    }

    /// A token that nodes accept for so many seconds from now, their tolerance included.
    func token(of system: String, seconds: Int64 = 1_800) throws -> String {
        let end = WallClock.now() / 1_000 + seconds - Limits.tokenLeewaySeconds
        let signed = [#"{"alg":"RS256"}"#, #"{"iss":"bus","aud":"kho","sub":"\#(system)","exp":\#(end)}"#]
            .map { Base64.encodeURL(Array($0.utf8)) }.joined(separator: ".")
        let sign = #"printf %s "$1" | openssl dgst -sha256 -sign bus.key | basenc --base64url -w0 | tr -d ="#
        return signed + "." + (try shell(sign, [signed]))
    }

    // MARK: Requests

    /// A client of the query node with the certificate of this name. The caller closes it.
    func client(_ name: String) throws -> KhoClient {
        let folder = cluster.certificates + "/"
        let tls = KhoTLS(certificate: folder + name + ".crt", key: folder + name + ".key", authority: folder + "ca.crt")
        return try KhoClient(endpoints: [cluster.queryNodes[0].clientAddress], tls: tls)
    }

    /// Sends a request on a connection of its own, which ends with the answer. Without a token it is anonymous.
    func send(
        _ target: String, as token: String?, method: String = "GET", fields: [String] = [],
        type: String = "application/json", body: String = "", port: Int? = nil
    ) async throws -> SlowClient {
        let client = try await SlowClient(port: port ?? (token == nil ? open : bus).port, tls: nil)
        var head = ["\(method) \(target) HTTP/1.1", "Host: a", "Connection: close"] + fields
        if let token { head.append("Authorization: Bearer \(token)") }
        if !body.isEmpty { head += ["Content-Type: \(type)", "Content-Length: \(body.utf8.count)"] }
        client.send(head.joined(separator: "\r\n") + "\r\n\r\n" + body)
        return client
    }

    func get(_ target: String, as token: String?, port: Int? = nil) async throws -> ServedAnswer {
        try await send(target, as: token, port: port).answer()
    }

    /// The value of a metric without labels.
    func metric(_ name: String, port: Int) async throws -> Double {
        let lines = try await get("/metrics", as: nil, port: port).text.split(separator: "\n")
        return try #require(lines.first { $0.hasPrefix(name + " ") }.flatMap { Double($0.dropFirst(name.count + 1)) })
    }

    /// Returns when so many requests wait at the query node.
    func untilWaiting(_ count: Int) async throws {
        let port = try #require(cluster.queryNodes[0].placement.metricsPort)
        let end = MonotonicTime.now().adding(milliseconds: 15_000)
        while case let waiting = try await metric("kho_watches_waiting", port: port), waiting != Double(count) {
            try #require(MonotonicTime.now() < end, "\(waiting) requests wait, not \(count)")
            try await Task.sleep(for: .milliseconds(20))
        }
    }
}

/// An answer that is not in chunks.
struct ServedAnswer {
    let status: Int
    let text: String
    private let head: [String]

    fileprivate init(_ bytes: [UInt8]) throws {
        let middle = try #require(bytes.firstRange(of: [13, 10, 13, 10]))
        head = bytes[..<middle.lowerBound].split(separator: [13, 10]).map { String(decoding: $0, as: UTF8.self) }
        status = Int(head[0].split(separator: " ")[1]) ?? 0
        text = String(decoding: bytes[middle.upperBound...], as: UTF8.self)
    }

    func header(_ name: String) -> String? {
        head.first { $0.hasPrefix(name + ": ") }.map { String($0.dropFirst(name.count + 2)) }
    }

    /// A member of the body.
    subscript(name: String) -> Document? { (try? JSONReader.document(Array(text.utf8), file: "answer"))?[name] }
}

extension SlowClient {
    func answer() async throws -> ServedAnswer { try ServedAnswer(try await rest()) }
}
