import BenchLoad
import Core
import Harness
import KhoClient
import NIOCore
import NIOPosix

/// How a tester reaches a running cluster: its query nodes, and the folder with the consumers' certificates.
package struct ClusterAccess: Sendable {
    package let endpoints: [Endpoint]
    package let folder: String
    package let catalogue: BenchCatalogue

    /// A query node as a consumer finds it.
    struct Node: Sendable {
        /// The endpoint as the tester named it.
        let endpoint: Endpoint
        /// The one of the name's addresses that answers.
        let address: Endpoint
        let welcome: Welcome
        /// The round trip of the network alone: the fastest of a few TCP handshakes.
        let roundTripMilliseconds: Double
    }

    /// Checks the endpoints, which commas separate, and finds the agency by the owner's certificate file.
    package init(endpoints list: String, folder: String) throws(BenchError) {
        var endpoints: [Endpoint] = []
        for text in list.split(separator: ",", omittingEmptySubsequences: false) {
            guard let endpoint = Endpoint(String(text), defaultPort: 7400) else {
                throw BenchError(
                    "\"\(text)\" is not an endpoint", remedy: "name query nodes: --endpoints q1:7400,[fd00::12]:7400")
            }
            if !endpoints.contains(endpoint) { endpoints.append(endpoint) }
        }
        let suffix = "-\(BenchCatalogue.system(of: .none)).crt"
        let owners = Files.names(in: folder).filter { $0.hasSuffix(suffix) }
        guard owners.count < 2 else {
            throw BenchError(
                "\(folder) has the certificates of several agencies: \(owners.joined(separator: ", "))",
                remedy: "give --certificates a folder that kho-bench prepare made for one of them")
        }
        guard let owner = owners.first else {
            let script = "\(folder)/\(BenchCatalogue.scriptFile)"
            throw BenchError(
                "\(folder) has no certificate AGENCY\(suffix)",
                remedy: Files.exists(script)
                    ? "an administrator of the cluster issues it: sh \(script)"
                    : "name the folder with --certificates, or make one: kho-bench prepare --out \(folder)")
        }
        self.endpoints = endpoints
        self.folder = folder
        catalogue = try BenchCatalogue(agency: String(owner.dropLast(suffix.count)))
    }

    /// A command of `kho-bench` for this cluster, to be pasted into a shell.
    package func command(_ name: String) -> String {
        let list = endpoints.map(\.description).joined(separator: ",")
        return "kho-bench \(name) --endpoints \(Self.quoted(list)) --certificates \(Self.quoted(folder))"
    }

    /// A word for the shell.
    package static func quoted(_ word: String) -> String {
        let isPlain = word.allSatisfy { $0.isLetter || $0.isNumber || "-_.,:/".contains($0) }
        return isPlain ? word : "'" + word.replacing("'", with: "'\\''") + "'"
    }

    /// The remedy when the catalogue or the certificates are not as `prepare` has them.
    var askAdministrator: String {
        "an administrator of the cluster runs: sh \(Self.quoted("\(folder)/\(BenchCatalogue.scriptFile)"))"
    }

    /// The remedy when a principal or an agreement has no rights.
    var regainRights: String {
        "\(askAdministrator)\n  if its rights were withdrawn or deleted since, begin anew: \(catalogue.prepareAnother)"
    }

    func tls(_ rights: Workload.Rights) -> KhoTLS {
        let path = "\(folder)/\(catalogue.name(of: rights))"
        return KhoTLS(certificate: path + ".crt", key: path + ".key", authority: folder + "/ca.crt")
    }

    /// A client of the principal with these rights, connected to `endpoint` or else to any. The caller closes it.
    func connect(as rights: Workload.Rights, to endpoint: Endpoint? = nil) async throws -> KhoClient {
        let principal = catalogue.principal(of: rights)
        let settings = KhoSettings(deadline: .seconds(30), program: "kho-bench", programVersion: Version.current)
        let client: KhoClient
        do throws(KhoError) {
            client = try await KhoClient.connect(
                endpoints: (endpoint.map { [$0] } ?? endpoints).map(\.description), tls: tls(rights),
                settings: settings)
        } catch {
            switch error {
            case .identity: throw BenchError("\(error)", remedy: "for new copies of the files \(askAdministrator)")
            // The administration port refuses every consumer, which is a wrong endpoint.
            case .node(let refusal) where !refusal.detail.contains("administrator's certificate"):
                throw BenchError("the cluster does not accept \(principal): \(error)", remedy: regainRights)
            default:
                var (cause, leave) = ("\(error)", "")
                // The client knows only of the one endpoint that it was given.
                if case .unreachable(let reasons) = error, endpoint != nil, endpoints.count > 1 {
                    cause = "an endpoint does not answer: " + reasons.joined(separator: "; ")
                    leave = "all endpoints must answer: leave a node that is stopped or drained out of --endpoints\n  "
                }
                throw BenchError(
                    cause,
                    remedy: leave
                        + "--endpoints takes the client ports of query nodes, with hosts as in their certificates, "
                        + "and \(folder) must be of the same cluster\n"
                        + "  an administrator sees them with: kho member list"
                )
            }
        }
        let found = try await client.identity().principal
        guard found == "consumer/" + principal else {
            client.close()
            throw BenchError("\(tls(rights).certificate) is of \(found), not of \(principal)", remedy: askAdministrator)
        }
        return client
    }

    /// Connects to each endpoint as the owner. Throws unless all answer and are of one cluster.
    func nodes() async throws -> [Node] {
        var nodes: [Node] = []
        for endpoint in endpoints {
            let client = try await connect(as: .none, to: endpoint)
            defer { client.close() }
            let welcome = try await client.welcome()
            if let first = nodes.first, first.welcome.clusterID != welcome.clusterID {
                throw BenchError(
                    "\(first.endpoint) and \(endpoint) are nodes of different clusters",
                    remedy: "leave one of them out of --endpoints")
            }
            let (address, milliseconds) = try await Self.reach(endpoint)
            nodes.append(
                Node(endpoint: endpoint, address: address, welcome: welcome, roundTripMilliseconds: milliseconds))
        }
        return nodes
    }

    /// The first address of the endpoint that connects (RFC 8305), and how long connecting to it takes.
    private static func reach(_ endpoint: Endpoint) async throws -> (Endpoint, milliseconds: Double) {
        func bootstrap() -> ClientBootstrap { ClientBootstrap(group: MultiThreadedEventLoopGroup.singleton) }
        let first = try await bootstrap().connect(host: endpoint.host, port: endpoint.port).get()
        let remote = first.remoteAddress
        first.close(promise: nil)
        guard let remote, let host = remote.ipAddress else {
            throw BenchError("\(endpoint) closed a connection at once", remedy: "run the command again")
        }
        var fastest = Double.infinity
        for _ in 0..<3 {
            let begin = MonotonicTime.now()
            let channel = try await bootstrap().connect(to: remote).get()
            fastest = min(fastest, MonotonicTime.now().milliseconds(since: begin))
            channel.close(promise: nil)
        }
        // An IPv6 address keeps its zone.
        return (endpoint.host.contains(":") ? endpoint : Endpoint(host: host, port: endpoint.port), fastest)
    }
}
