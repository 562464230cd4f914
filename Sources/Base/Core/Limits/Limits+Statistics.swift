/// What is due, the catalogue's annex and the statistics of sharing.
extension Limits {
    /// Days before its end from which an agreement's term is listed as due, unless the request says otherwise; and the
    /// most that it may say.
    package static let termWarningDays: Int64 = 30, termWarningDaysMax: Int64 = 3_660
    /// Closed months whose statistics are public. Each is a query that visitors can have a node answer.
    package static let publishedMonths = 24
}
