import Core

// The schemas of what the operations of stewardship answer.
extension OpenAPIStewardship {
    static let text: Document = ["type": "string"]
    static let texts: Document = ["type": "array", "items": text]
    private static let number: Document = ["type": "integer", "format": "int64"]
    private static let truth: Document = ["type": "boolean"]
    private static let time: Document = ["type": "string", "format": "date-time"]
    private static let cursor = described("The parameter `after` for the next page; missing at the end")
    private static let seen: Document = described("For the owner: a digest of the present state, to send with a verb")

    static func described(_ words: String) -> Document { ["type": "string", "description": .string(words)] }

    private static func list(of name: String) -> Document { ["type": "array", "items": one(name)] }

    private static func one(_ name: String) -> Document { OpenAPIDocument.reference(name) }

    /// An object with members that it always has, and others that it has only where they have a value.
    private static func object(_ name: String, _ always: Document, _ sometimes: Document = [:]) -> Document.Member {
        let required = always.members ?? []
        return .init(
            name,
            [
                "type": "object", "required": .array(required.map { .string($0.name) }),
                "properties": .object(required + (sometimes.members ?? [])),
            ])
    }

    static var answers: [Document.Member] { datasets + agreements + previews + statistics }

    private static var datasets: [Document.Member] {
        let about: Document = [
            "type": "object",
            "properties": [
                "nameEnglish": text, "description": text, "descriptionEnglish": text, "keywords": texts,
                "frequency": text, "licence": text, "contact": text, "source": text,
            ],
        ]
        let dataset: Document = [
            "code": text, "name": text, "owner": text, "ownerName": text, "class": text, "kind": text, "key": text,
            "keySensitivity": text, "fields": list(of: "ListedField"),
        ]
        let details: Document = ["keyTitle": text, "person": text, "changes": truth, "about": about, "unique": texts]
        let own: Document = [
            "listed": truth, "reviewed": one("Stamp"), "confirmed": one("Stamp"), "pause": one("Pause"), "seen": seen,
        ]
        let agency: Document = [
            "code": text, "name": text, "principal": text, "time": number, "level": number,
            "systems": list(of: "AgencySystem"), "datasets": list(of: "AgencyDataset"),
        ]
        return [
            object("ListedDatasets", ["datasets": list(of: "ListedDataset")], ["after": cursor]),
            object("ListedDataset", dataset, details),
            object(
                "ListedField", ["name": text, "kind": text, "sensitivity": text],
                ["title": text, "scale": number, "codeList": text]),
            object(
                "Agency", agency,
                [
                    "endUser": text, "otherGateway": text, "firstPauseDay": text, "clerk": truth,
                    "groups": list(of: "Group"), "after": cursor,
                ]),
            object("Group", ["code": text, "name": text, "size": number, "attributes": texts]),
            object("AgencySystem", ["code": text, "name": text], ["steward": truth]),
            object("AgencyDataset", dataset, .object((details.members ?? []) + (own.members ?? []))),
        ]
    }

    private static var agreements: [Document.Member] {
        let state = described("proposed, approved, suspended, revoked or ended")
        let always: Document = [
            "code": text, "dataset": text, "owner": text, "actions": texts, "fields": texts, "purpose": text,
            "state": state, "term": described("past, current or future"), "inForce": truth,
        ]
        let sometimes: Document = [
            "consumer": text, "consumerAgency": text, "where": described("Shown to the owner alone"), "from": time,
            "until": time, "recordsADay": number, "reference": text, "paused": truth, "proposed": one("Stamp"),
            "decided": one("Stamp"), "suspended": one("Stamp"), "pause": one("Pause"), "datasetPause": one("Pause"),
            "ownerName": text, "consumerAgencyName": text, "consumerName": text, "datasetName": text,
            "key": described("The key's name. Every reading action gives the keys"), "keyTitle": text,
            "keySensitivity": text, "fieldDetails": list(of: "ListedField"), "someRecords": truth, "refused": truth,
            "ownerSuspendedToo": truth, "extended": one("Stamp"), "extendable": truth, "seen": seen,
            "successor": text, "consumerGroup": text, "groupName": text, "members": list(of: "GroupMember"),
            "caseRequired": truth,
        ]
        let stamp: Document = [
            "act": text, "at": time, "by": described("AGENCY/SYSTEM"), "as": described("steward or administrator"),
        ]
        let decision: Document = ["kind": text, "code": text, "effect": described("created, updated or unchanged")]
        return [
            object("Agreements", ["agreements": list(of: "Agreement")], ["after": cursor]),
            object("Agreement", always, sometimes), object("Stamp", stamp, ["endUser": text, "reason": text]),
            object("Pause", ["from": time, "until": time, "announced": one("Stamp")]),
            object(
                "Decision", decision,
                [
                    "state": state, "warnings": texts, "index": number, "agreement": one("Agreement"),
                    "also": list(of: "FurtherDecision"),
                ]),
            object("FurtherDecision", decision),
            object(
                "GroupMember", ["code": text, "name": text, "state": state],
                ["last": one("Stamp"), "reference": text, "former": truth]),
        ]
    }

    private static var previews: [Document.Member] {
        let details: Document = [
            "state": text, "warnings": texts, "seen": seen, "agreement": one("Agreement"),
            "dataset": one("AgencyDataset"), "systems": list(of: "SystemRecords"),
            "otherGrants": list(of: "OtherGrant"),
            "selfOpening": list(of: "SelfOpening"), "beyondLast": one("BeyondLast"), "writes": one("Writes"),
            "also": list(of: "FurtherDecision"),
        ]
        let system: Document = ["code": text, "name": text, "records": described("all, some, none or unknown")]
        let source: Document = [
            "class": text, "agreement": text, "consumer": text, "consumerAgency": text, "where": text, "from": time,
            "until": time, "recordsADay": number, "inForce": truth, "consumerGroup": text, "groupName": text,
            "caseRequired": truth,
        ]
        return [
            object("Preview", ["kind": text, "code": text, "effect": text, "level": number], details),
            object("SystemRecords", system, ["filter": described("Selects these records for their owner")]),
            object("OtherGrant", ["actions": texts, "fields": texts], source),
            object(
                "BeyondLast", ["agreement": text],
                ["fields": texts, "actions": texts, "records": truth, "recordsADay": truth, "systems": truth]),
            object("Writes", ["adds": truth, "deletes": truth, "lacksProbe": texts]),
            object("SelfOpening", ["opens": text, "writes": texts, "fields": texts]),
        ]
    }

    private static var statistics: [Document.Member] {
        let duty: Document = [
            "duty": described("review, renewal, answer, decision or end"), "agency": text, "agencyName": text,
            "dataset": text, "datasetName": text, "overdue": truth,
        ]
        let details: Document = [
            "contact": text, "agreement": text, "consumer": text, "unknownChange": truth,
            "day": ["type": "string", "format": "date", "description": "The last day; missing if it is due at once"],
        ]
        let sum: Document = [
            "owner": text, "dataset": text, "principal": text, "requests": number, "records": number,
            "keysNotFound": number, "downloads": number,
        ]
        return [
            object("Duties", ["time": number, "index": number, "rules": truth, "duties": list(of: "Duty")]),
            object("Duty", duty, details),
            object(
                "Usage", ["month": text, "usage": list(of: "UsageSum")],
                ["agencies": list(of: "AgencyName"), "complete": truth, "reasons": texts]),
            object("AgencyName", ["code": text, "name": text]),
            object("UsageSum", sum),
        ]
    }
}
