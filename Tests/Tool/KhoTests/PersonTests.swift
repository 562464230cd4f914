import Console
import KhoClient
import Localization
import Testing

@testable import Inquiries
@testable import kho

/// What the answers to a person say, given what the nodes have told. `ProcessTests` has them with a cluster.
@Suite struct PersonTests {
    private static let field = FieldDefinition(id: FieldID(1), name: "number", kind: .string, sensitivity: .personal)
    private let english = Localization(.english)

    private func dataset(_ code: String, namesPerson: Bool = true, isWhole: Bool = true) -> DatasetDescription {
        var summary = DatasetSummary(ownerName: "Sở", figures: isWhole ? .init(records: 1, digest: 1) : nil)
        if namesPerson { summary.person = Self.field.name }
        return DatasetDescription(
            id: DatasetID(1), code: code, name: "Name of " + code, owner: "so", keyName: "key",
            sharing: .sharedOnRequest, actions: [.get, .scan, .count],
            schema: Schema(version: 1, fields: [Self.field]), summary: summary)
    }

    private func held(_ visible: [DatasetDescription], listed: [Document] = []) throws -> HeldData {
        HeldData(person: try PersonNumber("1"), caseNumber: "HS-1", visible: visible, listed: listed)
    }

    @Test(arguments: ["1' OR number <> '", "'", "''", "'\u{301}", "$principal.x", "a\nb", "\\'", "NULL", "007"])
    func aNumberIsAValueOfTheFilterAndNeverItsText(_ typed: String) throws {
        let filter = try PersonNumber(typed).filter(on: Self.field)
        let parsed = try Condition.parse(filter: filter) { $0 == "number" ? Self.field : nil }
        #expect(parsed == Condition(.compare(Self.field.id, .equal, .literal(.string(typed)))))
    }

    @Test func aNumberIsTrimmedComposedAndBounded() throws {
        #expect(try PersonNumber("\u{FEFF} a\u{301}1\u{A0}\n").text.utf8.elementsEqual("á1".utf8))
        #expect(try PersonNumber(String(repeating: "1", count: Limits.recordKeyBytes)).text.count == 507)
        for typed in ["", " \u{200B}", String(repeating: "1", count: Limits.recordKeyBytes + 1)] {
            #expect(throws: CommandError.self) { try PersonNumber(typed) }
        }
    }

    @Test func anAnswerOfNoDatasetIsIncomplete() throws {
        let none = try held([dataset("codes", namesPerson: false)])
        #expect(none.sources.isEmpty && !none.completeness.isComplete)
        #expect(none.document(at: 0).text(in: english).contains("No dataset could be searched"))
        #expect(try held([dataset("people")]).completeness.isComplete)
    }

    @Test func anUnlistedDatasetThatMayHideItsPersonIsNamedToTheOfficeAlone() throws {
        let visible = [dataset("people"), dataset("secret", namesPerson: false, isWhole: false)]
        let doubted = try held(visible)
        #expect(doubted.completeness.causes.contains { $0.description.contains("secret") })
        let text = doubted.document(at: 0).text(in: english)
        #expect(text.contains("(incomplete)") && !text.contains("secret"))
        #expect(try held(visible, listed: [["code": "secret"]]).completeness.isComplete)
    }

    private static let catalogue: [Document] = [
        ["code": "ill", "name": "Bệnh", "listed": true, "fields": [["sensitivity": "sensitive"]]],
        ["code": "keyed", "name": "Thẻ", "keySensitivity": "personal"],
        ["code": "things", "name": "Chợ", "listed": true, "fields": [["sensitivity": "internal"]]],
    ]

    @Test func datasetsWithoutPersonAreNamedInEveryForm() throws {
        let data: HeldData = try held([dataset("people"), dataset("own", namesPerson: false)], listed: Self.catalogue)
        #expect(data.withoutPerson.map(\.code) == ["ill", "keyed", "own"])
        #expect(data.completeness.causes.count == 3)
        let forms: [String] = [OutputFormat.json, .yaml, .csv].map { data.report(as: $0).rendered($0) }
        for text in forms + [data.document(at: 0).text(in: english)] {
            #expect(["Bệnh", "Name of own", "Chợ"].map { text.contains($0) } == [true, true, false])
        }
    }

