import Configuration
import Console
import Core
import KhoClient

/// How a command gets at a cluster: what the flags say, and how long it waits.
package struct ClusterAccess: Sendable {
    /// The addresses and files that flags name.
    package var reach: Reach
    /// The value of `--context`.
    package var contextName: String?
    /// The value of `--timeout`.
    package var timeout: TimeSpan

    /// Reads no file and opens no connection.
    package init(reach: Reach, contextName: String? = nil, timeout: TimeSpan) {
        self.reach = reach
        self.contextName = contextName
        self.timeout = timeout
    }

    /// The flags together with the variables and the context.
    package func settings() throws(CommandError) -> Settings {
        let settings: Settings = try Settings.current(reach, contextName: contextName)
        ServiceAdvice.follow(settings)
        return settings
    }

    /// A client of the query nodes, connected: nobody there shows at once and not only at the deadline. It has the
    /// context of `forRecords`. It refuses a cluster that another may have replaced.
    ///
    /// - Parameters:
    ///   - toWrite: refuses unless the query nodes answer as one cluster.
    ///   - waitsForLeader: tries again until the time is up while nodes answer that have no leader.
    package func client(toWrite: Bool = false, waitsForLeader: Bool = false) async throws(CommandError) -> KhoClient {
        try await forRecords().connected(toWrite: toWrite, waitsForLeader: waitsForLeader)
    }

    private func connected(toWrite: Bool, waitsForLeader: Bool) async throws(CommandError) -> KhoClient {
        let settings = try settings()
        guard let endpoints = settings.endpoints else { throw settings.missing("query nodes", flag: "--endpoints", variable: "KHO_ENDPOINTS") }
        let nodes = try administration(at: [], settings)
        let watch = ContextWatch(queryAddresses: endpoints.value, memory: settings.memory(for: endpoints))
        let end = nodes.end()
        while true {
            var found: (client: KhoClient, survey: Survey)
            do throws(KhoError) { found = try await Self.connect(watch, nodes) } catch {
                guard waitsForLeader, error.isRefusedByANode, !error.awaitsUpgrade, ContinuousClock.now < end else {
                    throw CommandError(error, connectingTo: endpoints.value)
                }
                try? await Task.sleep(for: .milliseconds(100))
                continue
            }
            if found.survey.sightings.lacksKnown, let whole = try? administration() {
                // The query nodes alone must not lead the context away from the cluster of its other addresses.
                let others = await whole.unrecordedSurvey().sightings.all
                found.survey.sightings.all += others.filter { !found.survey.sightings.all.contains($0) }
            }
            watch.take(found.survey)
            do throws(CommandError) {
                let cluster = found.survey.cluster(at: endpoints.value)
                if !toWrite, let objection = found.survey.sightings.objection(toReading: cluster) { throw objection }
                try ContextWatch.admit(found.survey.sightings, isChange: toWrite)
            } catch {
                found.client.close()
                throw error
            }
            if let now = try? await found.client.nodeTime() { CallerCertificate.warnOfExpiry(nodes.tls, at: now) }
            found.client.onFirstLowSpace {
                // The line may have a progress bar.
                if Terminal.current().errorsAreTerminal { StandardStreams.writeError(asItIs: "\r\u{1B}[K") }
                StandardStreams.note("waiting, since the cluster is low on space; kho cluster health names the node")
            }
            return found.client
        }
    }

    /// Of several query nodes all are greeted first. A single one is known by the connection itself.
    private static func connect(
        _ watch: ContextWatch, _ nodes: Administration
    ) async throws(KhoError) -> (client: KhoClient, survey: Survey) {
        let addresses = watch.queryAddresses
        var survey = Survey(sightings: watch.noSightings)
        if addresses.count > 1 {
            survey = await Survey.take(nodes, queries: addresses, survey.sightings, limit: nodes.askLimit, isBrief: true)
            if let failure = survey.failure(at: addresses) { throw failure }
        }
        let client = try await KhoClient.connect(
            endpoints: survey.ordered(addresses).map(\.description), tls: nodes.tls, settings: nodes.settings)
        if addresses.count == 1, let identity = try? await client.identity() {
            survey.sightings.all = [.init(address: addresses[0], node: identity.node, cluster: identity.clusterID.description)]
        }
        return (client, survey)
    }

    /// The administration ports that the settings name.
    package func administration() throws(CommandError) -> Administration {
        let settings = try settings()
        guard let endpoints = settings.adminEndpoints else {
            guard try !isConsumer() else {
                throw .configuration(
                    "this command is for administrators, and the certificate is a consumer's",
                    details: ["a consumer finds datasets with kho dataset list and kho catalogue, and its steward asks for one with kho agreement propose"],
                    remedy: CommandError.asAdministrator)
            }
            throw settings.missing("administration addresses", flag: "--admin-endpoints", variable: "KHO_ADMIN_ENDPOINTS")
        }
        let watch = ContextWatch(
            adminAddresses: endpoints.value, queryAddresses: settings.endpointsBesideAdminEndpoints,
            memory: settings.memory(for: endpoints))
        return try administration(at: endpoints.value, settings, watch: watch)
    }

    /// Other administration ports than those of the settings.
    package func administration(
        at endpoints: [Endpoint], _ settings: Settings, watch: ContextWatch? = nil
    ) throws(CommandError) -> Administration {
        EventLoops.use(1)
        return Administration(
            endpoints: endpoints, tls: try settings.tls(), settings: clientSettings, isBounded: timeout.isGiven, watch: watch)
    }

    private var clientSettings: KhoSettings {
        KhoSettings(deadline: timeout.duration, connectTimeout: min(.seconds(3), timeout.duration), program: "kho", programVersion: Version.current)
    }
}

extension Settings {
    /// The caller's certificate, its key and the authority.
    func tls() throws(CommandError) -> KhoTLS {
        guard let certificate, let key else { throw missing("client certificate", flag: "--cert and --cert-key", variable: "KHO_CERT and KHO_KEY") }
        guard let ca else { throw missing("authority certificate", flag: "--ca", variable: "KHO_CA") }
        let tls = KhoTLS(certificate: certificate.value, key: key.value, authority: ca.value)
        for warning in tls.warnings { StandardStreams.warn(.relayed(warning)) }
        return tls
    }
}

extension ClusterAccess {
    /// The administration port of one node, by its name in the cluster or by its address.
    package func administration(of node: String) async throws -> Administration {
        let administration = try self.administration()
        if node.utf8.contains(UInt8(ascii: ":")) {
            guard let endpoint = Endpoint(node, defaultPort: Reach.adminPort) else { throw CommandError.usage("\"\(node)\" is neither a member name nor HOST:PORT") }
            return administration.only(endpoint)
        }
        guard let endpoint = try await ClusterStatus.take(administration, isBrief: true).warningOfOtherClusters().member(node).endpoint else { throw CommandError.bug("\(node) has no administration address") }
        return administration.only(endpoint)
    }

    /// The status of one node's own cluster: with an address, that need not be the context's.
    package func status(at node: Administration) async throws -> ClusterStatus {
        let own = try await node.call(.nodeIdentify).place?.clusterID
        let status = try? await ClusterStatus.take(try self.administration())
        if let status, status.clusterID == own || status.sightings.objection != nil { return status }
        return try await ClusterStatus.take(node)
    }
}
