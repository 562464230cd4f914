import Core
import Records

// What can be asked for, by the actions that the reader has.
extension OpenAPIDocument {
    /// - Parameter isAlone: for a dataset's own document, where each file has one type and CSV is a string. Clients
    ///   made of that document rely on it, but some generators parse such an answer as JSON, or drop it.
    func paths(isAlone: Bool) -> [Document.Member] {
        let base = "/datasets/\(code)"
        var paths: [Document.Member] = []
        var record: [Document.Member] = [.init("parameters", [Self.key])]
        if actions.get { record.append(.init("get", getRecord)) }
        if actions.write { record += writes }
        if record.count > 1 { paths.append(.init("\(base)/records/{key}", .object(record))) }
        if actions.scan {
            paths.append(.init("\(base)/records", ["get": records]))
            for (end, type, words) in Self.files {
                let isCSV = end == "csv"
                let schema: Document = isCSV ? ["type": "string"] : ["type": "string", "format": "binary"]
                let response = Self.read(isAlone ? Self.answer("All records", type, schema) : Self.bytes(type))
                let options = isCSV ? Self.dialect.map { Self.parameter($0.name, $0.words, $0.schema) } : []
                let get = Self.operation("getRecords\(end.uppercased())", words, Self.selection + options, response)
                let post = Self.posted(
                    "queryRecords\(end.uppercased())", isCSV ? "CSVQuestion" : "FileQuestion", response)
                paths.append(.init("\(base)/records.\(end)", ["get": get, "post": post]))
            }
        }
        if actions.scan || actions.get { paths.append(.init("\(base)/query", ["post": query])) }
        if actions.count { paths.append(.init("\(base)/count", count)) }
        if actions.match { paths.append(.init("\(base)/match", ["post": Self.match])) }
        if actions.changes { paths.append(.init("\(base)/changes", ["get": changes])) }
        if actions.write { paths.append(.init("\(base)/files", ["post": Self.upload])) }
        return paths
    }

    /// A file as an answer. The general type comes first, since generators take that one, and may know no other.
    private static func bytes(_ type: String) -> Document {
        let binary: Document = ["schema": ["type": "string", "format": "binary"]]
        let content = Document.object(["application/octet-stream", type].map { .init($0, binary) })
        return ["200": ["description": "All records", "content": content]]
    }

    /// The options of a CSV file.
    private static let dialect: [(name: String, words: String, schema: Document)] = [
        ("bom", "For a spreadsheet: a byte order mark, and an apostrophe before formulas", ["type": "boolean"]),
        (
            "separator", "A semicolon gives decimal commas, and an apostrophe before formulas",
            ["type": "string", "enum": [",", ";"]]
        ),
        ("exact", "No apostrophe before any text; not with bom or a semicolon", ["type": "boolean"]),
    ]

    private static let files = [
        ("csv", "text/csv", "All records as CSV"), ("ndjson", "application/x-ndjson", "All records as JSON lines"),
        ("xlsx", "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet", "All records as a workbook"),
    ]

    // MARK: Reading

    private var getRecord: Document {
        Self.operation(
            "getRecord", "One record", [Self.chosen],
            Self.read(Self.answer("The record", "application/json", Self.reference("Record"), hasTag: true)))
    }

    private var records: Document {
        Self.operation(
            "getRecords", "A page of records, in the order of their keys or of a column",
            [Self.condition, Self.prefix, Self.chosen, Self.afterPage, Self.limit, Self.order],
            Self.read(Self.answer("The page", "application/json", Self.reference("Page"))))
    }

    private var count: Document {
        let number: Document = ["type": "integer", "format": "int64"]
        let group: Document = [
            "type": "object", "required": ["count"],
            "properties": [
                "value": ["description": "The field's value, as in a record, or null"], "count": number,
                "withheld": ["type": "boolean", "description": "In place of value: these records withhold the field"],
            ],
        ]
        let groups: Document = [
            "type": "array", "items": group, "description": "Only with `by`; ascending by value, null first.",
        ]
        let answer: Document = [
            "type": "object", "required": ["count"], "properties": ["count": number, "groups": groups],
        ]
        let by = groupName.map {
            Self.parameter("by", "Count for each value of this field; at most 1,000 without a code list", $0)
        }
        let parameters = [Self.condition, Self.prefix] + [by].compactMap { $0 }
        let response = Self.read(Self.answer("The number", "application/json", answer))
        return [
            "get": Self.operation("countRecords", "The number of records", parameters, response),
            "post": Self.posted("queryCount", "CountQuestion", response),
        ]
    }

