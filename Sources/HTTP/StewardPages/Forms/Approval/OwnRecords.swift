import AdminWire
import Core
import HTTPGateway
import KhoClient
import Localization
import Records
import Wire

/// Reads the dataset of an agreement as the owner's steward. These are ordinary reads: the disclosure log has
/// the personal ones, under the steward's name and with the agreement's code as the case.
///
/// A page is of use without them, so a failed read gives nil or less, and the page says so.
struct OwnRecords: Sendable {
    /// The most codes of a list that a form offers whole, and the most that it offers of a longer one.
    static let wholeListCodes: Int = 300, offeredCodes: Int = 1_000
    /// A page begins no further step of counting after this time. Only stewards ask, so it is longer than the public's.
    private static let countMilliseconds: Double = 3_000
    private static let answerMilliseconds: Int = 5_000

    let visit: Visit
    let dataset: DatasetDescription
    private let context: RequestContext

    init(of agreement: SeenAgreement, _ visit: Visit) async throws(Problem) {
        try await self.init(agreement.dataset, case: agreement.code, visit)
    }

    init(_ code: String, case caseNumber: String, _ visit: Visit) async throws(Problem) {
        let view: DatasetView = try await visit.caller.freshView(code)
        let purpose: String = Words.of(.vietnamese).say("Checking what an agreement gives")
        self.visit = visit
        dataset = view.description
        context = RequestContext(purpose: purpose, caseNumber: caseNumber)
    }

    var schema: Schema { dataset.schema }
    var total: UInt64? { dataset.summary?.figures?.records }

    /// The titles of these fields, as a list in a sentence.
    func titles(_ names: [String]) -> String {
        names.map { schema.field(named: $0)?.label ?? $0 }.joined(separator: ", ")
    }

    /// Nil if the text names a deleted field.
    func condition(_ text: String) -> Condition? {
        let schema: Schema = schema
        return try? Condition.parse(text, resolve: { schema.field(named: $0) })
    }

    private func options(_ fields: [FieldID]? = nil) -> ReadOptions {
        ReadOptions(fields: fields, context: context, deadline: .milliseconds(Self.answerMilliseconds))
    }

    // MARK: Records

    /// Counts for each filter as far as the time allows. A tally with a token is a lower bound, and nil is unknown.
    func counts(_ filters: [String], by group: String = "") async -> [CountTally?] {
        let began: MonotonicTime = MonotonicTime.now()
        var tallies: [CountTally?] = []
        for filter in filters {
            var tally: CountTally?
            while tally?.token.isEmpty != true,
                MonotonicTime.now().milliseconds(since: began) < Self.countMilliseconds
            {
                var sum: CountTally = tally ?? CountTally()
                let step: Counted? = try? await visit.caller.client.countStep(
                    dataset.id, Selection(filter: filter), group: group, sum.token, options())
                guard let step else { break }
                sum.add(step)
                tally = sum
            }
            tallies.append(tally)
        }
        return tallies
    }

    /// The first five records with these fields alone. It asks for no more than were counted, so that the scan ends
    /// no later than a count that was cut off.
    func sample(of reach: Reach, fields: [FieldID]) async -> [Record]? {
        guard let filter = reach.filter, let count = reach.count else { return nil }
        return await first(Int(min(5, count)), of: dataset.id, filter: filter, fields: fields)
    }

    private func first(_ limit: Int, of id: DatasetID, filter: String = "", fields: [FieldID]) async -> [Record]? {
        let scan: KhoScan = visit.caller.client.scan(
            id, Selection(filter: filter), limit: UInt32(limit), options(fields))
        var records: [Record] = []
        do {
            for try await record in scan { records.append(record) }
        } catch { return nil }
        return records
    }

    // MARK: Codes

    /// The current codes to offer for a field: its whole list if that is short, else those that the records have.
    func codes(of field: FieldDefinition) async -> (codes: [String], isWholeList: Bool) {
        guard let list = field.codeList else { return ([], false) }
        if let all = await first(Self.wholeListCodes + 1, of: list, fields: []), all.count <= Self.wholeListCodes {
            let successors = await visit.successors(in: list)
            let codes = all.map { String(decoding: $0.key, as: UTF8.self) }
            return (codes.filter { successors.current(of: $0) == $0 }, true)
        }
        let groups: [KhoGroup] = await counts([""], by: field.name)[0]?.groups ?? []
        return (Array(groups.compactMap { $0.value.text }.prefix(Self.offeredCodes)), false)
    }

    /// Each value as people read it. A code has its name before it, as far as the steward may read the list.
    func labels(_ values: [Value], of field: FieldDefinition) async -> [String] {
        let names: [String: String] = await names(of: values.compactMap(\.text), in: field.codeList)
        return values.map { value -> String in
            switch value {
            case .string(let code): return names[code].map { "\($0) (\(code))" } ?? code
            case .date, .timestamp: return Readable.value(value, in: .vietnamese)
            default: return Readable.value(value, of: field, in: visit.language)
            }
        }
    }

    /// A retired code has the name of its successor.
    private func names(of codes: [String], in list: DatasetID?) async -> [String: String] {
        let client: KhoClient = visit.caller.client
        guard let list, !codes.isEmpty, let described = try? await client.describe(list) else { return [:] }
        let families = Dictionary(grouping: codes) { described.summary?.successors.current(of: $0) ?? $0 }
        let keys = families.keys.map { Array($0.utf8) }.filter { (1...Limits.recordKeyBytes).contains($0.count) }
        guard !keys.isEmpty, let name = described.schema.fields.filter({ $0.sensitivity < .personal }).nameField(),
            let found = try? await client.multiGet(keys, from: list, options([name.id]))
        else { return [:] }
        var names: [String: String] = [:]
        for case let record? in found.value {
            let family = families[String(decoding: record.key, as: UTF8.self)] ?? []
            for code in family { names[code] = record[name.id]?.text }
        }
        return names
    }
}

extension Visit {
    /// The retired codes of a code list; none if the steward cannot read it.
    func successors(in list: DatasetID) async -> CodeSuccessors {
        (try? await caller.client.describe(list))?.summary?.successors ?? CodeSuccessors()
    }
}

extension FieldDefinition {
    /// The title, or the name if it has none.
    var label: String { title.isEmpty ? name : title }
}
