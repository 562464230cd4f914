import Core

// Whether a record has some values.
extension OpenAPIDocument {
    static var match: Document {
        operation(
            "matchRecord", "Whether a record has these values", [],
            read(answer("Yes or no", "application/json", reference("Match"))),
            body: ["application/json": ["schema": reference("MatchQuestion")]])
    }

    static var matchSchemas: [Document.Member] {
        // The caller's description lacks the fields that it may only match.
        let fields: Document = [
            "type": "object", "additionalProperties": true, "minProperties": 1,
            "description": "A value for each field of the agreement, and for no other",
        ]
        let question: Document = [
            "type": "object", "required": ["key", "fields"], "additionalProperties": false,
            "properties": ["key": wholeKey, "fields": fields],
        ]
        let answer: Document = [
            "type": "object", "required": ["match"],
            "properties": ["match": ["type": "boolean", "description": "Also false for a missing or hidden record"]],
        ]
        return [.init("MatchQuestion", question), .init("Match", answer)]
    }
}
