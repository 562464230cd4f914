import Core
import Records
import Wire

/// The records that have one value in the field by which they were counted.
public struct KhoGroup: Equatable, Sendable {
    /// A `bool`, `string`, `int64`, `date`, `null` or `withheld`.
    public let value: Value
    /// The number of records, at least 1.
    public let records: Int

    /// A group of so many records.
    public init(value: Value, records: Int) { (self.value, self.records) = (value, records) }
}

/// Adds up the steps of a count.
package struct CountTally: Sendable {
    package private(set) var records: UInt64 = 0
    /// The token with which the next step continues; empty before the first step and after the last.
    package private(set) var token: [UInt8] = []
    /// The first id in the disclosure log, which stands for all steps; 0 without one.
    package private(set) var disclosure: UInt64 = 0
    /// The groups by bytes that sort as the values do. `String` would compare canonically.
    private var sums: [[UInt8]: Counted.Group] = [:]

    package init() {}

    /// The groups, ascending by value, null first. Records that are in no group come last, as `withheld`.
    package var groups: [KhoGroup] {
        let shown = sums.sorted { $0.key.lexicographicallyPrecedes($1.key) }.map {
            KhoGroup(value: $0.value.value, records: Int(clamping: $0.value.records))
        }
        let rest = sums.values.reduce(records) { $0 - min($0, $1.records) }
        return rest == 0 ? shown : shown + [KhoGroup(value: .withheld, records: Int(clamping: rest))]
    }

    package mutating func add(_ step: Counted) {
        records &+= step.records
        token = step.token
        if disclosure == 0 { disclosure = step.info.disclosure }
        for group in step.groups {
            let bytes: [UInt8] = Self.sortKey(group.value)
            sums[bytes, default: Counted.Group(value: group.value, records: 0)].records &+= group.records
        }
    }

    /// Whether the groups so far exceed what one answer may have for a field without a code list.
    package var hasTooManyValues: Bool {
        sums.keys.count { !$0.isEmpty } > Limits.valueGroups
            || sums.keys.reduce(0) { $0 + $1.dropFirst().count } > Limits.valueGroupBytes
    }

    private static func sortKey(_ value: Value) -> [UInt8] {
        switch value {
        case let .int64(number): withUnsafeBytes(of: (number ^ Int64.min).bigEndian) { [UInt8]($0) }
        case let .date(date): sortKey(.int64(Int64(date.day)))
        default: value.text.map { [UInt8(1)] + Array($0.utf8) } ?? []
        }
    }

    /// Forgets the steps so far if `error` says that their token has ended. Returns whether it did.
    package mutating func beginsAnew(after error: KhoError) -> Bool {
        guard error.isOutdatedPageToken, !token.isEmpty else { return false }
        (records, token, sums) = (0, [], [:])
        return true
    }
}

extension KhoClient {
    /// The number of the records that are selected and visible. They are counted step by step, each of its own moment;
    /// the deadline is each step's. The count begins anew if the caller's rights change meanwhile.
    public func count(
        _ dataset: DatasetID, _ selection: Selection = Selection(), _ options: ReadOptions = ReadOptions()
    ) async throws(KhoError) -> KhoReply<UInt64> {
        let reply = try await tally(dataset, selection, group: "", options)
        return KhoReply(value: reply.value.records, info: reply.info)
    }

    /// `count` for each value of a field: a `bool`, or one with a code list that the caller sees. The groups ascend by
    /// value, null first. Records that withhold the field form the last group, whose value is `.withheld`. With
    /// the right to scan, any `string`, `int64` or `date` that is not personal will do too, up to 1,000 values.
    ///
    /// - Parameter field: its name, as in a filter.
    public func countBy(
        _ field: String, in dataset: DatasetID, _ selection: Selection = Selection(),
        _ options: ReadOptions = ReadOptions()
    ) async throws(KhoError) -> KhoReply<[KhoGroup]> {
        guard !field.isEmpty else { throw .invalid("name the field to count by") }
        let reply = try await tally(dataset, selection, group: field, options)
        return KhoReply(value: reply.value.groups, info: reply.info)
    }

    /// A step of a count, of some 250 ms: the records found by it, and what the next step goes on with; empty after the
    /// last. `CountTally` adds steps up.
    ///
    /// - Parameter group: the name of the field to count by; empty for none.
    package func countStep(
        _ dataset: DatasetID, _ selection: Selection, group: String = "", _ token: [UInt8],
        _ options: ReadOptions = ReadOptions()
    ) async throws(KhoError) -> Counted {
        try Arguments.check(selection)
        try Arguments.check(orderOrGroup: group)
        let preamble = try options.preamble(dataset)
        var attempt = Attempt(deadline: deadline(options.deadline), .always)
        let answer = try await requester.call(.count, &attempt) { handle in
            Count(preamble: preamble.with(handle: handle), selection: selection, token: token, group: group).encodedBody
        }
        return try answer.decoded(as: Counted.self, .counted)
    }

    private func tally(
        _ dataset: DatasetID, _ selection: Selection, group: String, _ options: ReadOptions
    ) async throws(KhoError) -> KhoReply<CountTally> {
        var tally = CountTally()
        while true {
            do throws(KhoError) {
                var step = try await countStep(dataset, selection, group: group, tally.token, options)
                tally.add(step)
                step.info.disclosure = tally.disclosure
                if tally.token.isEmpty { return KhoReply(value: tally, info: step.info) }
            } catch {
                guard tally.beginsAnew(after: error) else { throw error.citing(filter: selection.filter) }
            }
        }
    }
}
