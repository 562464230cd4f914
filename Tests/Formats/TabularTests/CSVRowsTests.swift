import Core
import Tabular
import TestSeed
import Testing

@testable import Tabular

@Suite struct CSVRowsTests {
    /// Every row's cells (nil for an empty cell without quotation marks) with its line.
    func read(_ bytes: [UInt8], block: Int = 1 << 18, isStrict: Bool = true) throws -> [(line: Int, cells: [String?])] {
        let reader = CSVRows(TextBlocks(InputFile(bytes, name: "f.csv"), blockBytes: block), isStrict: isStrict)
        var rows: [(line: Int, cells: [String?])] = []
        var row = FileRow()
        while try reader.next(&row) {
            rows.append(
                (
                    row.line,
                    row.cells.map { cell in
                        let bytes = row.bytes[cell.start..<cell.end]
                        return bytes.isEmpty && cell.kind == .text
                            ? nil : String(validating: bytes, as: UTF8.self) ?? "not UTF-8"
                    }
                ))
        }
        return rows
    }

    @Test func recordsAreTheSameHoweverTheBytesArrive() throws {
        let text = "\u{FEFF}mã,tên\r\n1,\"a \"\"b\"\", c\"\n\n\"x\r\ny\",\r\n2,\"\"\n,e\u{301}"
        for block in [1, 2, 3, 5, 1 << 18] {
            let records = try read(Array(text.utf8), block: block)
            #expect(records.map(\.line) == [1, 2, 4, 6, 7])
            #expect(
                records.map(\.cells) == [
                    ["mã", "tên"], ["1", "a \"b\", c"], ["x\r\ny", nil], ["2", ""], [nil, "e\u{301}"],
                ])
        }
    }

    @Test func bytesAreKeptAsTheyAre() throws {
        let cell = try #require(try read(Array("e\u{301}\r\n".utf8)).first?.cells[0])
        #expect(Array(cell.utf8) == [0x65, 0xCC, 0x81])
    }

    @Test(arguments: [
        (
            "a,b\nc\"d,e\n", 2,
            "a quotation mark inside an unquoted cell; put the cell in quotation marks and double this one"
        ),
        ("a\n\"b\"c\n", 2, "text after the closing quotation mark of cell 1; a mark inside is written twice"),
        ("a\nbé,\"c\nd\n", 2, "the quotation mark that opens cell 2 is never closed"),
        ("a\rb\n", 1, "a carriage return without a line feed"),
    ])
    func whatIsNotCSVHasItsPlace(text: String, line: Int, message: String) {
        for block in [1, 1 << 18] {
            #expect(throws: FileRefusal(message, line: line)) { try read(Array(text.utf8), block: block) }
        }
    }

    /// Spreadsheets and people put a mark inside a cell, blanks before one, and end lines as Macs did.
    @Test func whatPeopleWriteIsRead() throws {
        let text = "a, \"b, c\" ,d \"e\"\r\"f\",g\n"
        for block in [1, 7, 1 << 18] {
            let rows = try read(Array(text.utf8), block: block, isStrict: false)
            #expect(rows.map(\.cells) == [["a", "b, c", "d \"e\""], ["f", "g"]])
        }
    }

    @Test func cellsAndRecordsAreBounded() {
        let long = [UInt8](repeating: UInt8(ascii: "a"), count: InputLimits.cellBytes + 1)
        let cell = FileRefusal("cell 1 has more than 1 MiB; is a closing quotation mark missing?", line: 1)
        #expect(throws: cell) { try read(long) }
        #expect(throws: cell) { try read([UInt8(ascii: "\"")] + long + [UInt8(ascii: "\"")]) }
        #expect(throws: FileRefusal("the quotation mark that opens cell 1 is never closed", line: 1)) {
            try read([UInt8(ascii: "\"")] + long)
        }
        #expect(throws: FileRefusal("the row has more than 1024 cells", line: 1)) {
            try read([UInt8](repeating: UInt8(ascii: ","), count: InputLimits.cells))
        }
    }

    @Test func notUTF8IsSeenInItsCell() throws {
        #expect(try read([0xC3, UInt8(ascii: ","), UInt8(ascii: "a")]).first?.cells == ["not UTF-8", "a"])
    }

    /// With the mark behind it, a quotation mark, a comma or a line feed is one `Character`, which is none of these.
    @Test func signsAreSignsBeforeACombiningMark() throws {
        let cells: [String?] = ["a\"\u{301}b", ",\u{301}", "\n\u{301}", "\"\u{338}"]
        let text = CSVWriter.record(cells)
        #expect(text.utf8.elementsEqual("\"a\"\"\u{301}b\",\",\u{301}\",\"\n\u{301}\",\"\"\"\u{338}\"\r\n".utf8))
        #expect(Self.same(try #require(try read(Array(text.utf8)).first?.cells), cells))
    }

    private static let texts = [
        "", " ", "yes", "NO", "null", "~", "001", "12", "1.5", "-", "- a", "a: b", "a #b", "#", "'", "\"", "Sở Y tế",
        "2024-01-31", "a\nb", "\u{1B}", "{", "[x]",
        "&a", "*a", "!t", "%", "@", "`", "|", ">", "e\u{301}", "\u{1F600}", "true", "1e5", "0x1F", ".inf", "a ", "=",
        "<<", "x\u{FEFF}", "\u{85}", "?", "a,b",
    ]

    @Test func whatIsWrittenIsReadAgain() throws {
        let seed = TestSeed.value
        var random = SeededRandom(seed: seed)
        for _ in 0..<200 {
            let rows = (0..<Int.random(in: 1..<5, using: &random)).map { _ -> [String?] in
                (0..<3).map { _ in
                    Bool.random(using: &random)
                        ? nil : (Self.texts + [",", "\"\"", "\r\n", " x ", "\"\u{301}"]).randomElement(using: &random)
                }
            }
            let text = rows.map { CSVWriter.record($0) }.joined()
            let read = try read(Array(text.utf8))
            #expect(read.map(\.cells).elementsEqual(rows, by: Self.same), "seed \(seed): \(rows)")
        }
    }

    /// By their bytes.
    static func same(_ a: [String?], _ b: [String?]) -> Bool {
        a.map { $0.map { Array($0.utf8) } } == b.map { $0.map { Array($0.utf8) } }
    }
}