    /// The POST beside a GET.
    private static func posted(_ id: String, _ schema: String, _ answers: Document) -> Document {
        operation(
            id, "The same with the question in the body, which proxies do not log", [], answers,
            body: ["application/json": ["schema": reference(schema)]])
    }

    /// The schemas of the bodies of those POSTs.
    func postedQuerySchemas(_ edition: Edition) -> [Document.Member] {
        func querySchema(_ name: String, _ properties: Document) -> Document.Member {
            .init(name, Self.querySchema(properties, edition))
        }
        let text: Document = ["type": "string"]
        let file: Document = [
            "where": text, "prefix": Self.partOfKey, "after": Self.partOfKey, "fields": Self.fieldNames,
            "order": Self.column,
        ]
        let csv = Document.object((file.members ?? []) + Self.dialect.map { Document.Member($0.name, $0.schema) })
        var count: [Document.Member] = [.init("where", text), .init("prefix", Self.partOfKey)]
        if let groupName { count.append(.init("by", groupName)) }
        return (actions.scan ? [querySchema("FileQuestion", file), querySchema("CSVQuestion", csv)] : [])
            + (actions.count ? [querySchema("CountQuestion", .object(count))] : [])
    }

    private static func querySchema(_ properties: Document, _ edition: Edition) -> Document {
        ["type": "object", "additionalProperties": false, "properties": .object(edition.optional(properties))]
    }

    private var query: Document {
        // Their names are the same in each edition.
        let kinds = querySchemas(.three1).map { Self.reference($0.name) }
        let body = kinds.count == 1 ? kinds[0] : ["oneOf": .array(kinds)]
        return Self.operation(
            "queryRecords",
            "The same with the question in the body, which proxies do not log; or the records of some keys", [],
            Self.read(Self.answer("The records", "application/json", Self.reference("Page"))),
            body: ["application/json": ["schema": body]])
    }

    /// The schemas of a query in a request's body.
    func querySchemas(_ edition: Edition) -> [Document.Member] {
        var all: [Document.Member] = []
        if actions.scan {
            let properties: Document = [
                "where": ["type": "string"], "prefix": Self.partOfKey, "after": Self.keyOrToken, "limit": Self.most,
                "fields": Self.fieldNames, "order": Self.column,
            ]
            all.append(.init("Question", Self.querySchema(properties, edition)))
        }
        if actions.get {
            let keys: Document = [
                "type": "array", "items": Self.wholeKey, "minItems": 1, "maxItems": .int(Int64(Limits.multigetKeys)),
            ]
            let properties = Document.object(edition.optional(["keys": keys, "fields": Self.fieldNames]))
            all.append(
                .init(
                    "Keys",
                    [
                        "type": "object", "required": ["keys"], "additionalProperties": false, "properties": properties,
                    ]))
        }
        return all
    }

    /// The schema of a requested field's name.
    var fieldName: Document {
        let names = readable.map { Document.string($0.name) }
        // An empty list of values is not allowed.
        return names.isEmpty ? ["type": "string"] : ["type": "string", "enum": .array(names)]
    }

    /// The name of a field that records can be counted by; nil if there is none.
    private var groupName: Document? {
        guard code != Self.anyCode else { return ["type": "string"] }
        let names = readable.filter { $0.makesGroups(mayScan: actions.scan) }.map { Document.string($0.name) }
        return names.isEmpty ? nil : ["type": "string", "enum": .array(names)]
    }

    private static let fieldNames: Document = ["type": "array", "items": reference("FieldName")]
    static let chosen: Document = [
        "name": "fields", "in": "query", "description": "Names of fields, separated by commas; all without it",
        "style": "form", "explode": false, "schema": fieldNames,
    ]

    // MARK: Writing

