import AdminWire
import ArgumentParser
import ClusterAdmin
import Console
import Core
import Localization

/// `kho requests`
struct RequestsCommand: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "requests", abstract: "List the slow and refused requests of all query nodes, oldest first.",
        discussion: """
            Times of requests are in milliseconds. Works without a quorum. If a node does not answer, the requests of \
            the others are listed and the exit status is 69.

            A time is a day (2026-12-01) or a moment ('2026-12-01 08:30') in Vietnam, or an age (12h, 7d).
            """)
    @Option(
        help: ArgumentHelp(
            "List the three minutes around this time. A time of day is one of the last 24 hours.", valueName: "time"))
    var at: String?
    @Option(help: ArgumentHelp("List requests from this time on. The default period is one hour.", valueName: "time"))
    var since: String?
    @Option(help: ArgumentHelp("List requests up to this time. A day is included.", valueName: "time"))
    var until: String?
    @Option(help: ArgumentHelp("List only the requests of this consumer.", valueName: "agency/system"))
    var consumer: String?
    @Flag(help: "Print one row for each consumer and cause.")
    var sum: Bool = false
    @OptionGroup var cluster: ClusterOptions
    @OptionGroup var output: OutputOptions

    /// The first millisecond of the period, and the first after it.
    func period(now: Int64) throws(CommandError) -> (since: Int64, until: Int64?) {
        // A time of day is its last occurrence until then. The clock of whoever has named it may be ahead.
        var latest = now + 300_000
        func moment(_ text: String?, of option: String, isEnd: Bool) throws(CommandError) -> Int64? {
            guard let text, case .moment(let time) = TimeOption("1970-01-02 " + text.replacing("h", with: ":")) else {
                return try TimeOption.moment(text, of: option, isEnd: isEnd, now: now)
            }
            return latest - (latest - time) % 86_400_000
        }
        if let start = try moment(at, of: "--at", isEnd: false), let end = try moment(at, of: "--at", isEnd: true) {
            guard since == nil, until == nil else { throw .usage("give --at, or --since and --until") }
            return (start / 60_000 * 60_000 - 60_000, end / 60_000 * 60_000 + 120_000)
        }
        let given = try moment(since, of: "--since", isEnd: false)
        if let given { latest = given + 86_400_000 }
        let end = try moment(until, of: "--until", isEnd: true)
        var first = given
        if first == nil, case .day? = until.map(TimeOption.init) {
            first = try moment(until, of: "--until", isEnd: false)
        }
        let start = first ?? min(end ?? now, now) - 3_600_000
        guard start < end ?? .max else { throw .usage("--until is before --since") }
        return (start, end)
    }

    func run() async throws {
        let now = WallClock.now()
        let (start, end) = try period(now: now)
        // The log of kho-http has the role first.
        let consumer = consumer?.split(separator: "/").suffix(2).joined(separator: "/")
        var request = RequestLogRequest()
        (request.since, request.until, request.consumer) = (start, end, consumer)
        let administration = try cluster.administration()
        let trail = try await RequestTrail.take(administration, request)
        StandardStreams.note("the period is from \(TimeOption.phrase(start)) to \(TimeOption.phrase(end ?? now))")
        if trail.isEmpty {
            StandardStreams.note(
                "without a good signature, a token is listed under its gateway and a certificate under ?; kho-http logs what reaches no node"
            )
        }
        if let consumer, trail.isEmpty {
            await UnknownCodes.warn(of: [("principal", consumer)], takesHalves: true) {
                try await administration.list($0)
            }
        }
        output.print(sum ? trail.sums : trail.list)
        trail.outageWarnings.forEach(StandardStreams.warn)
        let silent: [Message] = trail.parts.filter { $0.failure != nil }.map { .verbatim($0.node) }
        guard silent.isEmpty else {
            throw CommandError.unreachable(
                "the list lacks the requests of these nodes", details: silent,
                remedy: "repeat the command when they answer, or read requests.jsonl in their data directories")
        }
    }
}
