import Console
import Core
import JSON
import Testing

/// A catalogue file's limits hold while it is read.
@Suite struct ValueLimitTests {
    /// A reader that went on would report the syntax error at the end.
    @Test(arguments: [
        ("d.yaml", "", "- a\n", "more than 1000000 values"), ("d.yaml", "", "- ", "nested too deeply"),
        ("d.json", "[", "1,", "more than 1000000 values"),
    ])
    func readingStopsAtTheLimit(_ name: String, _ start: String, _ value: String, _ message: String) {
        let text = Array((start + String(repeating: value, count: 1_000_001) + "}").utf8)
        let error = #expect(throws: InputError.self) { try ObjectFile.parse(text, file: name) }
        #expect(error?.message.contains(message) == true)
    }
}
