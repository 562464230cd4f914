import Core
import Records

/// A dataset's part of the HTTP interface as an OpenAPI document: what generators of clients, and buses that a service
/// is registered with, read. It has the fields that it is given and tells nothing of others.
package struct OpenAPIDocument: Sendable {
    /// The specification that it follows. They differ in how null is allowed.
    package enum Edition: String, Sendable, CaseIterable {
        case three1 = "3.1"
        /// For software that does not know 3.1, such as WSO2 API Manager before 4.3.
        case three0 = "3.0"

        var version: String { self == .three1 ? "3.1.0" : "3.0.3" }
    }

    /// What the reader of the document may do.
    package struct Actions: Sendable, Equatable {
        package var get: Bool
        package var scan: Bool
        package var count: Bool
        package var write: Bool
        /// The dataset keeps its changes, and the reader may ask for them.
        package var changes: Bool
        /// The reader may wait for a change.
        package var wait: Bool
        /// The reader may ask whether a record has some values.
        package var match: Bool

        package init(
            get: Bool = true, scan: Bool = true, count: Bool = true, write: Bool = true, changes: Bool = false,
            wait: Bool = true, match: Bool = false
        ) {
            self.get = get
            self.scan = scan
            self.count = count
            self.write = write
            self.changes = changes
            self.wait = wait
            self.match = match
        }
    }

    /// The dataset's code, its name, and what its key is called.
    package var code: String, name: String, keyName: String
    /// The key's heading for people; nil where that is its name.
    package var keyTitle: String?
    package var fields: [FieldDefinition]
    /// The fields that may be written and never read.
    package var writeOnly: [FieldID]
    /// Codes of the datasets whose keys are the values of fields.
    package var codeLists: [DatasetID: String]
    package var actions: Actions
    /// The interface's URL, without a slash at the end.
    package var url: String
    /// The header field that brings a token; nil where none is needed.
    package var tokenHeader: String?

    package init(
        code: String, name: String, keyName: String, keyTitle: String? = nil, fields: [FieldDefinition],
        writeOnly: [FieldID] = [], codeLists: [DatasetID: String] = [:], actions: Actions = Actions(), url: String,
        tokenHeader: String? = nil
    ) {
        self.code = code
        self.name = name
        self.keyName = keyName
        self.keyTitle = keyTitle
        self.fields = fields
        self.writeOnly = writeOnly
        self.codeLists = codeLists
        self.actions = actions
        self.url = url
        self.tokenHeader = tokenHeader
    }

    /// The whole document.
    package func document(_ edition: Edition) -> Document {
        let common = [Self.problem] + (actions.write ? Self.uploadSchemas : [])
        return Self.document(
            edition, title: name.isEmpty ? code : name, url: url, tokenHeader: tokenHeader,
            paths: paths(isAlone: true),
            schemas: schemas(edition) + common)
    }

    /// What is around the paths and schemas of any document.
    static func document(
        _ edition: Edition, title: String, url: String, tokenHeader: String?, paths: [Document.Member],
        schemas: [Document.Member]
    ) -> Document {
        var members: [Document.Member] = [
            .init("openapi", .string(edition.version)),
            .init("info", ["title": .string(title), "version": "1"]),
            .init("servers", [["url": .string(url + "/v1")]]),
        ]
        if tokenHeader != nil { members.append(.init("security", [["token": .array([])]])) }
        members.append(.init("paths", .object(paths)))
        var components: [Document.Member] = [
            .init("schemas", .object(schemas)),
            .init("responses", ["Problem": problemResponse, "TooMany": Self.tooManyResponse]),
        ]
        if let tokenHeader { components.append(.init("securitySchemes", ["token": Self.scheme(tokenHeader)])) }
        members.append(.init("components", .object(components)))
        return .object(members)
    }

    private static func scheme(_ header: String) -> Document {
        header.lowercased() == "authorization"
            ? ["type": "http", "scheme": "bearer", "bearerFormat": "JWT"]
            : ["type": "apiKey", "in": "header", "name": .string(header)]
    }

    // MARK: Schemas

    /// The fields that answers may have.
    var readable: [FieldDefinition] { fields.filter { !writeOnly.contains($0.id) } }

    /// The code of a document that stands for every dataset, and so allows any field.
    static let anyCode = "{dataset}"

    /// The schemas that are the dataset's own.
    func schemas(_ edition: Edition) -> [Document.Member] {
        let values = OpenAPIValues(edition: edition, codeLists: codeLists)
        let allowsOthers = Document.bool(code == Self.anyCode)
        let shown: Document = [
            "type": "object", "description": "A field that is withheld is missing here.",
            "properties": .object(readable.map { .init($0.name, values.shown($0)) }),
        ]
        var key: [Document.Member] = [.init("type", "string"), .init("description", .string(keyName))]
        if let keyTitle { key.append(.init("title", .string(keyTitle))) }
        var schemas: [Document.Member] = [
            .init("Fields", code == Self.anyCode ? ["type": "object", "additionalProperties": true] : shown),
            .init(
                "Record",
                [
                    "type": "object", "required": ["key", "fields", "withheld"],
                    "properties": [
                        "key": .object(key), "fields": Self.reference("Fields"), "withheld": Self.withheld,
                    ],
                ]),
            .init(
                "Page",
                [
                    "type": "object", "required": ["records"],
                    "properties": [
                        "records": ["type": "array", "items": Self.reference("Record")],
                        "next": [
                            "type": "string", "description": "The next page, relative to this URL; missing at the end.",
                        ],
                        "after": [
                            "type": "string",
                            "description": "The member `after` for the next page of a POST; missing at the end.",
                        ],
                    ],
                ]),
            .init("FieldName", fieldName),
        ]
        schemas += querySchemas(edition) + postedQuerySchemas(edition)
        if actions.changes { schemas += Self.changeSchemas }
        if actions.match { schemas += Self.matchSchemas }
        if actions.write {
            let written = Document.object(fields.map { .init($0.name, values.written($0)) })
            schemas.append(
                .init(
                    "Change",
                    [
                        "type": "object", "required": ["fields"], "additionalProperties": false,
                        "properties": [
                            "fields": [
                                "type": "object", "additionalProperties": allowsOthers,
                                "properties": written,
                            ]
                        ],
                    ]))
            let required = fields.filter(\.required).map { Document.string($0.name) }
            var whole: [Document.Member] = [
                .init("type", "object"), .init("additionalProperties", allowsOthers),
                .init("properties", written),
            ]
            // An empty list is not allowed in 3.0.
            if !required.isEmpty { whole.append(.init("required", .array(required))) }
            schemas.append(
                .init(
                    "NewRecord",
                    [
                        "type": "object", "required": ["fields"], "additionalProperties": false,
                        "properties": ["fields": .object(whole)],
                    ]))
        }
        return schemas
    }

    static let withheld: Document = [
        "type": "array", "items": ["type": "string"],
        "description": "Names of the fields whose values in this record are not shown to the caller.",
    ]

    static func reference(_ name: String) -> Document { ["$ref": .string("#/components/schemas/\(name)")] }

    static let problem = Document.Member("Problem", problemSchema)

    private static let problemSchema: Document = [
        "type": "object", "description": "RFC 9457", "required": ["type", "status", "code", "title", "titleVi"],
        "properties": [
            "type": ["type": "string", "format": "uri"], "status": ["type": "integer"],
            "code": ["type": "string", "description": "KHO- and the error's number"], "title": ["type": "string"],
            "titleVi": ["type": "string"], "detail": ["type": "string"], "detailVi": ["type": "string"],
            "operation": ["type": "integer", "description": "The place in a batch, from 0"],
            "field": ["type": "string"],
            "rule": ["type": "string"],
            "position": ["type": "integer", "description": "The byte of the condition where its fault is"],
            "column": ["type": "string", "description": "Of a file that is not read"], "line": ["type": "integer"],
            "remedy": ["type": "string", "description": "The options that settle how the file is read"],
            "written": [
                "type": "integer", "description": "Records of the file that are written all the same, at least",
            ],
        ],
    ]

    private static var problemResponse: Document {
        [
            "description": .string(
                "400 wrong request, 401 no token or a refused one, 403 no right, 404 nothing there or not shown, "
                    + "409 a unique value that is taken, or changed fields, 412 another version, "
                    + "422 a file that is not read as it is, 429 and 503 later"),
            "content": ["application/problem+json": ["schema": Self.reference("Problem")]],
        ]
    }
}
