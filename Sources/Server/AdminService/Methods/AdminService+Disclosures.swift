import AdminWire
import Catalogue
import Core
import Disclosures
import NodeFiles
import Stewardship
import Store
import Threads
import Wire

/// The methods of the disclosure log. Search and verification work without a quorum.
extension AdminService {
    func searchLog(_ request: LogSearchRequest, _ caller: AdminCaller) async throws(Failure) -> LogPiece {
        if let from = request.from { return try await piece(from, caller) }
        let stack = try await loggingStack(for: caller, needsQuorum: false)
        let query: LogQuery
        do throws(WireError) { query = try LogQuery(request) } catch { throw Failure(error) }
        return try await disclosureJob.begin(for: caller.description) { () async throws(Failure) in
            let began = stack.disclosures.now
            try await record(query.line(by: caller.principal), stack)
            let found = try await inventory(of: query.days, stack)
            let search = found.search(query, began: began)
            let catalogue = try view(stack) { view throws(StoreError) in view.catalogue }
            search.namesPersons = { catalogue.dataset(code: $0)?.person != nil }
            search.person = { key, line in
                try? stack.store.withReadView { view throws(StoreError) -> String? in
                    guard let dataset = view.catalogue.dataset(code: line.dataset) else { return nil }
                    return try view.personForLog(of: Array(key.utf8), in: dataset, unchangedSince: LogIndex(line.index))
                }
            }
            return DisclosureJob.Cursor(
                search, logs: found.logs + found.expiredElsewhere,
                known: found.gaps.filter { $0.hidesReads(on: query.days) })
        }
    }

    func verifyLog(_ request: LogVerifyRequest, _ caller: AdminCaller) async throws(Failure) -> LogPiece {
        if let from = request.from { return try await piece(from, caller) }
        let stack = try await loggingStack(for: caller, needsQuorum: false)
        return try await disclosureJob.begin(for: caller.description) { () async throws(Failure) in
            let began: Int64 = stack.disclosures.now
            let found = try await inventory(of: LogQuery().days, stack)
            let verification = LogVerification.of(
                found.folder.without(found.copied), keptFrom: found.place.keptFrom, isCopy: false,
                expiredLogs: found.expired,
                gaps: found.gaps
            ) { log, position in
                (try? storedMarks(of: log, after: position, stack))?.map { KeptMark($0) }
            }
            verification.passed = { stack.disclosures.noteVerified(through: $0, began: began) }
            let known = found.gaps.filter { $0.hidesReads(on: found.place.keptFrom...LocalDay(rawValue: .max)) }
            return DisclosureJob.Cursor(
                SummaryCheck(of: found.folder, after: verification), logs: found.logs, node: runtime.identity.name,
                known: known)
        }
    }

    /// The sums of a month or a year.
    func usage(_ request: UsageRequest, _ caller: AdminCaller) async throws(Failure) -> [UsageSum] {
        let stack = try await loggingStack(for: caller, needsQuorum: true)
        guard (1970...9999).contains(request.year), (1...12).contains(request.month ?? 1) else {
            throw Failure(.invalidRequest, "expected a month such as 2026-11, or a year")
        }
        let months = request.month.map { Int($0)...Int($0) } ?? 1...12
        var sums: [UsageKey: ReadCounts] = [:]
        let after = request.after?.key
        for month in months {
            let rows = try view(stack) { view throws(StoreError) in
                guard request.isByDataset else { return try view.usage(year: Int(request.year), month: month) }
                return try view.usageByDataset(year: Int(request.year), month: month)
            }
            for row in rows where after.map({ $0 < row.key }) ?? true {
                sums[row.key, default: ReadCounts()] += row.counts
            }
        }
        let list = sums.sorted { $0.key < $1.key }.prefix(Int(clamping: max(1, request.limit ?? .max)))
            .map { UsageSum($0.key, $0.value) }
        if let error = WireError.excess(of: list, bytesMax: Limits.frameBytes) { throw Failure(error) }
        return list
    }

