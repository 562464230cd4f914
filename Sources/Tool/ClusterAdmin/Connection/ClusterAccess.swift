import ArgumentParser
import Configuration
import Console
import Core
import KhoClient

/// What every command takes that speaks to a cluster.
struct ClusterOptions: ParsableArguments {
    @OptionGroup var reach: ReachOptions
    @OptionGroup var context: ContextOptions
    @Option(help: ArgumentHelp("Time limit, such as 500ms, 10s or 2m.", valueName: "time"))
    var timeout = TimeSpan(milliseconds: 10_000)

    var access: ClusterAccess { ClusterAccess(reach: reach.reach, contextName: context.context, timeout: timeout) }

    func settings() throws(CommandError) -> Settings { try access.settings() }
    func client(toWrite: Bool = false) async throws(CommandError) -> KhoClient { try await access.client(toWrite: toWrite) }
    func administration() throws(CommandError) -> Administration { try access.administration() }
}

/// How a command gets at a cluster: what the flags say, and how long it waits.
struct ClusterAccess: Sendable {
    var reach: Reach
    var contextName: String?
    var timeout: TimeSpan

    func settings() throws(CommandError) -> Settings { try Settings.current(reach, contextName: contextName) }

    /// A client of the query nodes, connected: nobody there shows at once and not only at the deadline.
    ///
    /// - Parameters:
    ///   - toWrite: refuses unless the query nodes answer as one cluster.
    ///   - waitsForLeader: tries again until the time is up while nodes answer that have no leader.
    func client(toWrite: Bool = false, waitsForLeader: Bool = false) async throws(CommandError) -> KhoClient {
        let settings = try settings()
        guard let endpoints = settings.endpoints else { throw settings.missing("query nodes", flag: "--endpoints", variable: "KHO_ENDPOINTS") }
        let nodes = try administration(at: [], settings)
        let watch = ContextWatch(queryAddresses: endpoints.value, memory: settings.memory(for: endpoints))
        let end = nodes.end()
        while true {
            var found: (client: KhoClient, survey: Survey)
            do throws(KhoError) { found = try await Self.connect(watch, nodes) } catch {
                guard waitsForLeader, error.isRefusedByANode, ContinuousClock.now < end else { throw CommandError(error) }
                try? await Task.sleep(for: .milliseconds(100))
                continue
            }
            if found.survey.sightings.lacksKnown, let whole = try? administration() {
                // The query nodes alone must not lead the context away from the cluster of its other addresses.
                let others = await whole.unrecordedSurvey().sightings.all
                found.survey.sightings.all += others.filter { !found.survey.sightings.all.contains($0) }
            }
            watch.take(found.survey)
            do throws(CommandError) { try ContextWatch.admit(found.survey.sightings, isChange: toWrite) } catch {
                found.client.close()
                throw error
            }
            if let now = try? await found.client.nodeTime() { CallerCertificate.warnOfExpiry(nodes.tls, at: now) }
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
    func administration() throws(CommandError) -> Administration {
        let settings = try settings()
        guard let endpoints = settings.adminEndpoints else {
            guard try !isConsumer() else {
                throw .configuration(
                    "this command is for administrators, and the certificate is a consumer's",
                    details: ["a consumer finds datasets with kho catalogue, and its steward asks for one with kho agreement propose"],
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
    func administration(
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
        guard let certificate, let key else { throw missing("client certificate", flag: "--cert and --key", variable: "KHO_CERT and KHO_KEY") }
        guard let ca else { throw missing("authority certificate", flag: "--ca", variable: "KHO_CA") }
        let tls = KhoTLS(certificate: certificate.value, key: key.value, authority: ca.value)
        for warning in tls.warnings { StandardStreams.warn(.relayed(warning)) }
        return tls
    }
}

/// A time span on the command line: `500ms`, `10s`, `2m`; digits alone are seconds.
struct TimeSpan: ExpressibleByArgument, Equatable, CustomStringConvertible {
    var milliseconds: UInt64
    /// Whether somebody typed it, so that it is no default.
    private(set) var isGiven = false

    static func == (a: TimeSpan, b: TimeSpan) -> Bool { a.milliseconds == b.milliseconds }

    init(milliseconds: UInt64) { self.milliseconds = milliseconds }

    init?(argument: String) {
        let units: [(String, UInt64)] = [("ms", 1), ("s", 1_000), ("m", 60_000), ("h", 3_600_000), ("", 1_000)]
        guard let (unit, factor) = units.first(where: { argument.hasSuffix($0.0) }), let number = UInt64(argument.dropLast(unit.count)),
            (1...86_400_000).contains(number), number * factor <= 86_400_000
        else { return nil }
        milliseconds = number * factor
        isGiven = true
    }

    var duration: Duration { .milliseconds(milliseconds) }
    var description: String { milliseconds % 1_000 == 0 ? "\(milliseconds / 1_000)s" : "\(milliseconds)ms" }
    var defaultValueDescription: String { description }
}
