import Core
import Harness
import TestTraits
import Testing

/// Every type arrives exactly, at its extremes and as null, or its row is rejected.
@Suite(.needs("ODBC drivers")) struct SourceTypeTests {
    /// Proposes a dataset from the good rows of the table `t`, adds the bad ones, and imports all.
    ///
    /// - Returns: the kinds of the fields, the records, and the key and column of each reject.
    private func read(_ database: TestDatabase, good: String, bad: String) throws -> (String, [String], [String]) {
        let (kho, source) = (try Repository(), database.options + ["--table", "t"])
        try database.sql(good)
        let proposal = try kho.create("t", source)
        let kinds = proposal.output.matches(of: /- \{.*kind: (\w+)/).map(\.1).joined(separator: " ")
        let digits = proposal.errors.matches(of: /--digits (\S+)/).flatMap { ["--digits", String($0.1)] }
        try database.sql(bad)
        let result = try kho.load("t", source + digits + ["--rejects", kho.home.path + "/rejects.csv"])
        try #require(result.status == 65, "\(result.errors)")
        let rejects = try Files.text(kho.home.path + "/rejects.csv").split(separator: "\r\n").dropFirst().map { line in
            let cells = line.split(separator: ",")
            return "\(cells[cells.count - 1]) \(cells[1])"
        }
        return (kinds, try kho.records("t"), rejects.sorted())
    }

    /// Record 3 has only nulls, and record 4 a long text.
    ///
    /// - Parameter values: those of the records 1 and 2 as JSON has them, with white space between them.
    private func expect(_ records: [String], _ values: String, at line: SourceLocation = #_sourceLocation) {
        let plain = records.map { $0.replacing(/^\{"id":"(\d)"/) { $0.1 }.replacing(/,"\w+":/, with: " ").dropLast() }
        #expect(plain.prefix(2).joined(separator: " ") == values.replacing("\n", with: " "), sourceLocation: line)
        #expect(plain.dropFirst(2).first?.replacing(" null", with: "") == "3", sourceLocation: line)
        let long = "4 \"" + String(repeating: "ế👍", count: 20_000) + "\""
        #expect(plain.dropFirst(3).map { $0.replacing(" null", with: "") == long } == [true], sourceLocation: line)
    }

    @Test func postgreSQL() throws {
        let (kinds, records, rejects) = try read(
            TestDatabase(.postgreSQL),
            good: #"""
                CREATE TABLE t (id int PRIMARY KEY, i bigint, n numeric(19,4), huge numeric, f real, g float8, b bool,
                    d date, local timestamp, zoned timestamptz, x bytea, s text, c char(3), a text[], j jsonb, m money);
                INSERT INTO t VALUES
                (1, -9223372036854775808, -922337203685477.5808, 1e30, 0.1, 5e-324, false, '0001-01-01',
                    '1970-01-01 07:00', '1900-01-01 00:00+07:06:30', '', '', '', '{}', '"a"', -0.01),
                (2, 9223372036854775807, 922337203685477.5807, 0.5, 3.4028235e38, 1.7976931348623157e308, true,
                    '9999-12-31', '2026-12-31 23:59:59.999999', '9999-12-31 23:59:59.999+00', '\x00ff',
                    U&' Le\0302 NULL', 'a', '{"a|b",ộ}', '{"a": [1]}', 12.5);
                INSERT INTO t (id) VALUES (3);
                INSERT INTO t (id, s) VALUES (4, repeat('ế👍', 20000))
                """#,
            bad: """
                INSERT INTO t (id, d) VALUES (5, 'infinity'), (6, '0044-03-15 BC'), (7, '10000-01-01');
                INSERT INTO t (id, n, g) VALUES (8, 'NaN', 'Infinity');
                INSERT INTO t (id, zoned) VALUES (9, '0044-03-15 12:00 BC');
                INSERT INTO t (id, s, a) VALUES (10, repeat('x', 3000000), '{NULL}')
                """)
        #expect(
            kinds
                == "int64 decimal string double double bool date timestamp timestamp bytes string string list string decimal"
        )
        expect(
            records,
            #"""
            1 -9223372036854775808 "-922337203685477.5808" "1000000000000000000000000000000" 0.1 5e-324 false
            "0001-01-01" "1970-01-01T00:00:00Z" "1899-12-31T16:53:30Z" "" "" "" [] "\"a\"" "-0.01"
            2 9223372036854775807 "922337203685477.5807" "0.5" 3.4028235e+38 1.7976931348623157e+308 true "9999-12-31"
            "2026-12-31T16:59:59.999Z" "9999-12-31T23:59:59.999Z" "00ff" " Lê NULL" "a" ["a|b","ộ"] "{\"a\": [1]}"
            "12.50"
            """#)
        #expect(rejects == ["10 a", "10 s", "5 d", "6 d", "7 d", "8 g", "8 n", "9 zoned"])
    }

    @Test func sqlite() throws {
        let (kinds, records, rejects) = try read(
            TestDatabase(.sqlite),
            good: """
                CREATE TABLE t (id integer PRIMARY KEY, i int, n decimal(10,2), g real, b boolean, d date, local datetime,
                    x blob, s text, untyped);
                INSERT INTO t VALUES
                (1, -9223372036854775808, -0.01, 0.1 + 0.2, 0, '0001-01-01', '1970-01-01 07:00:00', x'', '', 1.5),
                (2, 9223372036854775807, 12345678.9, 1.7976931348623157e308, 1, '9999-12-31', '2026-12-31T23:59:59.999Z',
                    x'00ff', 'X''00'' Le' || char(770), 'NULL');
                INSERT INTO t (id) VALUES (3);
                INSERT INTO t (id, s) VALUES (4, replace(hex(zeroblob(20000)), '00', 'ế👍'))
                """,
            bad: """
                INSERT INTO t (id, i, n, b) VALUES (5, 'many', 0.001, 2);
                INSERT INTO t (id, d, local, s) VALUES (6, '03/04/2026', 2461000.5, 'a' || char(0) || 'b')
                """)
        #expect(kinds == "int64 decimal double bool date timestamp bytes string string")
        expect(
            records,
            """
            1 -9223372036854775808 "-0.01" 0.30000000000000004 false "0001-01-01" "1970-01-01T00:00:00Z" "" "" "1.5"
            2 9223372036854775807 "12345678.90" 1.7976931348623157e+308 true "9999-12-31" "2026-12-31T23:59:59.999Z"
            "00ff" "X'00' Lê" "NULL"
            """)
        #expect(rejects == ["5 b", "5 i", "5 n", "6 d", "6 local", "6 s"])
    }

    @Test(.enabled(if: Files.exists("/usr/sbin/mariadbd"), "it needs mariadb-server and odbc-mariadb"))
    func mariaDB() throws {
        let (kinds, records, rejects) = try read(
            TestDatabase(.mariaDB),
            good: """
                CREATE TABLE t (id int PRIMARY KEY, i bigint, u bigint unsigned, n decimal(19,4), f float, g double,
                    b bit(1), d date, local datetime(6), zoned timestamp(3) NULL, h time, x blob, s longtext)
                    CHARACTER SET utf8mb4;
                INSERT INTO t VALUES
                (1, -9223372036854775808, 0, -922337203685477.5808, 1.2345678, 5e-324, 0, '0001-01-01',
                    '1970-01-01 07:00', '1970-01-01 00:00', '-838:59:59', '', ''),
                (2, 9223372036854775807, 18446744073709551615, 922337203685477.5807, 3.4e38, 1.7976931348623157e308, 1,
                    '9999-12-31', '9999-12-31 23:59:59.999999', '2038-01-18 23:44:07.999', '01:02:03', x'00ff',
                    concat(' Le', _utf8mb4 x'cc82'));
                INSERT INTO t (id, d) VALUES (3, '0000-00-00');
                INSERT INTO t (id, s) VALUES (4, repeat('ế👍', 20000))
                """,
            bad: "INSERT INTO t (id, d, s) VALUES (5, '2020-00-01', repeat('x', 3000000))")
        #expect(kinds == "int64 string decimal double double bool date timestamp timestamp string bytes string")
        expect(
            records,
            """
            1 -9223372036854775808 "0" "-922337203685477.5808" 1.2345678 5e-324 false "0001-01-01"
            "1970-01-01T00:00:00Z" "1970-01-01T03:30:00Z" "-838:59:59" "" ""
            2 9223372036854775807 "18446744073709551615" "922337203685477.5807" 3.4e+38 1.7976931348623157e+308 true
            "9999-12-31" "9999-12-31T16:59:59.999Z" "2038-01-19T03:14:07.999Z" "01:02:03" "00ff" " Lê"
            """)
        #expect(rejects == ["5 d", "5 s"])
    }
}
