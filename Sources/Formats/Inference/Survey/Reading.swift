import Core
import Records
import Tabular

/// How a file is read: what its columns are, and how their values are written.
package struct Reading: Equatable, Sendable {
    /// What a column is for.
    package enum Target: Equatable, Sendable {
        case key
        case field(FieldDefinition)
        /// The column is left out.
        case none
        /// The column names nothing that the dataset has.
        case unknown
    }

    package struct Column: Equatable, Sendable {
        /// The column's name in the file.
        package var name: String
        package var target: Target
        var decimal = DecimalSign.point
        var dates = DateOrder.ymd
        /// Years of two digits are taken too.
        var hasShortYears = false
        var lists = ListSign.bar
        /// Line ends separate the elements of a list too.
        var splitsLines = false
        /// A cross means yes.
        var takesCross = false
        /// A text takes the dates of a workbook, as YYYY-MM-DD.
        var takesDates = false
        var digits = 0
        /// The digits of a list's elements. Only an option that names the column pads those.
        var listDigits: Int = 0
        /// Words for no value in this column only.
        var nulls: [[UInt8]] = []
        /// Some texts were damaged, so each has to be examined.
        var isDamaged = false

        package init(_ name: String, _ target: Target) {
            self.name = name
            self.target = target
        }
    }

    package var columns: [Column]
    /// Only the form that `kho export` writes is accepted.
    package var isExact = false
    var normalises = false
    /// Rows are objects, which may leave members out.
    var isJSON = false
    /// The rows are those of a `TypedTable`. Like objects, they have no header or total among them.
    var isTyped: Bool = false
    /// Every cell is quoted, so quotation marks mean nothing, and `""` is null.
    var hasIdleQuotes = false
    /// Ordinary cells are quoted too, so quotation marks say nothing about a number's notation.
    var quotesNumbers = false
    /// An `Apostrophe` before a text is no part of it.
    var dropsApostrophes = false
    /// Nor is one before a text that could run, which an export for programs escapes.
    var dropsEscapes: Bool = false
    /// A row with fewer cells is rejected.
    var widthMin: Int = 0
    /// The line of the row that sums up the others; 0 for none.
    var totalLine = 0
    /// The time zone, in minutes east of UTC.
    var zone = ReadingDefaults.zone
    var nulls: [[UInt8]] = []
    /// Keys with a line break or a tab that the dataset has, and that therefore stay as they are.
    var storedKeys: Set<[UInt8]> = []
    /// A withheld value is no reject, since its row is compared with the stored record.
    var keepsWithheld: Bool = false
    /// `NULL` in a text field is a text, as it was in the clerk's workbook that has been saved as this file.
    var keepsNullTexts: Bool = false

    package init(columns: [Column]) { self.columns = columns }

    /// The form of a Kho export, for values that a user types one at a time.
    package static func exact(_ columns: [Column], normalises: Bool = false) -> Reading {
        var reading = Reading(columns: columns)
        reading.isExact = true
        reading.normalises = normalises
        return reading
    }
}

package enum ReadingDefaults {
    /// The zone of Vietnam, in minutes east of UTC.
    package static let zone: Int = Int(LocalDay.zoneMilliseconds / 60_000)

    /// The zone as text, such as `+07:00`.
    package static func text(zone: Int) -> String {
        func two(_ number: Int) -> String { number < 10 ? "0\(number)" : "\(number)" }
        return (zone < 0 ? "-" : "+") + two(abs(zone) / 60) + ":" + two(abs(zone) % 60)
    }
}
