import Core
import Synchronization

/// How much a principal has in flight. All its tokens count together.
package final class PrincipalLoad: Sendable {
    let requestsMax: Int
    let filesMax: Int
    private let requests = Atomic<Int>(0)
    private let files = Atomic<Int>(0)
    private let waits = Atomic<Int>(0)

    init(requestsMax: Int, filesMax: Int) {
        self.requestsMax = requestsMax
        self.filesMax = filesMax
    }

    /// Whether nothing is in flight.
    var isIdle: Bool {
        requests.load(ordering: .relaxed) == 0 && files.load(ordering: .relaxed) == 0
            && waits.load(ordering: .relaxed) == 0
    }

    /// Counts a request until its permit is released. Throws if there are as many as may be.
    package func request() throws(Problem) -> ConcurrencyPermit {
        guard requests.wrappingAdd(1, ordering: .relaxed).newValue <= requestsMax else {
            requests.wrappingSubtract(1, ordering: .relaxed)
            throw .tooMany("more than \(requestsMax) requests at a time")
        }
        return ConcurrencyPermit(self, .request)
    }

    /// Counts an upload or a download until its permit is released.
    package func file() throws(Problem) -> ConcurrencyPermit {
        guard files.wrappingAdd(1, ordering: .relaxed).newValue <= filesMax else {
            files.wrappingSubtract(1, ordering: .relaxed)
            throw .tooMany("more than \(filesMax) files at a time")
        }
        return ConcurrencyPermit(self, .file)
    }

    /// Counts a request that may wait for a change. There may be as many as of the others, and beside them. How many of
    /// them really wait is bounded by the node.
    func wait() throws(Problem) -> ConcurrencyPermit {
        guard waits.wrappingAdd(1, ordering: .relaxed).newValue <= requestsMax else {
            waits.wrappingSubtract(1, ordering: .relaxed)
            throw Problem(.throttled).ofChanges
        }
        return ConcurrencyPermit(self, .wait)
    }

    fileprivate func release(_ kind: ConcurrencyPermit.Kind) {
        switch kind {
        case .request: requests.wrappingSubtract(1, ordering: .relaxed)
        case .file: files.wrappingSubtract(1, ordering: .relaxed)
        case .wait: waits.wrappingSubtract(1, ordering: .relaxed)
        }
    }
}

/// Counts one request or file as in flight for as long as it lives.
package final class ConcurrencyPermit: Sendable {
    fileprivate enum Kind { case request, file, wait }

    private let load: PrincipalLoad
    private let kind: Kind

    fileprivate init(_ load: PrincipalLoad, _ kind: Kind) {
        self.load = load
        self.kind = kind
    }

    deinit { load.release(kind) }
}

extension Problem {
    static func tooMany(_ detail: String) -> Problem { Problem(.throttled, detail: detail) }
}
