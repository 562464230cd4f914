import Core
import Localization
import OpenAPI
import Wire

/// What a request for a dataset's changes asks, from the parameters of its URL.
struct ChangesQuery: Sendable {
    /// The position of the last answer that the caller has taken in; empty for none.
    let position: [UInt8]
    let waitMilliseconds: Int
    let prefix: [UInt8]
    /// Names of fields; nil for all.
    let fields: [String]?
    let limit: Int
    /// Whether only later changes are returned when there is no valid position.
    let fromNow: Bool

    private static let parameters = ["since", "wait", "prefix", "fields", "limit", "from"]

    init(_ request: WebRequest) throws(Problem) {
        let given = try request.parameters(Self.parameters)
        // An empty one is none, so that a loop needs no first round of its own.
        let since = Array((given["since"] ?? "").utf8)
        guard let position = Base64.decode(since.span), [0, Limits.positionBytes].contains(position.count) else {
            throw .wrongPosition
        }
        guard let wait = Self.waitMilliseconds(of: request) else { throw .wrongWait }
        guard let limit = given["limit"].map({ Int($0) }) ?? Limits.webChangesUsual,
            (1...Limits.webPageRecords).contains(limit)
        else { throw PageQuery.wrongLimit }
        guard given["from"] == nil || given["from"] == "now" else { throw .wrongBeginning }
        let prefix = try RecordKey.read(given["prefix"] ?? "", "prefix", mayBeEmpty: true)
        (self.position, waitMilliseconds, self.prefix, self.limit) = (position, wait, Array(prefix.utf8), limit)
        (fields, fromNow) = (given["fields"].map(PageQuery.names), given["from"] != nil)
    }

    /// How long the request may wait; nil if its `wait` is invalid.
    static func waitMilliseconds(of request: WebRequest) -> Int? {
        guard let text = request.target.query.first(where: { $0.name == "wait" })?.value else { return 0 }
        guard let seconds = Int(text), (0...Limits.webWaitSeconds).contains(seconds) else { return nil }
        return seconds * 1_000
    }
}

extension Problem {
    static let wrongPosition = Problem(.invalidToken).saying(
        """
        since must be that of an earlier answer to the same system, for the same dataset, prefix and fields; leave it \
        out to begin a new copy
        """)

    static let wrongWait = Problem(.invalidRequest).saying(
        "wait must be a whole number of seconds from 0 to \(Limits.webWaitSeconds); to wait longer, ask again")

    static let wrongBeginning = Problem(.invalidRequest).saying(
        "from must be now; leave it out to get every record first")

    static let anonymousWait = Problem(.invalidRequest).saying(
        "a caller without a token cannot wait: leave out wait, and ask again later")

    /// The problem with advice, if it is a node's refusal of WATCH.
    var ofChanges: Problem {
        switch number {
        case ErrorCode.invalidToken.rawValue: .wrongPosition
        case WireError.noChanges.number:
            saying(
                """
                ask the dataset's owner to set changes: true; until then GET /v1/datasets/{dataset}/records has all \
                records
                """)
        case ErrorCode.denied.rawValue:
            saying("ask the dataset's owner for an agreement with the actions watch and scan")
        case ErrorCode.throttled.rawValue:
            saying(
                """
                too many requests at a time: \(Limits.waitingWatchesPerPrincipal) of one system may wait, and \
                \(Limits.waitingWatches) of all; ask again after Retry-After, or without wait
                """)
        case WireError.limitReached.number:
            saying(
                """
                ask again with the same since after midnight in Vietnam (Retry-After), or ask the dataset's owner to \
                raise recordsADay of the agreement
                """)
        default: self
        }
    }
}
