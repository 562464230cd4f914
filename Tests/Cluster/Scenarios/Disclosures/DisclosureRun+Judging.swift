import Console
import Core
import Harness
import JSON
import Records

extension DisclosureRun {
    /// Answers with a line that each client must have had, of each operation.
    private static let answersLeast = 10
    /// Violations that a check lists.
    private static let violationsMax = 10

    /// The records of `kho disclosure report`, by `PersonalRead.account`. The command has all nodes mark first.
    func report() async throws -> [String: Int] {
        var records: [String: Int] = [:]
        for year in Set([began, LocalDay(at: Self.now)].map { CalendarDate(day: $0.rawValue).text.prefix(4) }) {
            let command = ["disclosure", "report", String(year), "--by", "consumer,dataset", "-o", "json"]
            var result = CommandResult(status: 0, output: "", errors: "")
            // It is incomplete while a node has not marked. Only the gap in a killed node's counts may stay.
            try await stage.wait(for: "a report without other gaps", seconds: 60) {
                result = try await stage.kho(command)
                guard [0, 2].contains(result.status) else {
                    throw ScenarioFailure("kho disclosure report: \(result.errors)")
                }
                return result.errors.split(separator: "\n").allSatisfy { $0.contains("its last counts") }
            }
            for row in try JSONReader.document(Array(result.output.utf8), file: "report")["usage"]?.array ?? [] {
                let account = "consumer/\(row["consumer"]?.string ?? "") in \(row["dataset"]?.string ?? "")"
                records[account, default: 0] += Int(row["records"]?.int ?? 0)
            }
        }
        return records
    }

    func judge(_ verdict: inout Verdict) async throws {
        func add(_ claim: String, _ violations: [String]) {
            let more = violations.count - Self.violationsMax
            let listed = violations.prefix(Self.violationsMax) + (more > 0 ? ["and \(more) more"] : [])
            verdict.checks.append(.init(claim: claim, violations: Array(listed)))
        }
        let check = try readLogs()
        let reads = phases.flatMap(\.reads)
        let records = reads.flatMap { $0.records ?? [] }
        let logged = HumanText.grouped(records.count { $0.id != 0 })
        add(
            "each of \(logged) records with personal data that a client received has its line",
            phases.flatMap { phase in
                phase.reads.flatMap(check.violations).map { "\(phase.fault?.rawValue ?? "no fault"): \($0)" }
            })
        let restarted = stage.queryNames.filter { name in
            Set(logFiles(of: name).compactMap { $0.split(separator: "/").last?.prefix(16) }).count > 1
        }
        add(
            "all \(HumanText.grouped(check.lineCount)) lines are whole, and each node has continued its log",
            check.brokenLines + restarted.map { "\($0) has begun a new log" })
        let verified = try await stage.kho(["disclosure", "verify"])
        add("kho disclosure verify passes", verified.status == 0 ? [] : [verified.output + verified.errors])
        let sums = reported.filter { $0.value > 0 } == check.counted.filter { $0.value > 0 }
        add(
            "kho disclosure report has \(HumanText.grouped(reported.values.reduce(0, +))) of the "
                + "\(HumanText.grouped(records.count)) records received, and lacks only counts of killed nodes",
            phases.flatMap { $0.reportViolations(check) } + (sums ? [] : ["it is not the sum of the `counts` lines"]))
        judgeEvidence(reads, &verdict)
    }

    /// Whether the run proves anything.
    private func judgeEvidence(_ reads: [PersonalRead], _ verdict: inout Verdict) {
        var (counts, few): ([String], [String]) = ([], [])
        for way in clients.map(\.way) {
            let logged = reads.filter { $0.way == way && $0.records?.contains { $0.id != 0 } == true }
            counts.append("\(way) \(HumanText.grouped(logged.count))")
            few += PersonalRead.Operation.allCases.filter { operation in
                logged.count { $0.operation == operation } < Self.answersLeast
            }.map { "\(way) had fewer than \(Self.answersLeast) of \($0.rawValue)" }
        }
        verdict.checks.append(
            .init(
                claim: "each client had enough answers with a line: " + counts.joined(separator: ", "), violations: few)
        )
        let struck = phases.filter(\.hasStruck)
        let planned = LogFault.allCases.filter(stage.scenario.logFaults.contains)
        let tally = planned.map { fault in (name: fault.rawValue, count: struck.count { $0.fault == fault }) }
        let silent = phases.filter(\.lacksAlarm).map {
            "\($0.fault?.rawValue ?? "") raised no alarm on \($0.node ?? "")"
        }
        verdict.checks.append(
            .init(
                claim: "the faults came about: " + tally.map { "\($0.name) \($0.count)" }.joined(separator: ", "),
                violations: tally.filter { $0.count == 0 }.map { "\($0.name) never struck" } + silent))
        verdict.faults = phases.compactMap { phase in
            phase.fault.map {
                "\($0.rawValue) of \(phase.node ?? ""): \(phase.hasStruck ? "struck" : "missed"), "
                    + "\(phase.unsyncedBytes) bytes were not synced"
            }
        }
        verdict.reads = (reads.count, reads.count { $0.records != nil }, struck.count)
    }

    /// Leaves a copy of each log in the run's folder, since the disks go with the run.
    private func readLogs() throws -> DisclosureCheck {
        var check = DisclosureCheck()
        // A node that no client has chosen has no file.
        for name in stage.queryNames where !logFiles(of: name).isEmpty {
            let copy = "\(stage.folder)/\(name)/disclosures.jsonl"
            let zcat = try ChildProcess("/usr/bin/env", ["zcat", "-f"] + logFiles(of: name), output: copy)
            guard zcat.wait() == 0 else { throw ScenarioFailure("\(zcat.command) failed") }
            check.add(try Files.bytes(copy), of: name)
        }
        return check
    }
}
