import Core

extension ReadView {
    /// What the marks of each log have charged to the agreement on this day.
    package func charges(
        toAgreement code: String, on day: LocalDay
    ) throws(StoreError) -> [(log: UInt64, records: UInt64)] { [] }
}
