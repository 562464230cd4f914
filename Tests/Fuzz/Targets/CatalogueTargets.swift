@testable import Catalogue
import Core
import Records

/// The catalogue's objects as they stand in the store, with the schema in a dataset's, and the documents that change them.
let catalogueTargets = [
    FuzzTarget(
        name: "catalogue-object",
        run: { bytes in
            try expectStable("Agency", bytes, decode: { try Agency(decoding: $0) }, encode: { $0.encoded() })
            try expectStable("Principal", bytes, decode: { try Principal(decoding: $0) }, encode: { $0.encoded() })
            try expectStable("Dataset", bytes, decode: { try Dataset(decoding: $0) }, encode: { $0.encoded() })
            try expectStable("Agreement", bytes, decode: { try Agreement(decoding: $0) }, encode: { $0.encoded() })
            try expectStable("Issuer", bytes, decode: { try Issuer(decoding: $0) }, encode: { $0.encoded() })
            try expectStable("Withdrawal", bytes, decode: { try Withdrawal(decoding: $0) }, encode: { $0.encoded() })
            try expectStable("Group", bytes, decode: { try Group(decoding: $0) }, encode: { $0.encoded() })
            try expectStable("Rules", bytes, decode: { try Rules(decoding: $0) }, encode: { $0.encoded() })
        },
        seeds: {
            let dataset = Dataset(
                id: DatasetID(7), code: "d", name: "D", owner: AgencyID(2), sharing: .open, kind: .data, keyName: "k",
                schema: Schema(
                    version: 3,
                    fields: [
                        FieldDefinition(
                            id: FieldID(1), name: "f", title: "F", kind: .decimal, scale: 2, required: true, sensitivity: .personal,
                            codeList: nil, maxBytes: 40)
                    ]), nextField: 2)
            let principal = Principal(
                id: PrincipalID(3), code: "s", agency: AgencyID(2), role: .consumer, name: "S", attributes: [Principal.Attribute(name: "a", value: .string("b"))],
                active: true)
            var agreement = try someCatalogue().agreements[0]
            agreement.starBound = 7
            return [
                Agency(id: AgencyID(2), code: "a", name: "A").encoded(), principal.encoded(), dataset.encoded(), agreement.encoded(),
                try someCatalogue().withdrawal(of: agreement).encoded(),
            ] + (try stampedObjects() + groupObjects())
        }),
    FuzzTarget(
        name: "catalogue-change",
        run: { bytes in
            try expectStable(
                "CatalogueChange", bytes, decode: { try $0.reading { reader throws(DecodingError) in try CatalogueChange(from: &reader) } },
                encode: { change in written { change.encode(into: &$0) } })
            guard let change = try? bytes.reading({ reader throws(DecodingError) in try CatalogueChange(from: &reader) }) else { return }
            for var catalogue in [try firstLevel.get(), try newestLevel.get(), try withGroup.get()] {
                do throws(CatalogueError) {
                    _ = try catalogue.apply(change, by: PrincipalID(2), at: LogIndex(9))
                } catch where error.message.contains("cannot be read again") {
                    throw FuzzFinding(what: "the \(change.kind.name) keeps every rule and does not decode")
                } catch {}
                _ = catalogue.rules?.firstDayOfPause(announcedAt: .zero)
            }
        },
        seeds: {
            let changes = someChanges + stewardshipChanges + groupChanges + [
                CatalogueChange(kind: .agreement, document: ["code": "g", "reference": "12/QĐ-UBND", "recordsADay": 5]),
                CatalogueChange(verb: .suspend, kind: .agreement, document: ["code": "g"]),
                CatalogueChange(kind: .agency, document: ["code": "c", "name": "Sở Xây dựng"]),
            ]
            return changes.map { change in written { change.encode(into: &$0) } }
        }),
    FuzzTarget(
        name: "act",
        run: { bytes in
            try expectStable(
                "Act", bytes, decode: { try $0.reading { reader throws(DecodingError) in try StewardCommand(from: &reader) } },
                encode: { act in written { act.encode(into: &$0) } })
            guard let act = try? bytes.reading({ reader throws(DecodingError) in try StewardCommand(from: &reader) }) else { return }
            let catalogue = try newestLevel.get()
            for actor in catalogue.principals {
                var changed = catalogue
                do throws(StewardCommandError) {
                    _ = try changed.perform(act, by: actor.id, at: LogIndex(9), time: .zero)
                } catch {
                    guard case let .refused(refusal) = error, refusal.message.contains("cannot be read again") else { continue }
                    throw FuzzFinding(what: "what \(act.verb.rawValue) makes keeps every rule and does not decode")
                }
                if actor.role == .consumer, !actor.steward { throw FuzzFinding(what: "a system acts that is no steward") }
            }
        },
        seeds: { (someActs + [someExtension]).map { act in written { act.encode(into: &$0) } } }),
    FuzzTarget(
        name: "document", run: { try expectStable("Document", $0, decode: { try Document(decoding: $0) }, encode: { $0.encoded() }) },
        seeds: {
            let document: Document = ["a": [1, true, "x"], "b": ["c": 2]]
            return [document.encoded(), Document.array([.double(.nan), .null]).encoded()]
        }),
]

/// A catalogue with an object of each kind, so that a change of any of them finds what it names.
private func someCatalogue() throws -> Catalogue {
    var catalogue = Catalogue()
    _ = catalogue.genesis(clusterName: "c", tokenKey: [UInt8](repeating: 7, count: 32), administratorAgency: "a", administrator: "admin", at: LogIndex(1))
    for change in someChanges { _ = try catalogue.apply(change, at: LogIndex(2)) }
    return catalogue
}

