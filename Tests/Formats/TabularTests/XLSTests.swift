import Core
import Foundation
import Testing

@testable import Inference
@testable import Tabular

/// Workbooks of Excel 97 to 2003. LibreOffice has saved the samples, except the three that xlwt has written: those with a
/// formula without a result, with a last row, and with emoji.
@Suite struct XLSTests {
    private static let remedy: String = "open it in Excel or LibreOffice, and save it as .xlsx without a password"

    private func sample(_ name: String) throws -> InputFile {
        try InputFile(path: URL(filePath: #filePath).deletingLastPathComponent().path + "/Samples/" + name)
    }

    /// A line for everything that an import learns of a workbook.
    static func contents(_ file: InputFile) throws -> [String] {
        let workbook = try Workbook(file)
        return try workbook.sheets.indices.flatMap { index -> [String] in
            let reader = try workbook.rows(of: index)
            let rows = try HandmadeWorkbook.rows(reader).map { "\($0.line): \($0.cells.joined(separator: " | "))" }
            let merged = reader.mergedCells.map { "\($0)" }.sorted()
            return ["\(workbook.sheets[index])"] + rows + ["\(reader.hiddenRows) hidden"] + merged
        }
    }

    private func refusal(_ change: (inout XLSConverter) -> Void) throws -> FileRefusal? {
        var converter = XLSConverter()
        change(&converter)
        let file = try sample("every-kind-of-cell.xls")
        return #expect(throws: FileRefusal.self) { try converter.converted(file) }
    }

    @Test(arguments: ["every-kind-of-cell", "dates-from-1904"])
    func bothFormatsHaveTheSameCells(_ name: String) throws {
        #expect(try Self.contents(sample(name + ".xls")) == Self.contents(sample(name + ".xlsx")))
    }

    @Test func formatsAndFormulasKeepTheirMeaning() throws {
        let text = try Self.contents(sample("every-kind-of-cell.xls")).joined(separator: "\n")
        for cell in [
            "date in words | date 2024-03-05", "zeros | number 07687", "days | formattedNumber 12", "sum | number 3",
            "zero | number 0", "joined | text Hà Nội", "comparison | bool true", "division | error #DIV/0!",
            "typed | string NULL", "markup | text  <a> & \"b\" ", "1 hidden", "isHidden: true",
        ] {
            #expect(text.contains(cell), "\(cell)")
        }
    }

    @Test func aDatasetIsInferredAndReadAsFromTheNewFormat() throws {
        let old = try FileRun(sample("dates-from-1904.xls"), .inferred)
        let new = try FileRun(sample("dates-from-1904.xlsx"), .inferred)
        #expect(old.values != "refused" && old.values == new.values)
        #expect(old.kinds == new.kinds && old.messages == new.messages)
    }

    @Test(arguments: [
        ("formula-without-a-result.xls", "a formula has no result"), ("last-row.xls", "may be cut off"),
    ])
    func whatMayBeIncompleteIsRefused(_ name: String, _ message: String) throws {
        let refusal = #expect(throws: FileRefusal.self) { try Self.contents(sample(name)) }
        #expect(refusal?.message.contains(message) == true)
    }

    @Test func aZeroThatMayBeATextConcernsOnlyItsCell() throws {
        #expect(try Self.contents(sample("text-of-a-formula-saved-as-zero.xls")).count { $0.contains("#ZERO?") } == 1)
        let rows = try Self.contents(sample("formulas-that-give-zero.xls")).joined(separator: "\n")
        #expect(rows.ranges(of: "number 0 | number 0 | number 0 | error #ZERO?").count == 3, "\(rows)")
    }

    @Test func theFilesOfOtherWritersAreRead() throws {
        let rows = try Self.contents(sample("unended-chain-and-split-emoji.xls"))
        #expect(rows.count { $0.hasSuffix(String(repeating: "👍", count: 201)) } == 40)
    }

    @Test func aFailureOfTheConverterDoesNotBlameTheFile() throws {
        let refusal = try refusal { $0.script = $0.script.replacing("row_values(row)", with: "row_values(1, 2, 3, 4)") }
        #expect(refusal?.message.hasPrefix("the converter for .xls has failed") == true)
    }

    @Test func aCutFileIsRefused() throws {
        let file = try sample("every-kind-of-cell.xls")
        for count in stride(from: 4, to: file.size - 512, by: file.size / 12) {
            let refusal = HandmadeContainer.refusal(try file.bytes(at: 0, count: count))
            #expect(refusal?.remedy?.commandLine == Self.remedy, "\(count)")
        }
    }

    @Test func eachLimitEndsInARefusal() throws {
        let refusals = try [
            refusal { $0.inputBytesMax = 1_000 }, refusal { $0.outputBytesMax = 1_000 },
            refusal { $0.script = $0.script.replacing("sys.stdin.buffer.read()", with: "bytes(600 << 20)") },
            refusal { $0.script = "import os; os.kill(os.getpid(), 9)" },
            refusal { converter in
                converter.script = "import time; time.sleep(600)"
                converter.secondsMax = 1
            },
        ]
        for refusal in refusals {
            #expect(refusal?.message == "this .xls file needs too much memory or time")
            #expect(refusal?.remedy?.commandLine == Self.remedy)
        }
    }

    @Test func aMissingLibraryIsNamed() throws {
        let refusals = try [
            refusal { $0.python = "/usr/bin/no-python" },
            refusal { $0.script = $0.script.replacing("import xlrd", with: "import no_xlrd") },
        ]
        for refusal in refusals { #expect(refusal?.message.contains("python3-xlrd") == true) }
    }

    @Test func theChildInheritsNothingAndItsFilesHaveNoNames() throws {
        let inheritable = open("/dev/null", O_RDONLY)
        defer { close(inheritable) }
        var converter = XLSConverter()
        converter.script = """
            import os
            descriptors = [each for each in range(1024) if os.path.exists(f"/proc/self/fd/{each}")]
            print(descriptors, open("/proc/self/environ", "rb").read(), os.fstat(0).st_nlink, os.fstat(1).st_nlink)
            """
        let output = try converter.converted(sample("last-row.xls"))
        #expect(try String(decoding: output.bytes(at: 0, count: 100), as: UTF8.self) == "[0, 1, 2] b'' 0 0\n")
    }
}
