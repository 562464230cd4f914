import Core
import JSON
import Testing

@Suite struct JSONTextTests {
    private func text(_ write: (inout JSONText) -> Void) -> String {
        var json = JSONText(.minimal)
        write(&json)
        return String(decoding: json.bytes, as: UTF8.self)
    }

    @Test(
        arguments: [
            (0, "0.0"), (-0.0, "-0.0"), (1, "1.0"), (0.1, "0.1"), (0.1 + 0.2, "0.30000000000000004"), (1e-5, "1e-05"),
            (1e15, "1000000000000000.0"), (1e16, "1e+16"), (.greatestFiniteMagnitude, "1.7976931348623157e+308"),
            (.leastNonzeroMagnitude, "5e-324"), (.infinity, "null"), (-.infinity, "null"), (.nan, "null"),
        ] as [(Double, String)])
    func aDoubleHasItsShortestForm(_ number: Double, _ written: String) {
        #expect(text { $0.double(number) } == written)
        #expect(JSONWriter.compact([.double(number), 1]) == "[\(written),1]")
    }

    @Test func wholeNumbersAndDatesHaveAllTheirDigits() {
        for number in [0, 9, 10, -1, Int64.min, .max] { #expect(text { $0.int(number) } == "\(number)") }
        #expect(text { $0.unsigned(.max) } == "18446744073709551615")
        #expect(text { $0.date(year: 987, month: 6, day: 5) } == #""0987-06-05""#)
        #expect(text { $0.date(year: 12_026, month: 12, day: 31) } == #""12026-12-31""#)
    }

    @Test func commasAreInserted() {
        let written = text { json in
            json.begin()
            json.member("a", "b")
            json.member("c", 1)
            json.name(written: Array(#""d":"#.utf8))
            json.beginArray()
            json.lineBeforeValue()
            json.null()
            json.lineBeforeValue(indent: 1)
            json.raw(written: Array("{}".utf8))
            json.lineBeforeEnd()
            json.endArray()
            json.member("e", false)
            json.end()
        }
        #expect(written == "{\"a\":\"b\",\"c\":1,\"d\":[\nnull,\n {}\n],\"e\":false}")
    }

    @Test func aDocumentIsCompactOrIndented() {
        let document: Document = ["a\t": [true, ["b": .null], []], "c": .object([])]
        #expect(JSONWriter.compact(document) == #"{"a\t":[true,{"b":null},[]],"c":{}}"#)
        #expect(
            JSONWriter.indented(document) == #"""
                {
                  "a\t": [
                    true,
                    {
                      "b": null
                    },
                    []
                  ],
                  "c": {}
                }
                """#)
    }
}
