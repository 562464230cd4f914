import Access
import Core
import Disclosures
import Records
import Store
import Wire

/// The lines of the disclosure log that one turn of an event loop makes, and the daily limits that they count against.
/// Owned by that loop's `DisclosureGate`.
///
/// Each call that adds a line returns false if a limit forbids it. Then nothing was added or charged.
final class DisclosureBatch {
    /// Records share a line if this is the same.
    private struct Key: Hashable {
        let origin: LoggedRead.Origin
        /// The request's id; 0 for GETs, which share lines with each other.
        let id: UInt64
        let fields: FieldMask
        let rights: [Int]
        let isNotFound: Bool
    }

    /// A line that takes keys.
    final class Line {
        @exclusivity(unchecked) var text: DisclosureLine
        let fields: FieldMask
        let rights: [Int]
        /// The agreements that were not charged record by record, since they have no limit.
        let unlimited: [String]

        init(_ text: DisclosureLine, fields: FieldMask, rights: [Int], of read: LoggedRead) {
            (self.text, self.fields, self.rights) = (text, fields, rights)
            unlimited = rights.map { read.personal.rights[$0] }.compactMap {
                $0.recordsADay == nil ? $0.agreement : nil
            }
        }

        /// Wraps a complete line that was not charged yet.
        init(_ text: DisclosureLine) { (self.text, fields, rights, unlimited) = (text, .none, [], text.agreements) }
    }

    private var lines: [Line] = []
    private var linesByKey: [Key: Line] = [:]
    /// The last GET of this turn without a context of its own. Outbox and handle are nil for a certificate's principal.
    @exclusivity(unchecked) var lastGet: (read: LoggedRead, outbox: Outbox?, handle: UInt32?)?
    /// An estimate of the bytes that the lines will have in the file.
    @exclusivity(unchecked) private(set) var bytes = 0
    /// The grants of the record at hand; kept for its memory.
    @exclusivity(unchecked) private var rights: [Int] = []
    private var randomBytes: [UInt8] = []

    private let log: DisclosureLog
    private let charges: DailyCharges
    /// What other processes have charged to agreements, as of this turn's snapshot.
    private var chargedElsewhere: [String: UInt64] = [:]

    private static let headBytes = 400

    init(log: DisclosureLog, charges: DailyCharges) {
        (self.log, self.charges) = (log, charges)
    }

    private var today: LocalDay { LocalDay(at: log.now) }

    /// Returns the lines, and empties the batch.
    func take() -> [DisclosureLine] {
        if !chargedElsewhere.isEmpty { chargedElsewhere = [:] }
        lastGet = nil
        guard !lines.isEmpty else { return [] }
        _ = charges.update(on: today) { records in
            for line in lines {
                for code in line.unlimited { records[code, default: 0] &+= line.text.charge }
            }
            return true
        }
        defer {
            bytes = 0
            lines.removeAll(keepingCapacity: true)
            linesByKey.removeAll(keepingCapacity: true)
        }
        return lines.map(\.text)
    }

    // MARK: Lines

    /// Logs a record of the answer, if it shows personal data.
    func logRead(_ record: borrowing MaskedRecord, key: RawSpan, in read: LoggedRead) -> Bool {
        guard let fields = record.personalFields(among: read.asked, for: read.action, rights: &rights) else {
            return true
        }
        if read.maySpareLimits, record.isShownWithoutLimit(read.asked, for: read.action) { spareLimits(of: read) }
        guard read.allowances.isEmpty || charge(read, isEnough: { others, _ in read.plan.shows(fields, by: others) })
        else { return false }
        let line = line(of: read, fields: fields, isNotFound: false)
        key.withUnsafeBytes { line.text.keys.append($0) }
        bytes += 3 + key.byteCount
        guard read.personal.person != nil else { return true }
        record.withPersonForLog { number in
            if let number { line.text.persons.append(number) } else { line.text.persons.appendNull() }
            bytes += 5 + (number?.count ?? 0)
        }
        return true
    }

