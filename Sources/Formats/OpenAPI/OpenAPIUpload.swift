import Core
import Tabular

// A file that is sent, and what is said of it.
extension OpenAPIDocument {
    static let upload = operation(
        "importFile",
        "Write the records of a file: a workbook (.xlsx), CSV or JSON as people and programs save them. Fields that it does not name keep their values",
        [],
        .object((answer("No record was rejected", "application/json", reference("Import")).members ?? []) + [rejected]),
        body: ["multipart/form-data": ["schema": reference("File")]])

    private static let rejected: Document.Member = .init(
        "422",
        [
            "description": "Some records were rejected and the others written; or, as a problem, the file was refused",
            "content": [
                "application/json": ["schema": reference("Import")],
                "application/problem+json": ["schema": reference("Problem")],
            ],
        ])

    static let uploadSchemas: [Document.Member] = [
        .init(
            "File",
            [
                "type": "object", "required": ["file"], "additionalProperties": false,
                "properties": .object([.init("file", ["type": "string", "format": "binary"])] + options),
            ]),
        .init(
            "Import",
            [
                "type": "object", "required": ["read", "written", "rejected", "assumed", "rejects"],
                "properties": [
                    "read": number("Records of the file"), "written": number("Records that were written"),
                    "unchanged": number("Written records that had these values already; 0 unless you are the owner"),
                    "outdated": number("Always 0"),
                    "rejected": number("Records that were not written, or only in part"), "dryRun": ["type": "boolean"],
                    "partlyWritten": number("Rejected rows whose other edits were written; absent if there are none"),
                    "load": number("Number of the load, by which it can be undone; absent if there was none"),
                    "assumed": texts("What the file left open, and how it was read"),
                    "kept": texts("Fields that the file does not name: they keep their values"),
                    "cleared": texts("The same fields, where they were cleared"),
                    "rejects": ["type": "array", "items": reject],
                ],
            ]),
    ]

    private static let reject: Document = [
        "type": "object", "required": ["message", "records"],
        "properties": [
            "column": ["type": "string"], "message": ["type": "string"], "records": number("How many are rejected so"),
            "firstLine": number("The first one's line, or row of the sheet"),
        ],
    ]

    private static func number(_ words: String) -> Document { ["type": "integer", "description": .string(words)] }

    private static func texts(_ words: String) -> Document {
        ["type": "array", "items": ["type": "string"], "description": .string(words)]
    }

    // MARK: Options

    private static let options: [Document.Member] = [
        option("dry-run", ["type": "boolean"], "Write nothing"),
        option("whole", ["type": "boolean"], "Clear the fields that the file does not name"),
        option("encoding", choice(TextEncoding.allCases.map(\.rawValue)), "How the letters are written"),
        option(
            "decimal", forColumn("point|comma"),
            "Sign before a fraction: point or comma; COLUMN=comma for one column"),
        option("dates", forColumn("ymd|dmy|mdy"), "Order of dates: ymd, dmy or mdy; COLUMN=mdy for one column"),
        option(
            "columns", text, "Names of the columns in their order, separated by commas, for a file without a header"),
        option("ignore", ["type": "array", "items": text], "Columns to leave out"),
        option(
            "key-from", ["type": "array", "items": names],
            "Columns whose values are joined by ~ to make the key: one text with commas, or one text for each"),
        option("sheet", text, "Sheet of the workbook"),
        option("header", ["type": "integer", "minimum": 1, "maximum": 1000], "Line of the header"),
        option("separator", choice([",", ";", "|", "tab", "comma", "semicolon", "bar"]), "Sign between the cells"),
        option(
            "lists", forColumn("[|,;]|comma|semicolon|bar"),
            "Sign between the elements of a list: comma, semicolon or bar"),
        option(
            "digits", forColumn("[1-9]|[1-5][0-9]|6[0-4]"),
            "Fill codes up by zeros in front to so many digits, such as xa=5"),
        option(
            "zone", pattern("^(Z|[+-]([0-9]|0[0-9]|1[0-7])(:[0-5][0-9])?)$"),
            "Offset of times that have none, such as +07:00"),
        option("null", ["type": "array", "items": text], "Words that stand for no value"),
        option("format", choice(FileFormat.allCases.map(\.rawValue)), "Instead of what the file's first bytes say"),
        option("exact", ["type": "boolean"], "Read the file as an export writes it, and assume nothing"),
        option("normalise", ["type": "boolean"], "With exact: put texts into Unicode normalisation form C"),
        option("overwrite", ["type": "boolean"], "Write a workbook although records have changed since its download"),
        option(
            "readmit", ["type": "array", "items": text, "maxItems": .int(Int64(Limits.readmittedKeys))],
            "Keys to write although their records were erased; only for the owner"),
    ]

    private static let text: Document = ["type": "string"]

    private static func pattern(_ pattern: String) -> Document { ["type": "string", "pattern": .string(pattern)] }

    /// Names separated by commas, none of them blank. U+0085 is white space, but not in the `\s` of ECMA-262.
    private static var names: Document {
        let name = #"[\s\x85]*[^,\s\x85][^,]*"#
        return pattern("^\(name)(,\(name))*$")
    }

    /// A value for all columns, or after the name of one.
    private static func forColumn(_ values: String) -> Document { pattern("^([^=]+=)?(\(values))$") }

    private static func choice(_ values: [String]) -> Document {
        ["type": "string", "enum": .array(values.map { .string($0) })]
    }

    private static func option(_ name: String, _ schema: Document, _ words: String) -> Document.Member {
        .init(name, .object((schema.members ?? []) + [.init("description", .string(words))]))
    }
}
