import Core
import Records
import Testing

@testable import Inference
@testable import Tabular

@Suite struct JSONRowsTests {
    /// Each row's line with its cells as `name=text`, or what is wrong with it.
    func read(_ text: String, _ layout: JSONRows.Layout? = nil, block: Int = 1 << 18) throws -> [String] {
        let bytes = Array(text.utf8)
        let names = ColumnNames(schema: SmallFile.names.schema, keyName: "k")
        let found = JSONRecognition.layout(of: try TextBlocks.text(of: bytes), names: names)
        let reader = JSONRows(TextBlocks(InputFile(bytes, name: "f"), blockBytes: block), layout ?? found)
        var rows: [String] = []
        var row = FileRow()
        while try reader.next(&row) {
            let cells = zip(reader.names, row.cells).filter { $0.1.kind != .missing }.map { "\($0)=\(row.text($1))" }
            rows.append("\(row.line) " + (row.fault ?? cells.joined(separator: " ")))
        }
        return rows
    }

    @Test func aWrongLineDoesNotHideTheNext() throws {
        let text = "{\"k\":\"a\",\"d\":12.50}\n\n{\"k\":}\r\n{\"k\":\"b\"}"
        for block in [1, 3, 1 << 18] {
            #expect(try read(text, .lines, block: block) == ["1 k=a d=12.50", "3 column 6: expected a value", "4 k=b"])
        }
    }

    @Test(arguments: [
        "[{\"k\":\"a\"},\n{\"k\":\"b\"}]", "{\"k\":\"a\"}\n{\"k\":\"b\"}\n", "{\n\"k\":\"a\"}\n{\n\"k\":\"b\"}",
        "{\"total\": 2, \"data\": [{\"k\":\"a\"},\n {\"k\":\"b\"}], \"next\": null}",
        "\u{FEFF}[\n{\"k\":\"\\u0061\"}, {\"k\":\"b\"}\n]\n",
    ])
    func objectsAreFoundWhereverTheyStand(_ text: String) throws {
        for block in [1, 1 << 18] {
            #expect(try read(text, block: block).map { String($0.drop { $0 != " " }) } == [" k=a", " k=b"])
        }
    }

    /// A text with marks, brackets and escapes in it is one text.
    @Test func textsHideNoBrackets() throws {
        let text = #"[{"k":"]}\\\"","l":["a","]"],"m":{"x":"}"},"n":null,"o":true,"p":-1.5e3}]"#
        #expect(try read(text) == [#"1 k=]}\" l=["a","]"] m={"x":"}"} n= o=true p=-1.5e3"#])
    }

    @Test func aRecordWithoutEndIsRefused() {
        let text = String(repeating: "1", count: InputLimits.lineBytes + 1)
        #expect(throws: FileRefusal("the record has more than 4 MiB", line: 1)) { try read(text, .lines) }
        let refusal = #expect(throws: FileRefusal.self) { try read("[\n{\"k\":") }
        #expect(refusal?.line == 2 && refusal?.message.hasPrefix("the file ends inside an object") == true)
    }

    /// Wherever a file is cut, the refusal says so, also after a second list.
    @Test func aCutFileIsCalledCutOff() {
        let start = #"{"data":["#
        let text = start + #"{"k":"a"},{"k":"b"}],"more":[{"k":"c"}]}"#
        let layout = JSONRows.Layout.list(.init(start: start.count, depth: 1))
        for count in start.count..<text.count {
            let refusal = #expect(throws: FileRefusal.self) { try read(String(text.prefix(count)), layout) }
            #expect(refusal?.message.contains("cut off") == true, "\(count)")
            #expect(refusal?.remedy != nil)
        }
        let refusal = #expect(throws: FileRefusal.self) { try read(text, layout) }
        #expect(refusal?.message == "there is unexpected text after the list of records")
    }
}
