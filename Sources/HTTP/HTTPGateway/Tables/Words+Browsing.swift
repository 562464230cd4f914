import Core
import Localization
import Records

/// What the pages of records say.
extension Words {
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

    var searchStopped: String {
        say("The search stopped before the end of the data, so that others need not wait. More records may match.")
    }
    var countStopped: String {
        say("Counting is not finished: numbers with ≥ or “at least” may grow, and filters may lack values.")
    }

    // MARK: Searching, filtering and sorting

    var beginningHint: String {
        say(
            """
            Matches the beginning: “nguyen van” finds “Nguyễn Văn An”, but “an” does not. Only a key needs tone marks \
            and capitals.
            """)
    }
    func allValues(_ count: Int) -> String {
        let values: String = number(UInt64(count))
        return say("All \(values) values")
    }
    func sort(descending: Bool) -> String { descending ? say("Sort descending") : say("Sort ascending") }

    // MARK: Refusals

    /// The notice of a pause, which its reason follows.
    package func pause(_ pause: DatasetSummary.Pause) -> String {
        let (from, until) = (Readable.time(pause.from, in: language), Readable.time(pause.until, in: language))
        return say("Records are paused from \(from) until \(until). Reason:")
    }
    package var limitReached: String {
        say(
            """
            Your agreement's daily limit of personal records is used up. Every page and file counts, for all who use \
            the agreement. Go on after midnight, or ask the providing agency for a higher limit.
            """)
    }
    var wrongChoiceText: String {
        say("The address is wrong or too long, or the dataset no longer offers this search, filter or order.")
    }
    var pageExpiredText: String {
        say("The address is incomplete, or the dataset has changed. Please start at the first page.")
    }

    // MARK: The API

    var apiDocumentText: String {
        say("Describes every request, parameter and field, for Swagger UI, Postman and code generators.")
    }
    var apiPagesText: String {
        say("A page has up to 1,000 records. If there are more, “next” in the answer leads to the next page.")
    }
    var apiSearchText: String {
        say("“where” takes a condition as in SQL: =, <>, <, >, IN, STARTS WITH, IS NULL, AND, OR, NOT.")
    }
    var apiLimitText: String {
        say("Status 429 or 503 means that the service is busy: wait for the seconds in Retry-After, then try again.")
    }
}
