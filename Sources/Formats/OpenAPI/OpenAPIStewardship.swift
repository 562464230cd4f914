import Core

/// The operations with which a system finds listed datasets, and a steward asks for access and decides on it.
struct OpenAPIStewardship {
    private typealias Part = OpenAPIDocument

    let edition: OpenAPIDocument.Edition

    var paths: [Document.Member] {
        let after = Part.parameter("after", "The member `after` of the page before", Self.text)
        let words = Part.parameter("q", "Words that must all occur; capitals and tone marks do not count", Self.text)
        let dataset = Part.parameter("dataset", "Only those about this dataset", OpenAPIService.datasetCode)
        let days: Document = ["type": "integer", "minimum": 0, "maximum": .int(Limits.termWarningDaysMax)]
        let within = Part.parameter("within", "Days ahead for ends of terms", days)
        let month: Document = [
            "name": "month", "in": "query", "required": true, "description": "A month such as 2026-11, or a year",
            "schema": ["type": "string", "pattern": "^[0-9]{4}(-(0[1-9]|1[0-2]))?$"],
        ]
        let catalogue = Self.get("findDatasets", "Search the listed datasets", [words, after], "ListedDatasets")
        let list = Self.get("getAgreements", "The agreements of the steward's agency", [dataset, after], "Agreements")
        let propose = Self.post("proposeAgreement", "Ask the owner of a listed dataset for access", "Proposal")
        let one = Self.get("getAgreement", "One agreement of the steward's agency", [], "Agreement")
        var paths: [Document.Member] = [
            .init("/catalogue", ["get": catalogue]), .init("/agreements", ["get": list, "post": propose]),
            .init("/agreements/{agreement}", ["parameters": [Self.agreementCode], "get": one]),
        ]
        for (verb, words, body) in Self.agreementVerbs {
            let post = Self.post("\(verb)Agreement", words, body)
            paths.append(.init("/agreements/{agreement}/\(verb)", ["parameters": [Self.agreementCode], "post": post]))
        }
        for (verb, words, body) in Self.datasetVerbs {
            let item: Document = ["post": Self.post("\(verb)Dataset", words, body)]
            paths.append(.init("/datasets/{dataset}/\(verb)", OpenAPIService.withDatasetParameter(item)))
        }
        return paths + [
            .init("/due", ["get": Self.get("getDue", "What the steward's agency has to do", [within], "Duties")]),
            .init("/usage", ["get": Self.get("getUsage", "Who has read the agency's datasets", [month], "Usage")]),
        ]
    }

    var schemas: [Document.Member] { bodies + Self.answers }

    private static let agreementVerbs = [
        ("withdraw", "Take back a proposal that has no answer yet", "Reason"),
        ("approve", "Put an agreement into force; the members can only narrow it", "Approval"),
        ("refuse", "Refuse a proposal", "Refusal"),
        ("suspend", "Suspend an agreement until it is approved again", "Reason"),
        ("revoke", "Revoke an agreement permanently", "Reason"),
        ("pause", "Announce or cancel days on which an agreement grants nothing", "PauseNotice"),
    ]

    private static let datasetVerbs = [
        ("review", "Record that the catalogue describes the dataset correctly", "Reason"),
        ("confirm", "Record that the dataset's records are current", "Reason"),
        ("pause", "Announce or cancel days on which only the owner has access", "PauseNotice"),
    ]

    private static let agreementCode: Document = [
        "name": "agreement", "in": "path", "required": true, "description": "The agreement's code",
        "schema": OpenAPIService.datasetCode,
    ]

    private static func get(_ id: String, _ words: String, _ parameters: [Document], _ answer: String) -> Document {
        Part.operation(id, words, parameters, Part.answer(words, "application/json", Part.reference(answer)))
    }

    private static func post(_ id: String, _ words: String, _ body: String) -> Document {
        Part.operation(
            id, words, [], Part.answer("What became of it", "application/json", Part.reference("Decision")),
            body: ["application/json": ["schema": Part.reference(body)]])
    }

    // MARK: Bodies

    private var bodies: [Document.Member] {
        let reason: Document = ["type": "string", "minLength": 1, "maxLength": .int(Int64(Limits.reasonBytes))]
        let day = Self.described("A day in Vietnam such as 2027-12-31, which is included, or a time")
        let limit: Document = ["type": "integer", "format": "int64", "minimum": 1, "maximum": .int(Int64(UInt32.max))]
        let condition = Self.described("A condition as in SQL")
        let asked: Document = ["dataset": Self.text, "actions": Self.texts, "fields": Self.texts, "purpose": Self.text]
        let terms: Document = [
            "consumer": Self.described("AGENCY/SYSTEM"),
            "consumerAgency": Self.described("Instead of consumer: all systems of this agency"), "where": condition,
            "from": day, "until": day, "recordsADay": limit, "reference": Self.described("The number of a letter"),
        ]
        let narrower: Document = [
            "fields": Self.texts, "where": condition, "until": day, "recordsADay": limit, "reason": reason,
        ]
        let pause: Document = [
            "from": day, "until": day, "reason": reason,
            "urgent": ["type": "boolean", "description": "Without notice; at once, if `from` is left out"],
            "cancel": ["type": "boolean", "description": "Instead of the others: ends the pause"],
        ]
        return [
            body("Proposal", required: asked, terms), body("Approval", narrower), body("PauseNotice", pause),
            body("Refusal", required: ["reason": reason], [:]), body("Reason", ["reason": reason]),
        ]
    }

    private func body(_ name: String, required: Document = [:], _ optional: Document) -> Document.Member {
        let needed = required.members ?? []
        var members: [Document.Member] = [.init("type", "object"), .init("additionalProperties", false)]
        // An empty list is not allowed in 3.0.
        if !needed.isEmpty { members.append(.init("required", .array(needed.map { .string($0.name) }))) }
        return .init(name, .object(members + [.init("properties", .object(needed + edition.optional(optional)))]))
    }
}
