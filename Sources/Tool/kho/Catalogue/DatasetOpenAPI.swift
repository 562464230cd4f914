import AdminWire
import ArgumentParser
import ClusterAdmin
import Console
import Core
import JSON
import KhoClient
import OpenAPI

extension OpenAPIDocument.Edition: ExpressibleByArgument {}

/// `kho dataset openapi [CODE]`
struct DatasetOpenAPI: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "openapi", abstract: "Describe the HTTP interface, to register it with a bus.",
        discussion: """
            Prints an OpenAPI document. Without a code, it covers all present and future datasets, and names none. \
            With a code it has all fields of that dataset. kho-http gives each system a document of what it may see, \
            at /v1/openapi.json.
            """)

    @Argument(help: "Dataset code.") var code: String?
    @Option(help: ArgumentHelp("Where kho-http is reached, as `url` in its configuration.", valueName: "url"))
    var url = "https://localhost"
    @Option(name: .customLong("openapi-version"), help: "Version of OpenAPI; WSO2 API Manager before 4.3 needs 3.0.")
    var edition = OpenAPIDocument.Edition.three1
    @Option(
        help: ArgumentHelp(
            "Header that carries the caller's token. Default without a code: Authorization.", valueName: "name"))
    var tokenHeader: String?
    @OptionGroup var cluster: ClusterOptions

    func run() async throws {
        let url = url.hasSuffix("/") ? String(url.dropLast()) : url
        let document =
            if let code { try await dataset(code, url: url).document(edition) } else {
                OpenAPIService(url: url, tokenHeader: tokenHeader ?? "Authorization").document(edition)
            }
        StandardStreams.write(JSONWriter.indented(document) + "\n")
    }

    private func dataset(_ code: String, url: String) async throws -> OpenAPIDocument {
        let administration = try cluster.administration()
        let object = try await administration.call(
            .catalogueShow, ShowRequest(kind: "dataset", code: code), target: "dataset \(code)")
        var codes: [DatasetID: String] = [:]
        var fields: [FieldDefinition] = []
        for (index, member) in (object["fields"]?.array ?? []).enumerated() {
            let list = member["codeList"]?.string.map { list in
                let id = codes.first { $0.value == list }?.key ?? DatasetID(UInt32(codes.count + 1))
                codes[id] = list
                return id
            }
            fields.append(
                FieldDefinition(
                    id: FieldID(UInt16(index + 1)), name: member["name"]?.string ?? "",
                    title: member["title"]?.string ?? "",
                    kind: ValueKind(name: member["kind"]?.string ?? "") ?? .string,
                    scale: UInt8(clamping: member["scale"]?.int ?? 0), required: member["required"]?.bool ?? false,
                    sensitivity: .public, codeList: list, maxBytes: member["maxBytes"]?.int.map { Int($0) }))
        }
        return OpenAPIDocument(
            code: code, name: object["name"]?.string ?? "", keyName: object["key"]?.string ?? "key",
            keyTitle: object["keyTitle"]?.string, fields: fields, codeLists: codes,
            actions: .init(changes: object["changes"]?.bool == true, match: true), url: url, tokenHeader: tokenHeader)
    }
}
