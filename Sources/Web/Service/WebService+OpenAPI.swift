import Core
import JSON
import KhoClient
import OpenAPI

extension WebService {
    /// `GET /v1/datasets/D/openapi.json`: the dataset's interface with the fields that the caller sees.
    func openAPI(_ code: String, _ request: WebRequest, _ caller: Caller) async throws(Problem) -> WebResponse {
        let version = try request.parameters(["version"])["version"] ?? OpenAPIDocument.Edition.three1.rawValue
        guard let edition = OpenAPIDocument.Edition(rawValue: version) else {
            throw .invalid("version must be 3.1 or 3.0")
        }
        let dataset = try await caller.freshView(code).description
        let document = OpenAPIDocument(
            code: dataset.code, name: dataset.name, keyName: dataset.keyName, fields: dataset.schema.fields,
            writeOnly: dataset.writeOnly, codeLists: try await caller.codeLists(of: dataset),
            actions: .init(
                get: dataset.actions.contains(.get), scan: dataset.actions.contains(.scan),
                count: dataset.actions.contains(.count), write: dataset.actions.contains(.write)),
            url: url, tokenHeader: tokenHeader)
        return WebResponse(type: "application/json", bytes: Array(JSONWriter.compact(document.document(edition)).utf8))
    }
}
