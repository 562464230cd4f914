import Core
import Records
import TestSeed
import Testing

@testable import Inference
@testable import Tabular

/// The versions of a workbook for editing: their released forms, and what counts as an edit.
@Suite struct VersionTests {
    static let secret = VersionKey(Array(0..<32))
    private let key = Array("A1".utf8)
    private let field = FieldID(1)

    private func had(_ value: Value, downloaded: Value) throws -> Bool {
        let version = Self.secret.version(of: key, [(field, downloaded)], fields: FieldMask([field]))
        return try #require(ShownRow(version, of: key, fields: [field], secret: Self.secret)).had(value, in: field)
    }

    @Test func digestsNeverChange() {
        let values: [(FieldID, Value)] = [(FieldID(5), .int64(7)), (FieldID(1), .string(" An"))]
        let fields = FieldMask([1, 2, 5].map { FieldID($0) })
        #expect(
            Self.secret.version(of: key, values, fields: fields).text == "vf66c36a96e9c28b40849302a7884ecfde0913cec6f3d"
        )
        let column = VersionColumn(dataset: "ho", key: Self.secret, index: LogIndex(9), fields: fields)
        #expect(column.heading == "Phiên bản (kho:ho:d38b:9:62)" && VersionColumn(heading: column.heading) == column)
        #expect(VersionColumn(heading: "Phiên bản (kho:ho:d38b:9)").map { $0.fields == nil } == true)
    }

    @Test func aHeadingListsEveryFieldNumber() {
        let fields = FieldMask((1...Limits.fieldID).map { FieldID($0) })
        let heading = VersionColumn(dataset: "ho", key: Self.secret, index: LogIndex(0), fields: fields).heading
        #expect(VersionColumn(heading: heading)?.fields == fields)
        #expect(VersionColumn(heading: heading.dropLast() + "1)") == nil)
    }

    @Test(
        arguments: [
            (21.401113454040105, [21.4011134540401, 21.4011134540402], [21.40111345404, 21.4011134540403]),
            (-9.999999999999998, [-9.99999999999999, -10], [10, -10.0000000000001]),
            (0.1 + 0.2, [0.3, 0.300000000000001], [0.299999999999999]),
            (5, [5], [5.00000000000001, 4.99999999999999, 5.000000000000001]),
        ] as [(Double, [Double], [Double])])
    func onlyRoundingAtThe15thDigitIsNoEdit(_ number: Double, _ rounded: [Double], _ edited: [Double]) throws {
        for value in [number] + rounded { #expect(try had(.double(value), downloaded: .double(number)), "\(value)") }
        for value in edited { #expect(try !had(.double(value), downloaded: .double(number)), "\(value)") }
    }

    @Test func emptyAndWithheldCellsHaveDigestsToo() throws {
        #expect(try had(.string(" "), downloaded: .null) && !had(.string("a"), downloaded: .null))
        #expect(try had(.null, downloaded: .withheld) && had(.withheld, downloaded: .masked))
        #expect(try !had(.withheld, downloaded: .null) && !had(.null, downloaded: .int64(0)))
        #expect(try !had(.list(["a", "b"]), downloaded: .list(["a|b"])))
    }

    @Test func noCellOfAnUntouchedWorkbookIsEdited() throws {
        var random = SeededRandom(seed: TestSeed.value)
        for _ in 0..<30 {
            let records = RandomRecords(&random)
            #expect(try records.editedCells(in: records.workbookForEditing()) == 0, "seed \(TestSeed.value)")
        }
    }
}

extension RandomRecords {
    func workbookForEditing() throws -> [UInt8] {
        var source = WorkbookTests.source(fields)
        source.versionKey = VersionTests.secret
        return try written(.workbook(source))
    }

    /// Expects each record in the file, with its version.
    func editedCells(in file: [UInt8]) throws -> Int {
        let rows = try SurveyedFile(InputFile(file, name: "f"), names: names).records(requiresAll: true)
        let fields = try #require(rows.versionColumn?.fields).fields
        var count = 0
        for _ in records {
            guard case .record(let row)? = try rows.next()?.outcome else { return .max }
            let shown = try #require(ShownRow(row.version, of: row.key, fields: fields, secret: VersionTests.secret))
            count += row.values.count { !shown.had($1, in: $0) }
        }
        return count
    }
}
