import Core
import KhoClient
import NIOCore
import NIOHTTP1
import Records
import Testing

@testable import HTTPGateway

/// Requests taken apart.
@Suite struct HTTPRequestTests {
    @Test func onlyAValidTraceparentIsLogged() {
        func trace(_ parts: String...) -> String {
            let headers: HTTPHeaders = ["traceparent": parts.joined(separator: "-")]
            return AnswerNote().traced(by: .init(version: .http1_1, method: .GET, uri: "/", headers: headers)).trace
        }
        let (id, parent) = (String(repeating: "4b", count: 16), "00f067aa0ba902b7")
        #expect(trace("00", id, parent, "01") == id)
        #expect(trace("ff", id, parent, "01").isEmpty)
        #expect(trace("00", String(repeating: "0", count: 32), parent, "01").isEmpty)
        #expect(trace("00", id, String(repeating: "0", count: 16), "01").isEmpty)
    }
    private func same(_ a: [String], _ b: [String]) -> Bool { a.map { Array($0.utf8) } == b.map { Array($0.utf8) } }

    @Test(arguments: [
        ("/", [""]), ("/v1/datasets", ["v1", "datasets"]), ("/a//b/", ["a", "", "b", ""]),
        ("/a/../b", ["a", "..", "b"]),
        ("/a%2Fb/%2e%2E", ["a/b", ".."]), ("/a+b", ["a+b"]), ("/e%CC%81", ["e\u{301}"]), ("/%C3%A9", ["\u{E9}"]),
        ("https://evil.example/a?b", ["a"]), ("http://evil.example", [""]), ("http://evil.example?a=1", [""]),
    ])
    func aPathIsTakenApartAndNotNormalised(_ text: String, _ path: [String]) throws {
        #expect(same(try RequestTarget(text).path, path))
    }

    @Test(arguments: [
        ("/?a=b&c", ["a", "b", "c", ""]), ("/?a+b=c%2Bd+e", ["a b", "c+d e"]), ("/?a=b=c&&a=", ["a", "b=c", "a", ""]),
        ("/?", []),
        ("/?a=/?", ["a", "/?"]),
    ])
    func aQueryIsTakenApart(_ text: String, _ query: [String]) throws {
        #expect(same(try RequestTarget(text).query.flatMap { [$0.name, $0.value] }, query))
    }

    @Test(arguments: [
        "", "a", "*", "/%", "/%1", "/%1g", "/%FF", "/%C0%AF", "/?%E1%BA", "evil.example:443", "://a/b", "*://a/b",
        "a?b=http://c/d",
    ])
    func whatIsNoURLIsRefused(_ text: String) {
        let fault = #expect(throws: RequestFault.self) { try RequestTarget(text) }
        #expect(fault.map { Problem($0).status } == .badRequest)
    }

    @Test(arguments: ["", "a/b?c=d&e#f%g+h i", "Đất ở", "'=\"\\", "\u{0}\u{7F}", "~-._(),*:@!"])
    func whatIsEscapedComesBack(_ text: String) {
        let escaped = PercentEncoding.encoded(text)
        #expect(PercentEncoding.decoded(escaped)?.utf8.elementsEqual(text.utf8) == true)
        #expect(PercentEncoding.decoded(escaped.utf8, plusIsSpace: true)?.utf8.elementsEqual(text.utf8) == true)
        #expect(escaped.utf8.allSatisfy { $0 > 0x20 && $0 < 0x7F && !"/?#&=+\"\\".utf8.contains($0) })
    }

    private func page(_ query: String) throws -> PageQuery {
        try PageQuery(WebRequest(method: .GET, target: try RequestTarget("/?" + query), headers: [:]))
    }

    @Test func aSlowBodyKeepsItsTokenOnlyWhereItIsUsedAndForABoundedTime() throws {
        func age(_ method: HTTPMethod, _ seconds: UInt64) throws -> UInt64 {
            var request = WebRequest(method: method, target: try RequestTarget("/"), headers: [:])
            request.bodySeconds = seconds
            return request.tokenAgeSeconds
        }
        #expect(try [age(.PUT, 40), age(.POST, 40_000), age(.GET, 40), age(.DELETE, 40)] == [40, 960, 0, 0])
    }

