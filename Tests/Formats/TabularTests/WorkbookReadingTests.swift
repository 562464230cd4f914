import Core
import Records
import TestTraits
import Testing

@testable import Tabular

/// Workbooks as rows, from Kho's own writer and with what other programs write.
@Suite struct WorkbookReadingTests {
    typealias Made = HandmadeWorkbook

    @Test func whatKhoWritesComesBack() throws {
        let values: [Value] = [
            .bool(true), .int64(-7), .double(0.5), .decimal(DecimalValue(unscaled: -12_345, scale: 4)),
            .date(CalendarDate(day: 0)), .timestamp(1_500), .string("=1+2 <&>\r\n_x000D_\u{1}"), .bytes([0xAB, 1]),
            .list(["a", "b"]),
        ]
        let columns = RecordTextTests.columns
        let record = RecordTextTests.record(
            Array("007".utf8), zip(columns.fields, values).map { ($0.id, $1, $0.kind) })
        let last = RecordTextTests.record(Array("008".utf8), [(columns.fields[1].id, .int64(8), .int64)])
        let bytes = try RecordTextTests.written(
            .workbook(WorkbookTests.source(columns.fields)), columns,
            [(Array("007".utf8), record), (Array("008".utf8), last)])
        let workbook = try Workbook(InputFile(bytes, name: "a.xlsx"))
        #expect(
            workbook.sheets == [Sheet(name: "Dữ liệu", isHidden: false), Sheet(name: "Nguồn", isHidden: false)])
        // Twice, since an import reads twice.
        for _ in 0..<2 {
            let rows = try Made.rows(workbook.rows(of: 0))
            #expect(rows.map(\.line) == [1, 2, 3])
            #expect(rows[0].cells.first == "string ma")
            #expect(
                rows[1].cells == [
                    "string 007", "bool true", "number -7", "number 0.5", "number -1.2345", "date 1970-01-01",
                    "date 1970-01-01T07:00:01.500", "string =1+2 <&>\r\n_x000D_\u{1}", "string ab01", "string a|b",
                ])
            #expect(rows[2].cells == ["string 008", "null", "number 8"])
        }
    }

    @Test func eachKindOfCellIsTold() throws {
        let made = Made(
            """
            <row r="2" spans="1:9"><c r="A2" t="s"><v>1</v></c><c r="B2" t="b"><v>TRUE</v></c><c r="C2" t="b"><v>0</v></c><c r="D2" t="e"><v>#N/A</v></c>\
            <c r="E2" t="inlineStr"><is><t>a</t></is></c><c r="F2" t="str"><f>A1&amp;"b"</f><v>ab</v></c>\
            <c r="G2"><f>1+2</f><v>3</v></c><c r="H2" t="d"><v>2026-03-31T08:30:00Z</v></c><c r="I2" s="0"/></row>
            """, texts: ["<si><t>không</t></si>", "<si><t>có</t></si>"])
        let rows = try Made.rows(made.workbook().rows(of: 0))
        #expect(
            rows == [
                Made.Row(
                    line: 2,
                    cells: [
                        "text có", "bool true", "bool false", "error #N/A", "text a", "text ab", "number 3",
                        "date 2026-03-31T08:30:00",
                    ])
            ])
    }

    @Test func textsAreWhatPeopleSee() throws {
        let texts = [
            // Runs, and how they are pronounced.
            #"<si><r><rPr><b/></rPr><t xml:space="preserve">Hà </t></r><r><t>Nội</t></r><rPh sb="0" eb="1"><t>x</t></rPh></si>"#,
            "<si><t>\n  a b\n</t></si>", #"<si><t xml:space="preserve"> a </t></si>"#, "<si/>",
            "<si><t>_x0041__x005F_x0041_ _x00g1_ _xD83D__xDE00_ _xD83D_a_</t></si>",
            "<si><t><![CDATA[<b>]]>&#7871;</t></si>",
        ]
        let cells = texts.indices.map { #"<c t="s"><v>\#($0)</v></c>"# }.joined()
        #expect(
            try Made("<row>\(cells)</row>", texts: texts).cells() == [
                [
                    "text Hà Nội", "text a b", "text  a ", "text ", "text A_x0041_ _x00g1_ \u{1F600} \u{FFFD}a_",
                    "text <b>ế",
                ]
            ])
    }

    @Test func rowsAndCellsNeedNoPlaces() throws {
        let made = Made(
            #"<row><c><v>1</v></c><c/><c><v>2</v></c></row><row/><row r="5"><c r="b5"><v>3</v></c><c><v>4</v></c></row>"#
                + "<row><c><v>5</v></c></row>")
        #expect(
            try Made.rows(made.workbook().rows(of: 0)) == [
                Made.Row(line: 1, cells: ["number 1", "null", "number 2"]),
                Made.Row(line: 5, cells: ["null", "number 3", "number 4"]), Made.Row(line: 6, cells: ["number 5"]),
            ])
    }

    /// Google, phones and old programs name things in their own ways.
    @Test func partsAreFoundHoweverTheyAreNamed() throws {
        let made = Made(#"<row><c t="s"><v>0</v></c></row>"#, texts: ["<si><t>a</t></si>"])
        for target in [
            "worksheets/sheet1.xml", "/xl/worksheets/sheet1.xml", "./worksheets/Sheet1.XML",
            "../xl/worksheets/sheet1.xml",
            #"worksheets\sheet1.xml"#, "/XL/worksheets/sheet%31.xml",
        ] {
            var other = made
            other["xl/_rels/workbook.xml.rels"] = Made.relationships([
                ("worksheet", target), ("sharedStrings", "texts.xml"),
            ])
            other.parts = other.parts.map { name, xml in
                switch name {
                case "xl/sharedStrings.xml": (#"XL\Texts.xml"#, xml)
                case "xl/styles.xml": ("docProps/app.xml", xml)
                default: (name, xml)
                }
            }
            #expect(try other.cells() == [["text a"]], "\(target)")
        }
    }

    /// The standard's strict form, and elements with a prefix.
    @Test func otherNamespacesAreTheSame() throws {
        var made = Made("")
        let office = "http://purl.oclc.org/ooxml/officeDocument/relationships"
        made.parts = made.parts.map { ($0, $1.replacing(Made.office, with: office)) }
        made["xl/worksheets/sheet1.xml"] =
            #"<?xml version="1.0"?><x:worksheet xmlns:x="http://purl.oclc.org/ooxml/spreadsheetml/main"><x:cols/>"#
            + #"<x:sheetData><x:row r="1"><x:c r="A1"><x:v>7</x:v></x:c></x:row></x:sheetData></x:worksheet>"#
        made["xl/workbook.xml"] =
            #"<x:workbook xmlns:x="\#(Made.main)" xmlns:q="\#(office)"><x:sheets>"#
            + #"<x:sheet name="A" sheetId="1" q:id="rId1"/></x:sheets></x:workbook>"#
        #expect(try made.cells() == [["number 7"]])
    }

    @Test func sheetsWithoutRowsAreLeftOutAndHiddenOnesNamed() throws {
        var made = Made("<row><c><v>1</v></c></row>")
        made["xl/workbook.xml"] =
            #"<workbook xmlns="\#(Made.main)" xmlns:r="\#(Made.office)"><sheets><sheet name="Biểu đồ" r:id="rId4"/>"#
            + #"<sheet name="Cũ" state="veryHidden" r:id="rId1"/><sheet name="A&amp;B" state="visible" r:id="rId1"/></sheets></workbook>"#
        made["xl/_rels/workbook.xml.rels"] = Made.relationships([
            ("worksheet", "worksheets/sheet1.xml"), ("styles", "styles.xml"), ("sharedStrings", "sharedStrings.xml"),
            ("chartsheet", "chartsheets/sheet1.xml"),
        ])
        #expect(
            try made.workbook().sheets == [Sheet(name: "Cũ", isHidden: true), Sheet(name: "A&B", isHidden: false)])
    }

    @Test func hiddenRowsAndMergedCellsAreReported() throws {
        let made = Made(
            #"<row hidden="1"><c><v>1</v></c></row><row hidden="0"><c><v>2</v></c></row><row hidden="true"/>"#,
            behind: #"<mergeCells count="2"><mergeCell ref="A1:C1"/><mergeCell ref="B2:AA10"/></mergeCells>"#)
        let rows = try made.workbook().rows(of: 0)
        #expect(try Made.rows(rows).count == 2)
        #expect(rows.hiddenRows == 1)
        let merged = rows.mergedCells.map { [$0.firstRow, $0.lastRow, $0.firstColumn, $0.lastColumn] }
        #expect(merged == [[1, 1, 0, 2], [2, 10, 1, 26]])
    }

    @Test func largeAndUncompressedContainersAreRead() throws {
        var container = HandmadeContainer(Made("<row><c><v>1</v></c></row>"))
        for isLarge in [false, true] {
            container.isLarge = isLarge
            // Behind the end a comment may stand.
            let workbook = try Workbook(InputFile(container.bytes(), name: "a.xlsx"))
            #expect(try Made.rows(workbook.rows(of: 0)).map(\.cells) == [["number 1"]])
        }
    }

    /// More texts than stay in memory, read in their order, backwards and in none.
    @Test(.slow) func manyTextsWaitInAFile() throws {
        let texts = (0..<60_000).map { "\($0) " + String(repeating: "ế", count: $0 % 70) }
        let orders = [Array(texts.indices), texts.indices.reversed(), texts.indices.map { $0 * 7_919 % texts.count }]
        for order in orders {
            let cells = order.map { #"<row><c t="s"><v>\#($0)</v></c></row>"# }.joined()
            let made = Made(cells, texts: texts.map { "<si><t xml:space=\"preserve\">\($0)</t></si>" })
            #expect(try made.cells().map { $0[0] } == order.map { "text " + texts[$0] })
        }
    }
}
