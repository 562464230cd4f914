import Core
import JSON
import KhoClient
import OpenAPI

extension WebService {
    /// `GET /v1/openapi.json`: the whole interface, with the datasets and fields that the caller sees.
    func openAPI(_ request: WebRequest, _ caller: Caller) async throws(Problem) -> WebResponse {
        let edition = try Self.edition(request)
        let all: [DatasetDescription]
        do throws(KhoError) { all = try await caller.client.descriptions(consistency: caller.consistency) } catch {
            throw caller.problem(error)
        }
        let codes = Dictionary(all.map { ($0.id, $0.code) }) { first, _ in first }
        let service = OpenAPIService(
            datasets: all.map { openAPI(of: $0, codeLists: codes) }, url: url, tokenHeader: tokenHeader)
        return Self.response(service.document(edition))
    }

    /// `GET /v1/datasets/D/openapi.json`: the dataset's interface with the fields that the caller sees.
    func openAPI(_ code: String, _ request: WebRequest, _ caller: Caller) async throws(Problem) -> WebResponse {
        let edition = try Self.edition(request)
        let dataset = try await caller.freshView(code).description
        return Self.response(openAPI(of: dataset, codeLists: try await caller.codeLists(of: dataset)).document(edition))
    }

    private static func edition(_ request: WebRequest) throws(Problem) -> OpenAPIDocument.Edition {
        let version = try request.parameters(["version"])["version"] ?? OpenAPIDocument.Edition.three1.rawValue
        guard let edition = OpenAPIDocument.Edition(rawValue: version) else {
            throw .invalid("version must be 3.1 or 3.0")
        }
        return edition
    }

    private func openAPI(of dataset: DatasetDescription, codeLists: [DatasetID: String]) -> OpenAPIDocument {
        OpenAPIDocument(
            code: dataset.code, name: dataset.name, keyName: dataset.keyName, keyTitle: dataset.keyTitle,
            fields: dataset.schema.fields, writeOnly: dataset.writeOnly, codeLists: codeLists,
            actions: .init(
                get: dataset.actions.contains(.get), scan: dataset.actions.contains(.scan),
                count: dataset.actions.contains(.count), write: dataset.actions.contains(.write),
                changes: dataset.summary?.keepsChanges == true && dataset.actions.isSuperset(of: [.watch, .scan]),
                wait: tokenHeader != nil, match: dataset.actions.contains(.match)),
            url: url, tokenHeader: tokenHeader)
    }

    private static func response(_ document: Document) -> WebResponse {
        WebResponse(type: "application/json", bytes: Array(JSONWriter.compact(document).utf8))
    }
}
