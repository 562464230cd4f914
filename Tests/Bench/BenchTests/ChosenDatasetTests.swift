import BenchTargets
import Core
import Records
import Testing
import Wire

@testable import kho_bench

/// The files, options and refusals of `--dataset`, without a cluster.
@Suite struct ChosenDatasetTests {
    private static var people: DatasetDescription {
        let fields: [FieldDefinition] = [
            FieldDefinition(id: FieldID(1), name: "commune", kind: .string, sensitivity: .internal),
            FieldDefinition(id: FieldID(2), name: "owner", kind: .string, sensitivity: .personal),
            FieldDefinition(id: FieldID(3), name: "capital", kind: .int64, sensitivity: .sensitive),
        ]
        var dataset = DatasetDescription(
            id: DatasetID(7), code: "people", name: "", owner: "", keyName: "tax_code", sharing: .sharedOnRequest,
            actions: [.get, .scan], schema: Schema(version: 1, fields: fields))
        dataset.keyTitle = "Mã số thuế"
        return dataset
    }

    /// The text in UTF-8 with and without a byte order mark, and in UTF-16 with one.
    private static func files(_ text: String) throws -> [ListFile] {
        let marked = "\u{FEFF}" + text
        let units: [[UInt8]] = marked.utf16.map { [UInt8($0 >> 8), UInt8($0 & 0xFF)] }
        let forms = [Array(text.utf8), Array(marked.utf8), units.flatMap { $0 }, units.flatMap { $0.reversed() }]
        return try forms.map { try ListFile($0, name: "list") }
    }

    private static func refusal(_ body: () throws -> Any) -> String {
        do { _ = try body() } catch { return "\(error)" }
        return ""
    }

    @Test(arguments: [
        "012\nHà-2", "\r\n 012 \r\n\r\nHa\u{300}-2\r\n", "tax_code\r012\rHà-2\r", "CCCD\n'012\n\"Hà-2\"\n",
        "Danh sách 2026\n\nSTT;MÃ SỐ THUẾ\n1;=\"012\"\n;\n2;Hà-2\n", "```\n# sample\n012,\nHà-2,\n```",
        "owner,tax_code\n\"a, b\",012\nowner,tax_code\nc,Hà-2\n", "key\towner\n012\ta\nHà-2\tb\n",
    ]) func keysAreTakenAsPeopleSaveThem(text: String) throws {
        for file in try Self.files(text) {
            #expect(try KeyList(file, of: Self.people).keys == [Array("012".utf8), Array("Hà-2".utf8)])
        }
    }

    @Test(arguments: [
        ("1\n\n777,An\n", "line 3: the line has several columns"), ("1\n7.777E+11", "line 2: a spreadsheet"),
        ("777\u{200B}1", "line 1: the key has an invisible"), ("tax_code,owner\n,777", "line 2: the line has no key"),
        ("owner,tax_code\na,b,777", "line 2: the line has 3 cells"), ("1\n\"777\n", "line 2: the quotation mark"),
        (String(repeating: "7", count: 600), "line 1: the key has more"), ("tax_code\n\n", "has no keys"),
        ("PK\u{3}\u{4}\0\0777", "workbook"),
    ]) func badKeysAreRefusedWithoutTheirValues(text: String, cause: String) {
        let refusal: String = Self.refusal { try KeyList(ListFile(Array(text.utf8), name: "list"), of: Self.people) }
        #expect(refusal.contains(cause))
        #expect(!refusal.contains("777"))
    }

    @Test func anOldEncodingIsRefused() {
        let refusal: String = Self.refusal { try KeyList(ListFile([0x31, 10, 0x48, 0xE0], name: ""), of: Self.people) }
        #expect(refusal.contains("line 2: the text is not UTF-8"))
    }

    @Test func filtersAreTakenAsPeopleSaveThem() throws {
        for file in try Self.files("Bộ lọc\r\n\r\ncommune = 'Ha\u{300}';\r\n\"fold(owner) IN ('a', 'b')\"\r\n") {
            let list = try FilterList(file, of: Self.people)
            #expect(list.filters == [Array("commune = 'Hà'".utf8), Array("fold(owner) IN ('a', 'b')".utf8)])
            #expect(list.fields == FieldMask([FieldID(1), FieldID(2)]))
        }
    }

    @Test(arguments: ["owner = 'a' OR secret", "owner = ‘secret’", "owner = 'secret", "secret IS NULL", "owner secret"])
    func badFiltersAreRefusedWithoutTheirValues(text: String) {
        let refusal: String = Self.refusal { try FilterList(Self.files("\n" + text)[0], of: Self.people) }
        #expect(refusal.hasPrefix("list, line 2: "))
        #expect(!refusal.contains("secret"))
    }

    @Test(arguments: [nil, "Load test"]) func readsThatMayBeLoggedNeedAPurpose(purpose: String?) {
        func refusal(_ fields: [String]?, filter: UInt16 = 1, key: Bool = false) -> String {
            var (reads, dataset) = (DatasetReads(dataset: "people", request: .scan(limit: 1)), Self.people)
            (reads.fields, reads.purpose, dataset.hasPersonalKey) = (fields, purpose, key)
            return Self.refusal {
                try reads.preamble(for: dataset, filtered: FieldMask([FieldID(filter)]))
            }
        }
        #expect(refusal(["commune"]) == "")
        for (text, cause) in [
            (refusal(nil), "personal data (owner, capital)"), (refusal(["capital"]), "personal data (capital)"),
            (refusal(["commune"], filter: 2), "filters name"), (refusal(["commune"], key: true), "keys are personal"),
        ] {
            #expect(purpose == nil ? text.contains(cause) : text.isEmpty, "\(cause): \(text)")
        }
    }

    @Test(arguments: [
        "--allow-logged-reads", "--purpose test", "--allow-logged-reads --purpose \u{200B}", "--filters f", "--limit 5",
        "--records 1000", "--workload put", "--fields a\"b", "--ca c",
        "--allow-logged-reads --purpose " + String(repeating: "ệ", count: 67),
    ]) func optionsThatDoNotFitAreRefused(words: String) throws {
        func parse(_ more: String) throws {
            let line: String = "--endpoints 127.0.0.1:1 --dataset d --keys k " + more
            let command = try RunCommand.parse(line.split(separator: " ").map(String.init))
            _ = try command.choice.workload(named: command.workload)
        }
        try parse("")
        #expect(throws: (any Error).self) { try parse(words) }
    }
}
