import Core

/// The pages of open data.
extension Limits {
    /// Records on one page of a table. A dataset's own page has `webShownRecords`.
    static let webTableRecords = 50
    /// Datasets that the front page names as renewed last.
    static let webRenewedDatasets: Int = 5
    /// Bytes of a value in a table. The record's page has all of it.
    static let webCellBytes = 200
    /// Values of one filter beside a table, and on one page of all its values.
    static let webFilterValues = 8, webListedValues = 1_000
    /// Records of a dataset up to which every column sorts, and text fields are tried as filters.
    static let webSmallRecords: UInt64 = UInt64(sortedRecords)
    /// Values of a text field that make it a filter.
    static let webTextFilterValues: ClosedRange<Int> = 2...30
    /// Conditions of one table, and the values of each. Together they stay within the limits of a filter.
    static let webConditions = 8, webConditionValues = 32
    /// Codes of a list that a search reads whole. Of a longer one it reads those that the dataset has.
    static let webShortListCodes: Int = 256
    /// Codes of one field whose names a search reads: more than the country has communes.
    static let webSearchedCodes: Int = 4_000
    /// Values that one word of a search can stand for. More do not fit into an address.
    static let webSearchedValues: Int = 1_000
    /// Bytes of a filter in the address of a file. The rest of `webURLBytes` is for the path and the order.
    static let webFilterAddressBytes: Int = 7_000
    /// Searches that are kept for their further pages, each of some 10 KB at most, and for how many milliseconds.
    static let webKeptSearches: Int = 512
    static let webKeptSearchMilliseconds: UInt64 = 600_000
    /// Counts that are kept, and the groups that they have together: some 10 MB.
    static let webKeptCounts = 512, webKeptGroups = 131_072
    /// Milliseconds for which a count is kept after its last step.
    static let webKeptCountMilliseconds = 60_000
    /// Milliseconds for which the public catalogue, or the statistics of a month, are not asked for again.
    static let webReportMilliseconds: UInt64 = 20_000
    /// Addresses in `sitemap.xml`, by its protocol.
    static let webSitemapAddresses = 50_000
}

/// What one page may cost a query node. A step is one request, which the node ends after about 250 ms.
struct QueryBounds: Sendable {
    /// Steps of one page to find its records.
    var scanSteps = 4
    /// Steps of one page for all its counts. Most are short: a small dataset needs one for each filter.
    var countSteps = 16
    /// Milliseconds of a page's counting after which it begins no further step.
    var countMilliseconds = 1_000
    /// Milliseconds to wait for one answer of the node.
    var answerMilliseconds = 5_000
}
