import Core
import Testing

@testable import Tokens

@Suite struct ClaimSetTests {
    private func read(_ text: String) throws -> ClaimSet { try ClaimSet(Array(text.utf8)) }

    @Test func valuesAreTheirTexts() throws {
        let claims = try read(
            #" { "iss" : "a\/b" , "exp":1798762500,"yes":true,"no":false,"nothing":null,"x":-1.5e+3,"list":["a",["b"],{"c":"d"},null,7,"é"],"object":{"a":"b"},"\u0074\u1EBF\uD83D\uDE00":"\"\\\b\f\n\r\t"} "#
        )
        #expect(
            claims.text("iss") == "a/b" && claims.text("exp") == "1798762500" && claims.text("yes") == "true"
                && claims.text("no") == "false")
        #expect(claims.text("x") == "-1.5e+3" && claims.text("tế😀") == "\"\\\u{8}\u{C}\n\r\t")
        for name in ["nothing", "list", "object", "missing", "a", "c", ""] {
            #expect(claims.text(name) == nil, "\(name)")
        }
        #expect(claims.has("nothing") && claims.has("object") && !claims.has("a"))
        // As bytes: an e with an accent of its own is another text.
        for (value, isThere) in [
            ("a", true), ("7", true), ("é", true), ("e\u{301}", false), ("b", false), ("c", false), ("d", false),
            ("", false),
        ] {
            #expect(claims.holds("list", value) == isThere, "\(value)")
        }
        #expect(
            claims.holds("iss", "a/b") && !claims.holds("iss", "a") && !claims.holds("object", "b")
                && !claims.holds("missing", ""))
        #expect(claims.equals("iss", "a/b") && !claims.equals("list", "a"))
    }

    @Test(arguments: [
        "", "[]", "\"a\"", "{}{}", "{\"a\":1,\"a\":1}", #"{"a":1,"\u0061":1}"#, "{\"x\":{\"a\":1,\"b\":2,\"a\":3}}",
        "{\"x\":[{\"a\":1,\"a\":3}]}",
    ])
    func whatIsNoObjectOfClaims(_ text: String) {
        #expect(throws: (any Error).self) { try read(text) }
    }

    @Test func namesOfDifferentObjectsMayBeTheSame() throws {
        let claims = try read(#"{"a":{"a":{"a":1},"b":1},"b":[{"a":1},{"a":2}],"c":""}"#)
        #expect(claims.text("c") == "" && claims.has("a") && claims.has("b"))
    }

    @Test func levelsAreBounded() throws {
        func nested(_ levels: Int, _ open: String, _ close: String) -> String {
            "{\"a\":" + String(repeating: open, count: levels - 1) + "1" + String(repeating: close, count: levels - 1)
                + "}"
        }
        for (open, close) in [("[", "]"), ("{\"a\":", "}")] {
            #expect(try read(nested(Limits.tokenDepth, open, close)).has("a"))
            #expect(throws: (any Error).self) { try read(nested(Limits.tokenDepth + 1, open, close)) }
        }
    }

    @Test(
        arguments: [
            ("1798762500", 1_798_762_500), ("\"1798762500\"", 1_798_762_500), ("1798762500.9", 1_798_762_500),
            ("1.7987625E9", 1_798_762_500), ("0", 0),
            ("253402300799", 253_402_300_799), ("253402300800", nil), ("1798762500000", nil), ("-1", nil),
            ("\"\"", nil), ("\"soon\"", nil), ("\"0x10\"", nil), ("\"nan\"", nil),
            ("\"inf\"", nil), ("\" 1\"", nil), ("1e400", nil), ("null", nil), ("[1]", nil), ("true", nil),
            ("99999999999999999999999999", nil),
        ] as [(String, Int64?)])
    func timesAreNumbersOrTexts(_ value: String, _ seconds: Int64?) throws {
        #expect(try read("{\"exp\":\(value)}").seconds("exp") == seconds)
    }
}
