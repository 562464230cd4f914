import Core
import Glibc
import Records
import TestSeed
import Testing

@testable import Inference
@testable import Tabular

/// Files that are wrong, huge, or change: an error with its place, in bounded memory, and nothing is written.
@Suite struct HostileFileTests {
    private func refusal(_ text: [UInt8], _ hints: ReadingHints = ReadingHints()) -> FileRefusal? {
        do {
            _ = try SampleFileTests.read(InputFile(text, name: "f.csv"), hints)
            return nil
        } catch { return error as? FileRefusal }
    }

    private func refusal(_ text: String) -> FileRefusal? { refusal(Array(text.utf8)) }

    /// No rule comes from a sample: the last row counts as much as the first.
    @Test func theLastRowMayContradictAllOthers() {
        let rows = (1...5_000).map { "CS-\($0),25/12/2026\n" }.joined()
        #expect(refusal("ma_so,ngay_cap\n" + rows) == nil)
        let found = refusal("ma_so,ngay_cap\n" + rows + "CS-0,12/25/2026\n")
        #expect(found?.message == "line 2 has the day first, and line 5002 the month" && found?.column == "ngay_cap")
    }

    @Test func aFileThatChangesIsNoLongerRead() throws {
        let path = "/tmp/kho-changing-\(SystemRandom.uint64()).csv"
        defer { unlink(path) }
        let text = "ma_so,ten\n" + (1...50_000).map { "CS-\($0),An Lạc\n" }.joined()
        try FileAccess.replace(path, Array(text.utf8))
        let surveyed = try SurveyedFile(InputFile(path: path), names: SampleFileTests.names)
        let records = try surveyed.records(requiresAll: false)
        #expect(try records.next() != nil)
        let file = open(path, O_WRONLY | O_APPEND)
        try FileAccess.writeAll(Array("CS-0,x\n".utf8), to: file, path: path)
        close(file)
        #expect(
            throws: FileRefusal(
                "the file changed while it was read", remedy: "repeat the import when nobody writes to it")
        ) {
            while try records.next() != nil {}
        }
    }

    @Test func rowsAndCellsHaveLimits() {
        let key = Array("ma_so,ten\nCS-1,".utf8)
        #expect(refusal(key + [UInt8](repeating: 0x61, count: InputLimits.cellBytes + 1))?.line == 2)
        #expect(refusal(key + [0x22] + [UInt8](repeating: 0x61, count: InputLimits.cellBytes + 1))?.line == 2)
        let columns = Array("ma_so".utf8) + [UInt8](repeating: UInt8(ascii: ","), count: 10_000)
        #expect(refusal(columns)?.message == "the row has more than 1024 cells")
    }

    /// Cut at any place, or with any byte changed, a file gives records, rejects or a refusal.
    @Test func damagedFilesEndInOrder() throws {
        let seed = TestSeed.value
        var random = SeededRandom(seed: seed)
        let samples = [
            "excel-vietnamese-csv-utf-8.csv", "excel-unicode-text.txt", "json-array.json", "every-cell-quoted.csv",
        ]
        for name in samples {
            let file = try SampleFileTests.file(name)
            let original = try file.bytes(at: 0, count: file.size)
            for _ in 0..<60 {
                var bytes = original
                for _ in 0..<Int.random(in: 1...4, using: &random) {
                    bytes[Int.random(in: 0..<bytes.count, using: &random)] =
                        [0, 0xFF, 0x22, 0x0A, 0x3B, 0x5B, 0x7B, 0x61].randomElement(using: &random) ?? 0
                }
                bytes.removeLast(Int.random(in: 0..<bytes.count / 2, using: &random))
                do { _ = try SampleFileTests.read(InputFile(bytes, name: name)) } catch {
                    #expect(error is FileRefusal, "seed \(seed)")
                }
            }
        }
    }

    /// Refusals and rejects may be handed on: they name line, column and cause.
    @Test func noMessageHoldsAValue() throws {
        let secret = "bimat"
        let texts = [
            "ma_so,lao_dong,ngay_cap,hoat_dong\nCS-1,\(secret),\(secret),\(secret)\n",
            "ma_so,ngay_cap\nCS-1,3/4/2026 \(secret)\nCS-2,3/4/2026\n",
            "ma_so,ten\nCS-1,\"\(secret)\n", "{\"ma_so\":\"1\",\"lao_dong\":\"\(secret)\"}\n{\"ma_so\":\(secret)}\n",
            "ma_so,ten\nCS-1,X­ëng méc \(secret)\n",
        ]
        for text in texts {
            let said: String
            do {
                said = try "\(SampleFileTests.read(InputFile(Array(text.utf8), name: "f")).rejects)"
                #expect(said != "[]", "\(text)")
            } catch { said = "\(error)" }
            #expect(!said.contains(secret), "\(said)")
        }
    }

    @Test(
        arguments: [
            ([0xD0, 0xCF, 0x11, 0xE0, 0xA1], "save it as .xlsx without a password"),
            ([0x1F, 0x8B, 8], "gunzip it first"),
            (Array("<html><table>".utf8), "save it as .xlsx"), (Array("%PDF-1.7".utf8), "ask for the table"),
        ] as [([UInt8], String)])
    func whatIsNotReadIsNamedWithTheWayOut(_ start: [UInt8], _ way: String) {
        #expect(refusal(start + [UInt8](repeating: 0x20, count: 600))?.remedy?.commandLine.contains(way) == true)
    }
}
