import Configuration
import Core
import Glibc
import KhoClient
import NIOCore
import NIOSSL
import Synchronization
import Transport
import Volumes

/// The life of `kho-http` as a process: from its configuration to its exit status.
package enum WebProcess {
    /// Runs until SIGTERM, SIGINT or a failure. The exit status: 0 after a stop that was asked for, 69 if a port cannot
    /// be had, 78 if the configuration or a certificate is wrong. It reads its certificate files every 5 s, and at
    /// SIGHUP.
    ///
    /// Call it on the main thread before any other thread is there, since it takes the signals.
    package static func run(
        configurationPath path: String, timeouts: HTTPTimeouts, listensAll: Bool = false,
        stewardPages: RunningService.StewardPages
    ) -> Int32 {
        var signals = sigset_t()
        sigemptyset(&signals)
        for signal in [SIGTERM, SIGINT, SIGHUP, SIGUSR1] { sigaddset(&signals, signal) }
        pthread_sigmask(SIG_BLOCK, &signals, nil)
        signal(SIGPIPE, SIG_IGN)
        var configuration: WebConfiguration
        do throws(ConfigurationError) {
            configuration = try WebConfiguration.load(path)
            if listensAll { try configuration.listenAll(path: path) }
        } catch { return refuse(error) }
        let uploads: UploadFolder = .init(configuration)
        uploads.use()
        guard uploads.check() else { return 78 }
        raiseDescriptors()
        for warning in configuration.warnings { say("warning: \(warning)") }

        let service: RunningService
        do throws(StartError) {
            service = try RunningService(configuration, timeouts: timeouts, stewardPages: stewardPages)
        } catch {
            say("error KHO-8101: \(error.text)\n  try: kho-http --config \(path) --check")
            return 78
        }
        let failed = End()
        Task {
            do throws(StartError) { say("ready: \(try await service.start())") } catch { failed.finish(error.text) }
        }
        var pause = timespec(tv_sec: ClientIdentity.reloadSeconds, tv_nsec: 0)
        var checked: ContinuousClock.Instant = .now
        while !failed.isFinished {
            let signal = sigtimedwait(&signals, nil, &pause)
            if signal == SIGTERM || signal == SIGINT { break }
            service.reload(isAsked: signal == SIGHUP)
            if signal == SIGHUP || .now - checked >= EncryptionPolicy.checkInterval {
                uploads.check()
                checked = .now
            }
        }
        if failed.isFinished {
            let remedy: String = "ss -ltnp shows who listens, and hostname -I the addresses that [listen] can have"
            say("error KHO-8109: \(failed.text)\n  try: \(remedy)")
            return 69
        }
        say("stopping")
        let stopped = End()
        Task {
            await service.stop()
            stopped.finish()
        }
        // A request that takes longer is cut off, as at a query node.
        var limit = timespec(tv_sec: Limits.stopMilliseconds / 1_000, tv_nsec: 0)
        while !stopped.isFinished {
            let signal = sigtimedwait(&signals, nil, &limit)
            if signal == SIGTERM || signal == SIGINT || signal == -1 && errno == EAGAIN { break }
        }
        service.flush()
        say("stopped")
        return 0
    }

    /// Something that ends, which the main thread hears of by a signal.
    private final class End: Sendable {
        private let state = Mutex<String?>(nil)
        var isFinished: Bool { state.withLock { $0 != nil } }
        var text: String { state.withLock { $0 ?? "" } }

        func finish(_ text: String = "") {
            state.withLock { $0 = text }
            kill(getpid(), SIGUSR1)
        }
    }

    /// Says what is wrong with a configuration and what to do, and returns the exit status.
    package static func refuse(_ error: ConfigurationError) -> Int32 {
        let path = error.file
        let remedy =
            FileAccess.exists(path)
            ? "correct \(path), then run kho-http --config \(path) --check" : "kho-http --config FILE"
        say("error KHO-8101: \(error)\n  try: \(remedy)")
        return 78
    }

    private static let standardError = LineWriter(descriptor: 2)

    /// Writes a line on the standard error. If it `waits`, it is written before this returns, unless the reader hangs.
    package static func say(_ text: String, waits: Bool = true) {
        standardError.add("kho-http: \(text)\n")
        if waits { standardError.flush() }
    }

    /// Raises the limit of open files, since each connection is a descriptor.
    private static func raiseDescriptors() {
        var limit = rlimit()
        guard getrlimit(__rlimit_resource_t(RLIMIT_NOFILE.rawValue), &limit) == 0 else { return }
        limit.rlim_cur = limit.rlim_max
        setrlimit(__rlimit_resource_t(RLIMIT_NOFILE.rawValue), &limit)
    }
}

