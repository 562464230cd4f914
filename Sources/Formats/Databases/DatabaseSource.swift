import Core
import Dispatch
import Glibc
import Synchronization
import Tabular
import Threads

/// A query of another database.
package struct DatabaseSource: Sendable {
    /// What is read.
    package enum Rows: Sendable {
        /// A table's name, as SQL writes it.
        case table(String)
        case query(String)
    }

    /// Is shown the columns before the query runs. Returns those that need not be read, or refuses the result.
    package typealias ColumnCheck = @Sendable ([TypedColumn]) throws(FileRefusal) -> Set<Int>

    /// What the reading thread tells the waiting one.
    private final class Reading: Sendable {
        let rows: Atomic<Int> = Atomic(0)
        let outcome: Mutex<Result<TypedTable, any Error>?> = Mutex(nil)
        let end: DispatchSemaphore = DispatchSemaphore(value: 0)
    }

    private let address: SourceAddress
    private let rows: Rows
    private let zone: String

    /// - Parameter zone: that of times without one, such as `+07:00`.
    package init(_ address: SourceAddress, _ rows: Rows, zone: String) {
        self.address = address
        self.rows = rows
        self.zone = zone
    }

    /// Reads the whole result in one transaction of the source. Blocks.
    ///
    /// - Parameter timeoutMilliseconds: the longest wait for the connection, or for the next rows.
    /// - Throws: `SourceError`, the `FileRefusal` of the check, or the `FileError` of the temporary file.
    package func read(timeoutMilliseconds: UInt64, _ check: @escaping ColumnCheck) throws -> TypedTable {
        // The drivers of PostgreSQL and Oracle would take their encoding from the locale.
        setenv("PGCLIENTENCODING", "UTF8", 1)
        setenv("NLS_LANG", ".AL32UTF8", 1)
        let reading = Reading()
        NamedThread("kho-source") {
            let outcome = Result { try table(check, reading) }
            reading.outcome.withLock { $0 = outcome }
            reading.end.signal()
        }.detach()
        var (count, since) = (0, MonotonicTime.now())
        while reading.end.wait(timeout: .now() + .milliseconds(100)) == .timedOut {
            let rows = reading.rows.load(ordering: .relaxed)
            if exchange(&count, with: rows) != rows { since = .now() }
            guard MonotonicTime.now() < since.adding(milliseconds: timeoutMilliseconds) else {
                throw SourceError.timedOut
            }
        }
        guard let outcome = reading.outcome.withLock({ $0 }) else { unreachable("a source ends without an outcome") }
        return try outcome.get()
    }

    private var query: String {
        switch rows {
        case .table(let name): "SELECT * FROM \(name)"
        case .query(let sql): String(sql.reversed().drop { $0 == ";" || $0.isWhitespace }.reversed())
        }
    }

    private func table(_ check: ColumnCheck, _ reading: Reading) throws -> TypedTable {
        let connection = try ODBCHandle(connectingTo: address)
        let (odbc, dialect) = (connection.odbc, Dialect(product: connection.productName))
        for setting in dialect.sessionSettings(zone: zone) { try connection.run(setting) }
        try connection.beginTransaction()
        if let setting = dialect.transactionSetting { try connection.run(setting) }

        var statement = try connection.statement()
        let columns = try describe(in: statement, dialect)
        let unused = try check(columns.map(\.typed))
        let key = try primaryKey(among: columns, connection, dialect)
        if dialect.makesTexts {
            statement = try connection.run(dialect.wrapping(query, columns, unused: unused))
        } else {
            try statement.check(odbc.execute(statement.raw))
        }
        let forms = columns.indices.map { unused.contains($0) ? nil : dialect.form(of: columns[$0]) }
        let table = try TypedTable(columns.map(\.typed), primaryKey: key) { row in
            guard try statement.fetch() else { return false }
            for (index, form) in forms.enumerated() {
                let start = row.bytes.count
                let kind = try form.map { try statement.append(index, as: $0, to: &row.bytes) } ?? .null
                if kind == .other { row.bytes.removeLast(row.bytes.count - start) }
                if kind == .string, !dialect.makesTexts, let form {
                    Self.convert(&row.bytes, from: start, form, columns[index])
                }
                row.cells.append(FileCell(kind: kind, start: start, end: row.bytes.count))
            }
            reading.rows.add(1, ordering: .relaxed)
            return true
        }
        // An error may follow the last row, and a lost connection must not pass for the end.
        guard try statement.check(odbc.moreResults(statement.raw)) == ODBC.noData else { throw SourceError.noQuery }
        try connection.check(connection.rollBack())
        return table
    }

    /// Prepares the query, and does not run it.
    private func describe(in statement: ODBCHandle, _ dialect: Dialect) throws(SourceError) -> [SourceColumn] {
        var count: Int16 = 0
        try statement.check(statement.odbc.prepare(statement.raw, query, Int32(ODBC.terminated)))
        try statement.check(statement.odbc.columnCount(statement.raw, &count))
        guard count > 0 else { throw .noQuery }
        return try (0..<Int(count)).map { index throws(SourceError) in try SourceColumn(index, of: statement, dialect) }
    }

    /// The columns of the primary key, if the result is of one table and has them all.
    private func primaryKey(among columns: [SourceColumn], _ connection: ODBCHandle, _ dialect: Dialect)
        throws(SourceError) -> [Int]
    {
        var tables = Set(columns.map(\.table).filter { !$0[2].isEmpty })
        if tables.isEmpty, case .table(let name) = rows {
            let parts = name.split(separator: ".").map { part in
                dialect == .oracle && part.first != "\"" ? part.uppercased() : part.filter { !"\"`[]".contains($0) }
            }
            tables = [Array((["", ""] + parts).suffix(3))]
        }
        guard tables.count == 1, let table = tables.first, table.count == 3 else { return [] }
        let statement = try connection.statement()
        let parts = table.map { $0.isEmpty ? nil : strdup($0) }
        defer { for part in parts { free(part) } }
        let lengths = parts.map { $0 == nil ? 0 : ODBC.terminated }
        let status = connection.odbc.primaryKeys(
            statement.raw, parts[0], lengths[0], parts[1], lengths[1], parts[2], lengths[2])
        var key: [Int] = []
        while status >= 0, try statement.fetch() {
            var name: [UInt8] = []
            _ = try statement.append(3, as: .utf8, to: &name)
            let index = columns.firstIndex {
                name.elementsEqual(($0.baseName.isEmpty ? $0.typed.name : $0.baseName).utf8)
            }
            guard let index else { return [] }
            key.append(index)
        }
        return key
    }

    /// Gives the value at the end of the bytes its notation.
    private static func convert(
        _ bytes: inout [UInt8], from start: Int, _ form: ODBCHandle.Form, _ column: SourceColumn
    ) {
        if form != .utf8 {
            let text: String? = bytes[start...].withUnsafeBytes { value in
                switch form {
                case .bit: value.first == 0 ? "false" : "true"
                case .float: value.count == 4 ? "\(value.loadUnaligned(as: Float.self))" : nil
                case .bytes: Hex.encode(Array(value))
                default:
                    String(
                        validating: stride(from: 0, to: value.count - 1, by: 2).map {
                            value.loadUnaligned(fromByteOffset: $0, as: UInt16.self)
                        }, as: UTF16.self)
                }
            }
            // Half of a surrogate pair is rejected like any text that is not UTF-8.
            bytes.replaceSubrange(start..., with: text.map { Array($0.utf8) } ?? [0xFF])
        }
        while column.isPadded, bytes.count > start, bytes.last == 0x20 { bytes.removeLast() }
        // SQL Server and Oracle write `.5`.
        if column.typed.kind == .decimal, let first = bytes[start...].firstIndex(where: { $0 != UInt8(ascii: "-") }),
            bytes[first] == UInt8(ascii: ".")
        {
            bytes.insert(UInt8(ascii: "0"), at: first)
        }
    }
}
