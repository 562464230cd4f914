import Configuration
import Core
import Inference
import JSON
import Records
import Tabular

/// What people write: names in certificates, configurations, files to import.
let textTargets = [
    FuzzTarget(
        name: "certificate-name",
        run: { bytes in
            let text = String(decoding: bytes, as: UTF8.self)
            guard let name = CertificateName(uri: text) else { return }
            guard name.description.utf8.elementsEqual(text.utf8), CertificateName(uri: name.description) == name else {
                throw FuzzFinding(what: "\(text) is read as \(name)")
            }
        }, seeds: { ["kho://bac-giang/node/-/n1", "kho://c/consumer/so-tai-chinh/cong_bo.2", "kho:///node/-/"].map { Array($0.utf8) } }),
    FuzzTarget(
        name: "toml", run: { _ = try? TOMLFile(parsing: String(decoding: $0, as: UTF8.self), name: "file") },
        seeds: { ["a = 1\n[b.\"c d\"]\nx = [1, 'y', [true]] # z\n", "s = \"\\u00e9\\n\"\nt = '''"].map { Array($0.utf8) } }),
    FuzzTarget(
        name: "json",
        run: { bytes in
            try expectStable("JSON", bytes, decode: { try JSONReader.document($0, file: "file") }, encode: { Array(JSONWriter.compact($0).utf8) })
            var reader = JSONReader(bytes, file: "file")
            _ = try? reader.sequence()
        }, seeds: { ["{\"a\": [1, -2.5e3, \"\\ud83d\\ude00\", null, true]}", "[[[]], {}] {\"b\":\"\"}", "[[[["].map { Array($0.utf8) } }),
    FuzzTarget(
        name: "csv",
        run: { bytes in
            // Blocks of any size give the same records.
            guard try records(bytes, block: 1) == records(bytes, block: 1 << 18) else { throw FuzzFinding(what: "the block's size changes the records") }
        }, seeds: { ["a,b\r\n1,\"x \"\"y\"\"\n\"\n", "\u{FEFF}a\n\n\"\""].map { Array($0.utf8) } }),
]

/// Files that people bring: CSV, JSON and workbooks, whatever their first bytes say.
let fileTarget = FuzzTarget(
    name: "file",
    run: { bytes in
        let schema = Schema(
            version: 1,
            fields: [
                .init(id: FieldID(1), name: "ten", kind: .string), .init(id: FieldID(2), name: "so", kind: .decimal, scale: 2),
                .init(id: FieldID(3), name: "ngay", kind: .timestamp), .init(id: FieldID(4), name: "nhan", kind: .list),
            ])
        do {
            let file = try SurveyedFile(InputFile(bytes, name: "file"), names: ColumnNames(schema: schema, keyName: "ma_so"))
            let records = try file.records(requiresAll: false)
            while try records.next() != nil {}
        } catch is FileRefusal {}
    },
    seeds: {
        ["ma_so;ten;so;ngay;nhan\n1;An;1.250,5;31/12/2026 08:00;a|b\n", "[{\"ma_so\":\"1\",\"so\":1.5,\"nhan\":[\"a\"]}]", "ma_so,ten\n\"1\",\"a \"\"b\"\"\"\n"]
            .map { Array($0.utf8) }
    })

/// The same files without a dataset. An import by the proposal takes as many records as the proposal says.
let inferenceTarget: FuzzTarget = .init(
    name: "inference",
    run: { bytes in
        guard let proposal = try? DatasetProposal(InputFile(bytes, name: "file")) else { return }
        let file: SurveyedFile = try .init(
            InputFile(bytes, name: "file"), names: proposal.names, proposal.optionsKeepingCodes)
        let records = try file.records(requiresAll: true)
        var count: Int = 0
        while let (_, outcome) = try records.next() {
            if case .rejected = outcome { continue }
            count += 1
        }
        guard count == proposal.records else { throw FuzzFinding(what: "\(count) records, not \(proposal.records)") }
    },
    seeds: {
        let list: String = """
            DANH SÁCH
            STT,Họ và tên,Số CCCD,Số tiền
            1,Nguyễn Văn An,024090000001,1.250.000 đ
            2,Lê Thị Mai,24190000002,(300)
            ,Tổng cộng,,1.249.700
            (*) Ghi chú
            """
        return try fileTarget.seeds() + [list, #"{"01":{"ten":"a"},"02":{"ten":"b"}}"#].map { Array($0.utf8) }
    })

/// Every cell, and what ended the reading.
private func records(_ bytes: [UInt8], block: Int) throws -> [[UInt8]] {
    let reader = CSVRows(TextBlocks(InputFile(bytes, name: "file"), blockBytes: block))
    var all: [[UInt8]] = []
    var row = FileRow()
    do {
        while try reader.next(&row) {
            for cell in row.cells { all.append(Array(row.bytes[cell.start..<cell.end])) }
            all.append([0xFF, UInt8(truncatingIfNeeded: row.cells.count)])
        }
    } catch { all.append(Array("\(error)".utf8)) }
    return all
}
