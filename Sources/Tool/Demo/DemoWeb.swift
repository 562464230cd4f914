import AdminWire
import ClusterAdmin
import Console
import Core
import Glibc
import KhoClient
import LocalCluster
import Localization
import Standalone

/// The repository over HTTP: one `kho-http` for everybody, one that takes the bus's tokens, and one for stewards.
struct DemoWeb {
    /// A running `kho-http`.
    /// What `kho-http` answered.
    private struct Answer {
        var status = 0
        var body: [UInt8] = []
        var text: String { String(decoding: body, as: UTF8.self) }
    }

    private static let portal = DemoParty(
        agency: DemoGateway.party.agency, agencyName: DemoGateway.party.agencyName, system: "cong-du-lieu",
        identity: "portal")

    private let cluster: DemoCluster
    private let open: LocalHTTP
    private let bus: LocalHTTP
    private let stewards: LocalHTTP
    private let token: String
    /// The path of a waiting request, with the token of its owner's steward.
    private let requestPath: String

    /// The link to that request.
    var requestLink: String { stewards.url + requestPath }

    /// Whether the program is there: it may be installed apart.
    static var isPossible: Bool { InstalledPrograms.has("kho-http") }

    /// Starts the services.
    ///
    /// - Parameter token: says that the tax agency's system asks.
    init(_ cluster: DemoCluster, token: String) async throws {
        self.cluster = cluster
        self.token = token
        let party = Self.portal
        try cluster.local.issue(
            .client(role: "gateway", agency: party.agency, system: party.system, name: party.identity))
        let principal: Document = ["code": .string(party.system), "agency": .string(party.agency), "role": "gateway"]
        _ = try await cluster.administration.call(.catalogueApply, ApplyRequest(kind: "principal", object: principal))
        open = try Self.start(party, "", cluster)
        bus = try Self.start(DemoGateway.party, "[tokens]\nheader = \"X-JWT-Assertion\"\n", cluster)
        let request: DemoRequest = try await DemoRequest(in: cluster)
        let language: String = Localization.current.language == .english ? "/en" : ""
        requestPath = "/\(request.token)\(language)/agreements/\(request.code)"
        stewards = try Self.start(DemoRequest.gateway, LinkSignOn.configuration, cluster)
        for (service, path) in [(open, "/v1/datasets"), (bus, "/v1/datasets"), (stewards, requestPath)] {
            _ = try await cluster.wait(for: "kho-http") {
                Self.ask(service, path, token)?.status == 200 ? true : nil
            }
        }
    }

    private static func start(_ party: DemoParty, _ tables: String, _ cluster: DemoCluster) throws -> LocalHTTP {
        let service = try LocalHTTP(
            cluster.local, certificate: party.identity, more: "[storage]\nencryption = \"none\"\n" + tables)
        cluster.clears(process: service.process.pid)
        return service
    }

    // MARK: What it shows

