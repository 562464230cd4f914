import Core
import Records
import Wire

/// The records of one page of a table, and what follows them.
struct FoundRecords: Sendable {
    enum Ending: Equatable, Sendable {
        /// No further record is selected.
        case last
        /// There is a further record, on this page.
        case more(RecordChoice)
        /// The page has used up its steps. This one searches on.
        case stopped(RecordChoice)
        /// A daily limit keeps further records back.
        case limited
    }

    /// One step of a scan: at most `limit` records after a token, and the next token, which is empty at the end.
    typealias Step = (_ limit: Int, _ token: [UInt8]) async throws(Problem) -> (records: [Record], token: [UInt8])

    var records: [Record] = []
    var ending = Ending.last

    /// Finds up to `size` records, and whether another one follows, in at most `steps` steps.
    static func find(
        _ choice: RecordChoice, size: Int, steps: Int, by step: Step
    ) async throws(Problem) -> FoundRecords {
        var (records, token) = ([Record](), choice.token)
        func next(byKey: Bool) -> RecordChoice {
            var next = choice
            next.seen += UInt64(records.count)
            next.token = byKey ? [] : token
            if byKey, let last = records.last { next.after = String(decoding: last.key, as: UTF8.self) }
            return next
        }
        for _ in 0..<steps {
            // A sorted table goes on by the token after its last row, so the check for another is a step of its own.
            let missing = size - records.count
            let found: (records: [Record], token: [UInt8])
            do throws(Problem) {
                found = try await step(choice.sort == nil ? missing + 1 : max(missing, 1), token)
            } catch {
                // Those before the limit are logged and charged, so they are shown.
                guard error.number == WireError.limitReached.number, !records.isEmpty else { throw error }
                return FoundRecords(records: records, ending: .limited)
            }
            records += found.records.prefix(missing)
            if found.records.count > missing {
                return FoundRecords(records: records, ending: .more(next(byKey: choice.sort == nil)))
            }
            token = found.token
            if token.isEmpty { return FoundRecords(records: records) }
            // The node sorts by the alphabet itself, and then sends a token only if records follow.
            if records.count == size, WrittenOrder(choice.order).isAlphabetical {
                return FoundRecords(records: records, ending: .more(next(byKey: false)))
            }
        }
        return FoundRecords(records: records, ending: .stopped(next(byKey: false)))
    }
}

/// A number of records, or a lower bound of it.
struct RecordCount: Equatable, Sendable {
    var records: UInt64
    var isComplete = true
}

/// The values of one field among the chosen records. The field's own filter is left out, so that all can be chosen.
struct FieldCounts: Sendable {
    let field: FieldDefinition
    let tally: Tally

    /// All values, ascending.
    var values: [String] {
        guard field.kind == .int64 else { return tally.groups.keys.sorted() }
        return tally.groups.keys.sorted { (Int64($0) ?? .min) < (Int64($1) ?? .min) }
    }

    /// The most frequent values, and the chosen one in any case.
    func frequent(with chosen: String?) -> [String] {
        let sorted = tally.groups.sorted { ($1.value, $0.key) < ($0.value, $1.key) }
        let values = sorted.prefix(Limits.webFilterValues).map(\.key)
        return values + [chosen].compactMap { $0 }.filter { !values.contains($0) }
    }
}

/// All that a page of records shows.
struct RecordListing: Sendable {
    var choice: RecordChoice
    var found = FoundRecords()
    var total = RecordCount(records: 0)
    var filters: [FieldCounts] = []
    var names = CodeNames()
    /// Whether the dataset is small enough to be sorted without an index.
    var isSmall = false
    /// Whether all text fields have been tried as filters.
    var hasAllFilters = true
    /// Whether these are the records with the words of a search whose beginning no value has.
    var isByWords = false

    var isCounted: Bool { hasAllFilters && total.isComplete && filters.allSatisfy(\.tally.isComplete) }
}
