import Core
import Testing

@testable import JSON

@Suite struct JSONReaderTests {
    func read(_ text: String) throws -> Document { try JSONReader.document(Array(text.utf8), file: "f.json") }

    @Test func everyKindOfValueIsRead() throws {
        let text = #" { "a" : [ null, true, false, 0, -12, 1.5, 2e3, "x\n\u00e9\ud83d\ude00\/" ], "b": {} , "c":[]} "#
        #expect(
            try read(text) == [
                "a": [.null, true, false, 0, -12, .double(1.5), .double(2_000), "x\né😀/"], "b": .object([]), "c": [],
            ])
        #expect(try read("9223372036854775807") == .int(.max))
        #expect(try read("-9223372036854775808") == .int(.min))
        #expect(try read("\u{FEFF}1") == 1)
    }

    @Test(arguments: [
        ("", 1, 1, "expected a value, found the end of the text"),
        ("{\n  \"a\": 1,\n}", 3, 1, "expected a member's name in \"quotation marks\""),
        ("[1,]", 1, 4, "expected a value"), ("[1 2]", 1, 4, "expected , or ]"),
        ("{\"a\" 1}", 1, 6, "expected : after the member's name"),
        ("{\"ă\":1,\"ă\":2}", 1, 8, "duplicate member"), ("\"a", 1, 1, "the string is not closed"),
        ("\"a\nb\"", 1, 3, "control character in a string; write it as an escape, such as \\n"),
        ("01", 1, 1, "expected a value"), ("-", 1, 1, "expected a value"),
        ("1.", 1, 3, "expected digits after the decimal point"), ("1e", 1, 3, "expected digits of the exponent"),
        ("1 1", 1, 3, "expected the end of the text"),
        ("9223372036854775808", 1, 1, "the number needs more than 64 bits; write it as a string"),
        ("1e999", 1, 1, "the number is too large"),
        (#""\ud800""#, 1, 2, "incomplete surrogate pair"), (#""\ud800\u0041""#, 1, 2, "incomplete surrogate pair"),
        (#""\udc00""#, 1, 2, "incomplete surrogate pair"),
        (#""\x""#, 1, 2, "unknown escape"), (#""\u12""#, 1, 2, "expected four hexadecimal digits"),
        ("nul", 1, 1, "expected a value"),
        ("NaN", 1, 1, "expected a value"), ("// c\n1", 1, 1, "expected a value"),
        ("{\"a\":1", 1, 1, "the object is not closed"), ("[1", 1, 1, "the array is not closed"),
    ])
    func mistakesHaveTheirPlace(text: String, line: Int, column: Int, message: String) {
        #expect(throws: InputError(file: "f.json", line: line, column: column, message)) { try read(text) }
    }

    @Test func textThatIsNotUTF8IsRefused() {
        #expect(throws: InputError(file: "f", line: 1, column: 2, "the string is not UTF-8")) {
            try JSONReader.document(
                [UInt8(ascii: "["), UInt8(ascii: "\""), 0xC3, UInt8(ascii: "\""), UInt8(ascii: "]")], file: "f")
        }
    }

    @Test func depthIsBoundedAndWhatIsReadCanBeSent() throws {
        let deepest =
            String(repeating: "[", count: Document.depth - 1) + "1" + String(repeating: "]", count: Document.depth - 1)
        let document = try read(deepest)
        #expect(try Document(decoding: document.encoded()) == document)
        #expect(throws: InputError.self) { try read("[" + deepest + "]") }
        #expect(throws: InputError.self) { try read(String(repeating: "[", count: 1_000_000)) }
    }

    @Test func everyTruncationIsRefused() {
        let bytes = Array(#"{"a":[1.5,"é\u00e9",null],"b":{"c":true}}"#.utf8)
        for count in 0..<bytes.count {
            #expect(throws: InputError.self) { try JSONReader.document(Array(bytes[..<count]), file: "f") }
        }
    }

    @Test func severalValuesHaveTheirLines() throws {
        var reader = JSONReader(Array("{\"a\":1}\n[ {\"b\":2},\n 3 ]\n[]\n4\n".utf8), file: "f")
        let values = try reader.sequence()
        #expect(values.map(\.line) == [1, 2, 3, 5])
        #expect(values.map(\.value) == [["a": 1], ["b": 2], 3, 4])
    }
}
