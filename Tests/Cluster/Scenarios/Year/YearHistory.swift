/// What was written and granted in a year, and what the readers of citizens were told.
package struct YearHistory: Sendable {
    /// A record's values by the names of their fields.
    package typealias Values = [String: String]

    /// The citizens by their records' numbers.
    package var records: [Int: Versions<Values>] = [:]
    /// The rights by agency.
    package var grants: [String: Versions<Grant>] = [:]
    package var readings: [Reading] = []
    package var failover: Failover?

    package init() {}
}

/// The values of a record or a right, in the order of the log. Nil stands for none, as before the first.
package struct Versions<Value: Sendable>: Sendable {
    private var all: [(value: Value?, indexes: ClosedRange<UInt64>)] = [(nil, 0...0)]

    package init() {}

    var last: Value? { all[all.count - 1].value }

    /// Adds a value that took effect at one of these indexes.
    package mutating func append(_ value: Value?, at indexes: ClosedRange<UInt64>) { all.append((value, indexes)) }

    /// The values that a state at one of these indexes may have.
    func possible(at indexes: ClosedRange<UInt64>, _ failover: Failover?) -> [Value?] {
        let lost: Range<UInt64> = failover?.lost ?? 0..<0
        let isLater: Bool = indexes.lowerBound >= lost.upperBound
        if !isLater, indexes.contains(lost.upperBound) {
            return possible(at: indexes.lowerBound...lost.upperBound - 1, failover)
                + possible(at: lost.upperBound...indexes.upperBound, failover)
        }
        var found: [Value?] = []
        for version in all.reversed() where version.indexes.lowerBound <= indexes.upperBound {
            if isLater, lost.contains(version.indexes.upperBound) { continue }
            found.append(version.value)
            if version.indexes.upperBound <= indexes.lowerBound { break }
        }
        return found
    }
}

/// What an agency may see of the citizens.
package struct Grant: Sendable {
    /// The right as the disclosure log names it.
    let agreement: String
    let fields: [String]
    /// The row condition, of a record's commune and the caller's system.
    let covers: @Sendable (_ commune: String?, _ system: String) -> Bool

    package init(
        _ agreement: String, fields: [String], covers: @escaping @Sendable (String?, String) -> Bool = { _, _ in true }
    ) {
        (self.agreement, self.fields, self.covers) = (agreement, fields, covers)
    }
}

/// A consumer system. Communes call by token through the gateway, and the others by certificate.
package struct Caller: Sendable {
    let agency: String
    let system: String

    package static let owner: Caller = .init(agency: "owner", system: "registry")
    /// It asks for an agreement in February.
    package static let tax: Caller = .init(agency: "tax", system: "tax")
    /// It has a daily limit.
    package static let bank: Caller = .init(agency: "bank", system: "bank")
    package static func commune(_ code: String) -> Caller { Caller(agency: "communes", system: code) }

    var hasToken: Bool { agency == "communes" }
}

/// One answer about citizens, or a consumer's whole copy.
package struct Reading: Sendable {
    package enum Kind: String, CaseIterable, Sendable {
        case byNumber = "by number", byKey = "by key", byName = "by name", overHTTP = "over HTTP"
        case byWords = "by words", byBirth = "by a range of dates", byKeyRange = "by a range of keys"
        case limited = "under a daily limit", changes = "of changes", copy = "of a whole copy"
        /// The owner's scan of all records.
        case census = "of all records"
    }

    package struct Row: Sendable {
        let number: Int
        let values: YearHistory.Values
        let disclosure: UInt64

        package init(_ number: Int, _ values: YearHistory.Values, disclosure: UInt64) {
            (self.number, self.values, self.disclosure) = (number, values, disclosure)
        }
    }

    var kind: Kind
    let caller: Caller
    /// The records that the request selects if they exist and are visible, in the answer's order.
    var selected: [Int]
    /// The answer may end after so many rows.
    package var limit: Int?
    package var caseNumber: String = "", endUser: String = ""

    /// The indexes of the states that it may show. None precedes a write that was acknowledged before the request.
    package var indexes: ClosedRange<UInt64> = 0...UInt64.max
    package var rows: [Row] = []
    /// It was refused for lack of a right, or for a pause.
    package var isDenied: Bool = false
    /// Of changes: the keys without a record.
    package var removed: [Int] = []
    /// Of changes: the index of the answer that gave the position, and whether a new copy begins.
    package var position: (index: UInt64, hasEnded: Bool)?

    package init(_ kind: Kind, by caller: Caller, of selected: [Int]) {
        (self.kind, self.caller, self.selected) = (kind, caller, selected)
    }
}