    private var writes: [Document.Member] {
        let match = Self.parameter(
            "If-Match", "Only if the record has this ETag; * if there is one",
            Self.tag, location: "header")
        let none = Self.parameter(
            "If-None-Match", "* only if there is none", ["type": "string", "enum": ["*"]], location: "header")
        let erase: Document = Self.parameter(
            "erase", "For the owner: no restoration from the archive and no undo brings the record back",
            ["type": "boolean"])
        let done: Document = ["204": ["description": "Done", "headers": ["ETag": ["schema": ["type": "string"]]]]]
        return [
            .init(
                "put",
                Self.operation(
                    "putRecord", "Replace or make the record; a field that is not given is null", [match, none], done,
                    body: ["application/json": ["schema": Self.reference("NewRecord")]])),
            .init(
                "patch",
                Self.operation(
                    "patchRecord", "Set the given fields (RFC 7396)", [match], done,
                    body: ["application/merge-patch+json": ["schema": Self.reference("Change")]])),
            .init(
                "delete",
                Self.operation(
                    "deleteRecord", "Delete the record, if there is one", [match, erase, Self.archiveWait, none],
                    done)),
        ]
    }

    static var archiveWait: Document {
        parameter(
            "wait", "Seconds that an erasure waits for the archive; the header Kho-Archive says confirmed if it has it",
            ["type": "integer", "minimum": 0, "maximum": .int(Int64(Limits.webWaitSeconds))])
    }

    // MARK: Parts

    static func operation(
        _ id: String, _ summary: String, _ parameters: [Document], _ answers: Document, body: Document? = nil
    ) -> Document {
        var members: [Document.Member] = [.init("operationId", .string(id)), .init("summary", .string(summary))]
        if !parameters.isEmpty { members.append(.init("parameters", .array(parameters))) }
        if let body { members.append(.init("requestBody", ["required": true, "content": body])) }
        let problem = Document.Member("default", ["$ref": "#/components/responses/Problem"])
        members.append(.init("responses", .object((answers.members ?? []) + [problem])))
        return .object(members)
    }

    static func answer(_ words: String, _ type: String, _ schema: Document, hasTag: Bool = false) -> Document {
        var answer: [Document.Member] = [.init("description", .string(words))]
        if hasTag { answer.append(.init("headers", ["ETag": ["schema": ["type": "string"]]])) }
        answer.append(.init("content", .object([.init(type, ["schema": schema])])))
        return ["200": .object(answer)]
    }

    static func parameter(_ name: String, _ words: String, _ schema: Document, location: String = "query")
        -> Document
    {
        ["name": .string(name), "in": .string(location), "description": .string(words), "schema": schema]
    }

    static let tag: Document = ["type": "string", "pattern": #"^(\*|(W/)?"[0-9]+")$"#]
    private static let partOfKey: Document = ["type": "string", "maxLength": .int(Int64(Limits.recordKeyBytes))]
    static let wholeKey: Document = [
        "type": "string", "minLength": 1, "maxLength": .int(Int64(Limits.recordKeyBytes)),
    ]
    private static let key: Document = ["name": "key", "in": "path", "required": true, "schema": wholeKey]
    private static let condition = parameter(
        "where",
        "As SQL's WHERE: status = 'active' AND district IN ('220', '213'). It may name the key, and takes BETWEEN. "
            + "owner CONTAINS WORDS 'nguyen an' and fold(owner) STARTS WITH 'Nguyen' ignore capitals and tone marks. "
            + "A URL has at most 8,192 bytes; POST takes more",
        ["type": "string"])
    static let prefix = parameter("prefix", "Only keys that begin so", partOfKey)
    private static let most: Document = [
        "type": "integer", "minimum": 1, "maximum": .int(Int64(Limits.webPageRecords)),
        "default": .int(Int64(Limits.webPageRecordsUsual)),
    ]
    private static let after = parameter("after", "Only keys after this one; not with order", partOfKey)
    private static let keyOrToken: Document = [
        "type": "string", "maxLength": .int(Int64(Limits.pageTokenBytes / 3 * 4)),
    ]
    private static let afterPage = parameter(
        "after", "Only keys after this one; with order, the token that `next` of the page before has", keyOrToken)
    private static let column: Document = ["type": "string", "maxLength": .int(Int64(Limits.nameBytes))]
    private static let order = parameter(
        "order",
        "A field or the key: licence_date DESC, fold(owner), or vi(owner) for the Vietnamese alphabet. "
            + "Over 100,000 records need an index: see `orders`",
        column)
    private static let selection = [condition, prefix, chosen, after, order]
    private static let limit = parameter("limit", "Records at most", most)
}
