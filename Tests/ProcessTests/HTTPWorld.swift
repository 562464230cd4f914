import Core
import Glibc
import Harness
import Tabular

/// `kho-http` before the cluster of all tests: one for a bus, one for the public, and datasets that two systems and everybody see
/// differently.
@Processes final class HTTPWorld {
    let world: World
    /// Takes tokens, with the certificate that the issuer lists.
    let bus: LocalHTTP
    /// Everybody is anonymous.
    let open: LocalHTTP
    /// Of the agency that owns the datasets: sees and writes everything.
    let owner: String
    /// Sees some of it by agreements.
    let reader: String

    static let url = "https://data.example.vn"

    private static var made: Task<HTTPWorld, any Error>?

    static func ready() async throws -> HTTPWorld {
        let world = try await World.ready()
        if made == nil { made = Task { @Processes in try await HTTPWorld(world) } }
        guard let made = try await made?.value else { throw Failure("no kho-http") }
        return made
    }

    private init(_ world: World) async throws {
        self.world = world
        for system in ["http-lgsp", "http-open"] {
            try world.cluster.issue(.client(role: "gateway", agency: "so-khcn", system: system, name: system))
        }
        let openssl = try ChildProcess.run(
            "/bin/sh",
            [
                "-c",
                """
                cd "$0" && openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out bus.key &&
                openssl pkey -in bus.key -pubout
                """, world.folder,
            ])
        let key = openssl.output.split(separator: "\n").joined(separator: "\n      ")
        try Files.write(
            Self.catalogue + "\nkeys:\n  - until: 2099-12-31\n    pem: |\n      \(key)\n",
            to: world.folder + "/http.yaml")
        _ = try await world.succeed(["apply", "-f", world.folder + "/http.yaml"])
        owner = try await Self.token(of: "benh-vien", world)
        reader = try await Self.token(of: "bao-hiem", world)
        bus = try await Self.start("http-lgsp", tokens: "X-JWT-Assertion", world)
        open = try await Self.start("http-open", world)
        let loaded = try ask("/v1/batch", as: owner, method: "POST", body: Self.records)
        guard loaded.status == 200 else { throw Failure(loaded.text) }
        // Anonymous reads may be stale. After this read they see the records.
        _ = try ask("/v1/datasets/mo/records/1", as: owner)
    }

    /// With every kind of value.
    static let whole =
        #"{"text":"Bắc \"Ninh\"\n","truth":true,"whole":-9223372036854775808,"real":-0.5,"money":"-12.50","day":"2024-02-29","#
        + #""moment":"2024-02-29T10:11:12.345Z","raw":"00ff10","words":["một","hai",""],"secret":"kín"}"#

