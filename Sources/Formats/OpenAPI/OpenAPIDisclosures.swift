import Core

// What answers about records say of the disclosure log and of daily limits.
extension OpenAPIDocument {
    /// The answers of a read: these with the header `Kho-Disclosure`, and 429.
    static func read(_ answers: Document) -> Document {
        let logged = (answers.members ?? []).map { answer -> Document.Member in
            let headers = (answer.value["headers"]?.members ?? []) + [Document.Member("Kho-Disclosure", disclosure)]
            let others = (answer.value.members ?? []).filter { $0.name != "headers" }
            return Document.Member(answer.name, .object(others + [Document.Member("headers", .object(headers))]))
        }
        return .object(logged + [Document.Member("429", ["$ref": "#/components/responses/TooMany"])])
    }

    private static let disclosure: Document = [
        "description": "The answer's id in the disclosure log, if it tells of persons",
        "schema": ["type": "string", "pattern": "^[0-9a-f]{16}$"],
    ]

    static var tooManyResponse: Document {
        [
            "description": .string(
                "KHO-4001: too many requests at a time. KHO-4002: the agreement's daily limit is reached. "
                    + "KHO-4004: too many questions about this key were answered with no today"),
            "headers": ["Retry-After": ["description": "Seconds to wait", "schema": ["type": "integer"]]],
            "content": ["application/problem+json": ["schema": reference("Problem")]],
        ]
    }
}