    @Test(arguments: [false, true]) func aPersonalKeyIsEnoughToNameAnUnlistedDataset(_ isPersonal: Bool) throws {
        var cards: DatasetDescription = dataset("cards", namesPerson: false)
        (cards.schema, cards.hasPersonalKey) = (Schema(version: 1, fields: []), isPersonal)
        #expect(try held([cards]).withoutPerson.map(\.code) == (isPersonal ? ["cards"] : []))
    }

    @Test func aPersonIsToldOfListedDatasetsWithoutPerson() throws {
        let shown = ShownData(
            person: try PersonNumber("1"), datasets: Self.catalogue, agencies: [], principals: [], rules: [])
        #expect(shown.withoutPerson.map(\.code) == ["ill", "keyed"])
        let page = shown.document(period: (nil, nil), unsearched: [], isOfCopy: false, at: 0)
        for text in [page.text(in: english), shown.report(gaps: []).rendered(.json)] {
            #expect(["Bệnh", "Thẻ", "Chợ"].map { text.contains($0) } == [true, false, false])
        }
    }

    @Test func aReadIsIncompleteIfTheRightsOrFieldsChangeUnderIt() throws {
        var renamed = dataset("people")
        renamed.schema = Schema(version: 2, fields: [Self.field])
        let cases: [(DatasetDescription?, HeldData.Gap?)] = [
            (dataset("people"), nil), (nil, .changed), (dataset("people", isWhole: false), .changed),
            (dataset("people", namesPerson: false), .changed), (renamed, .changed),
        ]
        for (later, gap) in cases {
            var source = try #require(try held([dataset("people")]).sources.first)
            source.confirm(by: later)
            #expect(source.gap == gap)
        }
    }

    @Test func aFailedReadShowsNoCountAndNoAddress() throws {
        var data = try held([dataset("people")])
        data.sources[0].gap = HeldData.Gap(.unreachable(["10.0.0.1:7400: refused"]))
        let document = data.document(at: 0)
        #expect(document.sections[0].groups[0].rows[0][3] == .empty)
        #expect(data.report().body["datasets"]?.array?.first?["found"] == .null)
        #expect(document.text(in: english).contains("KHO-8007") && !document.text(in: english).contains("10.0.0.1"))
    }

    @Test func aFailedReadHasTheNodesReasonAndIsToBeRepeated() throws {
        let reason = "the node cannot write its disclosure log, and shows no personal data until it can"
        var data = try held([dataset("closed"), dataset("people")])
        data.sources[0].gap = .noRight
        data.sources[1].gap = HeldData.Gap(.node(WireError(.unavailable, detail: reason)))
        #expect(data.completeness.causes.last?.description == "people: " + reason)
        #expect(data.completeness.remedy?.description == "remove the cause, then repeat the command")
    }

    @Test(arguments: [(HeldData.Gap.paused, true), (.dailyLimit, true), (.noRight, false)])
    func aGapThatPassesIsToBeWaitedOut(_ gap: HeldData.Gap, _ passes: Bool) throws {
        var data = try held([dataset("people")])
        data.sources[0].gap = gap
        #expect(data.completeness.remedy?.description.hasPrefix("repeat the command") == passes && !data.isUnmatched)
    }

    @Test func aFieldThatTheOfficeMayOnlyWriteIsNotShownAsEmpty() throws {
        var partial = dataset("people", isWhole: false)
        let note = FieldDefinition(id: FieldID(2), name: "note", kind: .string, sensitivity: .personal)
        (partial.schema, partial.writeOnly) = (Schema(version: 1, fields: [Self.field, note]), [note.id])
        var data = try held([partial])
        data.sources[0].records = [try RecordRowsTests().record("k", [(Self.field.id, .string("1"))])]
        #expect(data.document(at: 0).sections[1].groups[0].rows == [[.text("number"), .text("1")]])
        #expect(!data.report().rendered(.json).contains("note"))
    }

