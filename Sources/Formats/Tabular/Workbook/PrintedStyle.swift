/// Styles that only a `PrintedWorkbook` has.
enum PrintedStyle: Int, CaseIterable {
    /// Excel shows a long text in the format Text as #####.
    case longText
    case count, percent
    case totalText, totalCount, totalPercent
    /// A line across the table.
    case group, groupNote
    /// Lines above the table.
    case title, heading, note

    /// The list of styles: those of `CellStyle` up to `header`, here with borders, and then these.
    static var stylesheet: String {
        let first = [
            #"<xf numFmtId="0" fontId="0" fillId="0" borderId="0" xfId="0"/>"#, style(49),
            style(164, aligned: "right"), style(165, aligned: "right"), style(165, aligned: "right"),
            style(49, font: 1, fill: 2, aligned: "center"),
        ]
        let all = first + allCases.map(\.xml)
        let fonts = [("", 11), ("<b/>", 11), ("<b/>", 14), ("<b/>", 12)].map {
            #"<font>\#($0)<sz val="\#($1)"/><name val="Times New Roman"/></font>"#
        }
        let shades = ["FFD9E2EC", "FFF1F5F9"].map {
            #"<fill><patternFill patternType="solid"><fgColor rgb="\#($0)"/></patternFill></fill>"#
        }
        let sides = ["left", "right", "top", "bottom"].map {
            #"<\#($0) style="thin"><color rgb="FF999999"/></\#($0)>"#
        }
        return [
            #"<styleSheet xmlns="\#(WorkbookParts.namespace)"><numFmts count="3">"#,
            #"<numFmt numFmtId="164" formatCode="dd/mm/yyyy"/>"#,
            #"<numFmt numFmtId="165" formatCode="dd/mm/yyyy hh:mm:ss"/>"#,
            #"<numFmt numFmtId="166" formatCode="0.0%"/></numFmts><fonts count="4">\#(fonts.joined())</fonts>"#,
            #"<fills count="4"><fill><patternFill patternType="none"/></fill>"#,
            #"<fill><patternFill patternType="gray125"/></fill>\#(shades.joined())</fills>"#,
            #"<borders count="2"><border><left/><right/><top/><bottom/><diagonal/></border>"#,
            "<border>\(sides.joined())<diagonal/></border></borders>",
            #"<cellStyleXfs count="1"><xf numFmtId="0" fontId="0" fillId="0" borderId="0"/></cellStyleXfs>"#,
            #"<cellXfs count="\#(all.count)">\#(all.joined())</cellXfs>"#,
            #"<cellStyles count="1"><cellStyle name="Normal" xfId="0" builtinId="0"/></cellStyles></styleSheet>"#,
        ].joined()
    }

    /// Format 0 is General, 3 a whole number with separators of thousands, 49 Text.
    private var xml: String {
        switch self {
        case .longText, .groupNote: Self.style(0)
        case .count: Self.style(3, aligned: "right")
        case .percent: Self.style(166, aligned: "right")
        case .totalText: Self.style(49, font: 1)
        case .totalCount: Self.style(3, font: 1, aligned: "right")
        case .totalPercent: Self.style(166, font: 1, aligned: "right")
        case .group: Self.style(0, font: 1, fill: 3)
        case .title: Self.style(0, font: 2, border: 0)
        case .heading: Self.style(0, font: 3, border: 0)
        case .note: Self.style(0, border: 0)
        }
    }

    private static func style(
        _ format: Int, font: Int = 0, fill: Int = 0, border: Int = 1, aligned: String = "left"
    ) -> String {
        // Keeps a text from the number on its left.
        let indent = aligned == "left" && border == 1 ? 1 : 0
        return #"<xf numFmtId="\#(format)" fontId="\#(font)" fillId="\#(fill)" borderId="\#(border)" xfId="0" "#
            + #"applyNumberFormat="1" applyFont="1" applyFill="1" applyBorder="1" applyAlignment="1">"#
            + #"<alignment horizontal="\#(aligned)" vertical="top" wrapText="1" indent="\#(indent)"/></xf>"#
    }
}
