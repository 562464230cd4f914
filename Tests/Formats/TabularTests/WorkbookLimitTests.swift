import Core
import Glibc
import Records
import Testing

@testable import Tabular

/// What a workbook cannot hold ends it where that is known.
@Suite struct WorkbookLimitTests {
    private static let columns = RecordColumns(
        keyName: "ma", fields: [FieldDefinition(id: FieldID(1), name: "ghi_chu", kind: .string)])

    /// The texts wait behind the sheet, and are small when they are compressed.
    @Test func textsThatAreTooLongTogetherEndItAtOnce() throws {
        let workbook = WorkbookRecords(Self.columns, WorkbookTests.source(Self.columns.fields), bytesMax: 1 << 20)
        var out: [UInt8] = []
        try workbook.begin(into: &out)
        var written = 0
        let failure = #expect(throws: RecordWriterError.self) {
            while written < 1_000 {
                let key = Array("\(written)".utf8)
                let text = "\(written)" + String(repeating: "a", count: 10_000)
                let record = RecordTextTests.record(key, [(FieldID(1), .string(text), .string)])
                try workbook.write(record: record.span.bytes, key: key.span.bytes, into: &out)
                written += 1
            }
        }
        #expect(failure == .workbookTooLarge)
        // What gathers before it is compressed is looked at as a whole.
        #expect((104...112).contains(written))
    }

    /// `TMPDIR` belongs to the whole process, so this has one of its own.
    @Test func aTemporaryFolderThatRefusesTheFileEndsIt() async {
        await #expect(processExitsWith: .success) {
            setenv("TMPDIR", "/nonexistent/kho", 1)
            let workbook = WorkbookRecords(Self.columns, WorkbookTests.source(Self.columns.fields))
            var out: [UInt8] = []
            try workbook.begin(into: &out)
            var random = SystemRandomNumberGenerator()
            let failure = #expect(throws: RecordWriterError.self) {
                for number in 0..<1_000 {
                    let key = Array("\(number)".utf8)
                    let text = Hex.encode((0..<5_000).map { _ in UInt8.random(in: 0...255, using: &random) })
                    let record = RecordTextTests.record(key, [(FieldID(1), .string(text), .string)])
                    try workbook.write(record: record.span.bytes, key: key.span.bytes, into: &out)
                }
            }
            guard case let .temporaryFile(error)? = failure else { exit(1) }
            #expect(error.code == ENOENT && error.path.hasPrefix("/nonexistent/kho/"))
        }
    }
}
