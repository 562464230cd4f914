import BenchLoad
import BenchMeasure
import BenchTargets

/// Compares a target's answers and its log with what `Province` predicts. All targets get the same requests, so those
/// that pass return the same rows.
@Conductor struct ProvinceCheck {
    private let session: TargetSession
    private let target: any ProvinceReader

    /// Nil if the session has other data.
    init?(_ session: TargetSession) {
        guard session.shape.content == .province, let target = session.target as? any ProvinceReader else { return nil }
        (self.session, self.target) = (session, target)
    }

    /// 300 requests of all kinds, spread over all records.
    var sample: [Operation] {
        let kinds: [OperationKind] = [.byNumber, .byNumber, .byNumber, .get, .byName]
        return (0..<300).map { Operation(kinds[$0 % kinds.count], record: UInt64($0 * session.records / 300)) }
    }

    /// After the load: throws unless the rows are right, and the log has exactly their keys with the facts of each.
    func verify() async throws {
        let workload = try Places.workload("province")
        try await target.prepare(workload)
        let rows = try await rows(workload)
        guard rows.passed else { throw BenchError("\(target.name): \(rows.detail)") }
        guard let target = target as? any ProvinceTarget else { return }
        let differences = Set(sample.flatMap(disclosures)).symmetricDifference(try target.disclosures())
        if let first = differences.min() {
            throw BenchError("\(target.name): log and answers differ in \(differences.count) keys, such as \(first)")
        }
    }

    private func disclosures(of operation: Operation) -> [String] {
        let request = ProvinceRequest(operation)
        let facts: [String] = [.caller, .caseNumber, .endUser].map(request.text)
        return request.expected(among: UInt64(session.records)).map { record in
            let texts = [DataShape.key(record), session.shape.text(Register.citizenField, of: record, stamp: 0)]
            return (facts + texts.map { String(decoding: $0, as: UTF8.self) }).joined(separator: " ")
        }
    }

    /// Sends the sample, and compares keys, order and all fields.
    func rows(_ workload: Workload) async throws -> CheckResult {
        let answers = try await session.answers(to: sample, workload)
        let wrong = answers.filter { !isRight($0) }
        let first = wrong.first.map { ", such as \($0.operation.kind.name) of \($0.operation.record) \($0.failure)" }
        return CheckResult(
            name: "each commune gets exactly its rows and fields", passed: wrong.isEmpty,
            detail: "\(answers.count) answers compared, \(wrong.count) wrong\(first ?? "")")
    }

    func isRight(_ answer: CapturedAnswer) -> Bool {
        let expected = ProvinceRequest(answer.operation).expected(among: UInt64(session.records))
        if expected.isEmpty { return answer.outcome == .absent }
        guard answer.outcome == .found, answer.records == expected.count, let rows = target.citizens(in: answer) else {
            return false
        }
        // Of an answer in several batches, only the last batch is captured.
        return rows.map(\.number).elementsEqual(expected.suffix(rows.count))
            && rows.allSatisfy { $0.seen.fields.compactMap { $0 } == fields(of: $0.number, stamp: $0.seen.stamp ?? 0) }
    }

    private func fields(of record: UInt64, stamp: UInt64) -> [[UInt8]] {
        (0..<DataShape.shownFields).map { field in
            field == DataShape.numberField
                ? Array("\(DataShape.number(of: record))".utf8)
                : session.shape.text(field, of: record, stamp: field == DataShape.updatedField ? stamp : 0)
        }
    }
}