    /// A page begins with the first key that there can be behind `after`.
    @Test func aPageBeginsBehindAKey() throws {
        #expect(try page("").selection.from.isEmpty)
        #expect(try page("after=ab").selection.from == [97, 98, 0])
        #expect(try page("after=e%CC%81").selection.from == [0xC3, 0xA9, 0])
        let longest = [UInt8](repeating: 97, count: Limits.recordKeyBytes)
        #expect(
            try page("after=" + String(decoding: longest, as: UTF8.self)).selection.from == longest.dropLast() + [98])
    }

    @Test(arguments: [
        "limit=0", "limit=1001", "limit=a", "limit=", "limit=1&limit=2", "Limit=1",
    ])
    func aWrongParameterIsRefused(_ query: String) {
        #expect(throws: Problem.self) { try page(query) }
    }

    // MARK: Values

    private let view = DatasetView(
        DatasetDescription(
            id: DatasetID(1), code: "d", name: "", owner: "a", keyName: "k", sharing: .open, actions: .write,
            schema: Schema(
                version: 1,
                fields: ValueKind.allCases.enumerated().map { place, kind in
                    FieldDefinition(
                        id: FieldID(UInt16(place + 1)), name: "\(kind)", title: "", kind: kind,
                        scale: kind == .decimal ? 2 : 0,
                        sensitivity: .public)
                })), policy: LogIndex(1))

    /// The values of an object's members; nil if one is none of its field's kind.
    private func values(_ json: String) throws -> [Value]? {
        var headers = HTTPHeaders()
        headers.add(name: "Content-Type", value: "application/json; charset=utf-8")
        let request = WebRequest(
            method: .PUT, target: try RequestTarget("/"), headers: headers,
            body: ByteBuffer(string: "{\"fields\": \(json)}"))
        let body = try JSONBody(request, known: ["fields"])
        return try? FieldValues.fields(body["fields"], digits: body.digits?["fields"], view).map(\.value)
    }

    @Test(
        arguments: [
            (#"{"int64": 5e1}"#, .int64(50)), (#"{"int64": 9223372036854775807}"#, .int64(.max)),
            (#"{"int64": null}"#, .null),
            (#"{"double": 1}"#, .double(1)),
            (#"{"decimal": "12.5"}"#, .decimal(DecimalValue(unscaled: 1_250, scale: 2))),
            (#"{"list": ["a", ""]}"#, .list(["a", ""])),
            (#"{"timestamp": "2026-12-31T15:00:00+07:00"}"#, .timestamp(1_798_704_000_000)),
            (#"{"timestamp": "2026-12-31T04:30:00.5-03:30"}"#, .timestamp(1_798_704_000_500)),
            (#"{"timestamp": "2026-12-31T08:00:00Z"}"#, .timestamp(1_798_704_000_000)),
            (#"{"timestamp": "2026-12-31T08:00:00.1239999Z"}"#, .timestamp(1_798_704_000_123)),
            (#"{"timestamp": "2026-12-31T15:00:00.000000+07:00"}"#, .timestamp(1_798_704_000_000)),
            (#"{"bytes": "00Ff"}"#, .bytes([0, 255])),
        ] as [(String, Value)])
    func aValueIsTaken(_ json: String, _ value: Value) throws { #expect(try values(json) == [value]) }

    @Test(arguments: [
        #"{"int64": 1.5}"#, #"{"int64": "1"}"#, #"{"int64": 1e18}"#, #"{"decimal": 1.501}"#, #"{"decimal": "1.234"}"#,
        #"{"date": "2026-02-29"}"#,
        #"{"timestamp": "2026-12-31"}"#, #"{"timestamp": "2026-12-31T15:00:00+7:00"}"#,
        #"{"timestamp": "2026-12-31T15:00:00+07:60"}"#,
        #"{"timestamp": "2026-12-31T15:00:00.+07:00"}"#, #"{"timestamp": "2026-12-31T15:00:00++7:00"}"#,
        #"{"timestamp": "2026-12-31T15:00:00.0000"}"#,
        #"{"bool": 1}"#, #"{"string": 1}"#, #"{"list": "a"}"#, #"{"list": [1]}"#, #"{"bytes": "0"}"#, #"{"none": 1}"#,
        "[]", "null",
    ])
    func aValueOfAnotherKindIsRefused(_ json: String) throws { #expect(try values(json) == nil) }

    @Test(
        arguments: [
            ("12", 1_200), ("0.1", 10), ("-12.5000", -1_250), ("1.25E+3", 125_000), ("0E-8", 0),
            ("92233720368547758.07", Int64.max), ("92233720368547758.08", nil), ("0.10000000000000000001", nil),
            ("1e-300", nil), ("1e300", nil), ("9223372036854775807", nil),
        ] as [(String, Int64?)])
    func aNumberIsADecimalOnlyIfNoDigitIsLost(_ number: String, _ unscaled: Int64?) throws {
        let expected: [Value]? = unscaled.map { [.decimal(DecimalValue(unscaled: $0, scale: 2))] }
        #expect(try values(#"{"decimal": \#(number)}"#) == expected)
    }

    @Test(arguments: [
        ("T00:00:00", true), ("T00:00", true), ("T00:00:00.0000000", true), ("T00:00:00Z", true),
        ("T00:00:00.000+07:00", true), ("T00:00-05:00", true), ("T17:00:00Z", false), ("T00:00:01Z", false),
        ("T00:00:00.0000001Z", false), ("T", false), ("Z", false), ("T00:00:00+7", false),
        ("T00:00:00.000+0000", true), ("T00:01", false),
    ])
    func aDateMayHaveATimeOfZero(_ time: String, _ isTaken: Bool) throws {
        let day = try Value(text: "2026-12-31", kind: .date)
        #expect(try values(#"{"date": "2026-12-31\#(time)"}"#) == (isTaken ? [day] : nil))
    }

    @Test(arguments: [
        ("08:00Z", true), ("15:00+07:00", true), ("15:00:00.000+0700", true), ("03:00-0500", true), ("08:00", false),
        ("08:00.0Z", false), ("08Z", false),
    ])
    func aTimestampMayLackSecondsButNotItsZone(_ time: String, _ isTaken: Bool) throws {
        let instant = try Value(text: "2026-12-31T08:00:00Z", kind: .timestamp)
        #expect(try values(#"{"timestamp": "2026-12-31T\#(time)"}"#) == (isTaken ? [instant] : nil))
    }

    @Test func theKeyMayBeListedAmongTheFields() throws {
        #expect(try view.fields(named: ["k", "date"]) == view.fields(named: ["date"]))
    }

    @Test func aKeysLengthCountsAfterComposing() throws {
        let letter: String = "e\u{323}\u{302}"
        #expect(try RecordKey.read(String(repeating: letter, count: 169), "key").utf8.count == Limits.recordKeyBytes)
        #expect(throws: Problem.self) { try RecordKey.read(String(repeating: letter, count: 170), "key") }
    }

    @Test(arguments: [30, 31]) func aLongTextIsComposedUpToThirtyMarksInARow(_ marks: Int) {
        let text: String = String(repeating: "e", count: 600) + String(repeating: "\u{301}", count: marks)
        #expect(FieldValues.composed(text).utf8.elementsEqual(text.utf8) == (marks > 30))
    }

    // MARK: How much at a time

    @Test func aPrincipalHasSoManyRequestsAtATime() throws {
        let load = PrincipalLoad(requestsMax: 2, filesMax: 1)
        var permits = [try load.request(), try load.request(), try load.file()]
        for more in [load.request, load.file] as [() throws -> ConcurrencyPermit] {
            do {
                _ = try more()
                Issue.record("one too many")
            } catch let problem as Problem { #expect(problem.status == .tooManyRequests && problem.retryAfter == 1) }
        }
        #expect(!load.isIdle)
        permits.removeAll()
        #expect(load.isIdle)
        permits.append(try load.request())
    }

    @Test func theDateHasTheFixedForm() {
        #expect(HTTPDate.text(second: 784_111_777) == "Sun, 06 Nov 1994 08:49:37 GMT")
    }
}
