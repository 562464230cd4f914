import Core
import Localization
import Records
import Testing

@testable import HTTPGateway

/// What a visitor types into the forms, and the filter that it becomes.
@Suite struct ColumnConditionTests {
    /// A dataset with the key `ma`, a field of each kind under the kind's name, and the texts `t1` to `t8`.
    private func dataset() -> BrowsedDataset {
        let columns: [(String, ValueKind)] =
            ValueKind.allCases.map { ("\($0)", $0) } + (1...8).map { ("t\($0)", .string) }
        let fields: [FieldDefinition] = columns.enumerated().map { index, column in
            FieldDefinition(
                id: FieldID(UInt16(index + 1)), name: column.0, kind: column.1, scale: column.1 == .decimal ? 3 : 0)
        }
        var published: PublishedDataset = OpenDataExamples.hostile
        published.schema = Schema(version: 1, fields: fields)
        return BrowsedDataset(published, of: OpenDataExamples.catalogue)
    }

    private func choice(_ query: String) throws -> RecordChoice? {
        RecordChoice(try RequestTarget("/" + query).query, of: dataset())
    }

    /// The choice of a form with a column, an operator and a value, which spaces separate here.
    private func typed(_ form: String, in language: Language = .vietnamese) throws -> RecordChoice {
        let parts: [String] = form.split(separator: " ", maxSplits: 2).map { String($0).percentEncoded } + [""]
        let target = try RequestTarget("/?column=\(parts[0])&op=\(parts[1])&value=\(parts[2])")
        return try #require(RecordChoice(target.query, of: dataset(), in: language))
    }

    @Test(arguments: [
        ("string eq a' OR 'b", "string = 'a'' OR ''b'"), ("string in a, b", "string IN ('a', 'b')"),
        ("string notin a, b;", "string NOT IN ('a, b')"), ("ma begins T0", "ma STARTS WITH 'T0'"),
        ("string notempty", "NOT (string IS NULL OR string = '')"), ("list empty", "list IS NULL"),
        ("bool eq Không", "bool = FALSE"), ("int64 ge +07", "int64 >= 7"), ("double lt 21,275", "double < 21.275"),
        ("decimal in 1,5; 2.25", "decimal IN ('1.500', '2.250')"), ("date le 1/2/2026", "date <= '2026-02-01'"),
        ("int64 in 5,6, 100", "int64 IN (5, 6, 100)"), ("ma begins -", "ma STARTS WITH '-'"),
        ("timestamp gt 31/12/2026", "timestamp > '2026-12-31T23:59:59.999+07:00'"),
        (
            "timestamp ne 31/12/2026 8:05",
            "NOT (timestamp >= '2026-12-31T08:05:00+07:00' AND timestamp <= '2026-12-31T08:05:59.999+07:00')"
        ),
    ])
    func aFormBecomesAFilterAndAnAddressForBothLanguages(_ form: String, _ filter: String) throws {
        let chosen: RecordChoice = try typed(form)
        #expect(chosen.selection.filter == filter)
        #expect(try choice(chosen.parameters(of: dataset()).query) == chosen)
    }

    @Test(arguments: [
        ("double eq 1.000", Language.vietnamese), ("decimal eq 1,000", .english), ("date eq 1/2/2026", .english),
        ("date eq 1/2/26", .vietnamese), ("date eq 30/2/2026", .vietnamese), ("int64 eq 1 OR TRUE", .english),
        ("double eq nan", .english), ("timestamp eq 2026-12-31 24:00", .english), ("string eq", .english),
        ("string in ,", .english), ("bool gt yes", .english), ("int64 words 1", .english), ("string words ?", .english),
        ("int64 in 1,000", .english), ("int64 notin 5, 1,250", .vietnamese), ("string begins -", .english),
    ])
    func whatHasNoMeaningOrTwoIsRefusedAndKept(_ form: String, _ language: Language) throws {
        let chosen: RecordChoice = try typed(form, in: language)
        #expect(chosen.failure != nil && chosen.conditions.isEmpty && form.hasPrefix(chosen.draft.column + " "))
    }

    @Test func wordsAndConditionsHaveTheirLimits() throws {
        func failure(_ start: String, _ part: String, _ count: Int) throws -> ColumnCondition.Failure? {
            let chosen: RecordChoice = try #require(try choice(start + (1...count).map { "\(part)\($0)" }.joined()))
            return chosen.failure
        }
        #expect(try [16, 17].map { try failure("?words.t1=", "+", $0) } == [nil, .wordCount])
        #expect(try [32, 33].map { try failure("?in.ma=", ";", $0) } == [nil, .tooLong])
        #expect(
            try [599, 600].map { try failure("?eq.t1=", String(repeating: "a", count: $0), 1) } == [nil, .tooLong])
        #expect(try failure("?q=a", "&words.t8=", 8) == nil)
        #expect(try [8, 9].map { try failure("?q=a", "&ne.int64=", $0) } == [nil, .tooMany])
    }

    @Test func aSearchForABeginningNeedsAWordUnlessItIsOfTheKey() throws {
        #expect(try choice("?q=-&in=string")?.failure == .noWord)
        for query in ["?q=-&in=ma", "?q=-a&in=string", "?q=&in=string"] {
            let chosen: RecordChoice = try #require(try choice(query))
            #expect(chosen.failure == nil)
        }
    }
}
