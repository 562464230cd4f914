import Tabular

/// What differs between databases. It is pure.
enum Dialect {
    case postgreSQL, sqlite, mySQL, sqlServer, oracle, other

    /// Attributes for all drivers, since a driver ignores those that it does not know.
    ///
    ///     PostgreSQL   fetches 1,000 rows at a time, writes no log of its own, and keeps line ends
    ///     MySQL        streams the result, as MariaDB's driver does from 3.1.17 on, and uses UTF-8
    ///     SQLite       streams the result, and creates no database where a path is wrong
    ///     FreeTDS      takes the query in UTF-8
    static let connectionAttributes: String =
        "UseDeclareFetch=1;Fetch=1000;CommLog=0;LFConversion=0;"
        + "NO_CACHE=1;FORWARDONLY=1;CHARSET=utf8mb4;StepAPI=1;NoCreat=1;ClientCharset=UTF-8"

    /// Debian's package of the driver whose name or library a text has; nil for an unknown one.
    static func package(ofDriver text: String) -> String? {
        let packages: KeyValuePairs = [
            "postgres": "odbc-postgresql", "psql": "odbc-postgresql", "sqlite": "libsqliteodbc", "tds": "tdsodbc",
            "maria": "odbc-mariadb", "maodbc": "odbc-mariadb", "mysql": "odbc-mariadb", "sql server": "msodbcsql18",
            "msodbc": "msodbcsql18", "ora": "oracle-instantclient-odbc",
        ]
        return packages.first { text.lowercased().contains($0.key) }?.value
    }

    /// - Parameter product: `SQL_DBMS_NAME`.
    init(product: String) {
        let known: [String: Dialect] = [
            "PostgreSQL": .postgreSQL, "SQLite": .sqlite, "MySQL": .mySQL, "MariaDB": .mySQL,
            "Microsoft SQL Server": .sqlServer, "Oracle": .oracle,
        ]
        self = known[product] ?? .other
    }

    /// The statements before the transaction.
    ///
    /// - Parameter zone: such as `+07:00`. Times with a zone that arrive without one are then in that of all others.
    func sessionSettings(zone: String) -> [String] {
        switch self {
        case .postgreSQL: ["SET DateStyle = 'ISO'", "SET extra_float_digits = 3"]
        case .sqlite: ["PRAGMA query_only = 1"]
        case .mySQL:
            [
                "SET time_zone = '\(zone)', sql_select_limit = 18446744073709551615",
                "SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ, READ ONLY",
            ]
        case .sqlServer:
            // At its default level, a scan can miss a row that is moved meanwhile.
            [
                "SET TEXTSIZE 2147483647",
                """
                IF EXISTS (SELECT 1 FROM sys.databases WHERE name = DB_NAME() AND snapshot_isolation_state = 1)
                SET TRANSACTION ISOLATION LEVEL SNAPSHOT ELSE SET TRANSACTION ISOLATION LEVEL SERIALIZABLE
                """,
            ]
        case .oracle:
            [
                """
                ALTER SESSION SET TIME_ZONE = '\(zone)' NLS_NUMERIC_CHARACTERS = '.,' NLS_CALENDAR = 'GREGORIAN'
                NLS_DATE_FORMAT = 'YYYY-MM-DD HH24:MI:SS' NLS_TIMESTAMP_FORMAT = 'YYYY-MM-DD HH24:MI:SS.FF3'
                NLS_TIMESTAMP_TZ_FORMAT = 'YYYY-MM-DD HH24:MI:SS.FF3 TZH:TZM'
                """
            ]
        case .other: []
        }
    }

    /// The first statement of the transaction.
    var transactionSetting: String? {
        switch self {
        case .postgreSQL: "SET TRANSACTION ISOLATION LEVEL REPEATABLE READ, READ ONLY"
        case .oracle: "SET TRANSACTION READ ONLY"
        default: nil
        }
    }

    /// Whether the database itself gives each value its notation, by `wrapping`.
    var makesTexts: Bool { self == .postgreSQL || self == .sqlite }

    /// A query with the same rows, whose values are texts in the notations of `TypedTable`. Unused columns are null.
    func wrapping(_ query: String, _ columns: [SourceColumn], unused: Set<Int>) -> String {
        let names = columns.indices.map { "c\($0)" }
        let texts = columns.indices.map { unused.contains($0) ? "NULL" : text(of: names[$0], columns[$0]) }
        return """
            WITH kho_rows (\(names.joined(separator: ", "))) AS (
            \(query)
            ) SELECT \(texts.joined(separator: ", ")) FROM kho_rows
            """
    }

    private func text(of value: String, _ column: SourceColumn) -> String {
        guard self == .postgreSQL else {
            if column.typed.kind == .bytes { return "CASE WHEN \(value) IS NOT NULL THEN hex(\(value)) END" }
            // The driver would end a text at a zero byte. In its place comes one that is rejected.
            return """
                CASE WHEN typeof(\(value)) = 'real' THEN quote(\(value)) \
                WHEN instr(\(value), char(0)) THEN CAST(x'ff' AS TEXT) ELSE CAST(\(value) AS TEXT) END
                """
        }
        return switch (column.typed.kind, column.typeName) {
        case (.bytes, _): "encode(\(value), 'hex')"
        case (.list, _):
            "CASE WHEN right(pg_typeof(\(value))::text, 2) = '[]' THEN to_json(\(value))::text ELSE \(value)::text END"
        case (_, "timestamptz"): "(\(value) AT TIME ZONE 'UTC')::text || 'Z'"
        case (_, "money"): "\(value)::numeric::text"
        default: "\(value)::text"
        }
    }

    /// The C type in which the driver changes nothing of a value.
    func form(of column: SourceColumn) -> ODBCHandle.Form {
        switch (self, column.type) {
        case (.postgreSQL, _), (.sqlite, _): .utf8
        case (_, SourceColumn.bit): .bit
        case (_, SourceColumn.real): .float
        default: column.typed.kind == .bytes ? .bytes : self == .mySQL ? .utf8 : .utf16
        }
    }
}