    /// A page of one log's marks. It goes on from `log/file/bytes`.
    func marks(_ request: MarksRequest, _ caller: AdminCaller) async throws(Failure) -> MarksPage {
        let stack = try await loggingStack(for: caller, needsQuorum: true)
        var page = MarksPage()
        page.keptFrom = Int64(LogInventory.Place(runtime.configuration, stack.disclosures).keptFrom.rawValue)
        let newest = try view(stack) { view throws(StoreError) in try view.lastMarks() }
        guard request.from != MarksRequest.lastOfEachLog.from else {
            page.marks = newest.map { MarksPage.Mark($0) }
            return page
        }
        let from = (request.from ?? "0/0/0").split(separator: "/").compactMap { UInt64($0) }
        guard from.count == 3 else { throw Failure(.invalidRequest, path: "from", "expected `next` of a page") }
        let after = DisclosureMark.Position(file: UInt32(clamping: from[1]), bytes: from[2])
        guard let end = newest.map(\.mark).first(where: { ($0.log, $0.position) > (from[0], after) }) else {
            return page
        }
        let start = try view(stack) { view throws(StoreError) in
            try view.position(before: LogTime(milliseconds: request.since ?? .min), upTo: end)
        }
        let marks = try storedMarks(of: end.log, after: end.log == from[0] ? max(after, start) : start, stack)
        page.marks = marks.map { MarksPage.Mark($0) }
            .filter { $0.time >= request.since ?? .min && $0.time < request.until ?? .max }
        page.next = marks.last.map { last in
            let isPast = last.time.milliseconds >= request.until ?? .max
            let position = isPast ? DisclosureMark.Position(file: .max, bytes: .max) : last.mark.position
            return "\(end.log)/\(position.file)/\(position.bytes)"
        }
        return page
    }

    /// Writes the counts and marks the log now, as the node does every ten minutes.
    func markNow(_ request: NoBody, _ caller: AdminCaller) async throws(Failure) -> MarkAnswer {
        let stack = try await loggingStack(for: caller, needsQuorum: false)
        var answer = MarkAnswer(isMarked: await stack.markDisclosuresNow(within: .seconds(5)))
        answer.known = try knownGaps(stack).map(\.listed)
        return answer
    }

    // MARK: Lines of administrators

    /// The line of an explanation; nil if it tells of no person.
    static func line(
        of request: ExplainRequest, about dataset: Dataset, by caller: AdminCaller, _ view: borrowing ReadView
    ) throws(StoreError) -> DisclosureLine? {
        guard let key = request.key, key.utf8.count <= Limits.recordKeyBytes,
            dataset.keySensitivity >= .personal || !dataset.personalFields.isEmpty
        else { return nil }
        var line = DisclosureLine(.explained, principal: caller.principal)
        (line.dataset, line.keys) = (dataset.code, TextList([key]))
        line.selection = [.init("as", request.principal)] + (request.action.map { [.init("action", $0)] } ?? [])
        if dataset.person != nil { line.persons = TextList([try view.personForLog(of: Array(key.utf8), in: dataset)]) }
        return line
    }

    /// Returns when the line is on the disk.
    func record(_ line: DisclosureLine, _ stack: any AdministeredStack) async throws(Failure) {
        guard await !stack.disclosures.record(line) else { return }
        throw Failure(.unavailable, "this node cannot write its disclosure log; `kho cluster health` says why")
    }

    // MARK: What the methods share

    private func loggingStack(for caller: AdminCaller, needsQuorum: Bool) async throws(Failure) -> any AdministeredStack
    {
        let stack = try stack()
        if needsQuorum { try await barrier(stack) } else { await barrierIfPossible(stack) }
        try authorise(caller, stack)
        return stack
    }

    private func piece(_ position: JobPosition, _ caller: AdminCaller) async throws(Failure) -> LogPiece {
        try authorise(caller, try stack())
        return try await disclosureJob.piece(position, for: caller.description)
    }

    private func storedMarks(
        of log: UInt64, after position: DisclosureMark.Position, _ stack: any AdministeredStack
    ) throws(Failure) -> [StoredMark] {
        try view(stack) { view throws(StoreError) in try view.marks(ofLog: log, after: position, max: 1_000) }
    }

    private func inventory(of days: ClosedRange<LocalDay>, _ stack: any AdministeredStack) async throws(Failure)
        -> LogInventory
    {
        let (place, gaps) = (LogInventory.Place(runtime.configuration, stack.disclosures), try knownGaps(stack))
        let found = await Blocking.run {
            Result { () throws(WireError) in try LogInventory(of: days, at: place, gaps: gaps, stack.store) }
        }
        return try found.mapError { Failure($0) }.get()
    }
}

extension AdminCaller {
    /// The caller as the disclosure log names it.
    var principal: String { "\(name.role)/\(agency)/\(system)" }
}
