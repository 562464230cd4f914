import Imports
import Inference
import OpenAPI
import Testing

@testable import HTTPGateway

/// Options of an import in words, as `kho import` and forms have them.
@Suite struct ImportArgumentsTests {
    private func read(_ options: [(String, String)]) throws(ImportArguments.Fault) -> ImportArguments {
        var arguments = ImportArguments()
        for (name, text) in options { try arguments.set(name, text) }
        return arguments
    }

    @Test func aTruthIsTakenAsPythonWritesIt() throws {
        let read = try read([("dry-run", "True"), ("whole", "False")])
        #expect(read.isDryRun && !read.isWhole)
    }

    @Test func aRepeatedKeyColumnMayHaveCommas() throws {
        #expect(try read([("key-from", "xa, Năm")]).hints.keyColumns == ["xa", "Năm"])
        #expect(try read([("key-from", "Tên, họ"), ("key-from", "xa")]).hints.keyColumns == ["Tên, họ", "xa"])
        for text in ["", "xa,", " "] { #expect(throws: ImportArguments.Fault.self) { try read([("key-from", text)]) } }
    }

    @Test func wordsAreHints() throws {
        let read = try read([
            ("decimal", "comma"), ("decimal", "dien_tich=point"), ("dates", "ngay_cap=mdy"), ("lists", "semicolon"),
            ("digits", "xa=5"), ("ignore", "STT"), ("ignore", "Ghi chú"), ("null", "x"), ("separator", "tab"),
            ("zone", "+7"), ("header", "3"), ("columns", " ma_so,, Tên cơ sở "), ("sheet", "Trang 1"),
            ("encoding", "tcvn3"), ("format", "ndjson"), ("exact", "false"), ("normalise", ""), ("whole", "true"),
            ("dry-run", ""),
        ])
        var hints = ReadingHints()
        (hints.decimal.all, hints.decimal.columns) = (.comma, ["dien_tich": .point])
        hints.dates.columns = ["ngay_cap": .mdy]
        hints.lists.all = .semicolon
        hints.digits.columns = ["xa": 5]
        (hints.ignored, hints.nulls, hints.separator, hints.zone, hints.header) = (
            ["STT", "Ghi chú"], ["x"], "\t", 420, 3
        )
        (hints.columns, hints.sheet, hints.encoding) = (["ma_so", "", "Tên cơ sở"], "Trang 1", .tcvn3)
        (hints.format, hints.normalises) = (.json, true)
        #expect(read.hints == hints)
        #expect(read.isWhole && read.isDryRun)
    }

    @Test(arguments: [
        ("decimal", "."), ("dates", "ymd=a"), ("digits", "65"), ("digits", "xa=0"), ("lists", "tab"),
        ("separator", "ab"), ("zone", "a"), ("header", "0"), ("header", "9223372036854775807"), ("encoding", "a"),
        ("format", "a"), ("exact", "1"),
        ("mirror", "true"),
    ])
    func whatIsWrongIsNamed(_ name: String, _ text: String) {
        #expect(#expect(throws: ImportArguments.Fault.self) { try read([(name, text)]) }?.name == name)
    }

    @Test func whatHoldsForTheFileIsSaidOnce() throws {
        #expect(throws: ImportArguments.Fault.self) { try read([("header", "1"), ("header", "1")]) }
        _ = try read([("dates", "dmy"), ("dates", "a=mdy")])
    }

    /// Programs that are made of the document know each option.
    @Test func theInterfaceIsDescribedWhole() throws {
        let document = OpenAPIDocument(code: "a", name: "", keyName: "key", fields: [], url: "https://a").document(
            .three1)
        let file = document["components"]?["schemas"]?["File"]?["properties"]?.members?.map(\.name)
        #expect(file == ["file"] + ImportArguments.names)
        #expect(document["paths"]?["/datasets/a/files"]?["post"] != nil)
    }
}
