import Core
import Records
import Tabular

/// How a file is read: what its columns are, and how their values are written.
package struct Reading: Equatable, Sendable {
    /// What a column is for.
    package enum Target: Equatable, Sendable {
        case key
        case field(FieldDefinition)
        /// Left out.
        case none
        /// Names nothing that the dataset has.
        case unknown
    }

    package struct Column: Equatable, Sendable {
        /// As the file calls it.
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
        /// Words for no value in this column only.
        var nulls: [[UInt8]] = []
        /// Some texts were damaged, so each has to be looked at.
        var isDamaged = false

        package init(_ name: String, _ target: Target) {
            self.name = name
            self.target = target
        }
    }

    package var columns: [Column]
    /// In the form that `kho export` writes, without any other.
    package var isExact = false
    var normalises = false
    /// Rows are objects, which may leave members out.
    var isJSON = false
    /// Quotation marks stand around every cell, so that they say nothing, and `""` is no value.
    var hasIdleQuotes = false
    /// They stand around ordinary cells too, so that they say nothing of how a number is written.
    var quotesNumbers = false
    /// An `Apostrophe` before a text is no part of it.
    var dropsApostrophes = false
    /// Rows with fewer cells than the header cannot be told from those in which a separator stands in a text.
    var refusesShortRows = false
    /// The line of the row that sums up the others; 0 for none.
    var totalLine = 0
    /// Minutes east of UTC.
    var zone = ReadingDefaults.zone
    var nulls: [[UInt8]] = []

    package init(columns: [Column]) { self.columns = columns }

    /// The form of an own export, for values that somebody types one at a time.
    package static func exact(_ columns: [Column], normalises: Bool = false) -> Reading {
        var reading = Reading(columns: columns)
        reading.isExact = true
        reading.normalises = normalises
        return reading
    }
}

enum ReadingDefaults {
    /// The zone of Vietnam, in minutes east of UTC.
    static let zone: Int = Int(LocalDay.zoneMilliseconds / 60_000)

    /// As in `+07:00`.
    static func text(zone: Int) -> String {
        func two(_ number: Int) -> String { number < 10 ? "0\(number)" : "\(number)" }
        return (zone < 0 ? "-" : "+") + two(abs(zone) / 60) + ":" + two(abs(zone) % 60)
    }
}
