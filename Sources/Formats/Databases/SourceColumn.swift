import Records
import Tabular

/// A column of a statement's result, as its driver describes it.
struct SourceColumn {
    private(set) var typed: TypedColumn
    /// The SQL type of `sql.h`, and the database's own name for it in small letters.
    let type: Int16
    let typeName: String
    /// The catalogue, schema and name of its table, and its name there; empty where the driver does not say.
    let table: [String]
    let baseName: String

    static let real: Int16 = 7, bit: Int16 = -7

    /// - Parameter index: from 0.
    init(_ index: Int, of statement: ODBCHandle, _ dialect: Dialect) throws(SourceError) {
        let (odbc, number) = (statement.odbc, UInt16(index + 1))
        var (type, size, places, status): (Int16, UInt, Int16, Int16) = (0, 0, 0, 0)
        let name = ODBCHandle.text {
            status = odbc.describe(statement.raw, number, $0, $1, nil, &type, &size, &places, nil)
            return status
        }
        try statement.check(status)
        func attribute(_ field: UInt16) -> String {
            ODBCHandle.text { odbc.columnAttribute(statement.raw, number, field, $0, $1, nil, nil) }
        }
        // SQL_DESC_TYPE_NAME; CATALOG_NAME, SCHEMA_NAME, BASE_TABLE_NAME; BASE_COLUMN_NAME.
        self.type = type
        typeName = attribute(14).lowercased()
        table = [17, 16, 23].map(attribute)
        baseName = attribute(22)
        typed = TypedColumn(name, Self.kind(of: type, named: typeName, dialect))
        // PostgreSQL's driver describes a numeric without a precision as 28 and 6.
        let hasScale = [2, 3].contains(type) && (dialect != .postgreSQL || (size, places) != (28, 6))
        if hasScale, places >= 0 { typed.scale = Int(places) }
    }

    private static func kind(of type: Int16, named name: String, _ dialect: Dialect) -> ValueKind {
        if ["numeric", "decimal", "number", "money"].contains(name) { return .decimal }
        if dialect == .postgreSQL, name == "bool" { return .bool }
        if dialect == .postgreSQL, name == "unknown" { return .list }
        return switch type {
        case bit: .bool
        case -6, -5, 4, 5: .int64
        case 2, 3: .decimal
        case 6, real, 8: .double
        case 91: .date
        // -155 is SQL Server's datetimeoffset.
        case 93, -155: .timestamp
        case -4 ... -2: .bytes
        default: .string
        }
    }

    /// Whether it is a CHAR or an NCHAR, whose values are padded with spaces.
    var isPadded: Bool { type == 1 || type == -8 }
}
