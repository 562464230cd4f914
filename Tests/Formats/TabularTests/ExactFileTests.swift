import Core
import Glibc
import Records
import Testing

@testable import Inference
@testable import Tabular

/// Files in the form that `kho export` writes, read as they are.
@Suite struct ExactFileTests {
    let schema = Schema(version: 1, fields: [
        .init(id: FieldID(1), name: "ho_ten", kind: .string, required: true, sensitivity: .personal, maxBytes: 20),
        .init(id: FieldID(2), name: "ngay_sinh", kind: .date), .init(id: FieldID(3), name: "so_tien", kind: .decimal, scale: 2),
        .init(id: FieldID(4), name: "nhan", kind: .list), .init(id: FieldID(5), name: "hoat_dong", kind: .bool), .init(id: FieldID(6), name: "so", kind: .int64),
    ])

    func read(_ bytes: [UInt8], _ format: FileFormat, normalises: Bool = false) throws -> [RecordMapping.Outcome] {
        let records = try FileRecords.exact(
            TextBlocks(InputFile(bytes, name: "f")), format, names: ColumnNames(schema: schema, keyName: "cccd"), normalises: normalises,
            requiresAll: true)
        var outcomes: [RecordMapping.Outcome] = []
        while let (_, outcome) = try records.next() { outcomes.append(outcome) }
        return outcomes
    }

    func csv(_ text: String, normalises: Bool = false) throws -> [RecordMapping.Outcome] {
        try read(Array(text.utf8), .csv, normalises: normalises)
    }

    func json(_ text: String) throws -> [RecordMapping.Outcome] { try read(Array(text.utf8), .json) }

    func key(_ text: String) -> [UInt8] { Array(text.utf8) }

    @Test func aRecordHasTheFilesFields() throws {
        let outcomes = try csv("ngay_sinh,cccd,ho_ten,so_tien,nhan,hoat_dong\n1990-02-28,001,Nguyễn An,12.5,a|b,true\n,002,\"\",,,\n")
        #expect(outcomes == [
            .record(.init(line: 2, key: key("001"), values: [
                (FieldID(2), .date(try #require(CalendarDate(text: "1990-02-28")))), (FieldID(1), .string("Nguyễn An")),
                (FieldID(3), .decimal(.init(unscaled: 1_250, scale: 2))), (FieldID(4), .list(["a", "b"])), (FieldID(5), .bool(true)),
            ])),
            // An empty cell is null, "" is a text without letters.
            .record(.init(line: 3, key: key("002"), values: [
                (FieldID(2), .null), (FieldID(1), .string("")), (FieldID(3), .null), (FieldID(4), .null), (FieldID(5), .null),
            ])),
        ])
    }

    @Test(arguments: [
        ("cccd,ho_ten,ngay_sin\n", "the dataset has no field \"ngay_sin\"; did you mean \"ngay_sinh\"?"),
        ("cccd,ho_ten,cccd\n", "duplicate column \"cccd\""), ("ho_ten\n", "the key column \"cccd\" is missing"),
        ("cccd\n", "column \"ho_ten\" is missing, and the field is required"),
    ])
    func aWrongHeaderEndsTheImport(text: String, message: String) {
        var refusal = FileRefusal(message, line: 1)
        refusal.unknownField = text.contains("ngay_sin\n") ? "ngay_sin" : nil
        #expect(throws: refusal) { try csv(text) }
    }

