import ArgumentParser
import ClusterAdmin
import Console
import Core
import Databases
import Inference
import Localization
import Tabular

/// The options that name the rows of another database.
struct SourceOptions: ParsableArguments {
    @Option(
        help: ArgumentHelp(
            "Database to read through ODBC: a name in odbc.ini, or a connection string.", valueName: "dsn"))
    var source: String?
    @Option(help: ArgumentHelp("With --source: read this table or view.", valueName: "name"))
    var table: String?
    @Option(help: ArgumentHelp("With --source: read the result of this query.", valueName: "sql"))
    var query: String?
    @Option(
        help: ArgumentHelp("With --source: file with the database's password.", valueName: "file"), completion: .file())
    var passwordFile: String?

    /// What messages call the rows, in place of a file's name.
    static let name: String = "source"

    func validate() throws {
        guard let source else {
            guard table == nil, query == nil, passwordFile == nil else {
                throw ValidationError("--table, --query and --password-file need --source")
            }
            return
        }
        guard (table == nil) != (query == nil) else {
            throw ValidationError("--source needs either --table or --query")
        }
        guard SourceAddress(source) != nil else {
            throw ValidationError("--source takes a name in odbc.ini, or attributes such as Driver=…;Server=…")
        }
    }

    /// Throws unless the rows come from either a file or a source, and the options are for that.
    func require(either file: String?, _ hints: ReadingHints, format: FileFormat?) throws {
        guard (file == nil) != (source == nil) else { throw ValidationError("give either a file or --source") }
        var allowed = ReadingHints()
        (allowed.ignored, allowed.keyColumns) = (hints.ignored, hints.keyColumns)
        (allowed.digits, allowed.zone) = (hints.digits, hints.zone)
        guard source == nil || hints == allowed && format == nil else {
            throw ValidationError(
                "of the options for files, --source takes only --ignore, --key-from, --digits and --zone")
        }
    }

    /// These options as arguments, without a password.
    var arguments: [String] {
        guard let address = source.flatMap({ SourceAddress($0) }) else { return [] }
        let file = passwordFile ?? (address.hadPassword ? "FILE" : nil)
        return [("source", address.shown), ("password-file", file), ("table", table), ("query", query)]
            .flatMap { name, value in value.map { $0.hasPrefix("-") ? ["--\(name)=\($0)"] : ["--\(name)", $0] } ?? [] }
    }

    /// Reads the whole result.
    func read(_ hints: ReadingHints, timeout: TimeSpan, _ check: @escaping DatabaseSource.ColumnCheck) throws
        -> TypedTable
    {
        guard let source, let address = SourceAddress(source, password: try password()) else {
            unreachable("--source was not validated")
        }
        let zone = ReadingDefaults.text(zone: hints.zone ?? ReadingDefaults.zone)
        let database = DatabaseSource(address, table.map { .table($0) } ?? .query(query ?? ""), zone: zone)
        do {
            return try database.read(timeoutMilliseconds: timeout.milliseconds, check)
        } catch let error as SourceError {
            throw CommandError(error).at(Self.name)
        } catch let error as FileRefusal {
            throw CommandError(error, file: Self.name)
        } catch let error as FileError {
            throw CommandError.file(error, remedy: "set TMPDIR to a directory with space for the result")
        }
    }

    /// The first line of the file.
    private func password() throws(CommandError) -> String? {
        guard let passwordFile else { return nil }
        do throws(FileError) {
            var file = try ByteSource(path: passwordFile)
            let text = try file.readAll(atMost: 4_096)
            return String(decoding: text.prefix { $0 != 0x0A && $0 != 0x0D }, as: UTF8.self)
        } catch { throw .file(error) }
    }
}

extension CommandError {
    fileprivate init(_ error: SourceError) {
        switch error {
        case .noManager:
            self = .configuration("unixODBC is not installed", remedy: "install the package unixodbc, and a driver")
        case .noDriver(let words, let package):
            self = .configuration(
                "the ODBC driver cannot be loaded", details: [.verbatim(words)],
                remedy: package.map { "install the package \($0); odbcinst -q -d lists the drivers' names" }
                    ?? "odbcinst -q -d lists the drivers' names")
        case .unknownName:
            self = .configuration(
                "no data source has this name", remedy: "add it to an odbc.ini that odbcinst -j lists")
        case .connection(let words):
            self.init(8011, "the connection has failed", details: [.verbatim(words)], status: .unreachable)
        case .query(let words): self.init(8011, "the query has failed", details: [.verbatim(words)])
        case .noQuery: self = .usage("the statement must be one query that gives rows")
        case .timedOut:
            self.init(8011, "no row has come within the time limit", remedy: "a longer --timeout", status: .unreachable)
        }
    }
}
