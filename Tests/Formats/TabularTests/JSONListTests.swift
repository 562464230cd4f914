import Core
import Testing

@testable import Tabular

/// Lists of objects, of which none is left out.
@Suite struct JSONListTests {
    /// An import goes on behind the last line that is settled.
    @Test func recordsInOneLineHaveNumbersOfTheirOwn() throws {
        let text = "[" + (1...5).map { #"{"ma_so":"\#($0)"}"# }.joined(separator: ",") + "]"
        let read = try SampleFileTests.read(InputFile(Array(text.utf8), name: "f"), names: SmallFile.names)
        #expect(read.records.map(\.line) == [1, 2, 3, 4, 5])
    }

    @Test(arguments: [
        #"[{"ma_so":"1"}]"# + "\n" + #"[{"ma_so":"2"}]"#,
        #"{"items":[{"ma_so":"1"}]}"# + "\n" + #"{"items":[{"ma_so":"2"}]}"#,
        #"{"a":[{"ma_so":"1"}],"n":1,"b":[{"ma_so":"2"}]}"#,
    ])
    func aSecondListIsNotLeftOut(_ text: String) { #expect(SmallFile.read(text) == "refused") }

    @Test func whatStandsAroundAListIsNoRecord() {
        #expect(SmallFile.read(#"{"n":[1],"items":[{"ma_so":"1"}],"next":{"a":[]},"total":1} "#) == "1")
    }

    /// Names are remembered for the whole file.
    @Test func namesOfMembersAreBounded() {
        let text = (1...3_000).map { #"{"ma_so":"\#($0)","x\#($0)":1}"# }.joined(separator: "\n")
        var (cells, row) = (JSONObjectCells(), FileRow())
        for line in text.split(separator: "\n") {
            row.reset(line: 1)
            _ = Array(line.utf8).withUnsafeBytes { cells.read($0, into: &row) }
        }
        #expect(cells.names.count == InputLimits.cells)
    }
}
