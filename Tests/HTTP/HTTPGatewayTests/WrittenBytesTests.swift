import Core
import JSON
import KhoClient
import Testing

@testable import HTTPGateway

/// Released output, byte for byte.
@Suite struct WrittenBytesTests {
    @Test func theMetricsBeforeTheFirstAnswer() {
        #expect(
            GatewayMetrics().text() == """
                # HELP kho_http_answers_total Answers, by status.
                # TYPE kho_http_answers_total counter
                # HELP kho_http_body_bytes_total Bytes of answers' bodies.
                # TYPE kho_http_body_bytes_total counter
                kho_http_body_bytes_total 0
                # HELP kho_http_cut_answers_total Answers whose reader went before the end.
                # TYPE kho_http_cut_answers_total counter
                kho_http_cut_answers_total 0
                # HELP kho_http_seconds Time from a request's head to the end of its answer.
                # TYPE kho_http_seconds histogram
                kho_http_seconds_bucket{le="0.001"} 0
                kho_http_seconds_bucket{le="0.0025"} 0
                kho_http_seconds_bucket{le="0.005"} 0
                kho_http_seconds_bucket{le="0.01"} 0
                kho_http_seconds_bucket{le="0.025"} 0
                kho_http_seconds_bucket{le="0.05"} 0
                kho_http_seconds_bucket{le="0.1"} 0
                kho_http_seconds_bucket{le="0.25"} 0
                kho_http_seconds_bucket{le="0.5"} 0
                kho_http_seconds_bucket{le="1.0"} 0
                kho_http_seconds_bucket{le="2.5"} 0
                kho_http_seconds_bucket{le="5.0"} 0
                kho_http_seconds_bucket{le="10.0"} 0
                kho_http_seconds_bucket{le="30.0"} 0
                kho_http_seconds_bucket{le="+Inf"} 0
                kho_http_seconds_sum 0.0
                kho_http_seconds_count 0

                """)
    }

    @Test func theMetricsCountAnswersByStatus() {
        let figures = GatewayMetrics()
        for status: UInt in [404, 200, 200] {
            figures.count(
                EndedAnswer(status: status, note: AnswerNote(), bytes: 5, began: .now(), isWhole: status == 200))
        }
        let text = figures.text()
        for lines in [
            "kho_http_answers_total{status=\"200\"} 2\nkho_http_answers_total{status=\"404\"} 1",
            "kho_http_body_bytes_total 15", "kho_http_cut_answers_total 1",
            "kho_http_seconds_bucket{le=\"30.0\"} 3\nkho_http_seconds_bucket{le=\"+Inf\"} 3",
            "kho_http_seconds_count 3",
        ] { #expect(text.contains("\n\(lines)\n"), "\(lines)") }
    }

    @Test func aRecord() throws {
        let values: [(FieldID, Value, ValueKind)] = [
            (FieldID(1), .string("\n\t\u{7F}<\u{202E}"), .string), (FieldID(2), .double(1e-7), .double),
            (FieldID(3), .date(CalendarDate(day: 31)), .date), (FieldID(4), .int64(-12), .int64),
        ]
        let fields = values.map { FieldDefinition(id: $0.0, name: $0.2.name, kind: $0.2) }
        let dataset = DatasetDescription(
            id: DatasetID(1), code: "d", name: "", owner: "a", keyName: "k", sharing: .open, actions: .get,
            schema: Schema(version: 1, fields: fields))
        let key = Array("a\"".utf8)
        let record = RecordCodec.encode(
            key: key, schemaVersion: 1, modifiedAt: LogIndex(1), time: .zero, fields: values)
        let response = try WebResponse.json { json throws(Problem) in
            try RecordText(DatasetView(dataset, policy: LogIndex(1))).append(key, record, to: &json)
        }
        let expected =
            #"{"key":"a\"","fields":{"string":"\n\u0009\#u{7F}<\#u{202E}","double":1e-07,"date":"1970-02-01","int64":-12},"#
            + #""withheld":[]}"#
        guard case let .bytes(body) = response.body else { throw Problem(.internal) }
        #expect(String(decoding: body.readableBytesView, as: UTF8.self) == expected)
    }

    @Test func linkedData() {
        let text = JSONLD.write([
            Triple(subject: "_:a", predicate: "rdf:type", object: .term("dcat:Dataset")),
            Triple(subject: "_:a", predicate: "dct:title", object: .text("</b>\n", nil)),
            Triple(subject: "_:a", predicate: "dct:title", object: .literal("1", type: "xsd:int")),
            Triple(subject: "_:b", predicate: "dct:source", object: .resource("_:a")),
        ])
        #expect(text.hasPrefix(#"{"@context":{"dcat":"http://www.w3.org/ns/dcat#","dcatap":"#))
        #expect(
            text.hasSuffix(
                #"""
                XMLSchema#"},"@graph":[
                {"@id":"_:a","@type":["dcat:Dataset"],"dct:title":[{"@value":"\u003C/b>\u000A"},{"@value":"1","@type":"xsd:int"}]},
                {"@id":"_:b","dct:source":[{"@id":"_:a"}]}
                ]}

                """#))
        #expect(JSONLD.write([]).hasSuffix("\"@graph\":[\n]}\n"))
    }
}
