import Core
import Glibc
import Harness
import TestSupport
import TestTraits
import Testing

@testable import Databases

/// A register follows its source, and a source that fails changes nothing.
@Suite(.needs("ODBC drivers")) struct SourceImportTests {
    private static let table: String = """
        CREATE TABLE ho ("MaXa" text, nam int, ten text, PRIMARY KEY ("MaXa", nam));
        INSERT INTO ho VALUES ('07687', 2025, 'An'), ('07687', 2026, 'Bình'), ('07210', 2026, 'Chi')
        """
    private static let mirror: [String] = ["--mirror", "--remove-at-most", "10"]

    private func register(_ product: TestDatabase.Product) throws -> (Repository, TestDatabase) {
        let (kho, database) = (try Repository(), try TestDatabase(product))
        try database.sql(Self.table)
        #expect(try kho.create("ho", database.options + ["--table", "ho"]).output.contains("keyFrom: [ma_xa, nam]"))
        try #require(try kho.load("ho", database.options + ["--table", "ho"]).status == 0)
        return (kho, database)
    }

    private func names(_ kho: Repository) throws -> [Substring] {
        try kho.records("ho").compactMap { $0.firstMatch(of: /"ten":"(\w+)"/)?.1 }
    }

    @Test func aMirrorFollowsItsTableUntilTheColumnsChange() throws {
        let (kho, database) = try register(.sqlite)
        let source = database.options + ["--table", "ho"] + Self.mirror
        try database.sql("DELETE FROM ho WHERE nam = 2025; UPDATE ho SET ten = 'Dung' WHERE ten = 'Chi'")
        #expect(try kho.load("ho", source).status == 0)
        #expect(try names(kho) == ["Dung", "Bình"])

        try database.sql("ALTER TABLE ho ADD SoNguoi int")
        let added = try kho.load("ho", source)
        #expect(added.status == 65 && added.errors.contains("--ignore SoNguoi"))
        #expect(added.errors.contains("- {name: so_nguoi, title: SoNguoi, kind: int64, sensitivity: personal}"))
        #expect(try kho.load("ho", source + ["--ignore", "SoNguoi"]).status == 0)

        try database.sql("ALTER TABLE ho ADD key text; UPDATE ho SET key = ten")
        #expect(try kho.load("ho", source + ["--ignore", "SoNguoi"]).errors.contains("--ignore key"))

        try database.sql("ALTER TABLE ho DROP key; ALTER TABLE ho DROP ten; ALTER TABLE ho DROP SoNguoi")
        let lost = try kho.load("ho", source)
        #expect(lost.status == 65 && lost.errors.contains("--ignore ten"))
        #expect(try kho.load("ho", source + ["--ignore", "ten"]).status == 0)

        try database.sql("DELETE FROM ho")
        #expect(try kho.load("ho", source + ["--ignore", "ten"]).status == 65)
        #expect(try names(kho) == ["Dung", "Bình"])
    }

    @Test func aRunWithoutChangesHasOneLineInTheDisclosureLog() throws {
        let (kho, database) = try register(.sqlite)
        func lines() throws -> [String] {
            let search: [String] = ["disclosure", "search", "--dataset", "ho", "-o", "csv"]
            return try kho.succeed(search).output.utf8.split(separator: 0x0A).map { String(Substring($0)) }
                .filter { $0.contains(",asked,") || $0.contains(",read,") }
        }
        let before: Int = try lines().count
        #expect(try kho.load("ho", database.options + ["--table", "ho"] + Self.mirror).status == 0)
        #expect(try lines().count == before + 1)

        let file = kho.home.path + "/ho.csv"
        try Files.write("ma_xa,nam,ten\n07687,2025,An\n07687,2026,Bình\n07210,2026,Chi\n", to: file)
        #expect(try kho.load("ho", ["-f", file] + Self.mirror).status == 0)
        #expect(try lines().count == before + 2)
    }

    @Test func numbersBecomeCodesOnlyByAnOption() throws {
        let (kho, database) = try register(.sqlite)
        try database.sql("CREATE TABLE so AS SELECT CAST(MaXa AS int) AS MaXa, nam, ten FROM ho")
        let source = database.options + ["--table", "so"] + Self.mirror
        let before = try kho.records("ho")
        #expect(try kho.load("ho", source).errors.contains("--digits MaXa=LENGTH"))
        #expect(try kho.load("ho", source + ["--digits", "MaXa=5"]).status == 0)
        #expect(try kho.records("ho") == before)

        func communes(_ table: String) -> [String] {
            database.options + ["--query", "SELECT MaXa, ten FROM \(table) WHERE nam = 2026"]
        }
        try kho.create("xa", communes("ho") + ["--key-columns", "MaXa"])
        #expect(try kho.load("xa", communes("ho")).status == 0)
        #expect(try kho.load("xa", communes("so")).errors.contains("--digits MaXa=LENGTH"))
    }

    @Test func aQueryWithoutAKeyNamesTheOptionForIt() throws {
        let (kho, database) = try register(.sqlite)
        let source = database.options + ["--query", "SELECT 'H' || nam AS so, ten FROM ho"]
        #expect(try kho.run(["dataset", "infer"] + source).errors.contains("--key-columns takes these names: so, ten"))
        try kho.create("so", source + ["--key-columns", "so"])
        let other = database.options + ["--query", "SELECT nam, ten, MaXa FROM ho"]
        #expect(try kho.load("so", other).errors.contains("--key-from"))
        #expect(try kho.load("so", other + ["--key-from", "MaXa,nam"]).status == 0)
        #expect(try kho.records("so").first?.contains("07210~2026") == true)
    }

    @Test(arguments: [TestDatabase.Product.sqlite, .postgreSQL])
    func aQueryThatFailsOrWritesChangesNothing(_ product: TestDatabase.Product) throws {
        let (kho, database) = try register(product)
        let failing = """
            WITH RECURSIVE r (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM r WHERE n < 5000)
            SELECT '1' AS ma_xa, abs(CASE n WHEN 5000 THEN -9223372036854775807 - 1 ELSE n END) AS nam, 'x' AS ten FROM r
            """
        for (query, status) in [(failing, 1), ("DELETE FROM ho", 64), ("DELETE FROM ho RETURNING *", nil)] {
            let result = try kho.load("ho", database.options + ["--query", query] + Self.mirror)
            #expect(result.status != 0 && Int(result.status) == status ?? Int(result.status), "\(result.errors)")
        }
        #expect(try names(kho) == ["Chi", "An", "Bình"])
        #expect(try database.sql("SELECT count(*) FROM ho") == "3\n")
    }

    /// A query that gives the table and further rows, and then waits while the advisory lock 1 is taken.
    private static func waiting(before rest: Int) -> [String] {
        let query = """
            SELECT * FROM ho UNION ALL SELECT '1', n, 'x' FROM generate_series(1, \(rest)) n
            UNION ALL SELECT '2', 1, 'x' FROM pg_advisory_lock_shared(1) l WHERE l IS NULL
            """
        return ["--query", query] + mirror
    }

    /// Takes the advisory lock until the returned process is destroyed.
    private func hold(_ database: TestDatabase) async throws -> ChildProcess {
        let lock = ["-XAth", database.folder.path, "-U", "root", "postgres", "-c", "SELECT pg_advisory_lock(1)"]
        let holder = try ChildProcess("/usr/bin/psql", lock + ["-c", #"\! sleep 600"#])
        try await until("the lock is taken") {
            try database.sql("SELECT count(*) FROM pg_locks WHERE objid = 1") == "1\n"
        }
        return holder
    }

    /// The process of the server that waits for the lock.
    private func waiter(in database: TestDatabase) async throws -> Int32 {
        var process: Int32?
        try await until("the query waits") {
            process = Int32(try database.sql("SELECT pid FROM pg_locks WHERE NOT granted").dropLast())
            return process != nil
        }
        return try #require(process)
    }

    @Test func aSourceThatHangsOrDiesChangesNothing() async throws {
        let (kho, database) = try register(.postgreSQL)
        let holder = try await hold(database)
        defer { kill(-holder.pid, SIGKILL) }
        for signal in [SIGINT, SIGTERM, nil, SIGKILL] {
            let run = try kho.begin(
                "ho", database.options + Self.waiting(before: 2_500) + ["--timeout", signal == nil ? "3s" : "60s"])
            let process = try await waiter(in: database)
            if let signal { kill(process, signal) }
            #expect(run.wait(atMostMilliseconds: 60_000).map { $0 != 0 } == true)
            guard signal == nil else { continue }
            try database.sql("SELECT pg_terminate_backend(\(process), 10000)")
        }
        #expect(try Files.text(kho.log).ranges(of: "KHO-8011").count == 4)
        #expect(try names(kho) == ["Chi", "An", "Bình"])
    }

    /// The newer run has no changes, so it stages no row.
    @Test func anOlderRunThatEndsLaterUndoesNothing() async throws {
        let (kho, database) = try register(.postgreSQL)
        let holder = try await hold(database)
        try database.sql("UPDATE ho SET ten = 'Older'")
        let older = try kho.begin("ho", database.options + Self.waiting(before: 0))
        _ = try await waiter(in: database)
        try database.sql("DELETE FROM ho; " + Self.table.split(separator: ";")[1])
        #expect(try kho.load("ho", database.options + ["--table", "ho"] + Self.mirror).status == 0)
        kill(-holder.pid, SIGKILL)
        #expect(older.wait(atMostMilliseconds: 60_000) == 0)
        #expect(try Files.text(kho.log).contains("the import begins again"))
        #expect(try names(kho) == ["Chi", "An", "Bình"])
    }

    @Test func aDateFieldTakesTheLocalMidnight() throws {
        let (kho, database) = (try Repository(), try TestDatabase(.sqlite))
        try database.sql("CREATE TABLE d (k text PRIMARY KEY, d date)")
        try kho.create("d", database.options + ["--table", "d"])
        try database.sql("INSERT INTO d VALUES ('a', '1960-01-01 17:00:00Z'), ('b', '2020-01-02 00:00:00Z')")
        #expect(try kho.load("d", database.options + ["--table", "d"]).status == 65)
        #expect(try kho.records("d") == [#"{"k":"a","d":"1960-01-02"}"#])
    }

    @Test func aMissingDriverIsNamedWithItsPackage() throws {
        let words = ["dataset", "infer", "--table", "t", "--source", "Driver=/absent/psqlodbcw.so;PWD=absent"]
        let result = try ChildProcess.run(BuiltPrograms.folder + "/kho", words)
        #expect(result.status == 78 && result.errors.contains("odbc-postgresql") && !result.errors.contains("absent"))
    }

    @Test(arguments: [
        ("ho-tich", "ho-tich"), ("DSN=a; pwd = {b;}}c} ;UID=d", "DSN=a;UID=d"),
        ("Driver={A B};Password=b", "Driver={A B}"),
        ("postgresql://a:b@c/d", nil), ("a/b@c", nil), ("DSN=a;PWD=b;c", nil), ("PWD=b", nil),
        ("DSN=a;pqopt={password=b}", "DSN=a"),
    ])
    func anAddressIsShownWithoutItsPassword(_ text: String, _ shown: String?) {
        #expect(SourceAddress(text)?.shown == shown)
    }
}
