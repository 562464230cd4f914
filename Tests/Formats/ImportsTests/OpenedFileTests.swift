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
        return try await OpenedFile(InputFile(Array(text.utf8), name: name), hints, for: dataset, isWhole: isWhole) {
            #expect(!isExact)
            return CodeDigits()
        }
    }

    private func firstKey(_ file: OpenedFile) throws -> String? {
        guard case let .record(record)? = try file.records.next()?.outcome else { return nil }
        return String(decoding: record.key, as: UTF8.self)
    }

    @Test(arguments: [csv, "\u{FEFF}" + csv, json, "\u{FEFF}" + json, "\r\n " + json], ["the file", "export.txt"])
    func anExportIsKnownByItsBeginningIfItsNameSaysNothing(_ text: String, _ name: String) async throws {
        #expect(try firstKey(await open(text, named: name)) == "a")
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
            (false, [.write], [], ["note", "secret"]),
        ] as [(Bool, DatasetActions, [String], [String])])
    func missingFieldsAreKeptOrCleared(
        _ isWhole: Bool, _ actions: DatasetActions, _ kept: [String], _ cleared: [String]
    ) async throws {
        let file = try await open(Self.csv, isExact: false, isWhole: isWhole, actions: actions)
        #expect(file.kept.map(\.name) == kept && file.cleared.map(\.name) == cleared)
        #expect(file.lastLine == 2 && file.keys?.count == 1)
    }
}
