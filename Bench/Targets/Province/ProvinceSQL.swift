import BenchLoad

/// A `Province` in PostgreSQL: Kho's rights and indexes, and statements that also write an audit row.
enum ProvinceSQL {
    /// The caller's name is its commune's code, which spares PostgreSQL a table of callers.
    static let condition: String = "commune = current_setting('app.caller')"
    /// Sets the caller until the transaction ends, and returns no row.
    static let setCaller: String = "SELECT WHERE set_config('app.caller', $1, true) IS NULL"
    /// The data fits into the buffers, and each statement is planned once, with an index at any size.
    static let configuration: [String] = [
        "shared_buffers = 3GB", "max_wal_size = 2GB", "checkpoint_timeout = 1h", "synchronous_commit = on", "jit = off",
        "plan_cache_mode = force_generic_plan", "random_page_cost = 1.1", "enable_sort = off",
    ]
    private static let shown: String = Province.shownFields.joined(separator: ", ")

    static var schema: String {
        let (written, folded) = Register.markedLetters
        let columns = Province.fields.enumerated().map { "\($1) \($0 == DataShape.numberField ? "bigint" : "text")" }
        return """
            CREATE TABLE citizens (
                key text, \(columns.joined(separator: ", ")),
                folded text GENERATED ALWAYS AS (lower(translate(name, '\(written)', '\(folded)'))) STORED,
                PRIMARY KEY (key)) WITH (autovacuum_enabled = off);
            CREATE TABLE audit (
                time timestamptz, principal text, gateway text, dataset text, operation text, agreement text,
                fields text, purpose text, case_number text, end_user text, selection text, keys text[], persons text[])
                WITH (autovacuum_enabled = off);
            ALTER TABLE citizens OWNER TO owner;
            ALTER TABLE citizens ENABLE ROW LEVEL SECURITY;
            CREATE ROLE gateway LOGIN;
            CREATE POLICY own_commune ON citizens FOR SELECT TO gateway USING (\(condition));
            GRANT SELECT (key, \(shown), folded) ON citizens TO gateway;
            GRANT INSERT ON audit TO gateway;
            """
    }

    /// What follows the load. Equal names are ordered by key, as in Kho's index.
    static let afterLoad: [String] = [
        "VACUUM (FREEZE, ANALYZE) citizens",
        "SET maintenance_work_mem = '1GB'; CREATE INDEX by_number ON citizens (citizen, commune)",
        "SET maintenance_work_mem = '1GB'; CREATE INDEX by_name ON citizens (commune, folded, key)",
        "CREATE EXTENSION pg_prewarm",
        "SELECT pg_prewarm(unnest('{citizens, citizens_pkey, by_number, by_name}'::regclass[]))", "CHECKPOINT",
    ]

    /// `$1` is the literal, `$2` the case and `$3` the end user. A prefix is a range, because row-level security keeps
    /// `LIKE` from an index.
    static func statement(_ kind: OperationKind) -> String {
        let selection: String =
            switch kind {
            case .byNumber: "citizen = $1"
            case .byName: "folded >= $1 AND folded < $1 || '~' ORDER BY folded, key LIMIT \(Province.namesLimit)"
            default: "key = $1"
            }
        return """
            WITH shown AS (SELECT key, \(shown) FROM citizens WHERE \(selection)),
            logged AS (
                INSERT INTO audit SELECT now(), current_setting('app.caller'), current_user, 'citizens', '\(kind.name)',
                    '\(ProvinceCatalogue.local.agreement)', '\(shown)', '\(Province.purpose)', $2, $3, $1,
                    array_agg(key), array_agg(citizen) FROM shown)
            SELECT * FROM shown
            """
    }

    /// Whether a plan of `statement` reads the right index, bounded by all its terms, and sorts nothing.
    static func isIndexed(_ kind: OperationKind, plan: String) -> Bool {
        let (index, terms): (String, [String]) =
            switch kind {
            case .byNumber: ("by_number", ["citizen = $1", "commune = "])
            case .byName: ("by_name", ["commune = ", "folded >= $1", "folded < "])
            default: ("citizens_pkey", ["key = $1"])
            }
        let bounds = plan.split(separator: "\n").first { $0.contains("Index Cond:") } ?? ""
        return plan.contains("Index Scan using \(index) ") && terms.allSatisfy { bounds.contains($0) }
            && !plan.contains("Sort")
    }
}
