import BenchLoad

/// The `Register` in PostgreSQL: the rights and indexes that Kho has, and the statement of each question.
enum PostgresRegister {
    /// The role that sees one commune.
    static let commune = "reader_commune"
    static let condition = "f\(Register.communeField) = '\(Register.communes[Register.askingCommune])'"
    private static let shown = (0..<DataShape.shownFields).map { "f\($0)" }.joined(separator: ", ")

    /// What the table gains before it is loaded. Its pages are in memory, and the planner is told so.
    static var schema: String {
        let (written, folded) = Register.markedLetters
        return """
            ALTER TABLE things ADD folded text
                GENERATED ALWAYS AS (lower(translate(f\(Register.holderField), '\(written)', '\(folded)'))) STORED;
            CREATE ROLE \(commune) LOGIN;
            GRANT SELECT (key, \(shown)) ON things TO \(commune);
            GRANT SELECT (folded) ON things TO reader_field;
            CREATE POLICY one_commune ON things FOR SELECT TO \(commune) USING (\(condition));
            ALTER DATABASE bench SET max_parallel_workers_per_gather = 0;
            ALTER DATABASE bench SET random_page_cost = 1.1;
            """
    }

    static let indexes = """
        SET maintenance_work_mem = '1GB';
        CREATE INDEX ON things (f\(Register.citizenField), f\(Register.communeField));
        CREATE INDEX ON things (f\(Register.communeField), f\(Register.dayField));
        CREATE INDEX ON things (folded);
        """

    /// Equal values come in any order, which spares PostgreSQL the keys in its indexes. A prefix is a range, because
    /// row-level security keeps `LIKE` from an index.
    static func statement(of question: Question) -> String {
        let (select, day) = ("SELECT \(shown) FROM things WHERE", "f\(Register.dayField)")
        return switch question {
        case .citizen: "\(select) f\(Register.citizenField) = $1"
        case .day: "\(select) \(day) >= $1 ORDER BY \(day) LIMIT \(question.limit)"
        case .name: "\(select) folded >= $1 AND folded < $1 || '~' ORDER BY folded LIMIT \(question.limit)"
        case .count: "SELECT f\(Register.communeField), count(*) FROM things GROUP BY 1 ORDER BY 1"
        }
    }
}
