import Core
import KhoClient
import Prometheus
import Records
import Synchronization
import Transport

/// The certificate files of `kho-http`, towards the nodes and towards callers: reloads them, logs what became of them,
/// and tells when they expire.
final class WebCertificates: Sendable {
    private struct State {
        /// The client also reloads by itself, so what is new is found by comparing with what was logged last.
        var logged: TLSContent
        var faults = [ErrorDebouncer(), ErrorDebouncer()]
    }

    /// The sections of the configuration, in the order of `faults`.
    private static let sections = ["tls", "listen"]

    private let client: KhoClient
    private let listen: ListenTLS?
    private let say: @Sendable (String) -> Void
    private let state: Mutex<State>

    /// `say` writes a line to the log.
    init(client: KhoClient, listen: ListenTLS?, say: @escaping @Sendable (String) -> Void) {
        self.client = client
        self.listen = listen
        self.say = say
        state = Mutex(State(logged: client.certificates.current.content))
    }

    /// Reads all files. Blocks on the disk; for one thread.
    ///
    /// - Parameter isAsked: by SIGHUP. A fault is then logged at once, and otherwise when it has lasted.
    func reload(isAsked: Bool) {
        client.reloadCertificates()
        let own = client.certificates.current
        let isNew = state.withLock { state in
            defer { state.logged = own.content }
            return state.logged != own.content
        }
        if isNew { for warning in own.warnings { say("warning: \(warning)") } }
        report(0, isNew: isNew, notAfter: own.notAfter, fault: client.certificates.fault, isAsked: isAsked)
        guard let listen else { return }
        let old = listen.current.content
        var fault: String?
        do throws(StartError) { try listen.reload() } catch { fault = error.text }
        report(
            1, isNew: listen.current.content != old, notAfter: listen.current.notAfter, fault: fault, isAsked: isAsked)
    }

    private func report(_ index: Int, isNew: Bool, notAfter: Int64, fault: String?, isAsked: Bool) {
        let files = "certificate files of [\(Self.sections[index])]"
        let end = "the certificate expires at \(TimestampText.write(notAfter * 1_000))"
        if isNew {
            say("new \(files) are in use; \(end)")
        } else if isAsked, fault == nil {
            say("the \(files) have not changed; \(end)")
        }
        let lasting = state.withLock { $0.faults[index].found(fault, now: .now()) }
        if let fault = isAsked ? fault : lasting {
            say("error: new \(files) are not used, the old ones stay: \(fault)")
        }
    }

    /// The certificates' metrics in the text format of Prometheus.
    var metrics: String {
        let (own, callers) = (client.certificates.current, listen?.current)
        let ends: [(file: String, seconds: Int64?)] = [
            ("tls.certificate", own.notAfter), ("tls.ca", own.authorityEnd),
            ("listen.certificate", callers?.notAfter), ("listen.clients", callers?.authorityEnd),
        ]
        var samples: [(labels: MetricsText.Labels, value: Int64)] = []
        for (file, seconds) in ends { if let seconds { samples.append(([("file", file)], seconds)) } }
        var page = MetricsText()
        page.add(
            "kho_http_certificate_end_timestamp_seconds", .gauge,
            "When the certificate in use expires, by its key in the configuration; of authorities, the last one.",
            samples)
        page.add(
            "kho_http_certificate_files_refused", .gauge,
            "Whether new certificate files have been unusable for 30 s (1); the log says why.",
            state.withLock { $0.faults.contains { $0.told != nil } } ? 1 : 0)
        return page.text
    }
}
