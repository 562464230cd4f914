import Core
import Records
import Testing

@testable import Access
@testable import Catalogue

/// What a file does only with consent.
@Suite struct ConsentTests {
    private static let condition: String = "district = $principal.district"

    private func risks(
        _ kind: ObjectKind, _ document: Document, in world: World, isFilled: Bool = true, valued: FieldMask = .none
    ) throws -> [String] {
        var new = world.catalogue
        let code = try new.apply(.init(kind: kind, document: document), at: LogIndex(900), time: World.now).code
        try new.expectConditionFields(of: code, since: world.catalogue, at: World.now)
        let filled: Set<DatasetID> = isFilled ? [world.dataset.id] : []
        return new.risks(to: kind, code, since: world.catalogue, at: World.now, filled: filled, valued: valued)
    }

    private func dataset(_ member: String, _ value: Document) -> Document {
        .object([.init("code", "d"), .init(member, value)])
    }

    @Test func aDatasetNeedsConsentOnlyWithRecords() throws {
        var world = try World()
        try world.change(.dataset, dataset("indexes", [["fields": ["open"], "unique": ["open"]]]))
        try world.change(.dataset, dataset("keySensitivity", "public"))
        let lowered = World.fields.map { $0["name"] == "health" ? ["name": "health", "sensitivity": "personal"] : $0 }
        let cases: [(Document, String)] = [
            (dataset("owner", "b"), "the records pass from a to b"),
            (dataset("class", "open"), "the class widens from sharedOnRequest to open"),
            (dataset("fields", .array(lowered)), "the field health is lowered from sensitive to personal"),
            (
                dataset("indexes", [["fields": ["inner"]]]),
                "the index (open) unique (open) ends, so duplicates are accepted"
            ),
        ]
        for (document, risk) in cases {
            #expect(try risks(.dataset, document, in: world) == [risk])
            #expect(try risks(.dataset, document, in: world, isFilled: false) == [])
        }
        #expect(try risks(.dataset, dataset("removed", ["health"]), in: world) == [])
        #expect(
            try risks(.dataset, dataset("removed", ["health"]), in: world, valued: mask(4))
                == ["the values of the field health are deleted"])
    }

    @Test func whatNarrowsOrAddsNeedsNone() throws {
        var world = try World(sharing: "open")
        try world.change(.dataset, dataset("indexes", [["fields": ["open", "inner"], "unique": ["open", "inner"]]]))
        let more: Document = .array(World.fields + [["name": "new", "kind": "string", "sensitivity": "public"]])
        let stricter: Document = [["fields": ["open"], "unique": ["open"]]]
        for document in [dataset("class", "sharedOnRequest"), dataset("fields", more), dataset("indexes", stricter)] {
            #expect(try risks(.dataset, document, in: world) == [])
        }
    }

    @Test func aFieldOfAConditionStaysUntilItsAgreementsAreOver() throws {
        var world = try World()
        try world.agree("g1", where: Self.condition)
        try world.agree("g2", where: Self.condition, state: "suspended")
        try world.agree("g3", where: Self.condition, until: 5)
        let deletion = dataset("removed", ["district"])
        let error = #expect(throws: CatalogueError.self) { try risks(.dataset, deletion, in: world, isFilled: false) }
        #expect(error?.message.hasSuffix("revoke them: g1, g2") == true)
        try world.change(.agreement, ["code": "g1", "where": "open = 'o'"])
        try world.change(.agreement, ["code": "g2"], verb: .revoke)
        #expect(try risks(.dataset, deletion, in: world) == [])
    }

    @Test(arguments: [
        ("=", ["219", "213"], true), ("=", [], false), ("<>", ["219", "213"], false), ("<>", ["213"], true),
    ])
    func attributesNameTheDecisionsThatTheyWiden(comparison: String, values: [String], widens: Bool) throws {
        var world = try World()
        for code in ["decided", "filed"] { try world.agree(code, where: "district \(comparison) $principal.district") }
        world.decide("decided")
        let attributes: Document = ["district": .array(values.map { .string($0) })]
        let document: Document = ["agency": "b", "code": "sys", "attributes": attributes]
        #expect(
            try risks(.principal, document, in: world)
                == (widens ? ["its attributes widen what owners have decided: decided"] : []))
    }

    @Test func aPrincipalThatIsMadeAgainBringsNoAttributesUnasked() throws {
        var world = try World()
        try world.agree("g", where: Self.condition, consumer: nil, agency: "b")
        world.decide("g")
        try world.change(.principal, ["agency": "b", "code": "sys"], verb: .delete)
        let document: Document = ["agency": "b", "code": "sys", "attributes": ["district": "213"]]
        #expect(try risks(.principal, document, in: world).count == 1)
    }

    @Test func aPostNeedsConsentWhereThereAreRecordsAndItsPrincipalExists() throws {
        func post(_ code: Document) -> Document { ["agency": "a", "code": code, "steward": true, "clerk": true] }
        #expect(try risks(.principal, post("sys"), in: World()) == ["it becomes a steward", "it becomes a clerk"])
        #expect(try risks(.principal, post("sys"), in: World(), isFilled: false) == [])
        #expect(try risks(.principal, post("new"), in: World()) == [])
    }
}

extension World {
    /// Makes the agreement its owner's decision.
    mutating func decide(_ code: String) {
        guard var agreement = catalogue.agreement(code: code) else { return }
        agreement.isOwnersDecision = true
        catalogue.put(agreement)
    }
}