    @Test func everyMistakeOfARecordIsNamedWithoutItsValue() throws {
        let secret = "bí mật"
        let long = String(repeating: secret, count: 5)
        let text = "cccd,ho_ten,ngay_sinh,so\n001,\(long),2023-02-30,x\(secret)\n"
        guard case let .rejected(rejects)? = try csv(text).first else { throw Failed() }
        #expect(rejects == [
            .init(line: 2, column: "ho_ten", rule: .schema(.tooLong), message: SchemaRule.tooLong.text),
            .init(line: 2, column: "ngay_sinh", rule: .schema(.wrongKind), message: "expected a date as YYYY-MM-DD"),
            .init(line: 2, column: "so", rule: .schema(.wrongKind), message: "expected a whole number of 64 bits"),
        ])
        #expect(!"\(rejects)".contains(secret))
    }

    func rule(_ row: String, normalises: Bool = false) throws -> String? {
        switch try csv("cccd,ho_ten\n" + row, normalises: normalises).last {
        case let .rejected(rejects)?: rejects.map { "\($0.line) \($0.column ?? "-") \($0.rule)" }.joined(separator: "; ")
        default: nil
        }
    }

    @Test func keysAreCheckedAsBytes() throws {
        #expect(try rule(",a\n") == "2 cccd missingKey")
        #expect(try rule("\"\",a\n") == "2 cccd missingKey")
        #expect(try rule("e\u{301},a\n") == "2 cccd keyNotNFC")
        #expect(try rule("\(String(repeating: "a", count: 508)),a\n") == "2 cccd keyTooLong")
        #expect(try rule("1,a\n2,b\n1,c\n") == "4 cccd duplicateKey")
        #expect(try rule("é,a\ne,b\n") == nil)
    }

    /// Only a line that is taken keeps a later one with its key out, and the message says which.
    @Test func aLineThatIsNotTakenDoesNotHoldItsKey() throws {
        #expect(try rule("1,\n1,b\n") == nil)
        #expect(try rule("1,a\n1,\n1,c\n") == "4 cccd duplicateKey")
        guard case let .rejected(rejects)? = try csv("cccd,ho_ten\n1,a\n2,b\n1,c\n").last else { throw Failed() }
        #expect(rejects.map(\.message) == ["line 2 has the same key; only the first line with a key is imported"])
    }

    /// The error of a file that cannot be read further says at which line, for the remedy.
    @Test func aQuotationMarkThatIsNeverClosedNamesItsLine() {
        #expect(throws: FileRefusal("the quotation mark that opens cell 2 is never closed", line: 3)) {
            try csv("cccd,ho_ten\n1,a\n2,\"b\n3,c\n")
        }
    }

    @Test func otherRulesOfALine() throws {
        #expect(try rule("1\n") == "2 - cells")
        #expect(try rule("1,a,b\n") == "2 - cells")
        #expect(try rule("1,\n") == "2 ho_ten required")
        #expect(try rule("1,e\u{301}\n") == "2 ho_ten notNFC")
        #expect(try rule("1,e\u{301}\n", normalises: true) == nil)
        #expect(try rule("\"e\u{301}\",a\nx,b\n\u{e9},c\n", normalises: true) == "4 cccd duplicateKey")
    }

    @Test func aCellThatIsNotUTF8IsRejected() throws {
        let bytes = Array("cccd,ho_ten\n1,".utf8) + [0xFF, 0x0A, 0xFF] + Array(",a\n".utf8)
        let columns = try read(bytes, .csv).map { outcome -> [String] in
            guard case let .rejected(rejects) = outcome else { return [] }
            return rejects.map { "\($0.column ?? "") \($0.rule)" }
        }
        #expect(columns == [["ho_ten notUTF8"], ["cccd notUTF8"]])
    }

    @Test func jsonLinesMakeTheSameRecords() throws {
        let outcomes = try json("""
            {"cccd":"001","ho_ten":"Nguyễn An","ngay_sinh":"1990-02-28","so_tien":12.50,"nhan":["a|b"],"hoat_dong":true,"so":7}
            {"cccd":2,"ho_ten":5,"so_tien":3,"ngay_sinh":null}
            {"cccd":"3","ho_ten":true,"nhan":"a","so":1.5,"ngay_sin":"x","hoat_dong":"true"}
            [1]
            {"ho_ten":"x"}
            {"cccd":
            """)
        #expect(outcomes.count == 6)
        #expect(outcomes[0] == .record(.init(line: 1, key: key("001"), values: [
            (FieldID(1), .string("Nguyễn An")), (FieldID(2), .date(try #require(CalendarDate(text: "1990-02-28")))),
            (FieldID(3), .decimal(.init(unscaled: 1_250, scale: 2))), (FieldID(4), .list(["a|b"])), (FieldID(5), .bool(true)), (FieldID(6), .int64(7)),
        ])))
        #expect(outcomes[1] == .record(.init(line: 2, key: key("2"), values: [
            (FieldID(1), .string("5")), (FieldID(2), .null), (FieldID(3), .decimal(.init(unscaled: 300, scale: 2))),
        ])))
        let texts = outcomes[2...].map { outcome -> String in
            guard case let .rejected(rejects) = outcome else { return "taken" }
            return rejects.map { "\($0.line) \($0.column ?? "-") \($0.rule)" }.joined(separator: "; ")
        }
        #expect(texts == [
            "3 ho_ten wrongKind; 3 nhan wrongKind; 3 so wrongKind; 3 ngay_sin unknownField", "4 - notJSON", "5 cccd missingKey", "6 - notJSON",
        ])
    }

    /// JSON has one kind of number: how it is written says nothing, what it is does.
    @Test func jsonNumbersAreTakenWhereTheyAreExact() throws {
        let schema = Schema(version: 1, fields: [
            .init(id: FieldID(1), name: "whole", kind: .int64), .init(id: FieldID(2), name: "tiny", kind: .decimal, scale: 5),
            .init(id: FieldID(3), name: "real", kind: .double), .init(id: FieldID(4), name: "text", kind: .string),
        ])
        func value(_ name: String, _ number: String) throws -> Value? {
            let text = Array("{\"k\":\"1\",\"\(name)\":\(number)}".utf8)
            let records = try FileRecords.exact(
                TextBlocks(InputFile(text, name: "f")), .json, names: ColumnNames(schema: schema, keyName: "k"), requiresAll: true)
            guard case let .record(record)? = try records.next()?.outcome else { return nil }
            return record.values.first?.1
        }
        let whole: [(String, Int64?)] = [
            ("50000000.0", 50_000_000), ("5e7", 50_000_000), ("-1.20E+1", -12), ("120e-1", 12), ("0e99999999999999999999", 0), ("-0.0", 0),
            ("9223372036854775807.0", .max), ("-9.223372036854775808e18", .min), ("9223372036854775808.0", nil), ("1e-05", nil), ("1.5", nil),
            ("1e99999999999999999999", nil), ("1e400", nil), ("9223372036854775808", nil),
        ]
        for (number, expected) in whole { #expect(try value("whole", number) == expected.map { .int64($0) }, "\(number)") }
        let tiny: [(String, Int64?)] = [
            ("1e-05", 1), ("1.000000", 100_000), ("-12.5e-1", -125_000), ("1e-06", nil), ("92233720368547.75807", .max), ("1e14", nil),
        ]
        for (number, expected) in tiny {
            #expect(try value("tiny", number) == expected.map { .decimal(.init(unscaled: $0, scale: 5)) }, "\(number)")
        }
        #expect(try value("real", "1e-05") == .double(0.00001))
        #expect(try value("real", "50000000.0") == .double(50_000_000))
        #expect(try value("real", "100000000000000000000") == .double(1e20))
        #expect(try value("text", "1.50") == .string("1.50"), "a text keeps the digits that were written")
    }

    @Test func rejectsAreAFileOfTheirOwn() {
        let lines = RejectsFile.lines([
            .init(line: 2, column: "a,b", rule: .cells, message: "m"),
            .init(line: 3, rule: .schema(.required), message: "say \"x\""),
        ])
        let text = String(decoding: RejectsFile.header() + lines, as: UTF8.self)
        #expect(text == "line,column,rule,message\r\n2,\"a,b\",cells,m\r\n3,,required,\"say \"\"x\"\"\"\r\n")
    }
}

struct Failed: Error {}
