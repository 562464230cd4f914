import Core
import Records
import Testing

@testable import Console

@Suite struct FieldArgumentsTests {
    /// The value begins behind the first `=`, also with a combining mark, with which that is one `Character`.
    @Test func anArgumentsValueMayBeginWithACombiningMark() throws {
        let arguments = FieldArguments(words: ["ho_ten=\u{301}=x"])
        let values = try arguments.values(
            Schema(version: 1, fields: [.init(id: FieldID(1), name: "ho_ten", kind: .string)]), keyName: "cccd",
            complete: true)
        #expect(values.count == 1 && values.first?.1 == .string("\u{301}=x"))
    }

    @Test(
        arguments: [
            (["name=Quán", "Sen", "Hồng", "commune=x"], "needs quotation marks", "name='Quán Sen Hồng'"),
            (["name=", "An"], "needs quotation marks", "name=An"),
            (["name=An", "commune"], "is not FIELD=VALUE", "commune=VALUE, or --null commune"),
            (["Quán Sen"], "is not FIELD=VALUE", "FIELD='Quán Sen'"),
            ([#"{"name":"An"}"#], "is not FIELD=VALUE", #"--json '{"name":"An"}'"#),
            (["comune=x"], "did you mean \"commune\"?", "repeat the command with field commune"),
            (["telephone=1"], "unknown field \"telephone\"", "use one of these fields"),
            (["id=1"], "is the key, not a field", "leave it out"),
            (["name=An"], "1 value is invalid", "add commune=VALUE to the command"),
        ] as [([String], String, String)])
    func aMistakeIsAnsweredWithWhatWorks(_ words: [String], _ cause: String, _ remedy: String) {
        let schema = Schema(
            version: 1,
            fields: [
                .init(id: FieldID(1), name: "name", kind: .string),
                .init(id: FieldID(2), name: "commune", kind: .string, required: true),
            ])
        let error = #expect(throws: CommandError.self) {
            try FieldArguments(words: words).values(schema, keyName: "id", complete: true)
        }
        #expect(error?.message.description.hasSuffix(cause) == true)
        #expect(error?.remedy?.description.hasPrefix(remedy) == true)
    }

    /// A value is taken as Kho prints it, otherwise as people write it, and never guessed.
    @Test(
        arguments: [
            ("so=7", .int64(7)), ("so=1.250,5", nil), ("tien=1.250", .decimal(.init(unscaled: 1_250, scale: 3))),
            ("tien=1.250,5", .decimal(.init(unscaled: 1_250_500, scale: 3))),
            ("tien=1,250", nil), ("ngay=2026-12-31", .date(CalendarDate(day: 20_818))),
            ("ngay=31/12/2026", .date(CalendarDate(day: 20_818))), ("ngay=03/04/2026", nil),
            ("co=yes", .bool(true)), ("co=không", .bool(false)),
            ("luc=31/12/2026 07:00", .timestamp(20_818 * 86_400_000)),
        ] as [(String, Value?)])
    func valuesAreTakenAsPeopleWriteThem(_ word: String, _ expected: Value?) throws {
        let schema = Schema(
            version: 1,
            fields: [
                .init(id: FieldID(1), name: "so", kind: .int64),
                .init(id: FieldID(2), name: "tien", kind: .decimal, scale: 3),
                .init(id: FieldID(3), name: "ngay", kind: .date), .init(id: FieldID(4), name: "co", kind: .bool),
                .init(id: FieldID(5), name: "luc", kind: .timestamp),
            ])
        let value = try? FieldArguments(words: [word]).values(schema, keyName: "k", complete: false).first?.1
        #expect(value == expected)
    }
}
