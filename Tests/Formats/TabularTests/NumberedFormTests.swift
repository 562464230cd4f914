import Testing

@testable import Inference
@testable import Tabular

/// Official forms have a row below their titles that numbers the columns. That row is never the header.
@Suite struct NumberedFormTests {
    /// The titles of the amounts, typed over three rows, and the amounts of the first commune.
    private static let columns: [(titles: [String], amount: Int)] = [
        (["", "THU", "ĐỊA BÀN"], 1_000), (["SỐ BỔ SUNG", "CÂN ĐỐI", ""], 3_000), (["TỔNG", "CHI", ""], 5_000),
    ]

    private func form(_ numbering: String, order: [Int] = [0, 1, 2], hasTitles: Bool = true) -> InputFile {
        let columns = order.map { Self.columns[$0] }
        let titles = [";", "SỐ;", "TT;TÊN XÃ"].enumerated().map { row, start in
            ([start] + columns.map { $0.titles[row] }).joined(separator: ";")
        }
        let records = "ABCDEFGH".enumerated().map { index, letter in
            (["\(index + 1)", "Xã Mẫu \(letter)"] + columns.map { "\($0.amount + 7 * index)" }).joined(separator: ";")
        }
        let lines = ["SỞ TÀI CHÍNH", "DỰ TOÁN THU, CHI NGÂN SÁCH CÁC XÃ", ""] + (hasTitles ? titles : []) + [numbering]
        return InputFile(Array((lines + records).joined(separator: "\n").utf8 + [0x0A]), name: "f")
    }

    private func records(_ file: InputFile, as proposal: DatasetProposal) throws -> [String] {
        try SampleFileTests.read(file, proposal.options, names: proposal.names).records.map { record in
            "\(record.key) \(record.values.map { "\($0)" }.sorted())"
        }
    }

    @Test(arguments: ["A;B;1;2;3", "A;B;3;4;5", "1;2;3;4;5", "(1);(2);(3);(4);(5)", "A;B;1;2;3=1+2", "A;B;C;D;E"])
    func theWordsAboveItAreTheTitles(_ numbering: String) throws {
        let proposal = try DatasetProposal(form(numbering))
        #expect(proposal.fields.map(\.name).suffix(3) == ["thu_dia_ban", "so_bo_sung_can_doi", "tong_chi"])
        #expect(proposal.records == 8 && proposal.rejected.isEmpty)
        #expect(proposal.options.columns == nil)
        let reordered = try records(form(numbering, order: [0, 2, 1]), as: proposal)
        #expect(try reordered == records(form(numbering), as: proposal))
    }

    @Test func aGivenFirstLineHasTheSameTitles() throws {
        var hints = ReadingHints()
        hints.header = 4
        #expect(try DatasetProposal(form("A;B;1;2;3"), hints).fields == DatasetProposal(form("A;B;1;2;3")).fields)
    }

    @Test func withoutWordsTheTableHasNoHeader() throws {
        let proposal = try DatasetProposal(form("A;B;1;2;3", hasTitles: false))
        #expect(proposal.records == 8)
        #expect(proposal.options.columns != nil)
        #expect(proposal.warnings.contains("the lines up to 4 are taken for a caption, and are not imported"))
    }

    @Test(arguments: ["Mã,Tên\nA,B,1,2\n", "A,B,1,2\n", "Biểu 1\n(1),(2),(3)\n"])
    func asTheLastRowItGivesNoTitles(_ text: String) throws {
        let proposal = try DatasetProposal(InputFile(Array(text.utf8), name: "f"))
        #expect(proposal.options.columns != nil && proposal.keyTitle == nil)
    }

    @Test func lettersAloneMayBeNames() throws {
        let proposal = try DatasetProposal(InputFile(Array("a,b,c\nK1,x,5\nK2,y,7\n".utf8), name: "f"))
        #expect(proposal.fields.map(\.name) == ["b", "c"])
    }
}