/// The same with rules, a listed dataset, and a steward of its owner and of another agency.
private func stewardedCatalogue() throws -> Catalogue {
    var catalogue = try someCatalogue()
    catalogue.raise(to: .newest, at: LogIndex(3))
    for change in stewardshipChanges { _ = try catalogue.apply(change, at: LogIndex(4)) }
    return catalogue
}

private let firstLevel = Result { try someCatalogue() }
private let newestLevel = Result { try stewardedCatalogue() }
private let withGroup = Result {
    var catalogue = try stewardedCatalogue()
    for change in groupChanges { _ = try catalogue.apply(change, at: LogIndex(5)) }
    return catalogue
}

private let groupChanges = [
    CatalogueChange(kind: .principal, document: ["code": "t", "agency": "b", "attributes": ["commune": ["x", "y"]]]),
    CatalogueChange(kind: .group, document: ["code": "all", "members": ["b", "a/s"]]),
    CatalogueChange(
        kind: .agreement,
        document: ["code": "h", "dataset": "d", "consumerGroup": "all", "actions": ["get"], "fields": "*", "purpose": "p"]),
]

/// A group, a system with a list, and an agreement that has a suspended member.
private func groupObjects() throws -> [[UInt8]] {
    var catalogue = try withGroup.get()
    let suspension = StewardCommand(verb: .suspend, document: ["code": "h", "members": ["b"], "reason": "r"])
    let done = try catalogue.perform(suspension, by: PrincipalID(2), at: LogIndex(9), time: .zero)
    return catalogue.groups.map { $0.encoded() } + catalogue.principals.map { $0.encoded() }
        + done.results.compactMap { $0.stored?.1 }
}

/// Objects as the store has them after each of `someActs`: rules, stewards, stamps and pauses.
private func stampedObjects() throws -> [[UInt8]] {
    var catalogue = try newestLevel.get()
    var objects = catalogue.principals.map { $0.encoded() } + [catalogue.rules?.encoded() ?? []]
    var extended = catalogue
    objects += try extended.perform(someExtension, by: PrincipalID(2), at: LogIndex(9), time: .zero).results.compactMap { $0.stored?.1 }
    for act in someActs {
        let done = try catalogue.perform(act, by: PrincipalID(2), at: LogIndex(9), time: .zero)
        objects += done.results.compactMap { $0.stored?.1 }
    }
    return objects
}

let someRules: Document = [
    "code": "r", "review": "12 months", "renew": ["open": "3 months"], "answer": "2 working days", "notice": "7 working days",
    "holidays": ["2027-01-01"], "publish": ["catalogue", "statistics"], "unnamed": ["b"],
]

private let stewardshipChanges = [
    CatalogueChange(kind: .agency, document: ["code": "b"]),
    CatalogueChange(kind: .principal, document: ["code": "steward", "agency": "a", "steward": true, "clerk": true]),
    CatalogueChange(kind: .principal, document: ["code": "steward", "agency": "b", "steward": true]),
    CatalogueChange(kind: .dataset, document: ["code": "d", "listed": true, "about": ["source": "s"]]),
    CatalogueChange(kind: .rules, document: someRules),
]

private let someExtension = StewardCommand(verb: .extend, document: ["code": "g", "until": "2027-06-30", "reference": "11/QĐ"])

/// An administrator can carry them out in this order.
private let someActs: [StewardCommand] = {
    let pause: [Document.Member] = [.init("from", "2026-02-01"), .init("until", "2026-02-03"), .init("reason", "r")]
    return [
        StewardCommand(
            verb: .propose,
            document: ["dataset": "d", "consumerAgency": "b", "actions": ["get"], "fields": "*", "where": "rate > 1", "purpose": "p"]),
        StewardCommand(verb: .approve, document: ["code": "g", "fields": ["name"], "where": "size < 2", "until": "2026-06-30", "recordsADay": 9]),
        StewardCommand(verb: .pauseAgreement, document: .object(pause + [.init("code", "g"), .init("reference", "12/QĐ")])),
        StewardCommand(verb: .suspend, document: ["code": "g", "reason": "r"]), StewardCommand(verb: .revoke, document: ["code": "g", "reason": "r"], endUser: "u"),
        StewardCommand(verb: .review, document: ["code": "d"]), StewardCommand(verb: .confirm, document: ["code": "d"]),
        StewardCommand(verb: .pauseDataset, document: .object(pause + [.init("code", "d"), .init("urgent", true)])),
    ]
}()

private let someChanges = [
    CatalogueChange(
        kind: .principal, document: ["code": "s", "agency": "a", "role": "consumer", "attributes": ["district": "219"], "active": true]),
    CatalogueChange(
        kind: .dataset,
        document: [
            "code": "d", "owner": "a", "class": "sharedOnRequest", "key": "id",
            "fields": [
                ["name": "name", "kind": "string", "sensitivity": "public", "maxBytes": 40], ["name": "born", "kind": "date", "sensitivity": "personal"],
                ["name": "rate", "kind": "decimal", "scale": 2, "sensitivity": "internal"], ["name": "open", "kind": "bool", "sensitivity": "public"],
                ["name": "tags", "kind": "list", "sensitivity": "public"], ["name": "size", "kind": "double", "sensitivity": "public"],
            ],
        ]),
    CatalogueChange(
        kind: .agreement,
        document: [
            "code": "g", "dataset": "d", "consumer": "a/s", "actions": ["get", "scan"], "fields": ["name", "rate"], "purpose": "p",
            "where": "name = $principal.district OR born IS NOT NULL AND rate NOT IN (1.50, 2) AND NOT (open = true OR name LIKE 'B%')",
            "from": "2026-01-01", "until": "2027-01-01T00:00:00Z",
        ]),
]
