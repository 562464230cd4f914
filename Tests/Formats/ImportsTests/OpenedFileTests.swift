import Imports
import Inference
import KhoClient
import Tabular
import Testing

/// `kho import` and an upload over HTTP open a file in the same way.
@Suite struct OpenedFileTests {
    private static let csv = "code,name\na,An\n"
    private static let json = #"{"code":"a","name":"An"}"# + "\n"

    /// Has the fields `name`, `note` and the write-only `secret`.
    private func open(
        _ text: String, named name: String = "the file", isExact: Bool = true, format: FileFormat? = nil,
        isWhole: Bool = false, actions: DatasetActions = [.get, .write]
    ) async throws(FileRefusal) -> OpenedFile {
        let fields = ["name", "note", "secret"].enumerated().map {
            FieldDefinition(id: FieldID(UInt16($0 + 1)), name: $1, kind: .string)
        }
        let dataset = DatasetDescription(
            id: DatasetID(1), code: "d", name: "", owner: "a", keyName: "code", sharing: .open, actions: actions,
            schema: Schema(version: 1, fields: fields), writeOnly: [FieldID(3)])
        var hints = ReadingHints()
        (hints.isExact, hints.format) = (isExact, format)
        let file = InputFile(Array(text.utf8), name: name)
        return try await OpenedFile(file, hints, for: dataset, isWhole: isWhole, needsKeys: true) {
            _ in
            nil
        } codeDigits: {
            #expect(!isExact)
            return CodeDigits()
        }
    }

    /// Opens an empty workbook of dataset `from`, exported at the time 1,000, for `dataset`.
    private func open(workbookOf from: String, for dataset: DatasetDescription, seeing other: DatasetDescription?)
        async throws -> OpenedFile
    {
        let fields = dataset.schema.fields
        let source = WorkbookSource(name: from, code: from, owner: "a", summary: nil, time: 1_000, fields: fields)
        var writer = RecordWriter(.workbook(source), RecordColumns(keyName: "code", fields: fields))
        var bytes: [UInt8] = []
        try writer.begin(into: &bytes)
        while try writer.end(into: &bytes) {}
        return try await OpenedFile(InputFile(bytes, name: "f"), ReadingHints(), for: dataset, isWhole: false) {
            _ in
            other
        } codeDigits: {
            CodeDigits()
        }
    }

    @Test func aWorkbookOfAMoreRestrictedOrUnseenDatasetIsRefused() async throws {
        func dataset(_ code: String, _ sensitivity: Sensitivity) -> DatasetDescription {
            var field = FieldDefinition(id: FieldID(1), name: "name", kind: .string)
            field.sensitivity = sensitivity
            return DatasetDescription(
                id: DatasetID(1), code: code, name: code, owner: "a", keyName: "code", sharing: .sharedOnRequest,
                actions: [.get, .write], schema: Schema(version: 1, fields: [field]), writeOnly: [])
        }
        let (firms, persons) = (dataset("firms", .public), dataset("persons", .personal))
        for seen in [persons, nil] {
            let refusal = await #expect(throws: FileRefusal.self) {
                _ = try await open(workbookOf: "persons", for: firms, seeing: seen)
            }
            #expect(refusal?.restrictedSource == "persons")
        }
        #expect(try await open(workbookOf: "firms", for: persons, seeing: firms).otherSource?.code == "firms")
        #expect(try await open(workbookOf: "persons", for: persons, seeing: nil).otherSource == nil)
    }

    private func firstKey(_ file: OpenedFile) throws -> String? {
        guard case let .record(record)? = try file.records.next()?.outcome else { return nil }
        return String(decoding: record.key, as: UTF8.self)
    }

    @Test(arguments: [csv, "\u{FEFF}" + csv, json, "\u{FEFF}" + json, "\r\n " + json], ["the file", "export.txt"])
    func anExportIsKnownByItsBeginningIfItsNameSaysNothing(_ text: String, _ name: String) async throws {
        #expect(try firstKey(await open(text, named: name)) == "a")
    }

    @Test func aRejectedRowIsNotTakenForAMissingOne() async throws {
        let unknown = #"{"code":"b","email":null}"# + "\n"
        let keyless = #"{"name":"An"}"# + "\n"
        #expect(try await open(unknown).keys?.contains(Array("b".utf8)) == true)
        for (text, lacksKeys) in [
            (Self.json, false), ("code,name\n", false), (unknown, false), (Self.json + keyless, true),
        ] {
            #expect(try await open(text).lacksKeys == lacksKeys, "\(text)")
        }
    }

    @Test func theOptionComesBeforeTheNameAndTheNameBeforeTheBeginning() async throws {
        #expect(try firstKey(await open(Self.csv, named: "a.jsonl", format: .csv)) == "a")
        for name in ["a.jsonl", "a.ndjson"] {
            let file = try await open("no object\n" + Self.json, named: name)
            #expect(try [firstKey(file), firstKey(file)] == [nil, "a"])
        }
        await #expect(throws: FileRefusal.self) { _ = try await open(Self.json, named: "a.csv") }
        await #expect(throws: FileRefusal.formatUnknown("a.xlsx")) { _ = try await open("PK", named: "a.xlsx") }
    }

    @Test(
        arguments: [
            (false, [.get, .write], ["note", "secret"], []), (true, [.get, .write], ["secret"], ["note"]),
            (true, [.write], [], ["note", "secret"]),
        ] as [(Bool, DatasetActions, [String], [String])])
    func missingFieldsAreKeptOrCleared(
        _ isWhole: Bool, _ actions: DatasetActions, _ kept: [String], _ cleared: [String]
    ) async throws {
        let file = try await open(Self.csv, isExact: false, isWhole: isWhole, actions: actions)
        #expect(file.kept.map(\.name) == kept && file.cleared.map(\.name) == cleared)
        #expect(file.lastLine == 2 && file.keys?.count == 1)
    }

    @Test func aWriterThatCannotReadMustNameEveryField() async throws {
        let refusal = await #expect(throws: FileRefusal.self) {
            _ = try await open(Self.csv, isExact: false, actions: [.write])
        }
        #expect(refusal?.message.hasSuffix("cannot be kept (note, secret)") == true)
        let whole = try await open("code,name,note,secret\na,An,,\n", isExact: false, actions: [.write])
        #expect(try firstKey(whole) == "a")
    }
}