/// Why the service cannot start.
package struct StartError: Error, Sendable {
    package let text: String
}

/// The ports of a process and what answers on them.
package final class RunningService: Sendable {
    /// Makes what answers in the place of the service if the configuration has `[steward]`.
    package typealias StewardPages = (StewardSettings, WebConfiguration, WebService) -> any Responder

    private let client: KhoClient
    private let certificates: WebCertificates
    private let probe: ClusterProbe
    private let service: WebService
    private let log: RequestLog?
    private let port: HTTPPort
    private let monitor: HTTPPort
    private let metrics: HTTPPort
    private let configuration: WebConfiguration

    /// Reads the certificates. Connects to nothing yet.
    package init(
        _ configuration: WebConfiguration, timeouts: HTTPTimeouts, stewardPages: StewardPages
    ) throws(StartError) {
        self.configuration = configuration
        let tls = KhoTLS(
            certificate: configuration.tls.certificate, key: configuration.tls.key,
            authority: configuration.tls.authority ?? "")
        var settings = KhoSettings(program: "kho-http", programVersion: Version.current)
        (settings.spreads, settings.learnsNodes) = (configuration.spreads, true)
        settings.connectsPerLoop = true
        do throws(KhoError) {
            client = try KhoClient(endpoints: configuration.nodes, tls: tls, settings: settings)
        } catch { throw StartError(text: "\(error)") }
        client.onChangeOfNode { WebProcess.say($0, waits: false) }
        log = configuration.logsRequests ? RequestLog() : nil
        let listen = try configuration.listenTLS.map(ListenTLS.init)
        certificates = WebCertificates(client: client, listen: listen) { WebProcess.say($0) }
        let callers = Callers(client: client, header: configuration.tokenHeader)
        let isOpen = configuration.tokenHeader == nil && configuration.steward == nil
        probe = ClusterProbe(
            client: isOpen ? callers.anonymous.client : client,
            consistency: isOpen ? callers.anonymous.consistency : .linearizable, certificate: tls.certificate
        ) { WebProcess.say($0) }
        service = WebService(
            url: configuration.url, callers: callers, tokenHeader: configuration.tokenHeader, site: configuration.site,
            timeouts: timeouts, fileBytes: configuration.fileBytes, log: log, probe: probe)
        var responder: any Responder = service
        if let settings = configuration.steward { responder = stewardPages(settings, configuration, service) }
        port = HTTPPort(tls: listen?.context, timeouts: timeouts, responder: responder)
        monitor = HTTPPort(
            tls: nil, timeouts: timeouts,
            responder: Monitor(
                probe: probe, isPublic: false, metrics: service.metrics, certificates: certificates, log: log))
        metrics = HTTPPort(
            tls: nil, timeouts: timeouts,
            responder: Monitor(
                probe: probe, isPublic: true, metrics: service.metrics, certificates: certificates, log: log))
    }

    /// Reads the certificate files; `isAsked` by SIGHUP. Blocks on the disk.
    func reload(isAsked: Bool) {
        certificates.reload(isAsked: isAsked)
        probe.askIfFailing()
    }

    /// Listens on its ports, and returns their addresses.
    package func start() async throws(StartError) -> String {
        var open = [
            try await Self.open(port, configuration.listen), try await Self.open(monitor, configuration.monitor),
        ]
        if let address = configuration.metrics { open.append(try await Self.open(metrics, address)) }
        return open.joined(separator: ", ")
    }

    private static func open(_ port: HTTPPort, _ address: Endpoint) async throws(StartError) -> String {
        do { return Endpoint(host: address.host, port: try await port.start(address)).description } catch {
            throw StartError(text: "cannot listen on \(address): \(error)")
        }
    }

    /// Answers what is in flight, and closes.
    package func stop() async {
        service.waits.end()
        async let served: Void = port.stop()
        async let watched: Void = monitor.stop()
        async let scraped: Void = metrics.stop()
        _ = await (served, watched, scraped)
        client.close()
    }

    /// Writes out what is left of the log.
    package func flush() { log?.flush() }
}
