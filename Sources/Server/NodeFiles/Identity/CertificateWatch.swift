import Core
import Dispatch
import Logging
import Records
import Synchronization
import Transport

/// Reloads a running node's certificate files: every 5 s, and on request.
package final class CertificateWatch: Sendable {
    private static let pause = DispatchTimeInterval.seconds(5)

    private let configuration: NodeConfiguration
    private let identity: RenewableIdentity
    private let logger: Logger
    private let lasting = Mutex(ErrorDebouncer())
    /// Runs the reloads, which block on the disk.
    private let queue = DispatchQueue(label: "kho-certificates")

    /// Creates a watch that renews `identity` from the configured files.
    package init(_ configuration: NodeConfiguration, _ identity: RenewableIdentity, logger: Logger) {
        self.configuration = configuration
        self.identity = identity
        self.logger = logger
    }

    /// Reloads periodically for as long as this object exists.
    package func start() {
        queue.asyncAfter(deadline: .now() + Self.pause) { [weak self] in
            self?.reloadNow()
            self?.start()
        }
    }

    /// Starts a reload at once, and does not wait for it.
    package func reload() { queue.async { [self] in reloadNow() } }

    /// Why new files are not used; nil if there are none, or not for long.
    package var fault: String? { lasting.withLock { $0.told } }

    /// Returns the reason for the alarm, if any: new files that do not fit, or an expiry within 30 days.
    package func alarm(now: Int64 = WallClock.now()) -> String? {
        if let fault { return "new files are not used: \(fault)" }
        let identity = identity.current, days: Int64 = 30
        func ends(_ end: Int64) -> Bool { end - now / 1_000 < days * 86_400 }
        if ends(identity.notAfter) { return "the node's certificate expires at \(identity.end)" }
        guard ends(identity.authorityEnd) else { return nil }
        return
            "the last authority that the node trusts expires at \(TimestampText.write(identity.authorityEnd * 1_000))"
    }

    /// Reloads on the calling thread.
    func reloadNow() {
        var found: String?
        do throws(NodeError) { try takeNew() } catch { found = error.description }
        guard let lasting = self.lasting.withLock({ $0.found(found, now: .now()) }) else { return }
        logger.error(
            "new certificate files are not used, the old certificate stays in use", metadata: ["error": "\(lasting)"])
    }

    private func takeNew() throws(NodeError) {
        let content = try NodeCertificate.content(configuration)
        let old = identity.current
        guard content != old.content else { return }
        let new = try NodeCertificate.identity(configuration, content, of: old.name.cluster)
        do throws(TransportError) { try identity.renew(new) } catch { throw .transport(error) }
        for warning in new.warnings { logger.warning("\(warning)") }
        logger.notice("new certificate files are in use", metadata: ["expires": "\(new.end)"])
    }
}
