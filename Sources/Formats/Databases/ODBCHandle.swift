import Core
import Tabular

/// An environment, a connection or a statement of ODBC. It keeps its parent alive. Owned by one thread.
final class ODBCHandle {
    enum Kind: Int16 { case environment = 1, connection, statement }

    /// The C types in which values are fetched.
    enum Form: Int16 {
        case utf8 = 1, utf16 = -8, bytes = -2, float = 7, bit = -7

        /// The zeros after each part of a text.
        fileprivate var endBytes: Int { self == .utf8 ? 1 : self == .utf16 ? 2 : 0 }
    }

    let odbc: ODBC
    private(set) var raw: ODBC.Handle = nil
    private let kind: Kind
    private let parent: ODBCHandle?
    private let address: SourceAddress
    private var isConnected: Bool = false
    private let buffer: UnsafeMutableRawBufferPointer = .allocate(byteCount: 1 << 16, alignment: 8)

    /// No record has a longer value, even in hexadecimal or UTF-16.
    private static let valueBytesMax: Int = 2 * InputLimits.cellBytes

    private init(_ kind: Kind, in parent: ODBCHandle?, _ odbc: ODBC, _ address: SourceAddress) throws(SourceError) {
        self.odbc = odbc
        self.kind = kind
        self.parent = parent
        self.address = address
        let status = odbc.allocate(kind.rawValue, parent?.raw, &raw)
        try (parent ?? self).check(status)
    }

    deinit {
        if isConnected {
            _ = rollBack()
            _ = odbc.disconnect(raw)
        }
        if raw != nil { _ = odbc.free(kind.rawValue, raw) }
        buffer.deallocate()
    }

    // MARK: A connection

    convenience init(connectingTo address: SourceAddress) throws(SourceError) {
        guard let odbc = ODBC.shared else { throw .noManager }
        let environment = try ODBCHandle(.environment, in: nil, odbc, address)
        // SQL_ATTR_ODBC_VERSION.
        try environment.check(odbc.setEnvironment(environment.raw, 200, 3, 0))
        try self.init(.connection, in: environment, odbc, address)
        isConnected = odbc.connect(raw, nil, address.connectionString, ODBC.terminated, nil, 0, nil, 0) >= 0
        guard !isConnected else { return }
        let (state, words) = diagnosis
        switch state {
        case "IM002": throw .unknownName
        case "01000", "IM003": throw .noDriver(words, package: Dialect.package(ofDriver: words))
        default: throw .connection(words)
        }
    }

    /// `SQL_DBMS_NAME`.
    var productName: String { Self.text { odbc.information(raw, 17, $0, $1, nil) } }

    /// Turns `SQL_ATTR_AUTOCOMMIT` off, so that the next statement begins a transaction.
    func beginTransaction() throws(SourceError) { try check(odbc.setConnection(raw, 102, 0, 0)) }

    func rollBack() -> Int16 { odbc.endTransaction(kind.rawValue, raw, 1) }

    func statement() throws(SourceError) -> ODBCHandle { try ODBCHandle(.statement, in: self, odbc, address) }

    @discardableResult
    func run(_ sql: String) throws(SourceError) -> ODBCHandle {
        let statement = try statement()
        try statement.check(odbc.executeDirectly(statement.raw, sql, Int32(ODBC.terminated)))
        return statement
    }

    // MARK: A statement

    /// Moves to the next row. Returns false after the last.
    func fetch() throws(SourceError) -> Bool { try check(odbc.fetch(raw)) != ODBC.noData }

    /// Appends a value of the current row. Returns `string`, `null`, or `other` if it is too long.
    ///
    /// - Parameter column: from 0.
    func append(_ column: Int, as form: Form, to bytes: inout [UInt8]) throws(SourceError) -> FileCell.Kind {
        // SQLite's driver fills the whole buffer with zeros, so the first part is small.
        var (capacity, total) = (256, 0)
        while total <= Self.valueBytesMax {
            var left = 0
            let status = odbc.data(raw, UInt16(column + 1), form.rawValue, buffer.baseAddress, capacity, &left)
            guard try check(status) != ODBC.noData else { return .string }
            guard left != -1 else { return .null }
            let room = capacity - form.endBytes
            let isLast = (0...room).contains(left)
            bytes += UnsafeRawBufferPointer(rebasing: buffer[..<(isLast ? left : room)])
            if isLast { return .string }
            total += room
            capacity = left < 0 ? buffer.count : min(buffer.count, left - room + 2 * form.endBytes)
        }
        return .other
    }

    // MARK: Errors

    /// Throws if the status of a call with this handle is an error.
    @discardableResult
    func check(_ status: Int16) throws(SourceError) -> Int16 {
        guard status < 0 else { return status }
        let (state, words) = diagnosis
        // Classes 08 and 57 are a lost connection and a server that shuts down.
        throw ["08", "57"].contains(state.prefix(2)) ? .connection(words) : .query(words)
    }

    /// The SQLSTATE and the words of the last error.
    private var diagnosis: (state: String, words: String) {
        var state = [CChar](repeating: 0, count: 6)
        let words = Self.text { odbc.diagnosis(kind.rawValue, raw, 1, &state, nil, $0, $1, nil) }
        let line = address.hidingPassword(in: words).split(whereSeparator: \.isWhitespace).joined(separator: " ")
        return (Self.string(state), line)
    }

    /// The text that a call writes into a buffer; empty if the call fails.
    static func text(_ call: (UnsafeMutablePointer<CChar>, Int16) -> Int16) -> String {
        var text = [CChar](repeating: 0, count: 1_024)
        return call(&text, 1_000) < 0 ? "" : string(text)
    }

    private static func string(_ text: [CChar]) -> String {
        String(decoding: text.prefix { $0 != 0 }.map { UInt8(truncatingIfNeeded: $0) }, as: UTF8.self)
    }
}
