import Core
import Records
import Testing
import Wire

@testable import Tabular

/// The batches of a scan, written piece by piece.
@Suite struct ScanWritingTests {
    private let columns = RecordColumns(keyName: "ma", fields: [])
    private let rows = ["a", "b", "c"].map {
        ScanBatch.Row(key: Array($0.utf8), record: RecordTextTests.record(Array($0.utf8), []))
    }

    @Test(arguments: [(0, ["a", "b", "c"]), (11, ["a", "b", "c"]), (12, ["ab", "c"]), (1_000, ["abc"])])
    func aPieceEndsWithTheRecordThatFillsIt(_ bytes: Int, _ keys: [String]) throws {
        var writer = RecordWriter(.jsonl, columns)
        var rest = rows[...]
        var pieces: [String] = []
        while !rest.isEmpty {
            var piece: [UInt8] = []
            try writer.write(&rest, into: &piece, until: bytes)
            pieces.append(String(decoding: piece, as: UTF8.self))
        }
        #expect(pieces == keys.map { $0.map { "{\"ma\":\"\($0)\"}\n" }.joined() })
    }

    /// An export saves its progress by this.
    @Test func aDamagedRecordStaysFirstAmongTheRest() {
        var writer = RecordWriter(.jsonl, columns)
        var rest = rows[...]
        rest[1].key = [0x78]
        var out: [UInt8] = []
        #expect(throws: RecordWriterError.self) { try writer.write(&rest, into: &out, until: .max) }
        #expect(rest.startIndex == 1 && out == Array("{\"ma\":\"a\"}\n".utf8))
    }
}
