import Core
import Glibc
import Harness
import Testing

/// A real database in a temporary folder. A server listens only on a socket there.
final class TestDatabase {
    enum Product { case sqlite, postgreSQL, mariaDB }

    /// Has what a connection string must escape.
    static let password: String = "s3cr;t} =ồ%41"
    private static let postgres: String = "/usr/lib/postgresql/15/bin/"

    let folder: TemporaryFolder
    private(set) var server: ChildProcess?
    private let product: Product

    init(_ product: Product) throws {
        self.product = product
        folder = try TemporaryFolder(prefix: "kho-database")
        try Files.write(Self.password + "\n", to: folder.path + "/password")
        guard product != .sqlite else { return }
        // The servers refuse to run as root.
        let user = product == .postgreSQL ? "postgres" : "mysql"
        let asUser = getuid() == 0 ? ["setpriv", "--reuid=\(user)", "--regid=\(user)", "--clear-groups"] : []
        if getuid() == 0 { try Self.run(["chown", user, folder.path]) }
        let data = folder.path + "/data"
        let (setup, start): ([String], [String])
        if product == .postgreSQL {
            setup = [Self.postgres + "initdb", "-N", "-A", "trust", "-U", "root", "-E", "UTF8", "--locale=C", data]
            start =
                [Self.postgres + "postgres", "-D", data, "-k", folder.path, "-h", "", "-F"]
                + ["-c", "TimeZone=Asia/Kathmandu", "-c", "DateStyle=German", "-c", "extra_float_digits=-5"]
        } else {
            setup = [
                "mariadb-install-db", "--no-defaults", "--datadir=\(data)", "--auth-root-authentication-method=normal",
            ]
            start =
                ["/usr/sbin/mariadbd", "--no-defaults", "--datadir=\(data)", "--socket=\(folder.path)/socket"]
                + ["--skip-networking", "--default-time-zone=-03:30", "--sql-mode="]
        }
        try Self.run(asUser + setup)
        if product == .postgreSQL {
            try Files.write("local all root trust\nlocal all all scram-sha-256\n", to: data + "/pg_hba.conf")
        }
        server = try ChildProcess("/usr/bin/env", ["-C", "/"] + asUser + start)
        let login =
            product == .postgreSQL
            ? "CREATE USER reader SUPERUSER PASSWORD '\(Self.password)'"
            : "GRANT ALL ON *.* TO reader@localhost IDENTIFIED BY '\(Self.password)'"
        let deadline = MonotonicTime.now().adding(milliseconds: 60_000)
        while (try? sql("SELECT 1")) == nil, MonotonicTime.now() < deadline { usleep(50_000) }
        try sql(login)
    }

    deinit {
        server?.signal(SIGQUIT)
        if server?.wait(atMostMilliseconds: 10_000) == nil { server?.destroy() }
        folder.remove()
    }

    /// The options of `kho` that reach it.
    var options: [String] {
        let address =
            switch product {
            case .sqlite: "Driver=SQLite3;Database=\(folder.path)/data"
            case .postgreSQL: "Driver=PostgreSQL Unicode;Server=\(folder.path);Database=postgres;UID=reader"
            case .mariaDB: "Driver=MariaDB Unicode;Socket=\(folder.path)/socket;Database=test;UID=reader"
            }
        return ["--source", address] + (product == .sqlite ? [] : ["--password-file", folder.path + "/password"])
    }

    @discardableResult
    func sql(_ text: String) throws -> String {
        switch product {
        case .sqlite: try Self.run(["sqlite3", folder.path + "/data", text])
        case .postgreSQL:
            try Self.run(["PGCLIENTENCODING=UTF8", "psql", "-XAth", folder.path, "-U", "root", "postgres", "-c", text])
        case .mariaDB:
            try Self.run(
                ["mariadb", "--no-defaults", "-NS", folder.path + "/socket", "--default-character-set=utf8mb4"]
                    + ["-u", "root", "test", "-e", text])
        }
    }

    private struct Failure: Error { let words: String }

    @discardableResult
    private static func run(_ words: [String]) throws -> String {
        let result = try ChildProcess.run("/usr/bin/env", ["-C", "/"] + words)
        guard result.status == 0 else { throw Failure(words: result.errors) }
        return result.output
    }
}
