import Core

// What has changed in a dataset since a position.
extension OpenAPIDocument {
    var changes: Document {
        let seconds: Document = [
            "type": "integer", "minimum": 0, "maximum": .int(Int64(actions.wait ? Limits.webWaitSeconds : 0)),
            "default": 0,
        ]
        let rows: Document = [
            "type": "integer", "minimum": 1, "maximum": .int(Int64(Limits.webPageRecords)),
            "default": .int(Int64(Limits.webChangesUsual)),
        ]
        let parameters = [
            Self.parameter(
                "since", "That of the last answer, with the same prefix and fields; without it a new copy begins",
                ["type": "string", "maxLength": .int(Int64(Limits.positionBytes / 3 * 4))]),
            Self.parameter("wait", "Seconds to wait while there is no change; only with a token", seconds),
            Self.prefix, Self.chosen, Self.parameter("limit", "Changes at most", rows),
            Self.parameter(
                "from", "A new copy has only later changes, not every record first",
                ["type": "string", "enum": ["now"]]),
        ]
        return Self.operation(
            "getChanges", "What has changed since an earlier answer", parameters,
            Self.read(Self.answer("The changes", "application/json", Self.reference("Changes"))))
    }

    static var changeSchemas: [Document.Member] {
        func described(_ type: String, _ words: String) -> Document {
            ["type": .string(type), "description": .string(words)]
        }
        let changes: Document = [
            "type": "object", "required": ["begins", "whole", "since", "changes"],
            "properties": [
                "begins": described("boolean", "A new copy begins: what was told before does not count."),
                "skipped": described("boolean", "With from=now: any changes since the last answer are never told."),
                "whole": described("boolean", "With these changes the copy is what the caller may see."),
                "since": described("string", "The parameter `since` of the next request."),
                "changes": [
                    "type": "array", "items": reference("ChangedRecord"),
                    "description": "To be applied in this order. A key may come more than once.",
                ],
            ],
        ]
        // One object, since generators make classes of a `oneOf` that are hard to use.
        let record: Document = [
            "type": "object", "required": ["key"],
            "description": "A record as it is now, with fields and withheld; or a key with removed.",
            "properties": [
                "key": ["type": "string"], "fields": reference("Fields"), "withheld": withheld,
                "removed": described("boolean", "The record was deleted, or the caller no longer sees it."),
            ],
        ]
        return [.init("Changes", changes), .init("ChangedRecord", record)]
    }
}

extension Limits {
    /// Seconds for which a request over HTTP may wait for a change.
    package static let webWaitSeconds = watchWaitMilliseconds / 1_000
    /// The default number of changes in an answer.
    package static let webChangesUsual = 512
}
