import Testing

/// Of an answer, what programs rely on is compared, and what is for people is not.
@Suite struct AnswerTests {
    /// Whether it is a difference when a part of the answer is replaced.
    private func finds(
        _ comparison: Comparison, _ file: String, _ answer: String, _ part: String, _ replacement: String
    ) throws -> Bool {
        try #require(answer.contains(part))
        let old = try Answer.document(Array(answer.utf8), file: file)
        let new = try Answer.document(Array(answer.replacing(part, with: replacement).utf8), file: file)
        return !comparison.differences(from: old, to: new).isEmpty
    }

    private func http(_ type: String, _ body: String) -> String {
        "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 OK\r\nContent-Type: \(type)\r\nETag: \"7\"\r\nDate: today\r\n\r\n\(body)"
    }

    @Test(arguments: [
        ("200", "201", true), ("text/csv", "text/plain", true), ("ETag", "Other", true), ("a,b", "b,a", true),
        ("Date", "Access-Control-Allow-Origin", true), ("today", "tomorrow", false), ("7", "8", false),
        ("ETag", "etag", false), ("Date", "Other", false),
    ])
    func statusHeaderFieldsAndBody(_ part: String, _ replacement: String, _ differs: Bool) throws {
        #expect(try finds(.exact, "a.http", http("text/csv", "a,b\n"), part, replacement) == differs)
    }

    @Test(arguments: [
        ("application/problem+json", #"{"code": "kept", "detail": "free"}"#),
        ("application/json", #"{"assumed": ["free"], "rejects": [{"column": "kept", "message": "free"}]}"#),
        ("application/json", #"{"openapi": "3.1.0", "summary": "free", "properties": {"summary": {"type": "kept"}}}"#),
        ("text/html; charset=utf-8", ##"<a href="#free">free</a><a class="free" href="/kept">free</a>"##),
    ])
    func textsForPeopleMayChange(_ type: String, _ body: String) throws {
        #expect(try finds(.among, "a.http", http(type, body), "kept", "other"))
        #expect(try !finds(.among, "a.http", http(type, body), "free", "other"))
    }

    @Test func aDescriptionOfADatasetIsData() throws {
        #expect(try finds(.same, "a.http", http("application/json", #"{"description": "kept"}"#), "kept", "other"))
    }

    @Test func turtleMayGetStatements() throws {
        let answer = http("text/turtle", "<s> a <T> ;\n    <p> <o> .\n")
        #expect(try !finds(.among, "a.http", answer, "<o> .", "<o> ;\n    <q> <r> ."))
        #expect(try finds(.among, "a.http", answer, "<o>", "<r>"))
    }

    @Test(arguments: [
        ("kho_a", "kho_b", true), ("counter", "gauge", true), ("kind=", "sort=", true), ("stage=", "step=", true),
        ("kho_c 1", "", true), ("Help.", "More.", false), (" 3", " 4", false), ("}", #",new="x"}"#, false),
    ])
    func namesTypesAndLabelsOfMetrics(_ part: String, _ replacement: String, _ differs: Bool) throws {
        let page = "# HELP kho_a Help.\n# TYPE kho_a counter\nkho_a{kind=\"\",stage=\"a=\"} 3\nkho_c 1\n"
        #expect(try finds(.same, "a.prom", page, part, replacement) == differs)
    }
}
