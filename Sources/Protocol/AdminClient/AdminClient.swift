import AdminWire
import Core
import KhoClient
import Wire

/// Asks the administration port of a cluster's nodes, one after the other until one can answer.
package final class AdminClient: Sendable {
    /// The `path` of the error for a node that is older than the last release.
    package static let oldReleasePath: String = "release"

    private let requester: AdminRequester

    /// An answer, with the form in which it came.
    package struct Reply<Answer: AdminValue>: Sendable {
        package var answer: Answer
        /// As the node sent it, with members that this release does not know: for printing it as it is.
        package var document: Document
        package var attachment: [UInt8]

        /// Throws `brokenAnswer` if the reply lacks a member, or has one of another type.
        package init<Request>(_ reply: AdminReply, to call: AdminCall<Request, Answer>) throws(KhoError) {
            do throws(MalformedDocument) { answer = try Answer(document: reply.body) } catch {
                throw .brokenAnswer("\(call.method.rawValue): \(error)")
            }
            (document, attachment) = (reply.body, reply.attachment)
        }
    }

    /// `endpoints`: administration ports as `host:port`, tried in turn. Connects with the first call.
    package init(endpoints: [String], tls: KhoTLS, settings: KhoSettings = KhoSettings()) throws(KhoError) {
        requester = try AdminRequester(endpoints: endpoints, tls: tls, settings: settings)
    }

    /// Calls a method. A node that says UNAVAILABLE, for instance since it is not the leader, passes the call on to the
    /// next. When the connection is lost before the answer, a repeatable call is made again; any other throws
    /// `outcomeUnknown`.
    package func call<Request, Answer>(
        _ call: AdminCall<Request, Answer>, _ request: Request, deadline: Duration? = nil
    ) async throws(KhoError) -> Answer { try await reply(call, request, deadline: deadline).answer }

    /// Calls a method that takes nothing.
    package func call<Answer>(_ call: AdminCall<NoBody, Answer>) async throws(KhoError) -> Answer {
        try await self.call(call, NoBody())
    }

    /// As `call`, with the answer's document and attachment.
    package func reply<Request, Answer>(
        _ call: AdminCall<Request, Answer>, _ request: Request, deadline: Duration? = nil
    ) async throws(KhoError) -> Reply<Answer> {
        let message = AdminRequest(method: call.method.rawValue, body: request.document)
        let isRepeatable = call.method.isRepeatable || request.isReadOnly
        return try Reply(try await send(message, isRepeatable: isRepeatable, deadline: deadline), to: call)
    }

    /// Calls a steward method as an administrator, for every agency.
    package func steward(
        _ method: StewardMethod, _ body: Document = .null, deadline: Duration? = nil
    ) async throws(KhoError) -> Document {
        try await call(.stewardship, StewardshipRequest(method: method, body: body), deadline: deadline)
    }

    /// Sends a request as it is, and checks neither it nor the answer. A node before the last release gets none.
    package func send(_ request: AdminRequest, isRepeatable: Bool, deadline: Duration? = nil) async throws(KhoError) -> AdminReply {
        try await requester.send(request, isRepeatable: isRepeatable, deadline: deadline) { welcome in
            // A restoration must know whether the cluster of its data still runs, whatever its release is.
            request.method == AdminMethod.nodePosition.rawValue ? nil : Self.refusal(of: welcome)
        }
    }

    /// Why the node is not asked; nil if it runs the last release or a later one. An older node would ignore members of
    /// requests, and leave out members of answers.
    private static func refusal(of welcome: Welcome) -> KhoError? {
        func numbers(_ version: String) -> [Int] { version.split(separator: ".").map { Int($0) ?? 0 } }
        guard let oldest = Level.oldestServed.release,
            numbers(welcome.nodeVersion).lexicographicallyPrecedes(numbers(oldest))
        else { return nil }
        let detail = "\(welcome.node) runs khod \(welcome.nodeVersion), which is older than \(oldest)"
        return .node(WireError(.unsupported, path: oldReleasePath, detail: detail))
    }

    /// The node that the client is connected to; connects if need be.
    package func node() async throws(KhoError) -> String { try await requester.welcome().node }

    /// The cluster of that node, all zeros before it has joined one; connects if need be.
    package func clusterID() async throws(KhoError) -> ClusterID { try await requester.welcome().clusterID }

    /// The node's clock when it greeted this client, in milliseconds since 1970; connects if need be.
    package func nodeTime() async throws(KhoError) -> Int64 { try await requester.welcome().time }

    /// Ends the connection; calls under way fail.
    package func close() { requester.close() }
}
