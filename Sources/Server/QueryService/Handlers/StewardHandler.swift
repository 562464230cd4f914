import Core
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
    /// Empty means not said.
    package var endUser = ""
    package var method: String
    /// A kind and a code; empty if the request names none.
    package var target = ""
    /// The error's number; nil after a success.
    package var error: UInt16?
    /// Of the entry in the log; nil if none was written.
    package var index: Int64?
    package var remote = ""
    package var clusterID = ""

    package init(principal: String, method: String) { (self.principal, self.method) = (principal, method) }
}

extension Answering {
    /// Hands the request to the desk, which works beside the event loops. True if it is answered later.
    func steward(_ call: StewardCall, _ view: borrowing ReadView) -> Bool {
        guard isAuthenticated(view) else { return false }
        let named = party == nil ? "" : connection.presented?.context(of: handle).endUser ?? ""
        let caller = StewardCaller(
            client: principal, bearer: Writer(principal: principal, party: party).bearer,
            endUser: named.isEmpty ? call.endUser : named)
        var line = StewardLine(principal: party?.name ?? connection.principalText, method: call.method.rawValue)
        line.gateway = party == nil ? nil : connection.principalText
        (line.endUser, line.remote) = (caller.endUser, connection.remote)
        line.clusterID = settings.clusterID.description
        worker.consult(call, by: caller, line, for: LoopWorker.Item(connection: connection, request: request))
        return true
    }
}

extension LoopWorker {
    /// `@unchecked Sendable` because the item goes to another thread and back without being looked at there.
    private struct Away: @unchecked Sendable { let item: Item }

    /// A reading method keeps its place among the connection's long requests until it is answered. That bounds the
    /// answers which a client can order and leave untaken.
    fileprivate func consult(_ call: StewardCall, by caller: StewardCaller, _ line: StewardLine, for item: Item) {
        let (away, bytesMax) = (Away(item: item), item.connection.frameBytesMax)
        Task { [self] in
            let result = await desk.answer(call.method, call.body, from: caller, bytesMax: bytesMax)
            let audited = await writeLine(line, of: call, result)
            eventLoop.execute { [self] in
                let (connection, request) = (away.item.connection, away.item.request)
                switch audited {
                case .success(let body): connection.reply(StewardReply(body: body), on: request.stream)
                case .failure(.refused(let error)): connection.fail(request.stream, error)
                case .failure(.store(let error)): connection.fail(request.stream, found(error))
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
            guard call.method.changes else { return result }
            answer = body
        case .failure(.refused(let error)):
            guard call.method.changes || [.denied, .unauthenticated].contains(error.errorClass) else { return result }
            line.error = error.number
        case .failure(.store): return result
        }
        (line.target, line.index) = (call.method.target(of: call.body, answer: answer), answer["index"]?.int)
        // A refusal stays one. A change stands, but nobody could prove it after a power cut.
        guard await !auditDurably(.stewardship(line)), line.index != nil else { return result }
        let detail = "the change was made, but its line in the audit file is not on the disk"
        return .failure(.refused(WireError(.internal, detail: detail)))
    }
}
