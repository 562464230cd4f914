import Core

/// The whole HTTP interface as one OpenAPI document.
package struct OpenAPIService: Sendable {
    private typealias Part = OpenAPIDocument

    private let datasets: [OpenAPIDocument]
    private let url: String
    private let tokenHeader: String?

    /// The document for one caller: each of its datasets has paths and schemas of its own, so that generated clients
    /// are typed.
    ///
    /// - Parameters:
    ///   - url: where the interface is, without a slash at the end.
    ///   - tokenHeader: the header field that brings a token; nil where none is needed.
    package init(datasets: [OpenAPIDocument], url: String, tokenHeader: String?) {
        self.datasets = datasets
        self.url = url
        self.tokenHeader = tokenHeader
    }

    /// The document for a bus: the dataset is a parameter. The document names no dataset and no field, so everybody may
    /// read it, and it stays true when the catalogue changes.
    package init(url: String, tokenHeader: String?) {
        let any = Part(
            code: Part.anyCode, name: "", keyName: "The record's key", fields: [],
            actions: .init(changes: true, match: true), url: url)
        self.init(datasets: [any], url: url, tokenHeader: tokenHeader)
    }

    /// The whole document.
    package func document(_ edition: OpenAPIDocument.Edition) -> Document {
        var paths = Self.cataloguePaths
        var schemas = [Part.problem] + Self.catalogueSchemas
        if datasets.contains(where: \.actions.write) {
            paths.append(Self.batchPath)
            schemas += Part.uploadSchemas + Self.batchSchemas(edition)
        }
        // Without a token nobody is a registered system.
        if tokenHeader != nil {
            let stewardship = OpenAPIStewardship(edition: edition)
            paths += stewardship.paths
            schemas += stewardship.schemas
        }
        for dataset in datasets {
            let own = dataset.schemas(edition), ownPaths = dataset.paths(isAlone: false)
            guard dataset.code != Part.anyCode else {
                paths += ownPaths.map { .init($0.name, Self.withDatasetParameter($0.value)) }
                schemas += own
                continue
            }
            let names = Names(code: dataset.code, schemas: own.map(\.name))
            paths += ownPaths.map { .init($0.name, names.qualified($0.value)) }
            schemas += own.map { .init(names.qualified(name: $0.name), names.qualified($0.value)) }
        }
        return Part.document(edition, title: "Kho", url: url, tokenHeader: tokenHeader, paths: paths, schemas: schemas)
    }

    static let datasetCode: Document = ["type": "string", "pattern": "^[a-z0-9._-]+$"]

    /// A path's item, with `{dataset}` declared.
    static func withDatasetParameter(_ item: Document) -> Document {
        let dataset: Document = [
            "name": "dataset", "in": "path", "required": true, "description": "The dataset's code",
            "schema": datasetCode,
        ]
        let parameters = Document.Member("parameters", .array([dataset] + (item["parameters"]?.array ?? [])))
        return .object([parameters] + (item.members ?? []).filter { $0.name != "parameters" })
    }

    /// Keeps the operations and schemas of one dataset apart from those of the others.
    private struct Names {
        let code: String
        /// The names of the dataset's own schemas.
        let schemas: [String]

        func qualified(name: String) -> String { "\(name)_\(code)" }

        /// Qualifies the names in a document. No field can have the name `$ref` or `operationId`.
        func qualified(_ document: Document) -> Document {
            if let elements = document.array { return .array(elements.map { qualified($0) }) }
            guard let members = document.members else { return document }
            if document["$ref"] != nil, let own = schemas.first(where: { Part.reference($0) == document }) {
                return Part.reference(qualified(name: own))
            }
            return .object(
                members.flatMap { member -> [Document.Member] in
                    guard member.name == "operationId", let id = member.value.string else {
                        return [.init(member.name, qualified(member.value))]
                    }
                    return [.init(member.name, .string(qualified(name: id))), .init("tags", [.string(code)])]
                })
        }
    }
}