    /// Asks what a person and a system would ask.
    ///
    /// - Parameter key: of a record of which the tax agency's system sees everything but the telephone.
    func check(_ report: DemoReport, key: String) throws {
        let page = Self.ask(open, "/datasets/\(DemoCatalogue.units)")
        try report.check(
            "everybody reads open data: \(open.url)/", page?.status == 200 && page?.text.contains("Đơn vị") == true,
            expected: "the page of \(DemoCatalogue.units), found \(page?.text ?? "nothing")")
        let selection = "/datasets/\(DemoCatalogue.units)/records?q=bac&f.level=province&sort=name"
        let table = Self.ask(open, selection)?.text ?? "nothing"
        // By their keys, Bắc Kạn would be the first and Bạc Liêu the last. In the alphabet, a precedes ă.
        let names = ["Bạc Liêu", "Bắc Giang", "Bắc Kạn", "Bắc Ninh"]
        let positions = names.compactMap { table.firstRange(of: $0)?.lowerBound }
        try report.check(
            "its pages search, filter and sort: \(open.url)\(selection)",
            positions.count == names.count && positions == positions.sorted() && table.contains("<ul class=\"bars\">"),
            expected: "\(names) beside filters, found \(table)")
        let listed = Self.ask(open, "/catalogue")?.text ?? "nothing"
        try report.check(
            "the province publishes its catalogue: \(open.url)/catalogue",
            listed.contains("Hộ kinh doanh") && !listed.contains("Cán bộ") && !listed.contains("Điện thoại"),
            expected: "the listed datasets without closed fields, found \(listed)")
        let statistics = Self.ask(open, "/statistics")
        try report.check(
            "it publishes statistics of each closed month: \(open.url)/statistics",
            statistics?.status == 200 && statistics?.text.contains("Thống kê chia sẻ dữ liệu") == true,
            expected: "the page of statistics, found \(statistics?.text ?? "nothing")")
        let record = Self.ask(bus, path(key), token)
        try report.check(
            "a record as JSON, as \(DemoCatalogue.tax.path) sees it: with its owner, without a telephone",
            record?.status == 200 && record?.text.contains(#""owner":"#) == true
                && record?.text.contains("telephone") == false,
            expected: "a record without its telephone, found \(record?.text ?? "nothing")")
        let request: String = Self.ask(stewards, requestPath)?.text ?? "nothing"
        try report.check(
            "the owner's steward sees a waiting request in a browser", request.contains(DemoRequest.purpose),
            expected: "the request's page, found \(request)")
    }

    private func path(_ key: String) -> String { "/v1/datasets/\(DemoCatalogue.households)/records/\(key)" }

    /// What to try: an address for a browser, and commands.
    func suggestions(key: String) throws -> [String] {
        let file = cluster.folder + "/tax.jwt"
        try Files.write(token, to: file)
        return [
            "\(open.url)/   # open data, in a browser",
            "curl -OJ \(open.url)/v1/datasets/\(DemoCatalogue.units)/records.xlsx   # for Excel",
            "curl -H \"X-JWT-Assertion: $(cat \(file))\" \(bus.url)\(path(key))   # as the tax agency; for an hour",
        ]
    }

    /// Sends one request; nil without an answer.
    private static func ask(_ service: LocalHTTP, _ path: String, _ token: String? = nil) -> Answer? {
        let connection = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
        defer { close(connection) }
        var address = sockaddr_in()
        address.sin_family = sa_family_t(AF_INET)
        address.sin_port = UInt16(service.port).bigEndian
        address.sin_addr.s_addr = UInt32(0x7F00_0001).bigEndian
        var limit = timeval(tv_sec: 10, tv_usec: 0)
        setsockopt(connection, SOL_SOCKET, SO_RCVTIMEO, &limit, socklen_t(MemoryLayout<timeval>.size))
        let isConnected = withUnsafePointer(to: &address) {
            $0.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                connect(connection, $0, socklen_t(MemoryLayout<sockaddr_in>.size)) == 0
            }
        }
        let head = ["GET \(path) HTTP/1.1", "Host: 127.0.0.1:\(service.port)", "Connection: close"]
        let request = Array(
            ((head + (token.map { ["X-JWT-Assertion: \($0)"] } ?? []) + ["", ""]).joined(separator: "\r\n")).utf8)
        guard isConnected, send(connection, request, request.count, Int32(MSG_NOSIGNAL)) == request.count else {
            return nil
        }
        var bytes: [UInt8] = []
        var buffer = [UInt8](repeating: 0, count: 65_536)
        while case let count = recv(connection, &buffer, buffer.count, 0), count > 0 { bytes += buffer[..<count] }
        guard let end = bytes.firstRange(of: Array("\r\n\r\n".utf8))?.upperBound, bytes.count > 12,
            let status = Int(String(decoding: bytes[9..<12], as: UTF8.self))
        else { return nil }
        return Answer(status: status, body: Array(bytes[end...]))
    }
}
