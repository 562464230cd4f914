import Catalogue
import Core
import Records
import TestSeed
import Testing

@testable import Inference
@testable import Tabular

/// What an export writes, an import reads as it was: every value of every kind of field, in each format. Small files have
/// the least that says how they are written.
@Suite struct RoundTripTests {
    enum Form: String, CaseIterable {
        case csv, exact, marked, semicolons, jsonl, workbook

        func format(_ fields: [FieldDefinition]) -> RecordFormat {
            switch self {
            case .csv: .csv()
            case .exact: .csv(CSVDialect(isExact: true))
            case .marked: .csv(CSVDialect(hasByteOrderMark: true))
            case .semicolons: .csv(CSVDialect(separator: .semicolon, hasByteOrderMark: true))
            case .jsonl: .jsonl
            case .workbook: .workbook(WorkbookTests.source(fields))
            }
        }
    }

    @Test(arguments: Form.allCases)
    func randomRecordsComeBack(_ form: Form) throws {
        let seed = TestSeed.value
        var random = SeededRandom(seed: seed)
        for _ in 0..<60 {
            let records = RandomRecords(&random)
            var assumed = try records.read(try records.written(form), note: "seed \(seed)")
            if form == .marked { assumed.replace(#/(, )?without the apostrophe before digits and formulas/#, with: "") }
            // Among random keys and numbers, some may look like a total by chance.
            assumed.replace(#/(, )?line \d+ as a record although it looks like a total or a heading/#, with: "")
            // So may a key `5` beside `00126` look as if it had lost zeros.
            assumed.replace(#/(, )?codes that may have lost leading zeros in column "ma" \(.*?\)/#, with: "")
            let isPlain = assumed.isEmpty || assumed.hasPrefix("line breaks") && assumed.hasSuffix("splits there)")
            #expect(isPlain || form == .semicolons || form == .workbook, "seed \(seed): \(assumed)")
        }
    }

    @Test(arguments: [["A", "A0111"], ["1", "CS-2"], ["-1", "0"], ["A", "Cộng", "Tổng số", "Tổng số 1", "Z"]])
    func keysLikeTheRowsOfAFormComeBack(_ keys: [String]) throws {
        let number: Int64 = keys[0] == "A" ? 1 : keys[0] == "1" ? 2 : -2
        let records = RandomRecords(
            [FieldDefinition(id: FieldID(1), name: "f", title: "Cấp", kind: .int64)],
            keys.map { (Array($0.utf8), [Value.int64(number)]) })
        for form in Form.allCases { _ = try records.read(try records.written(form), note: "\(form)") }
    }

    @Test(
        arguments: [
            ("Tổng số 1", "Lê", 9), ("Tổng số 1", nil, 7), ("Tổng số", "Lê", 7), ("Total", "Lê", 2),
            ("Tổng cộng", "Lê", 40),
            ("Người lập biểu", "Lê", 9),
        ] as [(String, String?, Int64)])
    func aLastKeyLikeATotalComesBack(_ key: String, _ name: String?, _ number: Int64) throws {
        let fields = [
            FieldDefinition(id: FieldID(1), name: "ten", title: "Tên", kind: .string),
            FieldDefinition(id: FieldID(2), name: "so", title: "Số", kind: .int64),
        ]
        let all: [(key: [UInt8], values: [Value])] = [
            (Array("CS-1".utf8), [.string("An"), .int64(4)]),
            (Array("CS-2".utf8), [name == nil ? .null : .string("Hà"), .int64(5)]),
            (Array(key.utf8), [name.map(Value.string) ?? .null, .int64(number)]),
        ]
        for records in [all, [all[2]]].map({ RandomRecords(fields, $0) }) {
            for form in Form.allCases { _ = try records.read(try records.written(form), note: "\(form)") }
        }
    }

    /// Values that only one thing in the file says how to read, each alone in it.
    @Test(
        arguments: [
            .double(4.567), .double(-123.456), .double(1e16), .double(.leastNonzeroMagnitude), .double(0.1 + 0.2),
            .decimal(.init(unscaled: 4_567, scale: 3)), .string(""), .string("NULL"), .string("\\N"), .string("NA"),
            .string("#N/A"), .string("####"), .string("1.2E+11"), .string("Xu?ng m?c"), .string("X­ëng méc An L¹c"),
            .string("4.567"), .string("=1+2"), .string("-"), .bytes([]), .list([]), .list([""]), .list(["a", ""]),
            .list(["a|b"]), .list(["a, b"]), .list(["a; b", "c"]), .list([" a"]), .list(["[a]"]), .list(["[a", "b]"]),
            .list(["NULL"]), .list(["-"]), .list(["=\"1\""]), .list(["{\"withheld\":true}"]), .list(["a\"b", "c\nd"]),
            .string("'=1+2"), .string("''-1"), .string("'007"), .string("'"), .string("'a"), .string("+84, 24"),
            .string("@a"), .list(["-a", "b"]), .list(["'007"]), .list(["'=a", "b"]), .list(["{a}"]), .list(["a\nb"]),
            .bytes([0x00, 0x12]), .bytes([0x12, 0xE5]), .bytes([0xAA, 0xAA]),
        ] as [Value])
    func aValueAloneComesBack(_ value: Value) throws {
        let field = FieldDefinition(
            id: FieldID(1), name: "f", kind: try #require(value.kind), scale: value.kind == .decimal ? 3 : 0)
        let records = RandomRecords([field], [(Array("k".utf8), [value])])
        for form in Form.allCases {
            // Only in CSV something says that damaged letters are meant.
            if form == .jsonl || form == .workbook, case let .string(text) = value, text.hasPrefix("X") { continue }
            _ = try records.read(try records.written(form), note: "\(form)")
        }
    }

    /// The second sheet of a workbook has the dataset's name and code, which may be the key's name too.
    @Test func theSheetAboutTheDatasetHasNoRecords() throws {
        let records = RandomRecords(
            [FieldDefinition(id: FieldID(1), name: "ten", kind: .string)], [(Array("k".utf8), [.string("a")])])
        var source = WorkbookTests.source(records.fields)
        (source.name, source.code) = ("Mã", "ma")
        _ = try records.read(try records.written(.workbook(source)), note: "")
    }

    /// What its reader was not shown must not replace what is there.
    @Test(arguments: Form.allCases)
    func aWithheldValueIsRejected(_ form: Form) throws {
        let fields = RecordTextTests.columns.fields
        let records = RandomRecords(fields, [(Array("k".utf8), fields.map { _ in Value.withheld })])
        let surveyed = try SurveyedFile(InputFile(try records.written(form), name: "f"), names: records.names)
        guard case let .rejected(rejects)? = try surveyed.records(requiresAll: true).next()?.outcome else {
            throw Failed()
        }
        #expect(rejects.map(\.column) == fields.map(\.name))
    }
}
