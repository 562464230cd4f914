import Core
import KhoClient
import Synchronization
import Wire

/// Finds out whether the cluster answers this service, by a read that returns nothing, and logs when that changes. One
/// read is in flight at most, however many ask.
package final class ClusterProbe: Sendable {
    /// The name of the node that answered, or why none did.
    typealias Finding = Result<String, KhoError>

    private struct State {
        var asking: Task<Finding, Never>?
        /// What the log has of a failure that may still last.
        var logged: String?
    }

    /// How long `finding` waits: less than the 2 s that load balancers commonly allow.
    private static let timeout = Duration.milliseconds(1_500)

    private let client: KhoClient
    private let consistency: Consistency
    private let certificate: String
    private let say: @Sendable (String) -> Void
    private let state = Mutex(State())

    /// - Parameters:
    ///   - client: asks as callers are answered: anonymously where there are no tokens.
    ///   - consistency: that of callers' reads.
    ///   - certificate: the path of the client's, for the log.
    ///   - say: writes a line to the log.
    init(client: KhoClient, consistency: Consistency, certificate: String, say: @escaping @Sendable (String) -> Void) {
        self.client = client
        self.consistency = consistency
        self.certificate = certificate
        self.say = say
    }

    /// Asks, and waits briefly. The read itself keeps a caller's deadline, so that it goes on to another query node as
    /// a caller's would: a service that is not ready gets no callers who could move it there.
    func finding() async -> Finding {
        let asking = ask()
        let (findings, found) = AsyncStream.makeStream(of: Finding.self)
        Task { found.yield(await asking.value) }
        let timer = Task {
            try? await Task.sleep(for: Self.timeout)
            let lookups = client.lookupTroubles
            found.yield(.failure(lookups.isEmpty ? .timedOut : .unreachable(lookups)))
        }
        defer { timer.cancel() }
        for await first in findings { return first }
        return .failure(.cancelled)
    }

    /// Whether the cluster refuses this service itself, whatever token it presents.
    func isRefused() async -> Bool {
        guard case .failure(.node(let error)) = await finding() else { return false }
        return error.errorClass == .unauthenticated
    }

    /// Asks if the last read failed, so that the log has the end of a failure too.
    func askIfFailing() { if state.withLock({ $0.logged != nil }) { ask() } }

    /// The read that is in flight, or a new one.
    @discardableResult func ask() -> Task<Finding, Never> {
        state.withLock { state in
            let asking = state.asking ?? Task { await read() }
            state.asking = asking
            return asking
        }
    }

    private func read() async -> Finding {
        let finding: Finding
        var failure: String?
        do throws(KhoError) { finding = .success(try await client.probe(consistency)) } catch {
            finding = .failure(error)
            failure = explanation(error)
        }
        let isNews = state.withLock { state in
            defer { state = State(asking: nil, logged: failure) }
            return state.logged != failure
        }
        if isNews, finding != .failure(.closed) { say(failure.map { "error: \($0)" } ?? "the cluster answers again") }
        return finding
    }

    /// Why callers are not answered, and what to do.
    func explanation(_ error: KhoError) -> String { Self.explanation(error, certificate: certificate) }

    /// The explanation for a client with this certificate.
    static func explanation(_ error: KhoError, certificate: String) -> String {
        let reload: String = "systemctl reload kho-http (or kho stop and kho start)"
        if error.awaitsUpgrade { return "the cluster serves no client: \(error)\n  try: kho cluster upgrade" }
        if isOfOwnFiles(error) {
            return "no query node can be reached with \(certificate): \(error)\n"
                + "  try: copy the current certificate, key and ca.crt over the files in [tls], then \(reload)"
        }
        guard case .node(let refusal) = error, refusal.errorClass == .unauthenticated else {
            return "no query node answers: \(error)\n  try: kho cluster health"
        }
        let remedy =
            refusal.cause == .certificateRevoked
            ? "copy the newer certificate and its key over the old ones, then \(reload)"
            : "kho principal list shows whether its gateway is registered and active"
        return "the cluster refuses \(certificate): \(error)\n  try: \(remedy)"
    }

    /// Whether a handshake has failed for this service's certificate or `ca.crt`. Then the cluster may well be healthy.
    private static func isOfOwnFiles(_ error: KhoError) -> Bool {
        if case .identity = error { return true }
        if case .node(let refusal) = error { return refusal.cause == .certificateRefused }
        guard case .unreachable(let reasons) = error else { return false }
        return reasons.compactMap(ErrorCause.Handshake.init).contains { $0 != .other }
    }
}
