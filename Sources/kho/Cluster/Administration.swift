import Configuration
import Console
import Core
import KhoClient
import Messages

/// The administration ports of a cluster, or of nodes that belong to none yet. Owned by one command.
struct Administration: Sendable {
    let endpoints: [Endpoint]
    let tls: KhoTLS
    let settings: KhoSettings

    /// Milliseconds that one node may take to say how it is; a node that takes longer is shown as one that does not answer.
    static let lookMilliseconds: UInt64 = 3_000

    /// The same settings for one node.
    func only(_ endpoint: Endpoint) -> Administration { Administration(endpoints: [endpoint], tls: tls, settings: settings) }

    /// Calls a method at whichever node can answer, until the deadline. When no node with a quorum answered, the error says what each
    /// node said. `patience`: the deadline is not nearer than that. `told`: says a node's error in the caller's words.
    func call<Request, Answer>(
        _ call: AdminCall<Request, Answer>, _ request: Request, target: Message? = nil, atLeast patience: Duration = .zero,
        told: (WireError) -> CommandError? = { _ in nil }
    ) async throws(CommandError) -> Answer { try await reply(call, request, target: target, atLeast: patience, told: told).answer }

    /// Calls a method that takes nothing.
    func call<Answer>(_ call: AdminCall<NoBody, Answer>, target: Message? = nil) async throws(CommandError) -> Answer {
        try await self.call(call, NoBody(), target: target)
    }

    /// As `call`, with the answer's document. A command that prints the answer as it is prints that, and so shows what newer nodes add.
    func reply<Request, Answer>(
        _ call: AdminCall<Request, Answer>, _ request: Request, target: Message? = nil, atLeast patience: Duration = .zero,
        told: (WireError) -> CommandError? = { _ in nil }
    ) async throws(CommandError) -> AdminClient.Reply<Answer> {
        let failure: KhoError
        do throws(KhoError) {
            let client = try AdminClient(endpoints: endpoints.map(\.description), tls: tls, settings: settings)
            defer { client.close() }
            // One round over the endpoints: nobody there shows at once and not only at the deadline.
            CallerCertificate.warnOfExpiry(tls, at: try await client.nodeTime())
            return try await client.reply(call, request, deadline: max(settings.deadline, patience))
        } catch {
            failure = error
        }
        var error = CommandError(failure, target: target)
        if case let .node(wire) = failure { error = told(wire) ?? error }
        switch failure {
        case .timedOut: throw await explained(error)
        case let .node(wire) where wire.errorClass == .unavailable && wire.code != .outcomeUnknown && wire.code != .lowSpace: throw await explained(error)
        default: throw error
        }
    }

    /// What one node answers, for a look at each of several. Bounded by `lookMilliseconds`.
    func ask<Request, Answer>(_ endpoint: Endpoint, _ call: AdminCall<Request, Answer>, _ request: Request) async -> Result<Answer, KhoError> {
        var settings = settings
        settings.deadline = min(settings.deadline, .milliseconds(Self.lookMilliseconds))
        settings.connectTimeout = min(settings.connectTimeout, settings.deadline)
        do throws(KhoError) {
            let client = try AdminClient(endpoints: [endpoint.description], tls: tls, settings: settings)
            defer { client.close() }
            CallerCertificate.warnOfExpiry(tls, at: try await client.nodeTime())
            return .success(try await client.call(call, request))
        } catch {
            return .failure(error)
        }
    }

    /// The same of several nodes at a time; answers in the order of the endpoints.
    func askAll<Request, Answer>(_ endpoints: [Endpoint], _ call: AdminCall<Request, Answer>, _ request: Request) async -> [Result<Answer, KhoError>] {
        await withTaskGroup(of: (Int, Result<Answer, KhoError>).self) { group in
            for (place, endpoint) in endpoints.enumerated() { group.addTask { (place, await ask(endpoint, call, request)) } }
            var answers = [Result<Answer, KhoError>](repeating: .failure(.cancelled), count: endpoints.count)
            for await (place, answer) in group { answers[place] = answer }
            return answers
        }
    }

    /// The same for a method that takes nothing.
    func askAll<Answer>(_ endpoints: [Endpoint], _ call: AdminCall<NoBody, Answer>) async -> [Result<Answer, KhoError>] {
        await askAll(endpoints, call, NoBody())
    }

    /// The error with how many voters answer, and why the others do not.
    private func explained(_ error: CommandError) async -> CommandError {
        guard let look = try? await ClusterLook.take(self) else { return error }
        return look.explanation(of: error)
    }
}