    private func shown(_ lines: [(principal: String, purpose: String)]) throws -> ShownData {
        var shown = ShownData(
            person: try PersonNumber("1"), datasets: [["code": "people", "name": "Dân", "listed": true, "key": "id"]],
            agencies: [["code": "a", "name": "A"], ["code": "y", "name": "Y"], ["code": "z", "name": "Z"]],
            principals: [], rules: [["unnamed": ["y", "z"]]])
        shown.take(
            lines.map {
                [
                    "time": "2026-11-30T17:00:00.000Z", "event": "read", "dataset": "people", "records": 1,
                    "principal": .string("consumer/" + $0.principal), "purpose": .string($0.purpose), "fields": [],
                ]
            })
        return shown
    }

    /// The lines are of an unlisted dataset, a deleted one, and one that had the listed one's code before.
    @Test(arguments: [("secret", "2026-12-01"), ("gone", "2026-12-01"), ("people", "2026-10-01")], [false, true])
    func anAnswerThatLeavesLinesOutIsIncomplete(_ line: (code: String, day: String), hasUnlisted: Bool) throws {
        let unlisted: [Document] = hasUnlisted ? [["code": "secret", "person": "key"]] : []
        var shown = ShownData(
            person: try PersonNumber("1"), datasets: [["code": "people", "name": "Dân", "listed": true]] + unlisted,
            agencies: [], principals: [], rules: [], listed: [["code": "people", "entered": "2026-11-01"]])
        let empty = shown.document(period: (nil, nil), unsearched: [], isOfCopy: false, at: 0)
        shown.take([["time": .string(line.day + "T01:00:00.000Z"), "event": "asked", "dataset": .string(line.code)]])
        let answer = shown.document(period: (nil, nil), unsearched: [], isOfCopy: false, at: 0)
        #expect(answer.completeness.causes.contains { $0.description.contains(line.code) })
        #expect(!answer.text(in: english).contains(line.code))
        #expect(empty.completeness.isComplete == !hasUnlisted)
        // The person cannot tell whether an unlisted dataset has lines.
        #expect((answer.text(in: english) == empty.text(in: english)) == hasUnlisted)
        #expect(answer.text(in: english).contains("if they matched nobody"))
        #expect(empty.sections.map(\.notes.count) == [1, 1])
    }

    @Test func aQuestionHasItsAnswerAndAnUnstatedPurposeIsMarked() throws {
        var shown = try shown([("a/app", "thuế")])
        shown.take(
            ["yes", "no", "no"].map {
                [
                    "time": "2026-11-30T17:00:00.000Z", "event": "asked", "operation": "MATCH", "dataset": "people",
                    "principal": "consumer/a/app", "fields": ["born"], "selection": ["answer": .string($0)],
                    "purpose": "trợ cấp", "stated": false,
                ]
            })
        let lines = shown.report(gaps: []).body["lines"]?.array ?? []
        #expect(lines.map { $0["answer"] } == [Document.null, "no", "yes"])
        #expect(lines.map { $0["stated"]?.bool } == [true, false, false])
        let answer = shown.document(period: (nil, nil), unsearched: [], isOfCopy: false, at: 0)
        #expect(answer.sections.map { $0.groups[0].rows.count } == [1, 0, 2])
        #expect(answer.text(in: english).contains(#"not stated; the agreement says "trợ cấp""#))
        #expect(answer.text(in: Localization(.vietnamese)).contains(#"không nêu; thỏa thuận ghi "trợ cấp""#))
    }

    @Test func unnamedAndDeletedAgenciesCannotBeToldApartOrCounted() throws {
        let one = try shown([("a/app", "thuế"), ("y/app", "điều tra")])
        let many = try shown([("z/other", "x"), ("gone/app", "y"), ("y/app", "z"), ("a/app", "thuế")])
        #expect(one.entries == many.entries)
        #expect(one.entries.map(\.agency) == [nil, "A"] && one.entries.map(\.purpose) == [nil, "thuế"])
        // It is the next day in Vietnam, and the key is what was shown.
        #expect(one.entries.allSatisfy { CalendarDate(day: $0.day).text == "2026-12-01" && $0.fields == ["id"] })
    }
}
