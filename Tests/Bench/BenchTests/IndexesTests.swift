import BenchLoad
import BenchMeasure
import Core
import Records
import Testing

@testable import BenchTargets
@testable import kho_bench

@Suite struct IndexesTests {
    /// Made once: its pool of letters takes long in a debug build.
    private static let plain = DataShape(valueBytes: IndexesTrial.valueBytes)

    private static func fields(_ content: DataShape.Content, of record: UInt64, stamp: UInt64) -> [String] {
        var shape = plain
        shape.content = content
        return (Register.citizenField...Register.holderField).map {
            String(decoding: shape.text($0, of: record, stamp: stamp), as: UTF8.self)
        }
    }

    @Test func aWriteKeepsTheIndexedFieldsOfARegisterAndChangesThoseOfAChangingOne() {
        let loaded = Self.fields(.register, of: 106, stamp: 0)
        #expect(loaded[1] == "c07")
        #expect(Self.fields(.register, of: 106, stamp: 5) == loaded)
        #expect(zip(Self.fields(.changingRegister, of: 106, stamp: 5), loaded).allSatisfy { $0 != $1 })
    }

    @Test func aQuestionNeedsARegister() {
        let text = "name = \"w\"\nabout = \"a test\"\n[operations]\nquestion = 100\n[question]\nkind = \"day\"\n"
        let error = #expect(throws: (any Error).self) { try Workload(text, file: "w.toml") }
        #expect(error.map { "\($0)" }?.contains("needs data.content") == true)
    }

    /// The fields from citizen to holder of each row, found by reading all records.
    private static func expected(_ question: Question, for record: UInt64, of records: UInt64) -> [[String]] {
        var out = ByteWriter(capacity: 32)
        question.writeLiteral(for: record, into: &out)
        let literal = String(decoding: out.bytes, as: UTF8.self)
        let all = (0..<records).map { fields(.register, of: $0, stamp: 0) }
        let own = all.filter { $0[1] == "c07" }
        return switch question {
        case .citizen: own.filter { $0[0] == literal }
        case .day: own.filter { $0[2] >= literal }.sorted { $0[2] < $1[2] }
        case .name: all.filter { Fold.text($0[3]).hasPrefix(literal) }.sorted { Fold.text($0[3]) < Fold.text($1[3]) }
        case .count: Register.communes.map { code in [code, "\(all.count { $0[1] == code })"] }
        }
    }

    @Test @Conductor func aRealClusterBuildsItsIndexesAndAnswersEachQuestion() async throws {
        let kho = try IndexesTarget(programs: Places.programs)
        let session = TargetSession(kho.target, records: 1_000, valueBytes: IndexesTrial.valueBytes, content: .register)
        defer { session.stop() }
        try await session.start()
        let request = TargetSession.Request.brief
        let findings = Findings("indexes", request.environment, folder: "")
        let trial = IndexesTrial(kho, session, request, rounds: 1, findings)
        try await trial.build()
        #expect(try await kho.readyIndexes() == 3)
        for load in ["by-citizen", "by-day", "by-name", "count-by-commune"] {
            let workload = try Places.workload(load)
            let question = try #require(workload.question)
            for answer in try await session.answers(to: [3, 500].map { .init(.question, record: $0) }, workload) {
                let rows = kho.target.rows(of: answer, to: question).map { $0.count > 2 ? Array($0[2...5]) : $0 }
                #expect(!rows.isEmpty && rows == Self.expected(question, for: answer.operation.record, of: 1_000))
            }
        }
        #expect(findings.result.checks.filter { !$0.passed } == [])
    }
}
