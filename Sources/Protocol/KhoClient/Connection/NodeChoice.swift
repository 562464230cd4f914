import Core

/// Which node a client tries next, and how soon it leaves a silent one: "Choosing a node" in the protocol. A pure value.
struct NodeChoice {
    /// For how long a failure or a move is remembered.
    private static let memoryMilliseconds: UInt64 = 60_000
    private static let firstOverdueMilliseconds: UInt64 = 250
    private static let returnMilliseconds: UInt64 = 300_000
    private static let stayMilliseconds: UInt64 = 500

    private let given: [Endpoint]
    /// Those that were given, then those that a node has named.
    private(set) var endpoints: [Endpoint]
    /// The latest last.
    private var failures: [(endpoint: Endpoint, until: MonotonicTime)] = []
    private var moves: (count: Int, until: MonotonicTime) = (0, MonotonicTime(nanoseconds: 0))
    private var returnAt: MonotonicTime = MonotonicTime(nanoseconds: 0)

    init(_ endpoints: [Endpoint]) {
        given = endpoints
        self.endpoints = endpoints
    }

    mutating func learn(_ named: [Endpoint]) { endpoints = given + named.filter { !given.contains($0) } }

    /// Whether to leave a node that cannot answer. If all others have failed too, as without a quorum, a new connection
    /// is kept for a while: otherwise each waiting call would cost a handshake.
    func mayLeave(_ current: Endpoint, opened: MonotonicTime, at now: MonotonicTime) -> Bool {
        let hasStayed = now >= opened.adding(milliseconds: Self.stayMilliseconds)
        return endpoints.contains { $0 != current && (hasStayed || !hasFailed($0, at: now)) }
    }

    /// The given order, but with those last that have failed lately.
    func order(at now: MonotonicTime) -> [Endpoint] {
        let failed = failures.filter { now < $0.until && endpoints.contains($0.endpoint) }.map(\.endpoint)
        return endpoints.filter { !failed.contains($0) } + failed
    }

    func hasFailed(_ endpoint: Endpoint, at now: MonotonicTime) -> Bool {
        failures.contains { $0.endpoint == endpoint && now < $0.until }
    }

    mutating func failed(_ endpoint: Endpoint, at now: MonotonicTime) {
        failures.removeAll { $0.endpoint == endpoint }
        failures.append((endpoint, now.adding(milliseconds: Self.memoryMilliseconds)))
        if returnAt <= now { returnAt = now.adding(milliseconds: Self.returnMilliseconds) }
    }

    /// When an answer, and then a PONG, is overdue. It doubles with each move: the client's own link may be the slow part.
    func overdueMilliseconds(at now: MonotonicTime) -> UInt64 {
        Self.firstOverdueMilliseconds << (now < moves.until ? min(moves.count, 8) : 0)
    }

    mutating func leftSilentNode(at now: MonotonicTime) {
        moves = (now < moves.until ? moves.count + 1 : 1, now.adding(milliseconds: Self.memoryMilliseconds))
    }

    /// The endpoints that were given before this one, if it is time to try them again.
    mutating func takePreferred(to current: Endpoint, at now: MonotonicTime) -> [Endpoint] {
        guard now >= returnAt else { return [] }
        returnAt = now.adding(milliseconds: Self.returnMilliseconds)
        return Array(given.prefix { $0 != current })
    }
}
