import Glibc

/// The functions of unixODBC that Kho calls, with the types of `sql.h` on 64 bits. The library is loaded on first use,
/// so that `kho` starts without it.
struct ODBC: Sendable {
    typealias Handle = UnsafeMutableRawPointer?
    typealias Text = UnsafePointer<CChar>?
    typealias Out<Value> = UnsafeMutablePointer<Value>?

    let allocate: @convention(c) (Int16, Handle, Out<Handle>) -> Int16
    let free: @convention(c) (Int16, Handle) -> Int16
    let setEnvironment: @convention(c) (Handle, Int32, Int, Int32) -> Int16
    let setConnection: @convention(c) (Handle, Int32, Int, Int32) -> Int16
    let connect: @convention(c) (Handle, Handle, Text, Int16, Handle, Int16, Out<Int16>, UInt16) -> Int16
    let disconnect: @convention(c) (Handle) -> Int16
    let endTransaction: @convention(c) (Int16, Handle, Int16) -> Int16
    let information: @convention(c) (Handle, UInt16, Out<CChar>, Int16, Out<Int16>) -> Int16
    let diagnosis: @convention(c) (Int16, Handle, Int16, Out<CChar>, Out<Int32>, Out<CChar>, Int16, Out<Int16>) -> Int16
    let prepare: @convention(c) (Handle, Text, Int32) -> Int16
    let execute: @convention(c) (Handle) -> Int16
    let executeDirectly: @convention(c) (Handle, Text, Int32) -> Int16
    let columnCount: @convention(c) (Handle, Out<Int16>) -> Int16
    let describe:
        @convention(c) (Handle, UInt16, Out<CChar>, Int16, Out<Int16>, Out<Int16>, Out<UInt>, Out<Int16>, Out<Int16>)
            -> Int16
    let columnAttribute: @convention(c) (Handle, UInt16, UInt16, Out<CChar>, Int16, Out<Int16>, Out<Int>) -> Int16
    let primaryKeys: @convention(c) (Handle, Text, Int16, Text, Int16, Text, Int16) -> Int16
    let fetch: @convention(c) (Handle) -> Int16
    let data: @convention(c) (Handle, UInt16, Int16, Handle, Int, Out<Int>) -> Int16
    let moreResults: @convention(c) (Handle) -> Int16

    /// `SQL_NTS`: the length of a text that ends with a zero byte.
    static let terminated: Int16 = -3
    static let noData: Int16 = 100

    /// Nil if unixODBC is not installed.
    static let shared: ODBC? = try? ODBC()

    private init() throws(SourceError) {
        guard let library = dlopen("libodbc.so.2", RTLD_NOW) else { throw .noManager }
        func symbol<Function>(_ name: String) throws(SourceError) -> Function {
            guard let address = dlsym(library, name) else { throw .noManager }
            return unsafeBitCast(address, to: Function.self)
        }
        allocate = try symbol("SQLAllocHandle")
        free = try symbol("SQLFreeHandle")
        setEnvironment = try symbol("SQLSetEnvAttr")
        setConnection = try symbol("SQLSetConnectAttr")
        connect = try symbol("SQLDriverConnect")
        disconnect = try symbol("SQLDisconnect")
        endTransaction = try symbol("SQLEndTran")
        information = try symbol("SQLGetInfo")
        diagnosis = try symbol("SQLGetDiagRec")
        prepare = try symbol("SQLPrepare")
        execute = try symbol("SQLExecute")
        executeDirectly = try symbol("SQLExecDirect")
        columnCount = try symbol("SQLNumResultCols")
        describe = try symbol("SQLDescribeCol")
        columnAttribute = try symbol("SQLColAttribute")
        primaryKeys = try symbol("SQLPrimaryKeys")
        fetch = try symbol("SQLFetch")
        data = try symbol("SQLGetData")
        moreResults = try symbol("SQLMoreResults")
    }
}

/// Why a source was not read. No text in it has the password.
package enum SourceError: Error, Equatable, Sendable {
    /// unixODBC is not installed.
    case noManager
    /// The library's words, and the package of the driver if it is a known one.
    case noDriver(String, package: String?)
    /// No `odbc.ini` has the name.
    case unknownName
    /// The driver's words.
    case connection(String), query(String)
    /// The statement gives no table, or several.
    case noQuery
    case timedOut
}
