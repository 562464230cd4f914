/// The limits of a workbook. Exceeding one is an error; nothing is truncated.
package enum WorkbookLimits {
    /// A sheet of Excel has 1,048,576 rows, and one is the header.
    package static let records = 1_048_575
    /// The most bytes of a part and of the container: a number of 32 bits without its greatest value, which stands for
    /// ZIP64.
    static let bytes = Int(UInt32.max) - 1
    /// The longest text of a cell, in units of UTF-16.
    package static let cellCharacters = 32_767
    /// Digits of a number: Excel drops more.
    static let digits = 15
    /// XML that gathers before it is compressed.
    static let pieceBytes = 1 << 16
}

/// The parts of a workbook that are the same in all (ECMA-376, part 1, 18).
enum WorkbookParts {
    static let declaration = "<?xml version=\"1.0\" encoding=\"UTF-8\" standalone=\"yes\"?>\n"
    static let namespace = "http://schemas.openxmlformats.org/spreadsheetml/2006/main"
    static let texts = "xl/sharedStrings.xml"

    /// What comes before the first sheet of an export.
    static let exportHead = head(sheets: ["Dữ liệu", "Nguồn"], styles: styles)

    /// The part of the sheet at this index, from 0.
    static func sheet(at index: Int) -> String { "xl/worksheets/sheet\(index + 1).xml" }

    /// What comes before the first sheet.
    ///
    /// - Parameters:
    ///   - sheets: their names, escaped for an attribute.
    ///   - definedNames: XML that follows the list of sheets.
    static func head(sheets: [String], styles: String, definedNames: String = "") -> [(name: String, xml: String)] {
        [
            ("[Content_Types].xml", declaration + contentTypes(sheets: sheets.count)),
            ("_rels/.rels", declaration + relationships),
            ("xl/workbook.xml", declaration + workbook(sheets, definedNames)),
            ("xl/_rels/workbook.xml.rels", declaration + workbookRelationships(sheets: sheets.count)),
            ("xl/styles.xml", declaration + styles),
        ]
    }

    private static let officeTypes = "application/vnd.openxmlformats-officedocument.spreadsheetml"
    private static let packages = "http://schemas.openxmlformats.org/package/2006"
    private static let office = "http://schemas.openxmlformats.org/officeDocument/2006/relationships"

    private static func contentTypes(sheets: Int) -> String {
        var parts = [("xl/workbook.xml", "sheet.main")]
        parts += (0..<sheets).map { (sheet(at: $0), "worksheet") }
        parts += [("xl/styles.xml", "styles"), (texts, "sharedStrings")]
        let overrides = parts.map { #"<Override PartName="/\#($0)" ContentType="\#(officeTypes).\#($1)+xml"/>"# }
        return #"<Types xmlns="\#(packages)/content-types">"#
            + #"<Default Extension="rels" ContentType="application/vnd.openxmlformats-package.relationships+xml"/>"#
            + #"<Default Extension="xml" ContentType="application/xml"/>\#(overrides.joined())</Types>"#
    }

    private static let relationships =
        #"<Relationships xmlns="\#(packages)/relationships">"#
        + #"<Relationship Id="rId1" Type="\#(office)/officeDocument" Target="xl/workbook.xml"/></Relationships>"#

    private static func workbook(_ sheets: [String], _ definedNames: String) -> String {
        let list = sheets.enumerated().map { #"<sheet name="\#($1)" sheetId="\#($0 + 1)" r:id="rId\#($0 + 1)"/>"# }
        return #"<workbook xmlns="\#(namespace)" xmlns:r="\#(office)">"#
            + "<sheets>\(list.joined())</sheets>\(definedNames)</workbook>"
    }

    private static func workbookRelationships(sheets: Int) -> String {
        var parts = (0..<sheets).map { ("worksheet", "worksheets/sheet\($0 + 1).xml") }
        parts += [("styles", "styles.xml"), ("sharedStrings", "sharedStrings.xml")]
        let list = parts.enumerated().map { index, part in
            #"<Relationship Id="rId\#(index + 1)" Type="\#(office)/\#(part.0)" Target="\#(part.1)"/>"#
        }
        return #"<Relationships xmlns="\#(packages)/relationships">\#(list.joined())</Relationships>"#
    }

    /// The formats of `CellStyle`, in the order of their numbers.
    private static var styles: String {
        let own =
            ["dd/mm/yyyy", "dd/mm/yyyy hh:mm:ss", "dd/mm/yyyy hh:mm:ss.000"]
            + (1...18).map { "0." + String(repeating: "0", count: $0) } + [CellStyle.allDigitsCode]
        let formats = own.enumerated().map { #"<numFmt numFmtId="\#(164 + $0)" formatCode="\#($1)"/>"# }.joined()
        // 0 is General, 49 Text, 1 a whole number.
        let cells = [0, 49, 164, 165, 166, 49, 1] + (167...185)
        let used = cells.enumerated().map { index, format in
            let font = index == CellStyle.header.number ? 1 : 0
            return
                #"<xf numFmtId="\#(format)" fontId="\#(font)" fillId="0" borderId="0" xfId="0" applyNumberFormat="1"/>"#
        }.joined()
        let font = #"<sz val="11"/><name val="Calibri"/>"#
        return #"<styleSheet xmlns="\#(namespace)"><numFmts count="\#(own.count)">\#(formats)</numFmts>"#
            + #"<fonts count="2"><font>\#(font)</font><font><b/>\#(font)</font></fonts>"#
            + #"<fills count="2"><fill><patternFill patternType="none"/></fill>"#
            + #"<fill><patternFill patternType="gray125"/></fill></fills>"#
            + "<borders count=\"1\"><border><left/><right/><top/><bottom/><diagonal/></border></borders>"
            + #"<cellStyleXfs count="1"><xf numFmtId="0" fontId="0" fillId="0" borderId="0"/></cellStyleXfs>"#
            + #"<cellXfs count="\#(cells.count)">\#(used)</cellXfs>"#
            + #"<cellStyles count="1"><cellStyle name="Normal" xfId="0" builtinId="0"/></cellStyles></styleSheet>"#
    }
}

/// How a cell is shown.
enum CellStyle {
    /// Without a format.
    case general
    /// What is typed there stays text, zeros and `=` at its beginning included.
    case text
    case date, time, timeWithMilliseconds
    case header
    /// A number of which all 17 digits count. It is shown as without a format.
    case allDigits
    /// A number with so many places, at most 18.
    case number(places: UInt8)
    /// In a `PrintedWorkbook`, whose list of styles has these after `header`.
    case printed(PrintedStyle)

    /// The index in the workbook's list of styles.
    var number: Int {
        switch self {
        case .general: 0
        case .text: 1
        case .date: 2
        case .time: 3
        case .timeWithMilliseconds: 4
        case .header: 5
        case let .number(places): 6 + Int(min(places, 18))
        case .allDigits: 25
        case let .printed(style): 6 + style.rawValue
        }
    }

    /// By this code, which nobody else has a reason to write, an import knows these numbers. Of others it takes 15
    /// digits, as Excel shows them: the rest of 0.30000000000000004 only says that it was computed.
    static let allDigitsCode = "General;-General"
}
