import Core
import KhoClient
import NIOCore
import NIOHTTP1
import Records
import Testing

@testable import HTTPGateway

/// Requests as proxies, browsers and libraries change them.
@Suite struct ChangedRequestTests {
    private func request(_ target: String, _ headers: HTTPHeaders = [:], json: String? = nil) throws -> WebRequest {
        var headers = headers
        if json != nil { headers.add(name: "Content-Type", value: "application/json") }
        return WebRequest(
            method: json == nil ? .GET : .POST, target: try RequestTarget(target), headers: headers,
            body: ByteBuffer(string: json ?? ""))
    }

    @Test(
        arguments: [
            ("records/12%2F2026", .record("d", key: "12/2026")), ("records/12/2026", .record("d", key: "12/2026")),
            ("records//a%2F", .record("d", key: "/a/")), ("records/a/", nil), ("records/", nil), ("count/a", nil),
            ("?limit=1&after=a", .records("d")), ("", nil),
        ] as [(String, Route?)])
    func aPathStandsForTheSameInEachSpelling(_ rest: String, _ route: Route?) throws {
        #expect(Route(try RequestTarget("/v1/datasets/d/" + rest)) == route)
    }

    @Test(arguments: [
        #""82""#, #"W/"82""#, #""82-gzip""#, #"W/"82-br""#, #""82--gzip""#, #""82;gzip""#, #""82"-gzip"#,
        #""82-gzip", "82""#,
    ])
    func aTagIsKnownAsProxiesChangeIt(_ tag: String) throws {
        #expect(try RecordVersion.condition(ifMatch: tag) == .modifiedAt(LogIndex(82)))
        let request = try request("/", ["If-None-Match": "\"1\", \(tag)"])
        #expect(request.knows(#""82""#) && !request.knows(#""8""#) && !request.knows(#""820""#))
    }

    @Test(arguments: [("82", 400), ("", 400), (#""82"#, 400), (#""1", "2""#, 400), (#""a""#, 412), (#""0""#, 412)])
    func whatIsNoVersionIsNoCondition(_ tag: String, _ status: Int) {
        #expect(
            #expect(throws: Problem.self) { try RecordVersion.condition(ifMatch: tag) }?.status.code == UInt(status))
    }

    @Test(arguments: [("82", 400), (#""82""#, 412)])
    func aWrongTagIsReportedBeforeConditionsThatContradict(_ tag: String, _ status: UInt) throws {
        let both = try request("/", ["If-Match": tag, "If-None-Match": "*"])
        #expect(#expect(throws: Problem.self) { try WriteCondition(both) }?.status.code == status)
    }

    @Test(arguments: [("a\u{D0000}", "the key may have only characters of Unicode 15.0"), ("đ😀", nil)])
    func aRefusedKeyIsExplained(_ key: String, _ detail: String?) {
        var refused = Problem(.invalidRequest), other = Problem(.conflict)
        RecordKey.explain(&refused, key: Array(key.utf8))
        RecordKey.explain(&other, key: Array(key.utf8))
        #expect(refused.detail == detail && other.detail == nil)
        let rule = "a key is 1 to 507 bytes of UTF-8 in NFC"
        var named = Problem.invalid(rule)
        RecordKey.explain(&named, key: Array(key.utf8))
        #expect(named.detail == detail ?? rule)
    }

    @Test func trackingParametersAreLeftOut() throws {
        let shared = try request("/?fbclid=a&limit=2&utm_source=b&utm_source=c&zarsrc=1")
        #expect(try shared.parameters(["limit"]) == ["limit": "2"])
        let misspelt = try request("/?fbclid=a&wehre=b")
        #expect(#expect(throws: Problem.self) { try PageQuery(misspelt) }?.detail?.contains(#""wehre""#) == true)
    }

    @Test func aMemberThatIsNullIsLeftOut() throws {
        let nulls = try request("/", json: #"{"where": null, "after": null, "limit": null, "fields": null}"#)
        #expect(try PageQuery(nulls) == PageQuery())
        let misspelt = try request("/", json: #"{"wehre": null}"#)
        #expect(#expect(throws: Problem.self) { try PageQuery(misspelt) }?.detail?.contains(#""wehre""#) == true)
    }

    @Test func anEmptyOptionSaysNothing() throws {
        func reader(_ query: String) throws -> UploadReader {
            try UploadReader(request("/?" + query, ["Content-Type": "text/csv"]), in: UploadResources(fileBytes: 1))
        }
        #expect(try reader("whole=&exact=&dates=&sheet=&utm_source=a").arguments == reader("").arguments)
        #expect(try reader("whole").arguments.isWhole && reader("dry-run").arguments.isDryRun)
        for query in ["dry-run=", "hole="] { #expect(throws: Problem.self) { try reader(query) } }
    }

    // MARK: Filters

    private let view = DatasetView(
        DatasetDescription(
            id: DatasetID(1), code: "d", name: "", owner: "a", keyName: "k", sharing: .open, actions: .scan,
            schema: Schema(
                version: 1,
                fields: [
                    FieldDefinition(id: FieldID(1), name: "name", kind: .string),
                    FieldDefinition(id: FieldID(2), name: "at", kind: .timestamp),
                ])), policy: LogIndex(1))

    @Test(arguments: [
        ("name = 'e\u{301}' OR nmae = 'x'", #"unknown field "nmae""#, 16), ("k CONTAINS '1'", "WORDS", 11),
        ("name LIKE '%x%'", "CONTAINS WORDS", 10), ("name = 7600", "in quotation marks", 7),
    ])
    func aRefusedFilterIsExplained(_ text: String, _ reason: String, _ position: Int) {
        let problem = view.explained(Problem(.invalidCondition), filter: text)
        #expect(problem.detail?.contains(reason) == true && problem.position == position)
        #expect(view.explained(Problem(.denied), filter: text) == Problem(.denied))
    }
}
