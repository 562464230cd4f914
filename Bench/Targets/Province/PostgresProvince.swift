import BenchLoad
import BenchMeasure
import Core
import Harness

/// The target `postgres` with a `Province`. Its indexes are built after the load, which is its fastest way.
final class PostgresProvince: ProvinceTarget {
    private let postgres: PostgresTarget
    private var shape: DataShape = DataShape()
    private var isIndexed: Bool = false
    /// The keys of the audit rows that were counted and removed.
    private var keys: UInt64 = 0

    init(_ postgres: PostgresTarget) { self.postgres = postgres }

    var name: String { postgres.name }
    var processes: [ProcessMeter.Subject] { postgres.processes }
    var loading: Loading { postgres.loading }

    func start(_ shape: DataShape) async throws {
        self.shape = shape
        postgres.configure(ProvinceSQL.configuration)
        try await postgres.start(DataShape())
        try sql(ProvinceSQL.schema)
    }

    func stop() { postgres.stop() }

    func prepare(_ workload: Workload) async throws {
        if workload.content == .province, !isIndexed { try index() }
        try await postgres.waitForStandby()
    }

    /// Builds the indexes, and checks the plans and the grants.
    private func index() throws {
        for statement in ProvinceSQL.afterLoad { try sql(statement) }
        isIndexed = true
        for kind in ProvinceRequest.kinds {
            let prepared = "SET app.caller = 'c00'; PREPARE request AS \(ProvinceSQL.statement(kind));"
            let plan = try sql(prepared + "EXPLAIN EXECUTE request('', '', '')", as: "gateway")
            guard ProvinceSQL.isIndexed(kind, plan: plan) else {
                throw BenchError("postgres does not answer \(kind.name) by its index, which would be unfair:\n\(plan)")
            }
        }
        let hidden = Province.fields[DataShape.shownFields]
        guard try sql("SELECT has_column_privilege('citizens', '\(hidden)', 'SELECT')", as: "gateway") == "f\n" else {
            throw BenchError("postgres lets the communes read the column \(hidden)")
        }
    }

    /// Returns the rows, one on each line.
    @discardableResult private func sql(_ text: String, as user: String = "postgres") throws -> String {
        let result = try postgres.query("\\a\n\\t\n\(text);", database: PostgresTarget.database, user: user)
        guard result.status == 0 else { throw BenchError("psql: \(result.errors)") }
        return result.output
    }

    func run(
        _ job: LoadJob, _ workload: Workload, began: @escaping @Sendable (MonotonicTime) -> Void
    ) async throws -> LoadOutcome {
        var speech = PostgresSpeech(
            shape: shape, user: "owner", database: PostgresTarget.database, get: "", scan: "", put: "", update: "",
            denied: "")
        if workload.content == .province {
            (speech.user, speech.get) = ("gateway", ProvinceSQL.statement(.get))
            speech.province = (ProvinceSQL.setCaller, ProvinceSQL.statement(.byNumber), ProvinceSQL.statement(.byName))
        } else {
            let parameters = (1...DataShape.fields + 1).map { "$\($0)" }
            speech.get = "SELECT \(Province.fields.joined(separator: ", ")) FROM citizens WHERE key = $1"
            speech.put = "INSERT INTO citizens VALUES (\(parameters.joined(separator: ", ")))"
            speech.update = "UPDATE citizens SET \(Province.fields[DataShape.updatedField]) = $2 WHERE key = $1"
        }
        return try await postgres.run(job, speech, began: began)
    }

    func description(of workload: Workload) -> TargetDescription {
        var description = postgres.description(of: workload)
        description.filtering =
            "callers by a setting; 8 of 10 columns where \(ProvinceSQL.condition); no daily limit; "
            + "each request in an audit table without an index, committed before the answer"
        description.replication = "none: one server, which does not know whether it was replaced"
        guard name == PostgresTarget.withStandby else { return description }
        description.durability = "fdatasync on the primary and its standby before the answer (synchronous_commit on)"
        description.replication =
            "a synchronous standby over TLS, so the primary knows whether it was replaced; "
            + "it also copies its audit row, which Kho does not"
        return description
    }

    func seen(_ answer: CapturedAnswer, _ workload: Workload) -> SeenRecord? { postgres.seen(answer, workload) }

    func citizens(in answer: CapturedAnswer) -> [(number: UInt64, seen: SeenRecord)]? {
        var citizens: [(number: UInt64, seen: SeenRecord)] = []
        for row in PostgresRow.rows(of: answer.value) {
            guard case let key?? = row.first, let number = UInt64(String(decoding: key, as: UTF8.self)) else {
                return nil
            }
            citizens.append((number, SeenRecord(fields: Array(row.dropFirst()))))
        }
        return citizens
    }

    /// Empties the audit table, so that each count reads only new rows.
    func loggedKeys() throws -> UInt64 {
        let text = try sql("SELECT coalesce(sum(cardinality(keys)), 0) FROM audit; TRUNCATE audit")
        guard let count = UInt64(text.dropLast()) else { throw BenchError("psql counted \"\(text)\" keys") }
        keys += count
        return keys
    }

    func disclosures() throws -> [String] {
        try sql("SELECT concat_ws(' ', principal, case_number, end_user, unnest(keys), unnest(persons)) FROM audit")
            .split(separator: "\n").map(String.init)
    }
}
