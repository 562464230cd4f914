import Core
import Localization
import Records

/// What the pages of records say.
extension Words {
    var allRecords: String { say("All records") }
    var chosenRecords: String { say("Selected records") }
    var browse: String { say("Browse all records") }
    var record: String { say("Record") }
    var noneChosen: String { say("No record matches.") }
    var noFurther: String { say("There are no further records.") }
    var noneSoFar: String { say("No record in the part just read.") }

    /// Which rows of how many a page has.
    func rows(_ first: UInt64, to last: UInt64, of total: RecordCount) -> String {
        let range = first == last ? number(first) : "\(number(first))–\(number(last))"
        let all: String = count(total)
        return first == last ? say("Record \(range) of \(all)") : say("Records \(range) of \(all)")
    }

    func count(_ count: RecordCount) -> String {
        let records: String = number(count.records)
        return count.isComplete ? records : say("at least \(records)")
    }

    // MARK: Pages of a table

    var pages: String { say("Pages of the table") }
    var firstPage: String { say("First page") }
    var previousPage: String { say("Previous page") }
    var nextPage: String { say("Next page") }
    var goesOn: String { say("The table goes on.") }
    var ends: String { say("End of the table.") }
    var searchOn: String { say("Continue the search") }
    var searchStopped: String {
        say("The search stopped before the end of the data, so that others need not wait. More records may match.")
    }
    var countOn: String { say("Continue counting") }
    var countStopped: String {
        say("Counting is not finished: numbers with ≥ or “at least” may grow, and filters may lack values.")
    }

    // MARK: Searching, filtering and sorting

    var searchIn: String { say("Search in") }
    var beginsWith: String { say("Begins with") }
    var beginningHint: String {
        say(
            """
            Matches the beginning: “nguyen van” finds “Nguyễn Văn An”, but “an” does not. Only a key needs tone marks \
            and capitals.
            """)
    }
    var filters: String { say("Filters") }
    var remove: String { say("Remove") }
    var removeAll: String { say("Clear all") }
    var empty: String { say("(empty)") }
    var notCounted: String { say("Not counted yet.") }
    var backToRecords: String { say("Back to the records") }
    var sameValue: String { say("records with this value") }
    func allValues(_ count: Int) -> String {
        let values: String = number(UInt64(count))
        return say("All \(values) values")
    }
    func sort(descending: Bool) -> String { descending ? say("Sort descending") : say("Sort ascending") }
    var downloadChosen: String { say("All selected records, in the order of their keys.") }

    // MARK: Refusals

    var paused: String { say("Paused") }
    var pausedText: String { say("The publisher has paused this dataset.") }
    /// The notice of a pause, which its reason follows.
    func pause(_ pause: DatasetSummary.Pause) -> String {
        let (from, until) = (Readable.time(pause.from, in: language), Readable.time(pause.until, in: language))
        return say("Records are paused from \(from) until \(until). Reason:")
    }
    var busy: String { say("Too many searches at the moment") }
    var busyText: String { say("Please reload the page in a few seconds.") }
    var wrongChoice: String { say("This selection cannot be shown") }
    var wrongChoiceText: String {
        say("The address is wrong or too long, or the dataset no longer offers this search, filter or order.")
    }
    var pageExpired: String { say("The link to this page has expired") }
    var pageExpiredText: String {
        say("The address is incomplete, or the dataset has changed. Please start at the first page.")
    }

    // MARK: The API

    var api: String { say("Using the API") }
    var apiText: String { say("Programs can read this data as JSON, without an account, and from any web page.") }
    var apiDocument: String { say("OpenAPI document") }
    var apiDocumentText: String {
        say("Describes every request, parameter and field, for Swagger UI, Postman and code generators.")
    }
    var apiFields: String { say("Describe the fields") }
    var apiPages: String { say("Read page by page") }
    var apiPagesText: String {
        say("A page has up to 1,000 records. If there are more, “next” in the answer leads to the next page.")
    }
    var apiRecord: String { say("Read one record") }
    var apiRecordText: String { say("Replace KEY with its key, escaped as in URLs.") }
    var apiSearch: String { say("Search and filter") }
    var apiSearchText: String {
        say("“where” takes a condition as in SQL: =, <>, <, >, IN, STARTS WITH, IS NULL, AND, OR, NOT.")
    }
    var apiSort: String { say("Sort") }
    var apiSortText: String { say("The records can be sorted by:") }
    var apiCount: String { say("Count") }
    var apiFile: String { say("Download a file") }
    var apiLimitText: String {
        say("Status 429 or 503 means that the service is busy: wait for the seconds in Retry-After, then try again.")
    }
}
