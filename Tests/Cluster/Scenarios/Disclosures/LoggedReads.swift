import Console
import Core
import Harness

/// A record that a client has received.
struct ShownRecord: Sendable {
    var key: String
    /// The id of its line, as the answer named it; 0 if it named none.
    var id: UInt64
}

/// What `personal = true` adds to the verdict of an ordinary run: each record has its line, and the run has met both
/// speculation and a revocation. The run's other checks judge the order of the answers and the partner's rights.
/// The run needs `curl`, which reads the nodes' metrics.
@Director struct LoggedReads {
    private let stage: Stage
    private let observations: Observations
    private let notes: RightsNotes

    /// Speculated answers that must have been sent.
    private static let sentMin: Int = 20
    /// How much longer the load may go on. After a dropped frame, a loop does not speculate for 1,250 requests.
    private static let extraSecondsMax: Int = 180

    init(_ stage: Stage, _ observations: Observations, _ notes: RightsNotes) {
        self.stage = stage
        self.observations = observations
        self.notes = notes
    }

    /// Returns when the load has given enough to judge, or at a deadline. `checks` reports what is missing then.
    func waitForEvidence() async throws {
        let end = MonotonicTime.now().adding(milliseconds: UInt64(Self.extraSecondsMax) * 1_000)
        while try await !evidence().violations.isEmpty, MonotonicTime.now() < end {
            try await Task.sleep(for: .milliseconds(500))
        }
    }

    /// Judges a run whose load has ended.
    func checks() async throws -> [Verdict.Check] {
        let logs = try await stage.disclosureLogs(in: "disclosures")
        let shown = observations.shown
        let unlogged = shown.filter { record in
            !logs.lines[record.id, default: []].contains { $0.keys[record.key] != nil }
        }
        let lines = Verdict.Check(
            claim: "each of \(HumanText.grouped(shown.count)) records that were shown has a line that is not withdrawn",
            violations: unlogged.prefix(10).map { record in
                let fault = logs.dropped.contains(record.id) ? "its line is withdrawn" : "it has no line"
                return "key \(record.key), id \(String(record.id, radix: 16)): \(fault)"
            })
        return [lines, try await evidence()]
    }

    private func evidence() async throws -> Verdict.Check {
        let (speculated, dropped) = try await frames()
        // The first change only notes that there is no agreement yet.
        let revocations = notes.changes.dropFirst().filter { $0.right == .nothing && $0.acknowledged < .max }
        let firstRevoked = revocations.first?.acknowledged ?? .max
        let answers = notes.answers
        let denied = answers.count { $0.seen == .denied && $0.action == .get && $0.called > firstRevoked }
        let shownActions = Set(answers.compactMap { if case .record = $0.seen { $0.action } else { nil } })
        let demands: [(isMet: Bool, lack: String)] = [
            (speculated - dropped >= Self.sentMin, "fewer than \(Self.sentMin) speculated answers were sent"),
            (denied > 0, "no GET was denied after a revocation"),
            (shownActions == [.get, .scan], "the partner's GETs or scans were shown nothing"),
        ]
        return Verdict.Check(
            claim: "\(HumanText.grouped(speculated)) answers were speculated, and \(dropped) of them dropped; "
                + "\(revocations.count) revocations denied \(denied) GETs",
            violations: demands.filter { !$0.isMet }.map { "\($0.lack): this proves nothing" })
    }

    /// The sums of the query nodes' metrics. A node that does not answer adds nothing, and a restart resets its counts.
    private func frames() async throws -> (speculated: Int, dropped: Int) {
        let urls = stage.cluster.queryNodes.compactMap(\.placement.metricsPort).map { "http://127.0.0.1:\($0)/metrics" }
        let curl = ["curl", "-q", "-s", "--noproxy", "*", "--max-time", "20"] + urls
        let result = try await stage.run("/usr/bin/env", curl, seconds: 120)
        guard result.status != 127 else { throw ScenarioFailure("personal needs curl (apt-get install curl)") }
        let samples = result.output.split(separator: "\n").map { $0.split(separator: " ") }
        func sum(_ name: Substring) -> Int {
            samples.filter { $0.first == name }.compactMap { $0.last.flatMap { Int($0) } }.reduce(0, +)
        }
        return (sum("kho_speculated_frames_total"), sum("kho_dropped_frames_total"))
    }
}
