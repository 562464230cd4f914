import Core
import KhoClient
import NIOHTTP1
import Synchronization
import Wire

/// Identifies callers by the tokens of their requests.
package final class Callers: Sendable {
    private struct State {
        var callers: [Token: Entry] = [:]
        var loads: [String: PrincipalLoad] = [:]
        var uses: UInt64 = 0

        /// Evicts the least recently used callers and unneeded state. It takes a quarter at a time, since it visits
        /// every entry.
        mutating func forget() {
            let oldest = callers.sorted { $0.value.lastUse < $1.value.lastUse }.prefix(Limits.webCallers / 4)
            for (token, _) in oldest { callers[token] = nil }
            for (principal, load) in loads
            where load.isIdle && !callers.values.contains(where: { $0.caller.load === load }) {
                loads[principal] = nil
            }
        }
    }

    /// A token that equals only the same bytes. Its hash is of the signature's end, however long it is.
    private struct Token: Hashable {
        let text: String

        static func == (a: Token, b: Token) -> Bool {
            var (a, b) = (a.text, b.text)
            return a.withUTF8 { a in b.withUTF8 { b in a.span.bytes.order(b.span.bytes) == 0 } }
        }

        func hash(into hasher: inout Hasher) {
            var text = text
            text.withUTF8 {
                hasher.combine(bytes: UnsafeRawBufferPointer(UnsafeBufferPointer(rebasing: $0.suffix(16))))
            }
        }
    }

    private struct Entry {
        let caller: Caller
        var lastUse: UInt64
    }

    /// The connection to the cluster, with this program's certificate.
    private let client: KhoClient
    /// The header field that brings the token; nil: everybody is anonymous.
    private let header: String?
    package let anonymous: Caller
    private let state = Mutex(State())
    /// Tokens that the cluster is asked about for the first time, or that it refuses again and again.
    private let strangers = PrincipalLoad(requestsMax: Limits.webRequestsAnonymous, filesMax: 0)

    /// - Parameter gate: for the queries of all anonymous callers.
    init(client: KhoClient, header: String?, gate: QueryLimiter = QueryLimiter()) {
        self.client = client
        self.header = header
        anonymous = Caller(
            kind: .anonymous, client: client.as(.anonymous), principal: "anonymous",
            load: PrincipalLoad(requestsMax: Limits.webRequestsAnonymous, filesMax: Limits.webDownloadsAnonymous),
            gate: gate)
    }

    /// The request's caller. Throws if the request has no token and should, or one that the cluster does not take.
    ///
    /// - Parameter lateSeconds: how long ago the token came. It is judged as of then.
    func caller(of request: WebRequest, lateSeconds: UInt64 = 0) async throws(Problem) -> Caller {
        guard let header else { return anonymous }
        return try await caller(token: try token(in: request.headers, header), lateSeconds: lateSeconds)
    }

    /// The caller that a token names, wherever the request had it.
    package func caller(token: String, lateSeconds: UInt64 = 0) async throws(Problem) -> Caller {
        let known = state.withLock { state -> Caller? in
            guard lateSeconds == 0, let index = state.callers.index(forKey: Token(text: token)) else { return nil }
            state.uses += 1
            state.callers.values[index].lastUse = state.uses
            return state.callers.values[index].caller
        }
        if let known, !known.isOver { return known }
        guard token.utf8.allSatisfy({ $0 > 0x20 && $0 < 0x7F }) else { throw .tokenRefused }
        let permit = try strangers.request()
        defer { withExtendedLifetime(permit) {} }
        let client = client.as(.token(token)).withGrace(milliseconds: lateSeconds * 1_000)
        let principal: String
        do throws(KhoError) { principal = try await client.identity().principal } catch {
            state.withLock { $0.callers[Token(text: token)] = nil }
            throw Problem(error, hasToken: true)
        }
        // No other request may have this one's grace.
        return add(client, principal, keptFor: lateSeconds == 0 ? token : nil)
    }

    /// The token in the header field of this name.
    package func token(in headers: HTTPHeaders, _ name: String) throws(Problem) -> String {
        var found: String?
        for (other, value) in headers where other.equalsIgnoringCase(name) {
            // A proxy in front of this program may have checked only one of them.
            guard found == nil else {
                var problem = Problem.invalid("the header field \(name) is given twice")
                problem.closes = true
                throw problem
            }
            found = value
        }
        guard var token = found, !token.isEmpty else { throw .tokenMissing(name) }
        if name.equalsIgnoringCase("Authorization") {
            guard token.lowercasedHasPrefix("bearer ") else { throw .tokenMissing(name) }
            token = String(decoding: token.utf8.dropFirst(7).drop { $0 == UInt8(ascii: " ") }, as: UTF8.self)
        }
        return token
    }

    private func add(_ client: KhoClient, _ principal: String, keptFor token: String?) -> Caller {
        state.withLock { state in
            if state.callers.count >= Limits.webCallers { state.forget() }
            let load =
                state.loads[principal]
                ?? PrincipalLoad(
                    requestsMax: Limits.webRequestsPerPrincipal, filesMax: Limits.webDownloadsPerPrincipal)
            state.loads[principal] = load
            let caller = Caller(kind: .token, client: client, principal: principal, load: load)
            state.uses += 1
            if let token { state.callers[Token(text: token)] = Entry(caller: caller, lastUse: state.uses) }
            return caller
        }
    }
}

extension Problem {
    static func tokenMissing(_ header: String) -> Problem {
        var problem = Problem(.unauthenticated, detail: "the request needs a token in the header field \(header)")
        problem.headers = [Header(name: "WWW-Authenticate", value: #"Bearer realm="kho""#)]
        return problem
    }
}
