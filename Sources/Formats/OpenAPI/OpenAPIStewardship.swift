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
        let one = Self.get("getAgreement", "One agreement of the steward's agency", [], "Agreement")
        var paths: [Document.Member] = [
            .init("/catalogue", ["get": catalogue]), .init("/agreements", ["get": list, "post": post(.propose)]),
            .init("/agreements/{agreement}", ["parameters": [Self.agreementCode], "get": one]),
        ]
        for verb in Self.verbs(on: .agreement) {
            let item: Document = ["parameters": [Self.agreementCode], "post": post(verb)]
            paths.append(.init("/agreements/{agreement}/\(verb.word)", item))
        }
        for verb in Self.verbs(on: .dataset) {
            let item: Document = ["post": post(verb)]
            paths.append(.init("/datasets/{dataset}/\(verb.word)", OpenAPIService.withDatasetParameter(item)))
        }
        let usage: String = "Who has read the agency's datasets"
        let sums: Document = Part.answer(usage, "application/json", Part.reference("Usage"))["200"] ?? .null
        return paths + [
            .init("/due", ["get": Self.get("getDue", "What the steward's agency has to do", [within], "Duties")]),
            .init("/usage", ["get": Part.operation("getUsage", usage, [month], ["200": sums, "203": sums])]),
            .init(
                "/agency", ["get": Self.get("getAgency", "The steward's agency and its datasets", [after], "Agency")]),
            .init("/preview", ["post": Self.preview]),
        ]
    }

    var schemas: [Document.Member] {
        // One verb for each distinct body.
        let verbs: [StewardVerb] = [.propose, .approve, .pauseAgreement, .refuse, .suspend, .extend, .offer]
        return verbs.map(body) + [Self.previewRequest] + Self.answers
    }

    /// The verbs below an object's URL, with the pause last.
    private static func verbs(on subject: StewardVerb.Subject) -> [StewardVerb] {
        let verbs: [StewardVerb] = StewardVerb.allCases.filter { $0.subject == subject && $0.takesCode }
        return verbs.filter { !$0.isPause } + verbs.filter(\.isPause)
    }

    /// The operation's summary, and the name of its body's schema.
    private static func labels(of verb: StewardVerb) -> (summary: String, body: String) {
        switch verb {
        case .propose: ("Ask the owner of a listed dataset for access", "Proposal")
        case .withdraw: ("Take back a proposal that has no answer yet", "Reason")
        case .approve: ("Put an agreement into force; the members can only narrow it", "Approval")
        case .refuse: ("Refuse a proposal", "Refusal")
        case .suspend: ("Suspend an agreement until it is approved again", "Reason")
        case .revoke: ("Revoke an agreement permanently", "Reason")
        case .offer: ("Share the dataset with a group, without a request", "Offer")
        case .extend: ("Move the last day of agreements; their other terms stay", "TermExtension")
        case .pauseAgreement: ("Announce or cancel days on which an agreement grants nothing", "PauseNotice")
        case .pauseDataset: ("Announce or cancel days on which only the owner has access", "PauseNotice")
        case .review: ("Record that the catalogue describes the dataset correctly", "Reason")
        case .confirm: ("Record that the dataset's records are current", "Reason")
        }
    }

    private static let agreementCode: Document = [
        "name": "agreement", "in": "path", "required": true, "description": "The agreement's code",
        "schema": OpenAPIService.datasetCode,
    ]

    private static func get(_ id: String, _ words: String, _ parameters: [Document], _ answer: String) -> Document {
        Part.operation(id, words, parameters, Part.answer(words, "application/json", Part.reference(answer)))
    }

    private func post(_ verb: StewardVerb) -> Document {
        let id: String = verb.word + (verb.subject == .agreement ? "Agreement" : "Dataset")
        let (summary, body) = Self.labels(of: verb)
        var schema = Part.reference(body).members ?? []
        // These share the schema of `suspend`, whose name generated clients have. 3.0 allows nothing beside `$ref`.
        if [.withdraw, .review, .confirm].contains(verb), edition == .three1 {
            schema.append(.init("not", ["required": ["members"]]))
        }
        return Part.operation(
            id, summary, [], Part.answer("What became of it", "application/json", Part.reference("Decision")),
            body: ["application/json": ["schema": .object(schema)]])
    }

    private static var preview: Document {
        Part.operation(
            "preview", "What a verb would do; changes nothing", [],
            Part.answer("What would become of it", "application/json", Part.reference("Preview")),
            body: ["application/json": ["schema": Part.reference("PreviewRequest")]])
    }

    // MARK: Bodies

    private static var previewRequest: Document.Member {
        let verb: Document = ["type": "string", "enum": .array(StewardVerb.allCases.map { .string($0.rawValue) })]
        let body: Document = [
            "type": "object", "additionalProperties": true, "description": "The verb's body, and the object's `code`",
        ]
        return .init(
            "PreviewRequest",
            [
                "type": "object", "additionalProperties": false, "required": ["verb", "body"],
                "properties": ["verb": verb, "body": body],
            ])
    }

    private func body(of verb: StewardVerb) -> Document.Member {
        func property(_ member: StewardVerb.Member) -> Document.Member {
            .init(member.rawValue, Self.schema(of: member))
        }
        let required: [Document.Member] = verb.requiredMembers.map(property)
        let optional: [Document.Member] = verb.members.filter { !verb.requiredMembers.contains($0) }.map(property)
        var members: [Document.Member] = [.init("type", "object"), .init("additionalProperties", false)]
        // An empty list is not allowed in 3.0.
        if !required.isEmpty { members.append(.init("required", .array(required.map { .string($0.name) }))) }
        members.append(.init("properties", .object(required + edition.optional(.object(optional)))))
        return .init(Self.labels(of: verb).body, .object(members))
    }

    private static func schema(of member: StewardVerb.Member) -> Document {
        switch member {
        case .code, .dataset, .purpose: text
        case .fields: texts
        case .actions:
            ["type": "array", "items": text, "description": "get, scan, count, watch, match, write, add, probe"]
        case .also: ["type": "array", "items": text, "description": "Further agreements. All are extended, or none"]
        case .consumer: described("AGENCY/SYSTEM")
        case .consumerAgency: described("Instead of consumer: all systems of this agency")
        case .consumerGroup: described("A group's code, from /agency")
        case .members:
            ["type": "array", "items": text, "description": "To approve, suspend or revoke for only these of a group"]
        case .condition: described("A condition as in SQL")
        case .from, .until: described("A day in Vietnam such as 2027-12-31, which is included, or a time")
        case .recordsADay: ["type": "integer", "format": "int64", "minimum": 1, "maximum": .int(Int64(UInt32.max))]
        case .caseRequired: ["type": "boolean", "description": "Personal data and match need the header Kho-Case"]
        case .reference: described("The number of a letter")
        case .reason: ["type": "string", "minLength": 1, "maxLength": .int(Int64(Limits.reasonBytes))]
        case .seen: described("For the owner: the `seen` that it has read. Refused if the object has changed since")
        case .urgent: ["type": "boolean", "description": "Without notice; at once, if `from` is left out"]
        case .lift:
            ["type": "boolean", "description": "Also lifts a suspension, or days of the pause that this one replaces"]
        case .cancel: ["type": "boolean", "description": "Instead of the others: ends the pause"]
        }
    }
}
