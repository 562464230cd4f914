import Core
import Foundation
import Records
import Testing

@testable import Wire

@Suite struct ErrorTests {
    /// Numbers that were published never change their meaning.
    @Test func theSpecificationsTableIsTheCodesTable() throws {
        let document = Vectors.folder.deletingLastPathComponent().deletingLastPathComponent().appendingPathComponent("docs/internals/protocol.md")
        let text = try String(contentsOf: document, encoding: .utf8)
        for code in ErrorCode.allCases {
            let row =
                "| \(code.rawValue) | `\(code.name)` | \(code.errorClass.rawValue) | \(code.retry.rawValue) | \(code.errorClass.httpStatus) | \(code.english) | \(code.vietnamese) |"
            #expect(text.contains(row), "docs/internals/protocol.md lacks: \(row)")
        }
        let paused = WireError.paused
        #expect(text.contains("| \(paused.number) | `PAUSED` | 3 | 0 | 403 | \(paused.english) | \(paused.vietnamese) |"))
        let changed = WireError.catalogueChanged
        #expect(text.contains("| \(changed.number) | `CATALOGUE_CHANGED` | 5 | 0 | 409 | \(changed.english) | \(changed.vietnamese) |"))
        for (error, name, status) in [(WireError.noChanges, "NO_CHANGES", 400), (.noIndex, "NO_INDEX", 400), (.duplicate, "DUPLICATE", 409)] {
            #expect(text.contains("| \(error.number) | `\(name)` | 6 | 0 | \(status) | \(error.english) | \(error.vietnamese) |"))
        }
        for (error, name) in [(WireError.caseRequired, "CASE_REQUIRED"), (.keyStopped, "KEY_STOPPED")] {
            let numbers = "\(error.errorClass.rawValue) | \(error.retry.rawValue) | \(error.errorClass.httpStatus)"
            #expect(text.contains("| \(error.number) | `\(name)` | \(numbers) | \(error.english) | \(error.vietnamese) |"))
        }
        for opcode in Opcode.allCases {
            let number = "0x" + Hex.encode([opcode.rawValue]).uppercased()
            #expect(text.contains("| \(number) | `\(opcode.specName)` |"), "docs/internals/protocol.md lacks \(number) \(opcode.specName)")
        }
        for rule in SchemaRule.allCases {
            #expect(text.contains("| \(rule.rawValue) | \(rule.text) |"), "docs/internals/protocol.md lacks the rule \(rule)")
        }
    }

    @Test func textsAreComposed() {
        for code in ErrorCode.allCases {
            #expect(!code.english.isEmpty && TextRules.isNFC(code.vietnamese) && code.vietnamese != code.english, "\(code)")
        }
    }

    @Test func onlyWhatWasCertainlyNotDoneIsRetriedFreely() {
        #expect(ErrorCode.outcomeUnknown.retry == .sameSequence)
        for code in ErrorCode.allCases where [.denied, .unauthenticated, .conflict, .invalid, .sessionEnded].contains(code.errorClass) {
            #expect(code.retry == .never, "\(code)")
        }
    }

    @Test func aLongDetailIsShortened() throws {
        let error = WireError(.refused, detail: String(repeating: "ữ", count: 3_000))
        let again = try WireError(decoding: encoded(error))
        #expect(again.detail.utf8.count <= 4_096 && again.detail.utf8.count > 4_090)
        #expect(again.detail.allSatisfy { $0 == "ữ" })
    }

    /// What came to an answer later stands behind it, where readers of an earlier release do not look.
    @Test func aDescriptionNamesFieldsThatMayOnlyBeWritten() throws {
        let field = FieldDefinition(id: FieldID(3), name: "owner", kind: .string)
        var dataset = DatasetDescription(
            id: DatasetID(7), code: "d", name: "D", owner: "a", keyName: "key", sharing: .open, actions: [.get, .write],
            schema: Schema(version: 0, fields: [field]))
        let info = ReplyInfo(appliedIndex: LogIndex(1), policyIndex: LogIndex(1))
        let before = encoded(Description(info: info, datasets: [dataset]))
        dataset.writeOnly = [FieldID(3)]
        let body = encoded(Description(info: info, datasets: [dataset]))
        #expect(body.starts(with: before) && body.count > before.count)
        #expect(try Description(decoding: body).datasets == [dataset])
    }

    @Test(arguments: [nil, DatasetSummary(ownerName: "A")])
    func keyTitlesFollowWhatReleasesRead(_ summary: DatasetSummary?) throws {
        var datasets = [7, 8, 9].map { number in
            DatasetDescription(
                id: DatasetID(number), code: "d", name: "D", owner: "a", keyName: "key", sharing: .open, actions: .get,
                schema: Schema(version: 0, fields: []), summary: summary)
        }
        let info = ReplyInfo(appliedIndex: LogIndex(1), policyIndex: LogIndex(1))
        let before = encoded(Description(info: info, datasets: datasets))
        (datasets[0].keyTitle, datasets[2].keyTitle) = ("Mã số", "Số hiệu")
        let body = encoded(Description(info: info, datasets: datasets))
        #expect(body.starts(with: before))
        #expect(try Description(decoding: body).datasets == datasets)
        datasets[1].hasPersonalKey = true
        let longer = encoded(Description(info: info, datasets: datasets))
        #expect(longer == body + [0, 0, 0, 1, 0, 0, 0, 8])
        #expect(try Description(decoding: longer).datasets == datasets)
        datasets[1].folding = .two
        let longest = encoded(Description(info: info, datasets: datasets))
        #expect(longest == longer + [0, 1, 0, 0, 0, 8])
        #expect(try Description(decoding: longest).datasets.map(\.folding) == [.one, .two, .one])
    }

    /// Programs that were written against an earlier release meet no case that they do not know.
    @Test func aLaterNumberIsTheGeneralErrorOfItsClass() {
        for general in ErrorClass.allCases {
            var error = WireError(.internal)
            (error.number, error.errorClass) = (7_999, general)
            #expect(error.code?.errorClass == general && error.number == 7_999)
        }
        #expect(WireError(.lowSpace).code == .lowSpace)
    }
}
