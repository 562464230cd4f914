import Core
import Records

// The operations that belong to no single dataset.
extension OpenAPIService {
    private static let text: Document = ["type": "string"]
    private static let integer: Document = ["type": "integer"]
    private static let truth: Document = ["type": "boolean"]

    private static func list(of name: String) -> Document {
        ["type": "array", "items": OpenAPIDocument.reference(name)]
    }

    private static func described(_ words: String) -> Document { ["type": "string", "description": .string(words)] }

    private static func get(_ id: String, _ words: String, _ schema: Document, _ parameters: [Document] = [])
        -> Document
    {
        let answer = OpenAPIDocument.answer(words, "application/json", schema)
        return ["get": OpenAPIDocument.operation(id, words, parameters, answer)]
    }

    // MARK: The catalogue

    static var cataloguePaths: [Document.Member] {
        let editions = Document.array(OpenAPIDocument.Edition.allCases.map { .string($0.rawValue) })
        let version = OpenAPIDocument.parameter("version", "Of OpenAPI", ["type": "string", "enum": editions])
        let object: Document = ["type": "object", "additionalProperties": true]
        let datasets = get("getDatasets", "The datasets that the caller sees", OpenAPIDocument.reference("Datasets"))
        let dataset = get("getDataset", "A dataset's fields and actions", OpenAPIDocument.reference("Dataset"))
        let whole = get("getOpenAPI", "The interface as the caller sees it", object, [version])
        let part = get("getDatasetOpenAPI", "A dataset's interface as the caller sees it", object, [version])
        return [
            .init("/datasets", datasets), .init("/datasets/{dataset}", withDatasetParameter(dataset)),
            .init("/openapi.json", whole), .init("/datasets/{dataset}/openapi.json", withDatasetParameter(part)),
        ]
    }

    static var catalogueSchemas: [Document.Member] {
        let datasets: Document = [
            "type": "object", "required": ["datasets"], "properties": ["datasets": list(of: "Dataset")],
        ]
        let dataset: Document = [
            "type": "object", "required": ["code", "name", "owner", "key", "class", "actions", "fields"],
            "properties": [
                "code": text, "name": text, "owner": described("The agency's code"),
                "key": described("What the records' key is called"),
                "keyTitle": described("The key's heading for people, if it has one"), "class": text,
                "actions": ["type": "array", "items": text, "description": "What the caller may do"],
                "changes": ["type": "boolean", "description": "The dataset keeps its changes; missing if it does not"],
                "orders": [
                    "type": "array", "items": text, "description": "Orders that an index serves without `where`",
                ],
                "loadedAt": ["type": "string", "description": "When the owner's last import was committed"],
                "loading": ["type": "boolean", "description": "That import is still being applied"],
                "pause": [
                    "type": "object", "properties": ["from": text, "until": text, "reason": text],
                    "description": "An announced or current pause, in which requests for records get KHO-2005",
                ],
                "fields": list(of: "Field"),
            ],
        ]
        let field: Document = [
            "type": "object", "required": ["name", "title", "kind", "required", "sensitivity"],
            "properties": [
                "name": text, "title": text, "kind": described(ValueKind.allCases.map(\.name).joined(separator: ", ")),
                "scale": integer, "required": truth, "sensitivity": text,
                "codeList": described("The dataset whose keys are the field's values"), "maxBytes": integer,
                "writeOnly": truth,
            ],
        ]
        return [.init("Datasets", datasets), .init("Dataset", dataset), .init("Field", field)]
    }

    // MARK: Batches

    static var batchPath: Document.Member {
        let version: Document = [
            "type": "object", "required": ["version"],
            "properties": ["version": ["type": "integer", "format": "int64"]],
        ]
        let operation = OpenAPIDocument.operation(
            "writeBatch", "Write records of any datasets, all or none", [OpenAPIDocument.archiveWait],
            OpenAPIDocument.answer("The new version of the records", "application/json", version),
            body: ["application/json": ["schema": OpenAPIDocument.reference("Batch")]])
        return .init("/batch", ["post": operation])
    }

    static func batchSchemas(_ edition: OpenAPIDocument.Edition) -> [Document.Member] {
        let operations: Document = [
            "type": "array", "items": OpenAPIDocument.reference("Operation"), "minItems": 1,
            "maxItems": .int(Int64(Limits.batchOperations)),
        ]
        let batch: Document = [
            "type": "object", "required": ["operations"], "additionalProperties": false,
            "properties": ["operations": operations],
        ]
        let key = OpenAPIDocument.wholeKey
        let version: Document = ["type": "integer", "format": "int64", "minimum": 1]
        let match: Document = [
            "anyOf": [version, edition.nullable(OpenAPIDocument.tag)],
            "description": "Only if the record has this version or ETag; * if there is one",
        ]
        let optional = edition.optional([
            "put": key, "patch": key, "delete": key, "erase": key,
            "fields": ["type": "object", "additionalProperties": true],
            "ifNoneMatch": ["type": "string", "enum": ["*"], "description": "Only if there is no such record"],
        ])
        let operation: Document = [
            "type": "object", "required": ["dataset"], "additionalProperties": false,
            "description":
                "Has exactly one of put, patch, delete and erase, with the record's key. The last two have no fields.",
            "properties": .object([.init("dataset", datasetCode)] + optional + [.init("ifMatch", match)]),
            "not": wrongOperation,
        ]
        return [.init("Batch", batch), .init("Operation", operation)]
    }

    /// Members that do not go together. Validators read `not` and generators ignore it, whereas of a `oneOf` they would
    /// make classes that are hard to use.
    private static var wrongOperation: Document {
        func has(_ names: String...) -> Document {
            let given: Document = ["not": ["enum": [.null]]]
            return [
                "required": .array(names.map { .string($0) }), "properties": .object(names.map { .init($0, given) }),
            ]
        }
        func notOne(of names: String...) -> Document { ["not": ["oneOf": .array(names.map { has($0) })]] }
        return [
            "anyOf": [
                notOne(of: "put", "patch", "delete", "erase"), notOne(of: "fields", "delete", "erase"),
                has("ifMatch", "ifNoneMatch"),
            ]
        ]
    }
}
