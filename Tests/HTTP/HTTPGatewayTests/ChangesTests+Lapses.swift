import Core
import Harness
import Testing
import Wire

@testable import HTTPGateway

/// What a caller gets whose agreement is out of force.
extension ChangesTests {
    /// The method, the path below the dataset and the body of each kind of request.
    private static let requests: [(method: String, path: String, body: String)] = [
        ("GET", "/records/1", ""), ("GET", "/records/2", ""), ("GET", "/records/none", ""), ("GET", "", ""),
        ("GET", "/openapi.json", ""), ("GET", "/records", ""), ("GET", "/records?order=name", ""),
        ("GET", "/count?by=name", ""), ("POST", "/count", "{}"), ("POST", "/query", #"{"keys":["1","none"]}"#),
        ("POST", "/query", #"{"where":"name = 'A'"}"#), ("GET", "/records.csv", ""), ("GET", "/records.xlsx", ""),
        ("POST", "/records.ndjson", "{}"), ("GET", "/changes", ""), ("PUT", "/records/1", #"{"fields":{}}"#),
        ("PATCH", "/records/none", #"{"fields":{}}"#), ("DELETE", "/records/1", ""), ("POST", "/files", ""),
    ]

    @Test func ofTheRefusalsOfAnUnseenDatasetOnlyTheseLogItsCode() {
        for lapse in AgreementLapse.allCases { #expect(Problem.lapsed(lapse).isLapse) }
        for other in [Problem(.denied), .noDataset] { #expect(!other.isLapse) }
    }

    @Test func anAgreementOutOfForceGivesOne403ForEveryRequestAndKey() async throws {
        let register = try Register("lapsed", terms: "actions: [get, scan, count, watch, write]")
        let (served, base) = (register.served, "/v1/datasets/lapsed")
        try await register.put("1")
        try await register.put("2", district: "213")
        func ask(_ method: String, _ target: String, _ body: String = "") async throws -> ServedAnswer {
            let upload: [String] = target.hasSuffix("/files") ? ["Content-Type: application/octet-stream"] : []
            return try await served.send(target, as: register.reader, method: method, fields: upload, body: body)
                .answer()
        }
        func expect(_ state: String) async throws {
            let first = try await ask("GET", base + "/records/1")
            #expect(first.status == 403)
            #expect(first["code"] == "KHO-2003")
            #expect(first["detail"]?.string == "your agreement for this dataset \(state): ask the dataset's owner")
            #expect(first["detailVi"]?.string?.contains("thỏa thuận") == true)
            for (method, path, body) in Self.requests {
                #expect(try await ask(method, base + path, body).text == first.text, "\(method) \(path)")
            }
            let batch = try await ask("POST", "/v1/batch", #"{"operations":[{"delete":"1","dataset":"lapsed"}]}"#)
            #expect(batch.status == 403)
            #expect(batch["detail"] == first["detail"])
        }

        // Each read that is answered leaves a description in `kho-http`, which the next refusal must not rest on.
        #expect(try await ask("GET", base + "/records/1").status == 200)
        try served.cluster.command(["agreement", "suspend", "lapsed"])
        try await expect("is suspended")
        try served.cluster.command(["agreement", "approve", "lapsed"])
        #expect(try await ask("GET", base + "/records/1").status == 200)
        try served.apply(#"{kind: agreement, code: lapsed, until: "2020-01-01T00:00:00Z"}"#)
        try await expect("has expired")
        try served.apply("{kind: agreement, code: lapsed, state: ended}")
        try await expect("has ended")
        try served.cluster.command(["agreement", "revoke", "lapsed"])
        try await expect("was revoked")

        let hidden = try await served.get(base + "/records/1", as: nil)
        #expect(hidden.status == 404)
        #expect(try await served.get("/v1/datasets/none/records/1", as: nil).text == hidden.text)
    }
}
