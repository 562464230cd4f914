import Core
import OpenAPI
import Records
import Testing

/// One document for the whole service.
@Suite struct OpenAPIServiceTests {
    private static let url = "https://example.vn/kho"

    private static func service(write: Bool) -> OpenAPIService {
        let datasets = ["a", "b"].map { code in
            OpenAPIDocument(
                code: code, name: "", keyName: "key",
                fields: [FieldDefinition(id: FieldID(1), name: "of_" + code, title: "", kind: .string)],
                actions: .init(write: write && code == "a", changes: code == "b"), url: url)
        }
        return OpenAPIService(datasets: datasets, url: url, tokenHeader: "X-JWT-Assertion")
    }

    /// The texts of all members of this name.
    private func all(_ name: String, in document: Document) -> [String] {
        let inner = document.array ?? document.members?.map(\.value) ?? []
        return [document[name]?.string].compactMap { $0 } + inner.flatMap { all(name, in: $0) }
    }

    @Test(arguments: [service(write: true), service(write: false), .init(url: url, tokenHeader: "Authorization")])
    func namesAreUniqueAndReferencesResolve(_ service: OpenAPIService) {
        let document = service.document(.three0)
        let ids = all("operationId", in: document)
        #expect(ids.count > 10 && Set(ids).count == ids.count)
        for reference in all("$ref", in: document) {
            let parts = reference.split(separator: "/").dropFirst()
            #expect(parts.reduce(Optional(document)) { $0?[String($1)] } != nil, "\(reference)")
        }
        for path in document["paths"]?.members ?? [] {
            let declared = all("name", in: path.value["parameters"] ?? []).map { "{\($0)}" }
            #expect(path.name.split(separator: "/").filter { $0.hasPrefix("{") }.map { String($0) } == declared)
        }
        #expect(document["security"] == [["token": []]] && document["components"]?["securitySchemes"]?["token"] != nil)
    }

    @Test func changesAreInTheDocumentOfABusAndOfWhoMayAskForThem() {
        let bus = OpenAPIService(url: Self.url, tokenHeader: nil).document(.three1)
        #expect(bus["paths"]?["/datasets/{dataset}/changes"]?["get"]?["operationId"] == "getChanges")
        let own = Self.service(write: false).document(.three1)
        #expect(own["paths"]?["/datasets/a/changes"] == nil && own["paths"]?["/datasets/b/changes"] != nil)
        let record = own["components"]?["schemas"]?["ChangedRecord_b"]
        #expect(all("$ref", in: record ?? []) == ["#/components/schemas/Fields_b"])
    }

    @Test func pagesTakeAnOrderAndCountsTheFieldsThatHaveGroups() {
        let fields = [
            FieldDefinition(id: FieldID(1), name: "name", kind: .string),
            FieldDefinition(id: FieldID(2), name: "unit", kind: .string, codeList: DatasetID(3)),
            FieldDefinition(id: FieldID(3), name: "written", kind: .bool),
        ]
        let paths = OpenAPIDocument(
            code: "a", name: "", keyName: "key", fields: fields, writeOnly: [FieldID(3)], url: Self.url
        ).document(.three0)["paths"]
        func last(_ path: String) -> Document? { paths?["/datasets/a/" + path]?["get"]?["parameters"]?.array?.last }
        #expect(last("records")?["name"] == "order" && last("records.ndjson")?["name"] == "order")
        #expect(last("count")?["name"] == "by" && last("count")?["schema"]?["enum"] == ["name", "unit"])
    }

    @Test func aCallerGetsItsOwnFieldsAndActions() {
        let writer = Self.service(write: true).document(.three1), paths = writer["paths"]
        #expect(paths?["/batch"] != nil && paths?["/datasets/a/files"] != nil && paths?["/datasets/b/files"] == nil)
        let schemas = writer["components"]?["schemas"]
        #expect(all("$ref", in: schemas?["Record_b"] ?? []) == ["#/components/schemas/Fields_b"])
        #expect(schemas?["Fields_b"]?["properties"]?.members?.map(\.name) == ["of_b"])
        #expect(Self.service(write: false).document(.three1)["paths"]?["/batch"] == nil)
    }

    @Test(arguments: OpenAPIDocument.Edition.allCases)
    func aFileIsBinary(_ edition: OpenAPIDocument.Edition) {
        let paths = OpenAPIService(url: Self.url, tokenHeader: nil).document(edition)["paths"]
        let formats = all("format", in: paths?["/datasets/{dataset}/records.xlsx"] ?? [])
        #expect(formats == Array(repeating: "binary", count: 4), "by GET and by POST, with two types")
        for end in ["xlsx", "ndjson", "csv"] {
            let content = paths?["/datasets/{dataset}/records.\(end)"]?["get"]?["responses"]?["200"]?["content"]
            #expect(content?.members?.count == 2 && content?.members?.first?.name == "application/octet-stream")
        }
    }

    @Test(
        arguments: OpenAPIDocument.Edition.allCases,
        ["Question", "Keys", "CSVQuestion", "FileQuestion", "CountQuestion", "Operation"])
    func whatMayBeLeftOutMayBeNull(_ edition: OpenAPIDocument.Edition, _ name: String) throws {
        func allowsNull(_ schema: Document) -> Bool {
            if let choices = schema["anyOf"]?.array { return choices.contains(where: allowsNull) }
            let isTyped = edition == .three1 ? schema["type"]?.array?.last == "null" : schema["nullable"] == true
            return isTyped && schema["enum"]?.array?.contains(.null) != false
        }
        let document = OpenAPIService(url: Self.url, tokenHeader: nil).document(edition)
        let schema = try #require(document["components"]?["schemas"]?[name])
        for member in try #require(schema["properties"]?.members) {
            #expect(allowsNull(member.value) == (member.name != "dataset"), "\(member.name)")
        }
    }

    @Test func aDecimalIsWrittenAsPlainText() {
        let money = FieldDefinition(id: FieldID(1), name: "money", title: "", kind: .decimal)
        let document = OpenAPIDocument(code: "a", name: "", keyName: "key", fields: [money], url: Self.url)
        let schemas = document.document(.three0)["components"]?["schemas"]
        #expect(all("format", in: schemas?["Fields"] ?? []) == ["decimal"])
        for name in ["Change", "NewRecord"] {
            #expect(
                all("format", in: schemas?[name] ?? []).isEmpty && all("pattern", in: schemas?[name] ?? []).count == 1)
        }
    }

    @Test func anOperationOfABatchSaysWhichMembersGoTogether() throws {
        let operation = Self.service(write: true).document(.three1)["components"]?["schemas"]?["Operation"]
        let faults = try #require(operation?["not"]?["anyOf"]?.array)
        let choices = faults.compactMap { $0["not"]?["oneOf"]?.array?.compactMap { $0["required"] } }
        #expect(choices == [[["put"], ["patch"], ["delete"], ["erase"]], [["fields"], ["delete"], ["erase"]]])
        #expect(faults.last?["required"] == ["ifMatch", "ifNoneMatch"])
    }
}