    private static var records: String {
        func put(_ dataset: String, _ key: String, _ fields: String) -> String {
            #"{"put":"\#(key)","dataset":"\#(dataset)","fields":\#(fields)}"#
        }
        var operations = [
            put("ho-so", "đủ", whole), put("ho-so", "rỗng", #"{"text":"","truth":false,"secret":"kín"}"#),
        ]
        for number in 1...5 {
            operations.append(put("doi-a", "p/\(number)", #"{"text":"\#(number % 2)"}"#))
            operations.append(put("doi-b", "p/\(number)", #"{"text":"\#(number % 2)","hidden":"kín"}"#))
        }
        operations.append(put("doi-b", "p/2x", #"{"text":"hidden"}"#))
        operations.append(put("kin", "1", #"{"text":"kín"}"#))
        operations.append(put("mo", "1", #"{"text":"ai cũng thấy","note":"kín"}"#))
        return #"{"operations":[\#(operations.joined(separator: ","))]}"#
    }

    static func token(of system: String, _ world: World) async throws -> String {
        let arguments = [
            "token", "make", "--signing-key", world.folder + "/bus.key", "--issuer", "lgsp.example.vn", "--aud", "kho",
            "--subject", system,
            "--expires", "1h",
        ]
        return String(try await world.succeed(arguments).dropLast())
    }

    /// Starts another one, with the certificate of this name.
    ///
    /// - Parameters:
    ///   - nodes: others than the cluster's, which it does not wait for.
    ///   - asksForCertificates: over TLS, callers must show a certificate of the cluster's authority.
    static func start(
        _ identity: String, tokens header: String? = nil, patience: Int? = nil, nodes: [String]? = nil,
        asksForCertificates: Bool = false, _ world: World
    ) async throws -> LocalHTTP {
        let certificates = world.cluster.certificates
        var lines: [String] = []
        if asksForCertificates {
            lines += [
                "certificate = \"\(certificates)/n1.crt\"", "key = \"\(certificates)/n1.key\"",
                "clients = \"\(certificates)/ca.crt\"",
            ]
        }
        if let header { lines += ["[tokens]", "header = \"\(header)\""] }
        let service = try LocalHTTP(
            world.cluster, certificate: identity, url: url, nodes: nodes, more: lines.joined(separator: "\n"),
            arguments: patience.map { ["--patience", "\($0)"] } ?? [])
        world.ends(service.process)
        try await wait(for: "kho-http", seconds: 30, saying: { (try? Files.text(service.files + ".err")) ?? "" }) {
            guard let socket = try? HTTPSocket(port: service.monitor) else { return false }
            socket.send("GET /\(nodes == nil ? "readyz" : "livez") HTTP/1.1\r\nHost: a\r\n\r\n")
            return try socket.answer().status == 200
        }
        return service
    }

    // MARK: Requests

    /// A request on a connection of its own. `token`: nil for nobody's.
    func ask(
        _ target: String, as token: String? = nil, _ fields: [String: String] = [:], method: String = "GET",
        body: String? = nil,
        at service: LocalHTTP? = nil
    ) throws -> HTTPAnswer {
        let socket = try HTTPSocket(port: (service ?? (token == nil ? open : bus)).port)
        var fields = fields.sorted { $0.key < $1.key }.map { "\($0.key): \($0.value)" }
        if let token { fields.append("X-JWT-Assertion: \(token)") }
        if let body {
            if !fields.contains(where: { $0.hasPrefix("Content-Type") }) {
                fields.append("Content-Type: application/json")
            }
            fields.append("Content-Length: \(body.utf8.count)")
        }
        let head = ["\(method) \(target) HTTP/1.1", "Host: a"] + fields
        socket.send(head.joined(separator: "\r\n") + "\r\n\r\n" + (body ?? ""))
        return try socket.answer(to: method)
    }

    private static let catalogue = """
        kind: agency
        code: so-khcn
        name: Sở Khoa học và Công nghệ
        ---
        kind: agency
        code: so-y-te
        name: Sở Y tế
        ---
        kind: agency
        code: bhxh
        name: Bảo hiểm xã hội
        ---
        kind: principal
        agency: so-khcn
        code: http-lgsp
        role: gateway
        ---
        kind: principal
        agency: so-khcn
        code: http-open
        role: gateway
        ---
        kind: principal
        agency: so-y-te
        code: benh-vien
        identities: {http: benh-vien}
        ---
        kind: principal
        agency: bhxh
        code: bao-hiem
        identities: {http: bao-hiem}
        ---
        kind: dataset
        code: ho-so
        name: Hồ sơ "điện tử"
        owner: so-y-te
        class: sharedOnRequest
        key: ma
        fields:
          - {name: text, title: Tên, kind: string, required: true, sensitivity: public, maxBytes: 200}
          - {name: truth, kind: bool, sensitivity: public}
          - {name: whole, kind: int64, sensitivity: public}
          - {name: real, kind: double, sensitivity: public}
          - {name: money, kind: decimal, scale: 2, sensitivity: public}
          - {name: day, kind: date, sensitivity: public}
          - {name: moment, kind: timestamp, sensitivity: public}
          - {name: raw, kind: bytes, sensitivity: public}
          - {name: words, kind: list, sensitivity: public}
          - {name: secret, kind: string, sensitivity: sensitive}
        ---
        kind: agreement
        code: http-ho-so
        dataset: ho-so
        consumer: bhxh/bao-hiem
        actions: [get, scan, count]
        fields: [text, truth, whole]
        purpose: Thử
        ---
        kind: agreement
        code: http-ho-so-kin
        dataset: ho-so
        consumer: bhxh/bao-hiem
        actions: [get, scan, count]
        fields: [secret]
        where: truth = TRUE
        purpose: Thử
        ---
        # Two that look the same to the reader: the second has a field and a record more.
        kind: dataset
        code: doi-a
        name: Đôi
        owner: so-y-te
        class: sharedOnRequest
        fields: [{name: text, kind: string, sensitivity: public}]
        ---
        kind: dataset
        code: doi-b
        name: Đôi
        owner: so-y-te
        class: sharedOnRequest
        fields: [{name: text, kind: string, sensitivity: public}, {name: hidden, kind: string, sensitivity: sensitive}]
        ---
        kind: agreement
        code: http-doi-a
        dataset: doi-a
        consumer: bhxh/bao-hiem
        actions: [get, scan, count]
        fields: [text]
        purpose: Thử
        ---
        kind: agreement
        code: http-doi-b
        dataset: doi-b
        consumer: bhxh/bao-hiem
        actions: [get, scan, count]
        fields: [text]
        where: text <> 'hidden'
        purpose: Thử
        ---
        kind: dataset
        code: lon
        name: Lớn
        owner: so-y-te
        class: sharedOnRequest
        fields: [{name: text, kind: string, sensitivity: public, maxBytes: 900000}]
        ---
        # The reader and the public see nothing of it.
        kind: dataset
        code: kin
        name: Kín
        owner: so-y-te
        class: sharedOnRequest
        fields: [{name: text, kind: string, sensitivity: public}]
        ---
        kind: dataset
        code: mo
        name: Mở
        owner: so-y-te
        class: open
        fields: [{name: text, kind: string, sensitivity: public}, {name: note, kind: string, sensitivity: internal}]
        ---
        kind: issuer
        code: http
        issuer: lgsp.example.vn
        gateways: [so-khcn/http-lgsp]
        consumer: sub
        require: {aud: kho}
        """
}