    /// Logs an absent or hidden key, if keys are personal and a record could have it.
    func logMiss(_ key: RawSpan, in read: LoggedRead) -> Bool {
        guard read.personal.hasKeys, key.byteCount > 0,
            TextRules.isPlain(key) || key.withUnsafeBytes({ String(validating: $0, as: UTF8.self) != nil })
        else { return true }
        // Refused whenever a record with this key could be, or a refusal would tell that there is one.
        let fields = read.asked.intersection(read.personal.fields)
        guard chargeWholePlan(read, about: fields, andKeys: true) else { return false }
        let line = line(of: read, fields: .none, isNotFound: true)
        key.withUnsafeBytes { text in
            line.text.keys.append(text)
            if read.personal.person == .key { line.text.persons.append(text) }
        }
        bytes += 2 * (3 + key.byteCount)
        return true
    }

    /// Logs that records are selected by personal data.
    ///
    /// - Parameters:
    ///   - arrangement: the order of a scan or the group of a count.
    ///   - fields: the personal fields that it and the filter name.
    func logQuery(
        _ selection: Selection, arrangement: String = "", about fields: FieldMask, subject: QuerySubject? = nil,
        in read: LoggedRead
    )
        -> Bool
    {
        guard chargeWholePlan(read, about: fields, andKeys: read.personal.hasKeys && selection.hasKeys) else {
            return false
        }
        if read.id == 0 { read.id = newID() }
        read.hasLines = true
        var line = read.line(.asked, id: read.id, fields: fields, rights: rights)
        for key in subject?.keys ?? [] {
            line.keys.append(key)
            if let person = subject?.person { line.persons.append(person) }
        }
        let parts = [
            ("prefix", selection.prefix), ("from", selection.from), ("to", selection.to ?? []),
            ("filter", Array(selection.filter.utf8)),
            (read.origin.operation == .count ? "group" : "order", Array(arrangement.utf8)),
        ]
        for (name, text) in parts where !text.isEmpty {
            line.selection.append(.init(name, String(decoding: text, as: UTF8.self)))
            bytes += text.count
        }
        add(line, fields: fields, of: read)
        return true
    }

    /// A writer is told that a value is taken. The line counts against its agreements, but no limit refuses it: that
    /// refusal would tell the same.
    func logProbe(_ text: DisclosureLine) {
        var text = text
        text.id = newID()
        lines.append(Line(text))
        bytes += text.selection.reduce(Self.headBytes) { $0 + $1.value.utf8.count }
    }

    /// Whether a query about personal keys could be charged. Charges nothing.
    func mayQuery(_ read: LoggedRead) -> Bool {
        chargeWholePlan(read, about: read.asked.intersection(read.personal.fields), andKeys: true, records: 0)
    }

    /// The `read` line for `rights`.
    private func line(of read: LoggedRead, fields: FieldMask, isNotFound: Bool) -> Line {
        if let last = read.last, last.fields == fields, last.text.isNotFound == isNotFound, last.rights == rights {
            (read.id, read.hasLines) = (last.text.id, true)
            return last
        }
        let isShared = read.origin.operation == .get
        if !isShared, read.id == 0 { read.id = newID() }
        let key = Key(
            origin: read.origin, id: isShared ? 0 : read.id, fields: fields, rights: rights, isNotFound: isNotFound)
        let line: Line
        if let known = linesByKey[key] {
            line = known
        } else {
            var text = read.line(.read, id: isShared ? newID() : read.id, fields: fields, rights: rights)
            text.isNotFound = isNotFound
            line = add(text, fields: fields, of: read)
            linesByKey[key] = line
        }
        (read.id, read.hasLines, read.last) = (line.text.id, true, line)
        return line
    }

