import AdminClient
import AdminWire
import Configuration
import Console
import Core
import Disclosures
import KhoClient
import Localization
import NodeFiles
import Records
import Store

/// The disclosure logs of a cluster's members, and their marks in its state.
package struct ClusterLogs {
    private let administration: Administration
    private let nodes: [ClusterStatus.Node]

    /// Asks the cluster for its members.
    package init(_ administration: Administration) async throws(CommandError) {
        self.administration = administration
        nodes = try await ClusterStatus.take(administration).warningOfOtherClusters().nodes.sorted { $0.name < $1.name }
    }

    /// Asks whichever node answers.
    package func call<Request, Answer>(
        _ call: AdminCall<Request, Answer>, _ request: Request
    ) async throws(CommandError) -> Answer {
        try await administration.call(call, request)
    }

    /// Objects of the catalogue, from whichever node answers.
    package func list(_ request: ListRequest) async throws(CommandError) -> [Document] {
        try await administration.list(request)
    }

    /// A node's failure as the command's error, and as the reason of a gap.
    static func explain(_ error: KhoError) -> (failure: CommandError, reason: String) {
        let failure = CommandError(error)
        guard case .node(let wire) = error else { return (failure, failure.headline.description) }
        return (failure, wire.detail.isEmpty ? failure.headline.description : wire.detail)
    }

    /// Has the nodes mark what they have logged and counted.
    ///
    /// - Returns: a line for each query node that has not, and the gaps that the nodes know of.
    @discardableResult
    package func markNow() async -> (warnings: [Message], gaps: [KnownGap]) {
        var answers: [String: MarkAnswer] = [:]
        await withTaskGroup(of: (String, MarkAnswer).self) { group in
            for node in nodes {
                group.addTask { [administration] in
                    (node.name, await Self.mark(node, administration, within: administration.settings.deadline))
                }
            }
            for await (name, answer) in group { answers[name] = answer }
        }
        let unmarked = nodes.filter { $0.servesClients && answers[$0.name]?.isMarked != true }
        let warnings = unmarked.map { node -> Message in "the newest reads of \(node.name) may have no mark yet" }
        let known: [ListedGap] = nodes.flatMap { answers[$0.name]?.known ?? [] }
        return (warnings, known.distinct.compactMap { KnownGap(token: $0.token) })
    }

    /// Has one node mark what it has logged and counted.
    package static func mark(_ node: ClusterStatus.Node, _ administration: Administration, within limit: Duration) async
        -> MarkAnswer
    {
        guard node.trouble == nil, let endpoint = node.endpoint else { return MarkAnswer(isMarked: false) }
        let answer = await administration.ask(endpoint, .disclosureMark, NoBody(), within: limit)
        return (try? answer.get()) ?? MarkAnswer(isMarked: false)
    }

    /// A restored cluster has lost its members, and their marks since the backup. Nothing tells them from nodes that
    /// were removed, so both are named for about a month after their last mark.
    ///
    /// - Parameter last: the last mark of each log.
    static func absences(
        of last: [MarksPage.Mark], among nodes: [ClusterStatus.Node], in period: Range<Int64>
    ) -> [Message] {
        let newest = Dictionary(last.map { ($0.node, $0.time) }, uniquingKeysWith: max)
        let gone = newest.sorted { $0.key < $1.key }.filter { name, time in
            (period.lowerBound - 31 * 86_400_000..<period.upperBound).contains(time)
                && !nodes.contains { $0.name == name }
        }
        let named = gone.map { name, time -> Message in
            "\(name) is not a member: any reads that it answered after \(TimestampText.write(time)) are not counted"
        }
        guard !nodes.contains(where: \.servesClients) else { return named }
        return named + ["the cluster has no query node: reads of a former one are counted when it is added again"]
    }

    /// Has the nodes mark, and finds those whose reads the statistics of the period may lack. After a restoration
    /// or an outage, lines of any period may lack their marks.
    ///
    /// - Returns: why reads may be missing.
    package func prepareStatistics(of period: Range<Int64>) async throws(CommandError) -> [Message] {
        let (unmarked, gaps) = await markNow()
        // A storage node answered no reads.
        let last = try await call(.disclosureMarks, .lastOfEachLog).marks.filter { mark in
            let later: [KnownGap] = gaps.filter { $0.isDeparture && $0.node == mark.node && $0.until >= mark.time }
            return later.isEmpty || later.contains { $0.cause != .storageNodeLeft }
        }
        let absent =
            Self.absences(of: last, among: nodes, in: period)
            + gaps.filter { $0.hidesCounts(in: period) }.map { Message.relayed($0.sentence) }
        return unmarked + absent
    }

    /// The gaps of a search that may hide a read. The silence of a storage node hides none.
    ///
    /// A former member without counted reads may have been a storage node. It may also have been a query node that was
    /// lost before it first wrote its counts.
    ///
    /// - Parameter wereStorage: former members that the caller knows as storage nodes. Marks with reads overrule it.
    /// - Returns: also the other former members that may have been storage nodes.
    package func hidingReads(
        _ gaps: [LogGap], wereStorage: [String]
    ) async throws(CommandError) -> (gaps: [LogGap], undecided: [String]) {
        let gaps: [LogGap] = gaps.filter { !$0.isWarning }
        let silent = Set(gaps.filter(\.isSilence).map(\.node)).subtracting(nodes.filter(\.servesClients).map(\.name))
        guard !silent.isEmpty else { return (gaps, []) }
        let idle = try await withoutReads(among: silent, try await call(.disclosureMarks, .lastOfEachLog).marks)
        let storage = idle.intersection(nodes.map(\.name) + wereStorage)
        return (gaps.filter { !($0.isSilence && storage.contains($0.node)) }, idle.subtracting(storage).sorted())
    }

    /// The nodes in whose logs no mark has ever counted a read.
    ///
    /// - Parameter last: the last mark of each log.
    private func withoutReads(
        among names: Set<String>, _ last: [MarksPage.Mark]
    ) async throws(CommandError) -> Set<String> {
        var idle = names
        for newest in last where idle.contains(newest.node) {
            if try await countsReads(upTo: newest) { idle.remove(newest.node) }
        }
        return idle
    }

    /// Whether this mark, or an earlier one of its log, counts a read.
    private func countsReads(upTo newest: MarksPage.Mark) async throws(CommandError) -> Bool {
        guard !newest.countsReads, let log = KeptMark(newest)?.mark.log else { return true }
        var request = MarksRequest()
        request.from = "\(log)/0/0"
        // A page has the marks of one log.
        while request.from != nil {
            let page = try await call(.disclosureMarks, request)
            guard page.marks.first.flatMap(KeptMark.init)?.mark.log == log else { break }
            if page.marks.contains(where: \.countsReads) { return true }
            request.from = page.next
        }
        return false
    }

    /// Fetches all pages of marks and joins them.
    package func marks(_ request: MarksRequest) async throws(CommandError) -> MarksPage {
        var (request, whole) = (request, MarksPage())
        repeat {
            let page = try await call(.disclosureMarks, request)
            whole.marks += page.marks
            (whole.keptFrom, request.from) = (page.keptFrom, page.next)
        } while request.from != nil
        return whole
    }

    /// Searches every member's log, and passes the rows on piece by piece.
    package func search(_ request: LogSearchRequest, _ take: ([Document]) -> Void) async throws(CommandError)
        -> [LogGap]
    {
        try await walk(.disclosureSearch, take) { position in
            var request = request
            request.from = position
            return request
        }.gaps
    }

    /// Verifies every member's log, and passes the rows on piece by piece.
    package func verify(_ take: ([Document]) -> Void) async throws(CommandError) -> Findings {
        var found: Findings = try await walk(.disclosureVerify, take) { LogVerifyRequest(from: $0) }
        for (index, gap) in found.gaps.enumerated() where gap.loss?.needsRecord == false {
            found.gaps[index].isWarning = true
        }
        found.losses += found.gaps.compactMap(\.loss).filter(\.needsRecord)
        return found
    }

    /// What a job has found beside its rows.
    package struct Findings {
        package var gaps: [LogGap] = []
        /// The losses that are not recorded.
        package var losses: [ListedGap] = []
        /// The members that have not finished the job. Their logs only seem to be lost.
        package var failures: [LogGap] = []
    }

    /// Runs a job on one member after the other, and holds one piece at a time. Throws if no member begins it.
    private func walk<Request>(
        _ call: AdminCall<Request, LogPiece>, _ take: ([Document]) -> Void, request: (JobPosition?) -> Request
    ) async throws(CommandError) -> Findings {
        var (found, logs, known): (Findings, [LogPiece.Log], [ListedGap]) = (Findings(), [], [])
        var (hasBegun, refusal): (Bool, CommandError?) = (false, nil)
        for node in nodes {
            guard node.trouble == nil, let endpoint = node.endpoint else {
                found.failures.append(LogGap(node: node.name, reason: node.trouble ?? "no answer", isSilence: true))
                continue
            }
            var position: JobPosition?
            do throws(KhoError) {
                let client = try AdminClient(
                    endpoints: [endpoint.description], tls: administration.tls, settings: administration.settings)
                defer { client.close() }
                repeat {
                    let piece = try await client.call(call, request(position))
                    (hasBegun, position) = (true, piece.next)
                    take(piece.rows)
                    logs += piece.logs
                    known += piece.known ?? []
                    found.losses += piece.losses ?? []
                    found.gaps += piece.gaps.filter { !known.map(\.text).contains($0) }.map {
                        LogGap(node: node.name, reason: $0)
                    }
                } while position != nil
            } catch {
                let (failure, reason) = Self.explain(error)
                refusal = refusal ?? failure
                found.failures.append(LogGap(node: node.name, reason: reason, isSilence: position == nil))
            }
        }
        if !hasBegun, let refusal { throw refusal }
        found.gaps = found.failures + found.gaps + known.distinct.map(LogGap.init)
        var seen = Set(logs.filter(\.isHere).map(\.log))
        for log in logs where seen.insert(log.log).inserted {
            found.gaps.append(LogGap(absent: logs.filter { $0.log == log.log }))
        }
        return found
    }
}
