import Core
import TestSeed
import TestTraits
import Testing

@testable import Tabular

/// Workbooks that are damaged, or made to do damage, are refused with little memory.
@Suite struct WorkbookReadingAbuseTests {
    typealias Made = HandmadeWorkbook
    private let sheet = "xl/worksheets/sheet1.xml"

    @Test func formulasWithoutResults() {
        let formulas = [
            "<f>1+2</f>", "<f>1+2</f><v/>", "<f>1+2</f><v></v>", #"<f t="shared" si="0"/>"#,
        ]
        for formula in formulas {
            let refusal = Made(#"<row r="3"><c r="AB3">\#(formula)</c></row>"#).refusal()
            #expect(refusal?.line == 3)
            #expect(refusal?.column == "AB")
            #expect(refusal?.message.hasPrefix("a formula has no result") == true)
            #expect(refusal?.remedy?.commandLine == "open the workbook in Excel and save it")
        }
    }

    /// Some programs write 0 as the result of every formula, and ask Excel to compute.
    @Test func formulasWithOldResults() throws {
        let properties = #"<calcPr calcId="124519" fullCalcOnLoad="1"/>"#
        let formula = Made("<row><c><f>1+2</f><v>0</v></c></row>", properties: properties)
        #expect(formula.refusal()?.message.hasPrefix("a formula has no result") == true)
        #expect(try Made("<row><c><v>0</v></c></row>", properties: properties).cells() == [["number 0"]])
    }

    @Test func rowsOutOfOrderAndCellsTwice() {
        let rows = [
            #"<row r="2"><c><v>1</v></c></row><row r="1"><c><v>1</v></c></row>"#,
            #"<row r="2"><c><v>1</v></c></row><row r="2"><c><v>1</v></c></row>"#, #"<row r="0"/>"#, #"<row r="x"/>"#,
            #"<row r="1048577"/>"#, #"<row r="1"><c r="B1"/><c r="A1"/></row>"#,
            #"<row r="1"><c r="B1"/><c r="B1"/></row>"#,
            #"<row r="1"><c r="B2"/></row>"#, #"<row r="1"><c r="1"/></row>"#,
            #"<row r="1"><c r="AAAAAAAAAAAAAA1"/></row>"#,
        ]
        for row in rows {
            #expect(Made(row).refusal()?.message.hasSuffix("out of order or repeated") == true, "\(row)")
        }
        #expect(Made("<row><c><v>1</v><v>2</v></c></row>").refusal()?.message == "a cell has two values")
    }

    @Test func tooManyColumnsAndTooLargeCells() throws {
        // Formats far to the right are common.
        let far = #"<row r="1"><c r="A1"><v>1</v></c><c r="XFD1" s="0"/></row>"#
        #expect(try Made(far).cells() == [["number 1"]])
        #expect(
            try Made(#"<row r="1"><c r="AMJ1"><v>1</v></c></row>"#).cells().map(\.count) == [1_024])
        let columns = Made(#"<row r="1"><c r="AMK1"><v>1</v></c></row>"#).refusal()
        #expect(columns?.message == "there are more than 1,024 columns")
        #expect(columns?.column == "AMK")
        let text = String(repeating: "a", count: 1 << 20)
        #expect(try Made(#"<row><c t="str"><v>\#(text)</v></c></row>"#).cells()[0][0].utf8.count == 5 + 1 << 20)
        #expect(Made(#"<row><c t="str"><v>\#(text)a</v></c></row>"#).refusal()?.message == "a cell has more than 1 MiB")
        #expect(
            Made("", texts: ["<si><t>\(text)a</t></si>"]).refusal()?.message
                == "a text of the workbook has more than 1 MiB")
        // Small in the file, and large in memory.
        let cells = String(repeating: #"<c t="s"><v>0</v></c>"#, count: 1_024)
        #expect(
            Made("<row>\(cells)</row>", texts: ["<si><t>\(text)</t></si>"]).refusal()?.message
                == "a row has more than 4 MiB")
        #expect(
            Made(#"<row><c t="s"><v>1</v></c></row>"#, texts: ["<si><t>a</t></si>"]).refusal()?.message
                == "a cell has a text that the workbook does not have")
    }

    @Test func declaredTypesAndEntities() {
        for part in ["_rels/.rels", "xl/workbook.xml", "xl/styles.xml", "xl/sharedStrings.xml", sheet] {
            for type in [
                "<!DOCTYPE a>", #"<!DOCTYPE a [<!ENTITY b "c">]>"#, #"<!DOCTYPE a SYSTEM "file:///nowhere/a.dtd">"#,
                #"<!DOCTYPE a [<!ENTITY % b SYSTEM "file:///nowhere/a.dtd"> %b;]>"#,
            ] {
                var made = Made("<row><c><v>1</v></c></row>")
                made[part] = type + made[part]
                #expect(made.refusal()?.message.contains("has a DOCTYPE") == true, "\(part): \(type)")
            }
        }
        #expect(Made("<row><c><v>&b;</v></c></row>").refusal()?.message.contains("entity") == true)
    }

    /// A part that inflates without end is read as far as the limit, whatever it says of its size.
    @Test func aWorkbookThatInflatesWithoutEnd() throws {
        let blanks = String(repeating: " ", count: 1 << 20)
        for part in ["xl/workbook.xml", "xl/styles.xml", "xl/sharedStrings.xml", sheet] {
            var made = Made("")
            made[part] += blanks
            let bytes = try made.container()
            #expect(bytes.count < 10_000)
            let refusal = HandmadeContainer.refusal(bytes, partBytesMax: 1 << 20)
            #expect(refusal?.message == "a part of the workbook has more than 4 GiB", "\(part)")
            #expect(HandmadeContainer.refusal(bytes) == nil)
        }
    }

    /// What expat would hold: a tag without end, elements in each other, ever new names.
    @Test(.slow) func elementsThatFillTheMemory() {
        let long = String(repeating: "a", count: 32 << 20)
        let deep = String(repeating: "<a>", count: 2_000_000)
        let names = (0..<600_000).map { "<a\($0)/>" }.joined()
        for row in ["<row a=\"\(long)\"/>", "<!--\(long)-->", deep, names] {
            #expect(Made(row).refusal()?.message.contains("an element has more than 4 MiB") == true, "\(row.prefix(8))")
        }
    }

    @Test(.slow) func partsThatOverlapOrAreTooMany() {
        var container = HandmadeContainer(Made("<row><c><v>1</v></c></row>"))
        let parts = container.parts
        container.parts[5].start = 0
        #expect(container.refusal()?.message == "the workbook is damaged: its parts overlap")
        container.parts = parts + [parts[5]]
        #expect(container.refusal()?.message == "the workbook is damaged: two of its parts have one name")
        container.parts = parts + (0..<9_995).map { HandmadeContainer.Part(name: "\($0)", bytes: []) }
        #expect(container.refusal()?.message == "the workbook has more than 10,000 parts")
        container.parts.removeLast()
        #expect(container.refusal() == nil)
    }

    @Test func wrongChecksumsAndUnknownCompression() {
        var container = HandmadeContainer(Made("<row><c><v>1</v></c></row>"))
        let part = container.parts[5]
        container.parts[5].checksum = 1
        #expect(container.refusal()?.message == "the workbook is damaged: a part has another checksum")
        container.parts[5] = part
        container.parts[5].method = 12
        #expect(container.refusal()?.message == "the workbook is compressed in a way that Excel does not read")
        container.parts[5].method = 8
        #expect(container.refusal()?.message == "the workbook is damaged: a part cannot be inflated")
        container.parts[5].flags = 1
        #expect(container.refusal()?.message == "the workbook is encrypted")
    }

    @Test func aWorkbookThatIsCutOff() throws {
        let bytes = try Made("<row><c><v>1</v></c></row>").container()
        for count in stride(from: 0, to: bytes.count, by: 7) {
            let refusal = HandmadeContainer.refusal(Array(bytes.prefix(count)))
            #expect(refusal?.message == "the workbook is cut off: its end is missing", "\(count)")
        }
    }

    @Test func filesThatAreNoSuchWorkbook() {
        let password = HandmadeContainer.refusal([0xD0, 0xCF, 0x11, 0xE0, 0xA1, 0xB1, 0x1A, 0xE1, 0, 0])
        #expect(password?.message.hasPrefix("the file has a password, is damaged") == true)
        var made = Made("")
        made["_rels/.rels"] = Made.relationships([("officeDocument", "xl/workbook.bin")])
        #expect(made.refusal()?.message == "this is a binary workbook (.xlsb)")
        made["_rels/.rels"] = Made.relationships([("officeDocument", "word/document.xml")])
        #expect(made.refusal()?.message.hasPrefix("this is a ZIP file, but not") == true)
        made["word/document.xml"] = "<document/>"
        #expect(made.refusal()?.message.hasPrefix("this is a ZIP file, but not") == true)
    }

    /// Bytes of the container and of its parts that anything may have changed: rows or a refusal, and an end.
    @Test func randomChanges() throws {
        let seed = TestSeed.value
        var random = SeededRandom(seed: seed)
        let made = Made(
            #"<row r="1" hidden="1"><c r="A1" t="s" s="0"><v>1</v></c><c r="B1" s="1"><v>45000.5</v></c></row>"#
                + #"<row r="2"><c r="A2" t="inlineStr"><is><t>_x0041_</t></is></c><c r="C2" t="e"><v>#N/A</v></c></row>"#,
            behind: #"<mergeCells><mergeCell ref="A1:B1"/></mergeCells>"#,
            texts: ["<si><t>a</t></si>", "<si><r><t>b</t></r></si>"], formats: ["00000", "14"])
        func change(_ bytes: inout [UInt8]) {
            for _ in 0..<Int.random(in: 1...4, using: &random) {
                let place = Int.random(in: 0..<bytes.count, using: &random)
                switch Int.random(in: 0..<4, using: &random) {
                case 0: bytes[place] = UInt8.random(in: 0...255, using: &random)
                case 1: bytes[place] ^= 1 << UInt8.random(in: 0..<8, using: &random)
                case 2: bytes.remove(at: place)
                default:
                    let end = min(bytes.count, place + Int.random(in: 1...40, using: &random))
                    bytes.insert(contentsOf: bytes[place..<end], at: Int.random(in: 0..<bytes.count, using: &random))
                }
            }
        }
        let compressed = try made.container()
        for _ in 0..<2_000 {
            var bytes = compressed
            change(&bytes)
            let refusal = HandmadeContainer.refusal(bytes)
            #expect(refusal?.message != "", "seed \(seed)")
            // With right checksums, so that the parts themselves are read.
            var container = HandmadeContainer(made)
            change(&container.parts[Int.random(in: 0..<container.parts.count, using: &random)].bytes)
            _ = container.refusal()
        }
    }
}