    @discardableResult
    private func add(_ text: DisclosureLine, fields: FieldMask, of read: LoggedRead) -> Line {
        let line = Line(text, fields: fields, rights: rights, of: read)
        lines.append(line)
        bytes += Self.headBytes
        return line
    }

    /// Ids come from the kernel. With a predictable generator they would tell how much others read.
    private func newID() -> UInt64 {
        if randomBytes.isEmpty { randomBytes = SystemRandom.bytes(4_096) }
        let id = randomBytes.suffix(8).reduce(UInt64(0)) { $0 << 8 | UInt64($1) } >> 1
        randomBytes.removeLast(8)
        return max(1, id)
    }

    // MARK: Limits

    /// Computes `LoggedRead.allowances`.
    func allowances(_ personal: PersonalData, _ view: borrowing ReadView) throws(StoreError) -> [UInt64?] {
        guard personal.isLimited else { return [] }
        var allowances: [UInt64?] = []
        for right in personal.rights {
            guard let code = right.agreement, let limit = right.recordsADay.map(UInt64.init) else {
                allowances.append(nil)
                continue
            }
            if chargedElsewhere[code] == nil { chargedElsewhere[code] = try marked(to: code, view) }
            allowances.append(limit - min(limit, chargedElsewhere[code] ?? 0))
        }
        return allowances
    }

    /// What other nodes' marks, and this node before its start, have charged to the agreement today.
    private func marked(to code: String, _ view: borrowing ReadView) throws(StoreError) -> UInt64 {
        let (own, today) = (log.numbers, today)
        var sum: UInt64 = 0
        for row in log.chargedAtOpening where row.day == today && row.agreement == code { sum &+= row.records }
        for row in try view.charges(toAgreement: code, on: today) where !own.contains(row.log) { sum &+= row.records }
        return sum
    }

    /// What all nodes, this one included, have charged to the agreement today.
    func charged(to code: String, _ view: borrowing ReadView) throws(StoreError) -> UInt64 {
        var own: UInt64 = 0
        _ = charges.update(on: today) { records in
            own = records[code] ?? 0
            return true
        }
        return try own &+ marked(to: code, view)
    }

    /// Sets `rights` to all of the plan, for an answer that does not come from one record.
    private func chargeWholePlan(_ read: LoggedRead, about fields: FieldMask, andKeys: Bool, records: UInt64 = 1)
        -> Bool
    {
        rights = read.plan.rightIndices(for: read.action)
        if read.maySpareLimits, read.plan.answersWithoutLimit(read.action, about: read.asked, andKeys: andKeys) {
            spareLimits(of: read)
        }
        return charge(read, records) { read.plan.answers(about: fields, andKeys: andKeys, by: $0, without: $1) }
    }

    /// Takes the limited agreements out of `rights`. The line then does not name them, so neither its mark nor a node
    /// that reads it back charges them.
    private func spareLimits(of read: LoggedRead) { rights.removeAll { read.allowances[$0] != nil } }

    /// Takes the agreements out of `rights` whose limit is reached, and charges the other limited ones.
    private func charge(_ read: LoggedRead, _ count: UInt64 = 1, isEnough: (_ others: [Int], _ spent: [Int]) -> Bool)
        -> Bool
    {
        guard !read.allowances.isEmpty else { return true }
        func code(_ grant: Int) -> String { read.personal.rights[grant].agreement ?? "" }
        return charges.update(on: today) { records in
            let spent = rights.filter { grant in read.allowances[grant].map { records[code(grant)] ?? 0 >= $0 } ?? false
            }
            if !spent.isEmpty {
                rights.removeAll(where: spent.contains)
                guard isEnough(rights, spent) else { return false }
            }
            for grant in rights where read.allowances[grant] != nil { records[code(grant), default: 0] += count }
            return true
        }
    }
}

extension Selection {
    /// Whether the selection has a prefix or a bound.
    package var hasKeys: Bool { !prefix.isEmpty || !from.isEmpty || to != nil }
}
