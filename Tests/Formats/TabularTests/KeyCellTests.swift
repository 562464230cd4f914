import Testing

@testable import Tabular

/// Cells that look like a key or a value, and are none.
@Suite struct KeyCellTests {
    /// What the file's writer was not shown does not replace the value.
    @Test(arguments: ["withheld", "masked"])
    func whatWasWithheldIsNotTaken(_ word: String) {
        #expect(SmallFile.read("ma_so,ten\n1,\"{\"\"\(word)\"\":true}\"\n") == "!withheld")
    }

    @Test func aKeyThatIsMissingOrWrongIsNoKey() {
        #expect(SmallFile.read("ma_so;ten\n#N/A;a\nNULL;b\n#REF!;c\nma_so;ten\n").hasPrefix("!"))
    }

    /// Two files one behind the other.
    @Test func aSecondHeaderIsNoRecord() {
        #expect(SmallFile.read("ma_so;ten\n1;a\nma_so;ten\n2;b\n") == "1 1=a, 2 1=b, !missingKey")
    }
}
