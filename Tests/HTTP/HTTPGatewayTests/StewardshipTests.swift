import Core
import Harness
import JSON
import KhoClient
import OpenAPI
import Testing

@testable import HTTPGateway

/// The routes of stewards on a real cluster.
@Suite(.serialized, ServedCluster.Scope()) struct StewardshipTests {
    /// The stewards of the owner and of the tax office, and a system that is none.
    private struct Office {
        let served: ServedCluster
        let owner: String, tax: String, clerk: String

        init() throws {
            served = try #require(ServedCluster.current)
            let fields = ["name", "commune", "capital"].map { "{name: \($0), kind: string, sensitivity: internal}" }
            let dataset =
                "kind: data, owner: owner, class: sharedOnRequest, fields: [\(fields.joined(separator: ", "))]"
            try served.apply(
                "{kind: principal, agency: owner, code: owner, steward: true}",
                "{kind: principal, agency: tax, code: tax, steward: true, identities: {bus: tax}}",
                "{kind: principal, agency: owner, code: clerk, identities: {bus: clerk}}",
                "{code: ho, name: Hộ kinh doanh, listed: true, about: {description: D}, \(dataset)}",
                "{code: kin, name: Hộ kinh doanh kín, \(dataset)}", "{kind: rules, code: tinh, review: 12 months}")
            (owner, tax, clerk) = try (served.token(of: "owner"), served.token(of: "tax"), served.token(of: "clerk"))
        }

        /// A POST if there is a body. Expects the status, that nobody may keep the answer, and that a success fits the
        /// OpenAPI document.
        @discardableResult
        func ask(
            _ path: String, _ body: String = "", as token: String?, status: Int = 200, fields: [String] = [],
            at line: SourceLocation = #_sourceLocation
        ) async throws -> ServedAnswer {
            let method = body.isEmpty ? "GET" : "POST"
            let answer = try await served.send("/v1" + path, as: token, method: method, fields: fields, body: body)
                .answer()
            #expect(answer.status == status, "\(path): \(answer.text)", sourceLocation: line)
            #expect(answer.header("Cache-Control") == "no-store", sourceLocation: line)
            if answer.status == 200, !path.contains("/records") {
                let value = try JSONReader.document(Array(answer.text.utf8), file: "answer")
                let schema = try #require(DescribedService.answer(to: method, path), sourceLocation: line)
                #expect(DescribedService.faults(of: value, schema) == [], "\(answer.text)", sourceLocation: line)
            }
            return answer
        }
    }

    private static func request(_ dataset: String) -> String {
        #"{"dataset":"\#(dataset)","consumer":"tax/tax","actions":["get"],"fields":["name","capital"],"#
            + #""purpose":"Thuế","recordsADay":1e3,"until":null}"#
    }

    @Test func aRequestGoesFromTheSearchToAPause() async throws {
        let office = try Office()
        let (owner, tax, record) = (office.owner, office.tax, "/datasets/ho/records/1")
        let fields = #"{"fields":{"name":"An","commune":"a","capital":"5"}}"#
        let put = try await office.served.send("/v1" + record, as: owner, method: "PUT", body: fields)
        #expect(try await put.answer().status == 204)

        let found = try await office.ask("/catalogue?q=KINH+doanh", as: office.clerk)
        #expect(found["datasets"]?.array?.map { $0["code"] } == ["ho"])
        #expect(try await office.ask("/catalogue?after=ho", as: tax)["datasets"] == [])
        let proposed = try await office.ask("/agreements", Self.request("ho"), as: tax)
        let path = "/agreements/" + (try #require(proposed["code"]?.string))
        #expect(try await office.ask("/agreements", Self.request("ho"), as: tax)["effect"] == "unchanged")
        try await office.ask(record, as: tax, status: 404)

        let wider = try await office.ask(path + "/approve", #"{"fields":["commune"]}"#, as: owner, status: 422)
        #expect(wider["detail"]?.string?.hasPrefix("fields[0]: an approval cannot add") == true)
        #expect(wider["detailVi"] != nil)
        let agency = try await office.ask("/agency", as: owner)
        #expect(agency["datasets"]?.array?.contains { $0["code"] == "kin" } == true)
        let trial: String =
            #"{"verb":"agreement.approve","body":{"code":"\#(proposed["code"]?.string ?? "")","recordsADay":5.0}}"#
        #expect(try await office.ask("/preview", trial, as: owner)["agreement"]?["recordsADay"] == 5)
        try await office.ask("/preview", trial, as: tax, status: 403)
        try await office.ask("/preview", #"{"verb":"dataset.review","body":{"code":"kin"}}"#, as: owner)
        try await office.ask("/preview", #"{"verb":"approve","body":{}}"#, as: owner, status: 400)
        try await office.ask(path + "/approve", #"{"seen":"0"}"#, as: owner, status: 422)
        let narrower = #"{"fields":["name"],"where":"commune = 'a'"}"#
        let approved = try await office.ask(path + "/approve", narrower, as: owner, fields: ["Kho-End-User: c%C3%B4"])
        #expect(approved["agreement"]?["decided"]?["endUser"] == "cô" && approved["agreement"]?["inForce"] == true)
        #expect(try await office.ask(record, as: tax)["fields"] == ["name": "An"])
        #expect(try await !office.ask(path, as: tax).text.contains("commune"))

        try await office.ask(path + "/suspend", #"{"reason":"Cho\u031B\u0300"}"#, as: owner)
        #expect(try await !office.ask(record, as: tax, status: 403).text.contains("Chờ"))
        let listed = try await office.ask("/agreements?dataset=ho", as: tax)["agreements"]?.array
        #expect(listed?.map { $0["suspended"]?["reason"] } == ["Chờ"])
        try await office.ask(path + "/approve", "{}", as: owner)
        try await office.ask(path + "/pause", #"{"urgent":true,"until":"2099-12-31","reason":"r"}"#, as: owner)
        #expect(try await office.ask(record, as: tax, status: 403)["code"] == "KHO-2005")
        #expect(try await office.ask(path, as: tax)["inForce"] == false)

        let duties: [Document] = try await office.ask("/due?within=10", as: owner)["duties"]?.array ?? []
        let reviews: [Document] = duties.filter { $0["duty"] == "review" && $0["overdue"] == false }
        #expect(reviews.map { $0["dataset"] } == ["ho", "kin"])
        try await office.ask("/datasets/ho/review", "{}", as: owner)
        let own: [Document] = try await office.ask("/agency", as: owner)["datasets"]?.array ?? []
        #expect(own.filter { $0["reviewed"] != nil }.map { $0["code"] } == ["ho"])
        #expect(try await office.ask("/usage?month=2020-01", as: owner)["usage"] == [])
    }

    @Test func whatIsNotTheCallersLooksLikeWhatDoesNotExist() async throws {
        let office = try Office()
        try office.served.apply(
            "{kind: agreement, code: g, dataset: kin, consumer: tax/tax, actions: [get], fields: [name], purpose: p, "
                + "state: proposed}")
        let twins: [(String, String, String, Int)] = [
            ("/agreements/g/approve", "/agreements/none/approve", "{}", 403),
            ("/datasets/kin/confirm", "/datasets/none/confirm", "{}", 403),
            ("/agreements/g", "/agreements/none", "", 404),
        ]
        for (there, missing, body, status) in twins {
            let answer = try await office.ask(there, body, as: office.tax, status: status)
            #expect(try await office.ask(missing, body, as: office.tax, status: status).text == answer.text)
        }
        let unlisted = try await office.ask("/agreements", Self.request("kin"), as: office.tax, status: 403)
        #expect(
            try await office.ask("/agreements", Self.request("no"), as: office.tax, status: 403).text == unlisted.text)
        for token in [office.clerk, nil] {
            try await office.ask("/agreements/g/approve", "{}", as: token, status: 403)
            for path in ["/agreements", "/due", "/usage?month=2026"] {
                try await office.ask(path, as: token, status: 403)
            }
        }
        try await office.ask("/catalogue", as: nil, status: 403)
        try await office.ask("/catalogue", as: "forged", status: 401)
        #expect(try await office.ask("/agreements/g", as: office.owner)["state"] == "proposed")
    }

    @Test func aChangeWithoutItsAuditLineIsSaidToBeMade() {
        func problem(_ detail: String) -> Problem {
            Problem(.internal).explained(.node(WireError(.internal, detail: detail)), of: .change(.approve))
        }
        let made = "the change was made, but its line in the audit file is not on the disk"
        #expect(problem(made).detail == made && problem(made).detailVietnamese != nil)
        #expect(problem("read /var/lib/kho/state: EIO").detail == nil)
    }

    @Test func aWrongRequestIsToldWhatIsWrong() async throws {
        let office = try Office()
        let wrong: [(String, String, Int, String)] = [
            ("/agreements/g/approve", #"{"field":["name"]}"#, 400, "unknown member \"field\""),
            ("/agreements/g/approve", #"{"code":"other"}"#, 400, "unknown member \"code\""),
            ("/agreements/g/approve?fields=name", "{}", 400, "unknown parameter"),
            ("/agreements/g/approve", "", 405, "POST"), ("/agreements/g/propose", "{}", 404, "nothing"),
            ("/datasets/ho/pause", #"{"urgent":true,"reason":"r"}"#, 422, "until: missing"),
            ("/datasets/ho/review", #"{"reason":"\#(String(repeating: "r", count: 1_001))"}"#, 422, "1000 bytes"),
            ("/datasets/ho/review", #"{"reason":"\#(String(repeating: "r", count: 100_000))"}"#, 413, "bytes"),
            ("/usage", "", 400, "month"), ("/usage?month=11", "", 400, "month"), ("/due?within=x", "", 400, "within"),
        ]
        for (path, body, status, words) in wrong {
            let answer = try await office.ask(path, body, as: office.owner, status: status)
            #expect(answer["detail"]?.string?.contains(words) == true, "\(path): \(answer.text)")
        }
        // What a form of another site can send.
        for body in ["", "{}"] {
            let form = try await office.served.send(
                "/v1/datasets/ho/confirm", as: office.owner, method: "POST", type: "text/plain", body: body)
            #expect(try await form.answer().status == 415)
        }
    }
}

/// The routes of stewards against their OpenAPI document.
@Suite struct StewardRouteTests {
    @Test func everyVerbIsDescribedWithTheMembersThatItTakes() throws {
        var verbs: Set<StewardVerb> = []
        let document = OpenAPIService(url: "https://example.vn", tokenHeader: "Authorization").document(.three1)
        for path in document["paths"]?.members ?? [] {
            guard let route = StewardRoute(path.name.split(separator: "/").map(String.init)) else { continue }
            let methods = (path.value.members ?? []).map { $0.name.uppercased() }.filter { $0 != "PARAMETERS" }
            #expect(methods == route.methods.map(\.rawValue))
            let verb: StewardVerb
            switch route {
            case .agreements: verb = .propose
            case .agreementVerb(_, let named), .datasetVerb(_, let named): verb = named
            default: continue
            }
            verbs.insert(verb)
            let body = try #require(path.value["post"]?["requestBody"]?["content"]?["application/json"]?["schema"])
            let barred = body["not"]?["required"]?.array?.compactMap(\.string) ?? []
            let members = DescribedService.resolved(body)["properties"]?.members?.map(\.name)
            let allowed = members?.filter { !barred.contains($0) }
            #expect(allowed?.sorted() == verb.members.map(\.rawValue).sorted(), "\(path.name)")
        }
        #expect(verbs == Set(StewardVerb.allCases))
    }

    @Test func aServiceWithoutTokensDescribesNone() {
        let paths = OpenAPIService(url: "https://example.vn", tokenHeader: nil).document(.three1)["paths"]
        #expect(paths?["/datasets"] != nil && paths?["/catalogue"] == nil && paths?["/agreements"] == nil)
    }
}

/// The document that a bus is given.
private enum DescribedService {
    static let document = OpenAPIService(url: "https://example.vn", tokenHeader: "Authorization").document(.three0)

    static func resolved(_ schema: Document) -> Document {
        schema["$ref"]?.string?.split(separator: "/").last.flatMap { document["components"]?["schemas"]?[String($0)] }
            ?? schema
    }

    /// The schema of a success.
    static func answer(to method: String, _ target: String) -> Document? {
        let parts = target.prefix { $0 != "?" }.split(separator: "/")
        let path = document["paths"]?.members?.first { path in
            path.name.split(separator: "/").elementsEqual(parts) { $0.hasPrefix("{") || $0 == $1 }
        }
        return path?.value[method.lowercased()]?["responses"]?["200"]?["content"]?["application/json"]?["schema"]
    }

    /// Members that are missing, not described, or of another type.
    static func faults(of value: Document, _ schema: Document, at place: String = "") -> [String] {
        let schema = resolved(schema)
        switch (value, schema["type"]?.string) {
        case (.object(let members), "object"):
            let missing = (schema["required"]?.array ?? []).compactMap(\.string).filter { value[$0] == nil }
            return missing.map { "\(place).\($0)" }
                + members.flatMap {
                    faults(of: $0.value, schema["properties"]?[$0.name] ?? .null, at: "\(place).\($0.name)")
                }
        case (.array(let elements), "array"):
            return elements.flatMap { faults(of: $0, schema["items"] ?? .null, at: place) }
        case (.string, "string"), (.int, "integer"), (.bool, "boolean"): return []
        default: return [place]
        }
    }
}
