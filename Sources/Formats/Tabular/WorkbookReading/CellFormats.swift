/// How a cell shows its number, as far as its value depends on it.
enum CellFormat: Equatable, Sendable {
    case number
    /// A number of which more than 15 digits count, as exports write it.
    case allDigits
    /// What is shown is exactly what was typed.
    case text
    /// A day, without a time.
    case day
    /// A time, with or without its day.
    case time
    /// A code: as many zeros, and then at least so many digits. `00000` shows 7687 as 07687, `"0"#` shows a telephone's
    /// 912345678 with its zero.
    case code(zeros: UInt8, digits: UInt8)
    /// Digits among other characters.
    case pattern(NumberPattern)
    /// A fixed number of decimal places, or words beside a number with separators.
    case decimal(DecimalStyle)
    /// Hours, minutes or seconds that go on beyond a day.
    case duration
    /// A percentage, a fraction, a currency, or a pattern that depends on the number.
    case other
}

/// The formats that the cells' styles name, by the styles' numbers.
enum CellFormats {
    /// - Parameter part: the workbook's styles. Without them all cells are numbers.
    static func read(_ part: consuming InflatedPart?) throws(FileRefusal) -> [CellFormat] {
        guard let part else { return [] }
        let handler = StylesHandler()
        try XMLStream(part, handler).finish()
        return handler.formats
    }

    /// What Excel knows without a code (ECMA-376, part 1, 18.8.30). Those from 27 on are days in East Asia, and some of
    /// them in Thailand.
    static func builtIn(_ number: Int) -> CellFormat {
        switch number {
        case 49: .text
        case 2: .decimal(DecimalStyle(places: 2...2))
        case 4, 39, 40: .decimal(DecimalStyle(places: 2...2, groups: true))
        case 9, 10, 12, 13: .other
        case 46: .duration
        case 14...17, 27...31, 36, 50...54, 57, 58, 71...74: .day
        case 18...22, 32...35, 45, 47, 55, 56, 75...77, 79, 80: .time
        default: .number
        }
    }
}

private final class StylesHandler: XMLHandler {
    private(set) var formats: [CellFormat] = []
    private var own: [Int: CellFormat] = [:]
    /// Styles of cells appear in one list, those that they come from in another.
    private var isInCellStyles = false

    /// Excel has 65,490 of each.
    private static let stylesMax = 1 << 17

    override func begin(_ name: XMLName, _ attributes: XMLAttributes) {
        switch name {
        case "numFmt":
            guard let number = attributes["numFmtId"].flatMap({ Int($0) }), let code = attributes["formatCode"] else {
                return
            }
            own[number] = CellFormat(code: Array(code.utf8))
        case "cellXfs": isInCellStyles = true
        case "cellStyles", "dxfs": isInCellStyles = false
        case "xf" where isInCellStyles:
            let number = attributes["numFmtId"].flatMap { Int($0) } ?? 0
            formats.append(own[number] ?? CellFormats.builtIn(number))
        default: break
        }
        if formats.count > Self.stylesMax || own.count > Self.stylesMax {
            refuse(FileRefusal("the workbook has more than 100,000 formats", remedy: "copy the values into a new one"))
        }
    }
}
