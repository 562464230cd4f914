import Core

/// The request of the steward method `readers`.
package struct ReadersRequest: AdminObject {
    /// A month, a quarter or a year; nil for the current month.
    package var period: String?
    package var agency: String?
    package var dataset: String?
    /// The most rows of each list.
    package var rows: Int64?
    /// Asks only for `Readers.unusual`, which is not logged.
    package var isForUnusual: Bool = false

    package init() {}

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.text("period", &period)
        coder.text("agency", &agency)
        coder.text("dataset", &dataset)
        coder.optional("rows", &rows)
        coder.flag("unusual", &isForUnusual)
    }
}

/// Who has read the personal data of some datasets in a period. Each list but `days` has its largest rows first.
package struct Readers: AdminObject {
    /// A sum. It lacks the members that its list does not tell apart, and an officer or a purpose that nobody stated.
    package struct Row: AdminObject {
        package var day: String?
        package var dataset: String?
        /// `agency/system`, and that agency's name.
        package var system: String?, agencyName: String?
        package var officer: String?
        package var purpose: String?
        /// Records that showed personal data. One that was shown twice counts twice.
        package var persons: Int64 = 0
        /// Questions by personal data, such as those of `match`, and personal keys that were not found.
        package var questions: Int64 = 0
        /// In `unusual`, the reader's usual day; 0 if it has not read before.
        package var usual: Int64?

        package init() {}

        package mutating func codeMembers(_ coder: inout MemberCoder) {
            coder.optional("day", &day)
            coder.optional("dataset", &dataset)
            coder.optional("system", &system)
            coder.optional("agencyName", &agencyName)
            coder.optional("officer", &officer)
            coder.optional("purpose", &purpose)
            coder.required("persons", &persons)
            coder.required("questions", &questions)
            coder.optional("usual", &usual)
        }
    }

    package var period: String = ""
    /// The log's time, in milliseconds since 1970.
    package var time: Int64 = 0
    /// Every day of the period until today, ascending.
    package var days: [Row] = []
    package var systems: [Row] = [], officers: [Row] = [], purposes: [Row] = []
    /// By all of these together, and by dataset.
    package var details: [Row] = []
    /// How many smaller rows `details` leaves out. No other list is longer.
    package var omitted: Int64 = 0
    /// The readers of the last week who were far above their usual day.
    package var unusual: [Row] = []
    /// Whether some log could not be read whole.
    package var hasGaps: Bool = false

    package init() {}

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("period", &period)
        coder.required("time", &time)
        coder.required("days", &days)
        coder.required("systems", &systems)
        coder.required("officers", &officers)
        coder.required("purposes", &purposes)
        coder.required("details", &details)
        coder.required("omitted", &omitted)
        coder.required("unusual", &unusual)
        coder.required("hasGaps", &hasGaps)
    }
}

/// The answer of the steward method `reads`, whose request is a `LogSearchRequest` with a dataset and a key.
package struct RecordReads: AdminObject {
    /// The rows of a search, the newest first.
    package var lines: [Document] = []
    /// Whether older ones are left out.
    package var isCut: Bool = false
    /// Whether some log could not be read whole.
    package var hasGaps: Bool = false

    package init() {}

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("lines", &lines)
        coder.required("cut", &isCut)
        coder.required("hasGaps", &hasGaps)
    }
}
