import AdminWire
import Core
import Disclosures
import Records
import Store
import Wire

/// What a node and `kho --files` do alike with requests and marks.
extension LogQuery {
    /// Throws `INVALID_REQUEST` with the member that is wrong.
    package init(_ request: LogSearchRequest) throws(WireError) {
        func invalid(_ path: String, _ detail: String) -> WireError {
            WireError(.invalidRequest, path: path, detail: detail)
        }
        func day(_ text: String?, _ name: String, else open: Int32) throws(WireError) -> LocalDay {
            guard let text else { return LocalDay(rawValue: open) }
            guard let date = CalendarDate(text: text) else { throw invalid(name, "expected a day such as 2026-12-01") }
            return LocalDay(rawValue: date.day)
        }
        self.init()
        (person, dataset, key) = (request.person.map(Self.bare), request.dataset, request.key.map(Self.bare))
        (consumer, agreement) = (request.consumer, request.agreement)
        let texts = [
            ("person", person), ("dataset", dataset), ("key", key), ("consumer", consumer), ("agreement", agreement),
        ]
        // A key in NFD may be three times as long.
        let bytesMax = 3 * Limits.recordKeyBytes
        for case (let name, let text?) in texts where !(1...bytesMax).contains(text.utf8.count) {
            throw invalid(name, "expected 1 to \(bytesMax) bytes")
        }
        guard key == nil || dataset != nil else { throw invalid("key", "a key needs its dataset") }
        if let text = request.id {
            // The log writes 16 hexadecimal digits, and the clients give a number.
            id = (text.utf8.count == 16 ? nil : UInt64(text)) ?? UInt64(text, radix: 16)
            guard let id, id != 0 else { throw invalid("id", "expected an id such as 5f0c6e1b42a09d37") }
        }
        let (first, last) = (try day(request.since, "since", else: .min), try day(request.until, "until", else: .max))
        guard first <= last else { throw invalid("until", "the period ends before it begins") }
        days = first...last
    }
}

extension MarksRequest {
    /// Asks for one page with the last mark of every log.
    package static var lastOfEachLog: MarksRequest {
        var request = MarksRequest()
        request.from = "last"
        return request
    }
}

extension KeptMark {
    /// Milliseconds from a line to its mark while the cluster has a quorum, and some more.
    static let delay: Int64 = 15 * 60_000

    /// Converts a mark of the replicated state.
    package init(_ stored: StoredMark) {
        let time = stored.time.milliseconds
        let days = stored.days ?? LocalDay(at: time - Self.delay)...LocalDay(at: time)
        self.init(stored.mark, sumsHash: stored.sumsHash, days: days, time: time)
    }

    /// Converts a mark that a node has sent; nil if it is malformed. Its previous position and last day are not known.
    package init?(_ sent: MarksPage.Mark) {
        guard let file = LogFile(name: sent.file), let hash = Hex.decode(sent.sha256), sent.bytes >= 0,
            hash.count == DisclosureMark.hashBytes, let sumsHash = Hex.decode(sent.sumsHash)
        else { return nil }
        let position = DisclosureMark.Position(file: file.number, bytes: UInt64(sent.bytes))
        let day = LocalDay(rawValue: Int32(clamping: sent.day))
        let mark = DisclosureMark(log: file.log, node: sent.node, previous: .zero, position: position, hash: hash)
        self.init(mark, sumsHash: sumsHash, days: day...day, time: sent.time)
    }
}

extension MarksPage.Mark {
    /// Whether its lines count any read. Those of a storage node are administrators' searches and explanations.
    package var countsReads: Bool { sumsHash != Self.hashOfNoSums }

    private static let hashOfNoSums: String = {
        let hash = [UInt8](repeating: 0, count: DisclosureMark.hashBytes)
        return Hex.encode(DisclosureMark(log: 0, node: "", previous: .zero, position: .zero, hash: hash).sumsHash)
    }()

    /// Converts a mark of the replicated state.
    package init(_ stored: StoredMark) {
        let kept = KeptMark(stored)
        self.init()
        (file, bytes, node) = (kept.file.name, Int64(clamping: kept.mark.position.bytes), kept.mark.node)
        (sha256, sumsHash) = (Hex.encode(kept.mark.hash), Hex.encode(kept.sumsHash))
        (time, day) = (stored.time.milliseconds, Int64(kept.days.lowerBound.rawValue))
    }
}

extension LogVerification {
    /// Compares sums as the state does, and passes over the losses that `gaps` record.
    package static func of(
        _ folder: LogFolder, keptFrom: LocalDay, isCopy: Bool, expiredLogs: [UInt64] = [], gaps: [KnownGap],
        marks: @escaping KeptMark.Source
    ) -> LogVerification {
        let verification = LogVerification(
            folder, keptFrom: keptFrom, isCopy: isCopy, expiredLogs: expiredLogs, marks: marks
        ) {
            $0.sumsHash
        }
        // A log that was missing as a whole is checked again when it is back, but not when it only goes on.
        verification.isRecorded = { file, offset in
            gaps.contains { gap in
                guard gap.excuses(log: file.log, file: file.number, from: offset) else { return false }
                return gap.cause == .filesDamaged
                    || !folder.files.contains { $0.log == gap.log && $0.number <= gap.lastFile }
            }
        }
        return verification
    }
}
