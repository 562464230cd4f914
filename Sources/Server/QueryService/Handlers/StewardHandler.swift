import Core
import Gate
import NIOCore
import Stewardship
import Store
import Wire

/// A STEWARD request whose method is known.
struct StewardCall: Sendable {
    let method: StewardMethod
    let body: Document
    let endUser: String
}

/// What an auditor hears of a steward's change, or of a denied steward method.
package struct StewardLine: Hashable, Sendable {
    package var principal: String
    /// Who passed the request on, if it was not the principal itself.
    package var gateway: String?
    /// The end user; empty if none was named.
    package var endUser = ""
    package var method: String
    /// A kind and a code; empty if the request names none.
    package var target = ""
    /// What the change has made of its object.
    package var terms: [Document] = []
    /// The error's number; nil after a success.
    package var error: UInt16?
    /// The index of the log entry; nil if none was written.
    package var index: Int64?
    package var remote = ""
    package var clusterID = ""

    package init(principal: String, method: String) { (self.principal, self.method) = (principal, method) }

    package func hash(into hasher: inout Hasher) { hasher.combine([principal, endUser, method, target]) }
}

/// Passes STEWARD requests to `StewardService`, which works beside the event loops, and audits them.
struct StewardHandler: Sendable {
    let service: StewardService
    /// Writes an audit line; false if it may not be on the disk.
    let auditDurably: @Sendable (QueryEvent) async -> Bool

    /// Returns true if the request is answered later.
    func start(_ call: StewardCall, _ exchange: Exchange, _ view: borrowing ReadView) -> Bool {
        guard exchange.isAuthenticated(view) else { return false }
        let (identity, party) = (exchange.identity, exchange.party)
        let named: String = identity.signedContext(of: exchange.presentedHandle).endUser
        var caller = StewardCaller(
            client: exchange.principal, bearer: exchange.writer.bearer, endUser: named.isEmpty ? call.endUser : named)
        caller.isEndUserSigned = !named.isEmpty
        var line = StewardLine(principal: party?.name ?? identity.principalText, method: call.method.rawValue)
        line.gateway = party == nil ? nil : identity.principalText
        (line.endUser, line.remote) = (caller.endUser, identity.remote)
        line.clusterID = exchange.settings.clusterID.description
        consult(
            call, by: caller, line, for: WorkItem(connection: exchange.connection, request: exchange.request),
            on: exchange.loop)
        return true
    }

    /// `@unchecked Sendable` because the item goes to another thread and back without being looked at there.
    private struct Away: @unchecked Sendable { let item: WorkItem }

    /// A reading method counts among the connection's long requests until it is answered. That bounds the
    /// answers which a client can order and leave untaken.
    private func consult(
        _ call: StewardCall, by caller: StewardCaller, _ line: StewardLine, for item: WorkItem, on loop: LoopContext
    ) {
        let (away, bytesMax) = (Away(item: item), item.connection.outbox.frameBytesMax)
        Task {
            var line: StewardLine = line
            let result = await service.answer(
                call.method, call.body, from: caller, bytesMax: bytesMax, terms: &line.terms)
            let audited = await writeLine(line, of: call, result)
            loop.eventLoop.execute {
                let (connection, request) = (away.item.connection, away.item.request)
                switch audited {
                case .success(let body): connection.reply(.steward(StewardReply(body: body)), on: request.stream)
                case .failure(.refused(let error)): connection.fail(request.stream, error)
                case .failure(.store(let error)): connection.fail(request.stream, loop.report(error))
                }
                connection.done(request)
                connection.flushSoon()
            }
        }
    }

    /// Returns what the caller is told, once the line is on the disk. It is also written for a client that has gone.
    private func writeLine(
        _ line: StewardLine, of call: StewardCall, _ result: Result<Document, StewardError>
    ) async -> Result<Document, StewardError> {
        var line = line
        var answer = Document.null
        switch result {
        case .success(let body):
            guard call.method.isAudited else { return result }
            answer = body
        case .failure(.refused(let error)):
            guard call.method.isAudited || [.denied, .unauthenticated].contains(error.errorClass) else { return result }
            line.error = error.number
        case .failure(.store): return result
        }
        (line.target, line.index) = (call.method.target(of: call.body, answer: answer), answer["index"]?.int)
        // A refusal stays one. A change stands, but nobody could prove it after a power cut.
        guard await !auditDurably(.stewardship(line)) else { return result }
        if call.method == .undo, line.error == nil { return .failure(.refused(WireError(.internal))) }
        guard line.index != nil else { return result }
        let detail = "the change was made, but its line in the audit file is not on the disk"
        return .failure(.refused(WireError(.internal, detail: detail)))
    }
}
