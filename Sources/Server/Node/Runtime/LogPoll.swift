import AdminService
import AdminWire
import Core
import Disclosures
import Dispatch
import NodeFiles
import Stewardship
import Store
import Synchronization

/// Asks the query nodes about their disclosure logs for a steward, and answers their questions. For any thread.
///
///     32 | is an answer u8 | number u64 | `LogQuestion` or `LogPiece` as a document | an answer's sums
final class LogPoll: MemberLogs {
    /// The first byte of its messages between peers.
    static let kind: UInt8 = 32

    private let node: NodeID
    private let configuration: NodeConfiguration
    private let log: DisclosureLog
    private let store: StateStore
    private let gaps: GapLedger
    private let send: @Sendable ([UInt8], NodeID) -> Bool
    private let counter: ReaderCounter = ReaderCounter()
    /// One question at a time, so that stewards take one processor at most.
    private let queue: DispatchQueue = DispatchQueue(label: "kho-log-poll")
    /// By the number of a question, where its answers go.
    private let waiting: Mutex<[UInt64: AsyncStream<LogAnswer?>.Continuation]> = Mutex([:])

    /// - Parameter send: returns false if the node is not connected, or does not know such messages.
    init(
        of node: NodeID, _ configuration: NodeConfiguration, log: DisclosureLog, store: StateStore, gaps: GapLedger,
        send: @escaping @Sendable ([UInt8], NodeID) -> Bool
    ) {
        self.node = node
        self.configuration = configuration
        self.log = log
        self.store = store
        self.gaps = gaps
        self.send = send
    }

    func record(_ line: DisclosureLine) async -> Bool { await log.record(line) }

    func answers(to question: LogQuestion, of members: [NodeID]) async -> [LogAnswer] {
        let number = SystemRandom.uint64()
        let (stream, sink) = AsyncStream.makeStream(of: LogAnswer?.self)
        waiting.withLock { $0[number] = sink }
        defer { waiting.withLock { $0[number] = nil } }
        for member in members {
            if member == node {
                answer(question) { sink.yield($0) }
            } else if !send(Self.message(isAnswer: false, number, question.document), member) {
                sink.yield(nil)
            }
        }
        // A node that reaches the limit needs a moment to send what it has.
        let timer = Task {
            try await Task.sleep(for: .milliseconds(question.milliseconds + 1_000))
            sink.finish()
        }
        defer { timer.cancel() }
        return await stream.prefix(members.count).reduce(into: []) { if let answer = $1 { $0.append(answer) } }
    }

    /// Takes a message of its kind. One that cannot be read counts as none.
    func receive(_ bytes: [UInt8], from member: NodeID) {
        let parts = try? bytes.reading { reader throws(DecodingError) in
            _ = try reader.readUInt8()
            return try (reader.readBool(), reader.readUInt64(), Document(from: &reader), reader.copiedRest())
        }
        guard let (isAnswer, number, document, sums) = parts else { return }
        if isAnswer {
            let answer = (try? LogPiece(document: document)).map { LogAnswer($0, sums: sums) }
            _ = waiting.withLock { $0[number] }?.yield(answer)
        } else if let question = try? LogQuestion(document: document) {
            answer(question) { [send] answer in
                let whole = answer.map { Self.message(isAnswer: true, number, $0.piece.document) + $0.sums }
                if let whole, whole.count < Limits.peerFrameBytes - 1_024, send(whole, member) { return }
                _ = send(Self.message(isAnswer: true, number, .null), member)
            }
        }
    }

    private static func message(isAnswer: Bool, _ number: UInt64, _ document: Document) -> [UInt8] {
        var out = ByteWriter()
        out.write(kind)
        out.write(isAnswer)
        out.write(number)
        document.encode(into: &out)
        return out.bytes
    }

    // MARK: This node's files

    private func answer(_ question: LogQuestion, _ done: @escaping @Sendable (LogAnswer?) -> Void) {
        let deadline = MonotonicTime.now().adding(milliseconds: UInt64(min(max(question.milliseconds, 0), 60_000)))
        queue.async { [self] in done(.now() < deadline ? read(question, until: deadline) : nil) }
    }

    /// Blocks.
    private func read(_ question: LogQuestion, until deadline: MonotonicTime) -> LogAnswer? {
        func day(_ number: Int64) -> LocalDay { LocalDay(rawValue: Int32(clamping: number)) }
        let place = LogInventory.Place(configuration, log)
        let datasets = question.datasets.map { (code: $0.code, since: day($0.since)) }
        let first = max(question.firstDay.map(day) ?? place.keptFrom, datasets.map(\.since).min() ?? place.keptFrom)
        guard first <= day(question.lastDay) else {
            var piece = LogPiece()
            if datasets.contains(where: { $0.since <= day(question.lastDay) }) { piece.gaps = ["files have expired"] }
            return LogAnswer(piece, sums: ReaderSums().encoded())
        }
        let days = first...day(question.lastDay)
        guard store.damage == nil, let known = try? gaps.all(),
            let inventory = try? LogInventory(of: days, at: place, gaps: known, store)
        else { return nil }
        var piece = inventory.piece(on: days)
        guard let key = question.key else {
            let parts = ReaderSums.Parts(rawValue: UInt8(truncatingIfNeeded: question.parts))
            let choice = ReaderCounter.Choice(days: days, datasets: datasets, parts: parts)
            let found = inventory.sums(of: choice, by: counter, until: deadline)
            piece.gaps = found.gaps
            return LogAnswer(piece, sums: found.sums.encoded())
        }
        var query = LogQuery()
        query.dataset = datasets.first?.code ?? ""
        query.key = key
        query.consumer = question.consumer
        query.agreement = question.agreement
        query.days = days
        let search = inventory.search(query, began: log.now)
        var step = WalkStep()
        while !step.isLast, .now() < deadline {
            step = search.step()
            piece.rows += step.rows.filter { $0["event"] == "read" || $0["event"] == "asked" }.map { row in
                // A request may name the key a thousand times.
                let once = Document.array(Array((row["keys"]?.array ?? []).prefix(1)))
                return .object((row.members ?? []).map { $0.name == "keys" ? .init($0.name, once) : $0 })
            }
            piece.rows.removeFirst(max(0, piece.rows.count - Limits.recordReads - 1))
            piece.gaps += step.gaps
        }
        if !step.isLast { piece.gaps.append("the files could not be read in time") }
        return LogAnswer(piece)
    }
}
