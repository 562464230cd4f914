import AdminWire
import Core
import Dispatch
import Wire

/// The methods `readers` and `reads`. Nothing is shown of a look that this node cannot log.
extension StewardService {
    func readers(_ body: Document, for caller: StewardCaller, bytesMax: Int) async throws(StewardError) -> Document {
        let request: ReadersRequest = try StewardQueries.request(body)
        let inquiry = try await withSnapshot(on: reading, for: caller) { asker, view throws(StewardError) in
            try LogInquiry(request, by: caller, as: asker, view)
        }.get()
        let datasets = inquiry.question.datasets.map(\.code)
        let began = MonotonicTime.now()
        if request.isForUnusual {
            if let kept = unusual.withLock({ $0[datasets] }), began < kept.until { return kept.answer }
        } else {
            try await record(inquiry)
        }
        let (answers, hasGaps) = await inquiry.answers(from: try logs)
        let most = max(1, min(Int(clamping: request.rows ?? .max), Limits.readerListRows, bytesMax / 4_096))
        let answer = await withCheckedContinuation { continuation in
            searching.async {
                continuation.resume(
                    returning: Readers(request, inquiry, answers, hasGaps: hasGaps, most: most).document)
            }
        }
        guard request.isForUnusual else { return answer }
        // Every home page asks. With a small log the answer is always new, and a large one gets 2 % of the time.
        let until = began.adding(milliseconds: UInt64(50 * MonotonicTime.now().milliseconds(since: began)))
        unusual.withLock { $0 = $0.filter { began < $0.value.until }.merging([datasets: (answer, until)]) { $1 } }
        return answer
    }

    func reads(_ body: Document, for caller: StewardCaller, bytesMax: Int) async throws(StewardError) -> Document {
        let request: LogSearchRequest = try StewardQueries.request(body)
        let inquiry = try await withSnapshot(on: reading, for: caller) { asker, view throws(StewardError) in
            try LogInquiry(request, by: caller, as: asker, view)
        }.get()
        try await record(inquiry)
        let (answers, hasGaps) = await inquiry.answers(from: try logs)
        // Lines of one moment stay in the reverse of their order.
        let all = answers.flatMap(\.piece.rows).sorted { $0["time"]?.string ?? "" < $1["time"]?.string ?? "" }
        var reads = RecordReads()
        var bytes = 1_024
        reads.lines = all.suffix(Limits.recordReads).reversed().prefix { line in
            bytes += line.encoded().count
            return bytes < bytesMax
        }
        reads.isCut = reads.lines.count < all.count
        reads.hasGaps = hasGaps
        return reads.document
    }

    private var logs: any MemberLogs {
        get throws(StewardError) {
            guard let memberLogs else { throw .refused(WireError(.unsupported)) }
            return memberLogs
        }
    }

    private func record(_ inquiry: LogInquiry) async throws(StewardError) {
        guard try await !logs.record(inquiry.line) else { return }
        let detail = "this node cannot write its disclosure log, which records each look at it"
        throw .refused(WireError(.unavailable, retryAfterMilliseconds: 200, detail: detail))
    }
}
