import Core
import NIOCore

/// What a connection keeps back from its loop's worker, so that one client neither fills the memory with answers nor keeps the others
/// waiting. A pure value; as many requests as there are streams at most.
struct RequestQueue {
    /// Long requests of one principal and connection that the worker has at a time.
    static let longMax = 4

    /// Short ones, kept back while the client does not take its answers.
    private var short = CircularBuffer<Request>()
    /// Scans, counts and what else takes long, by principal. None is empty.
    private var long: [PrincipalID?: CircularBuffer<Request>] = [:]
    /// Long ones that the worker has.
    private var longUnderWay: [PrincipalID?: Int] = [:]

    /// Requests that are kept back.
    var count: Int { short.reduce(long.values.reduce(0) { $0 + $1.count }) { $0 + $1.count } }
    var isWithoutShort: Bool { short.isEmpty }
    var isEmpty: Bool { short.isEmpty && long.isEmpty }

    mutating func add(_ request: Request) {
        if !request.isLong {
            short.append(request)
        } else if request.isContinuation {
            // What has begun is finished before another begins: it holds rows, and its time runs.
            long[request.principal, default: []].prepend(request)
        } else {
            long[request.principal, default: []].append(request)
        }
    }

    /// The next request for the worker; nil if it may have none now.
    mutating func next() -> Request? {
        if let request = short.popFirst() { return request }
        // Each may hold a batch of rows, so many principals get one each.
        let most = longUnderWay.count > Self.longMax ? 1 : Self.longMax
        guard let principal = long.keys.first(where: { longUnderWay[$0, default: 0] < most }),
            let request = long[principal]?.popFirst()
        else { return nil }
        if long[principal]?.isEmpty == true { long[principal] = nil }
        longUnderWay[principal, default: 0] += 1
        return request
    }

    /// The worker is done with this request, or with a step of it.
    mutating func done(_ request: Request) {
        guard request.isLong, let count = longUnderWay[request.principal] else { return }
        longUnderWay[request.principal] = count > 1 ? count - 1 : nil
    }

    /// The worker did not answer it, since the client does not take what it has: it is the next one later.
    mutating func putBack(_ request: Request) {
        if request.isLong {
            done(request)
            long[request.principal, default: []].prepend(request)
        } else {
            short.append(request)
        }
    }

    mutating func removeAll() {
        short.removeAll()
        long.removeAll()
    }
}
