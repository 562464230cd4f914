import Authority
import Console
import Core
import KhoClient
import Localization

/// Asks the cluster before its certificates are changed, if this machine can reach it.
package struct LockoutCheck {
    let access: ClusterAccess
    /// `--yes`: lockouts are warnings.
    let isOverridden: Bool

    /// Asks nothing until `run`.
    package init(access: ClusterAccess, isOverridden: Bool) {
        self.access = access
        self.isOverridden = isOverridden
    }

    /// A node reloads its files within 5 s, and they may have been copied a moment ago.
    private static let reloadTime = Duration.seconds(7)

    /// Throws if the change would lock somebody out, or a node does not answer. Warns and returns if this machine knows
    /// no cluster. Takes at most the time limit.
    package func run(_ change: Lockouts.Change, in folder: CertificateFolder) async throws(CommandError) {
        // A context that was asked for by name must be usable.
        let configured = try access.contextName == nil ? try? access.administration() : access.administration()
        guard let administration = configured, let caller = CallerCertificate(administration.tls) else {
            return warnUnasked("no context names nodes and a certificate")
        }
        guard try folder.authorities().contains(where: { caller.trusts($0.listed) }) else {
            return warnUnasked("the context belongs to another authority")
        }
        let began = ContinuousClock.now, end = began + access.timeout.duration
        let first = await Self.status(administration, until: end)
        if case .success(let status) = first { try ContextWatch.admit(status.sightings, isChange: !isOverridden) }
        var lockouts = Lockouts(of: change, caller: caller, status: first)
        // A survey that is cut short would take nodes for silent.
        let lastSurvey = min(began + Self.reloadTime, end - .seconds(2))
        while lockouts.awaitsNodes, !isOverridden, ContinuousClock.now < lastSurvey {
            try? await Task.sleep(for: .milliseconds(250))
            let status = await Self.status(administration, until: end)
            // Silence does not end a reason that is known.
            if case .success = status { lockouts = Lockouts(of: change, caller: caller, status: status) }
        }
        guard isOverridden || lockouts.reasons.isEmpty else {
            var error = CommandError.usage(
                "nothing was changed, because somebody may be locked out",
                remedy: "do what these lines say and repeat the command, or add --yes to accept the lockout")
            error.details = lockouts.reasons
            throw error
        }
        for line in lockouts.reasons + lockouts.doubts { StandardStreams.warn(line) }
    }

    private func warnUnasked(_ reason: Message) { StandardStreams.warn(Lockouts.unasked(because: reason)) }

    /// Three rounds of requests share the time: to the context's nodes, to the other members, and for the clients.
    private static func status(
        _ administration: Administration, until end: ContinuousClock.Instant
    ) async -> Result<ClusterStatus, CommandError> {
        let hurried = administration.limited(to: (end - .now) / 3)
        do throws(CommandError) { return .success(try await ClusterStatus.take(hurried).withHolders(hurried)) } catch {
            return .failure(error)
        }
    }
}
