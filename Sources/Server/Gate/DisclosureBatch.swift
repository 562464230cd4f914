import Access
import Core
import Disclosures
import JSON
import Records
import Store
import Wire

/// The lines of the disclosure log that one turn of an event loop makes. Owned by that loop's `DisclosureGate`.
///
/// Each call that adds a line returns false if a daily limit forbids it. Then nothing was added or charged.
final class DisclosureBatch {
    /// A line of this turn.
    struct Line {
        /// Its number in the `LineBatch`.
        let number: Int
        let id: UInt64
    }

    /// GETs share a line if this is the same.
    private struct GetKey: Hashable {
        let head: ObjectIdentifier
        let attribution: Attribution
    }

    let limits: DailyLimits
    /// The last GET of this turn without a context of its own. Outbox and handle are nil for a certificate's principal.
    @exclusivity(unchecked) var lastGet: (read: LoggedRead, outbox: Outbox?, handle: UInt32?)?

    // Nothing calls back while these change, so exclusivity is not checked for each record.
    @exclusivity(unchecked) private var lines: LineBatch = LineBatch()
    @exclusivity(unchecked) private var getLines: [GetKey: Line] = [:]
    /// The agreements that are charged at the end of the turn, since no limit can refuse their lines.
    @exclusivity(unchecked) private var uncharged: [(line: Int, account: Int)] = []
    /// The most that escapes add to the keys that were not found. Callers choose those freely.
    @exclusivity(unchecked) private var escapeBytes: Int = 0
    @exclusivity(unchecked) private var turn: UInt64 = 0
    @exclusivity(unchecked) private var heads: HeadCache = HeadCache()
    /// The grants of the record at hand; kept for its memory.
    @exclusivity(unchecked) private(set) var rights: [Int] = []
    @exclusivity(unchecked) private var randomIDs: [UInt64] = []

    init(log: DisclosureLog, charges: DailyCharges) { limits = DailyLimits(log: log, charges: charges) }

    /// An estimate of the bytes that the lines will have in the file.
    var bytes: Int { lines.bytes + escapeBytes }

    /// The id of the turn's first line.
    var firstID: UInt64? { lines.firstID }

    /// Returns what the lines of a plan have in common.
    func logged(_ plan: AccessPlan, personal: PersonalData) -> LoggedPlan {
        heads.plan(plan, personal: personal, charges: limits.charges)
    }

    /// Returns the lines, and begins the next turn.
    func take() -> LineBatch {
        limits.endTurn(charging: uncharged, of: lines)
        uncharged.removeAll(keepingCapacity: true)
        getLines.removeAll(keepingCapacity: true)
        heads.trim()
        (lastGet, escapeBytes, turn) = (nil, 0, turn + 1)
        return lines.isEmpty ? LineBatch() : lines.take()
    }

    // MARK: Events

    /// Logs a record of the answer, if it shows personal data.
    func logRead(_ record: borrowing MaskedRecord, key: RawSpan, in read: LoggedRead) -> Bool {
        guard let fields = record.personalFields(among: read.asked, for: read.action, rights: &rights) else {
            return true
        }
        if read.maySpareLimits, record.isShownWithoutLimit(read.asked, for: read.action) { spareLimits(of: read) }
        guard limits.charge(1, to: &rights, of: read, isEnough: { others, _ in read.plan.shows(fields, by: others) })
        else { return false }
        let line: Int = line(.read, fields: fields, of: read)
        key.withUnsafeBytes { lines.addKey($0, to: line) }
        if read.personal.person != nil { record.withPersonForLog { lines.addPerson($0, to: line) } }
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
        let line: Int = line(.notFound, fields: .none, of: read)
        key.withUnsafeBytes { text in
            lines.addKey(text, to: line)
            if read.personal.person == .key { lines.addPerson(text, to: line) }
        }
        escapeBytes += 2 * (JSONEscaping.growthMax - 1) * key.byteCount
        return true
    }

    /// Logs that records are selected by personal data.
    ///
    /// - Parameters:
    ///   - arrangement: the order of a scan or the group of a count.
    ///   - fields: the personal fields that it and the filter name.
    ///   - filtersKeys: whether the filter names the key.
    func logQuery(
        _ selection: Selection, arrangement: String = "", about fields: FieldMask, filtersKeys: Bool = false,
        subject: QuerySubject? = nil, in read: LoggedRead
    ) -> Bool {
        let isAboutKeys: Bool = read.personal.hasKeys && (selection.hasKeys || filtersKeys)
        guard chargeWholePlan(read, about: fields, andKeys: isAboutKeys) else { return false }
        let head: LoggedPlan.Head = head(.asked, fields: fields, of: read)
        let line: Line = addLine(head, of: read)
        (read.id, read.hasLines, read.last) = (line.id, true, (head, line))
        read.queryLine = line.number
        if subject != nil || fields.isEmpty { read.isLookup = false }
        func add(_ name: String, _ text: String) { if !text.isEmpty { lines.addCriterion(name, text) } }
        if selection.hasKeys {
            add("prefix", String(decoding: selection.prefix, as: UTF8.self))
            add("from", String(decoding: selection.from, as: UTF8.self))
            add("to", String(decoding: selection.to ?? [], as: UTF8.self))
        }
        add("filter", selection.filter)
        add(read.operation == .scan ? "order" : "group", arrangement)
        if let subject {
            let persons: [String?] = subject.persons.allSatisfy { $0 == nil } ? [] : subject.persons
            lines.add(keys: TextList(subject.keys), persons: TextList(persons), to: line.number)
        }
        return true
    }

    /// Names the only record that a count has matched: in its `asked` line, or in a second one if that was made in an
    /// earlier step. It charges nothing.
    ///
    /// - Parameters:
    ///   - subject: whom the `asked` line names already.
    ///   - grants: those whose purposes a second line states.
    func logMatch(key: String, person: String?, after subject: QuerySubject?, by grants: [Int], in read: LoggedRead) {
        if let subject, let index = subject.keys.firstIndex(of: key), subject.persons[index] == person { return }
        var before: [String?] = []
        let line: Int
        if let open = read.queryLine {
            line = open
            before = subject?.persons ?? []
        } else {
            rights.removeAll(keepingCapacity: true)
            rights += grants
            let fields: FieldMask = read.asked.intersection(read.personal.fields)
            line = addLine(head(.matched, fields: fields, of: read), of: read).number
            read.hasLines = true
        }
        // A line has a person or a null for each key, or no persons at all.
        var persons: [String?] = [person]
        if before.allSatisfy({ $0 == nil }) { persons = person == nil ? [] : before + persons }
        lines.add(keys: TextList([key]), persons: TextList(persons), to: line)
    }

    /// A writer is told that a value is taken or unchanged. The line counts against its agreements, but no limit
    /// refuses it: that refusal would tell the same. Returns the line's id.
    ///
    /// - Parameter isCharged: the line is that of a MATCH, which has been charged already.
    func logProbe(_ text: DisclosureLine, isCharged: Bool) -> UInt64 {
        var text: DisclosureLine = text
        text.id = newID()
        let line: Int = lines.add(text)
        for code in text.agreements where !isCharged { uncharged.append((line, limits.charges.account(of: code))) }
        return text.id
    }

    /// Whether a query about personal keys could be charged. Charges nothing.
    func mayQuery(_ read: LoggedRead) -> Bool {
        chargeWholePlan(read, about: read.asked.intersection(read.personal.fields), andKeys: true, records: 0)
    }

    // MARK: Lines

    /// Returns the number of the line that takes a key which is shown by `rights`.
    private func line(_ kind: LoggedPlan.HeadKey.Kind, fields: FieldMask, of read: LoggedRead) -> Int {
        if let (head, line) = read.last, head.key.kind == kind, head.key.fields == fields, head.key.rights == rights {
            (read.id, read.hasLines) = (line.id, true)
            return line.number
        }
        let head: LoggedPlan.Head = head(kind, fields: fields, of: read)
        let line: Line
        if read.operation == .get {
            let key: GetKey = GetKey(head: ObjectIdentifier(head), attribution: read.attribution)
            line = getLines[key] ?? addLine(head, of: read)
            getLines[key] = line
        } else if let last = head.last, last.turn == turn, last.line.id == read.id {
            line = last.line
        } else {
            line = lookupLine(fields: fields, of: read) ?? addLine(head, of: read)
            head.last = (turn, line)
        }
        (read.id, read.hasLines, read.last) = (line.id, true, (head, line))
        return line.number
    }

    /// Makes the `asked` line of a lookup that of its records. Nil if other rights show them than have answered the
    /// question, since a line charges all of its agreements alike.
    private func lookupLine(fields: FieldMask, of read: LoggedRead) -> Line? {
        guard read.isLookup, let (asked, line) = read.last, asked.key.kind == .asked, asked.key.rights == rights else {
            return nil
        }
        lines.replaceHead(of: line.number, by: head(.lookup(asked: asked.key.fields), fields: fields, of: read).text)
        return line
    }

    /// Returns the head for `rights`.
    private func head(_ kind: LoggedPlan.HeadKey.Kind, fields: FieldMask, of read: LoggedRead) -> LoggedPlan.Head {
        let key = LoggedPlan.HeadKey(
            kind: kind, operation: read.operation, fields: fields, rights: rights, gateway: read.attribution.gateway)
        return heads.head(key, of: read.logged)
    }

    /// Adds a line without keys, with the id of the request's earlier lines or a new one.
    private func addLine(_ head: LoggedPlan.Head, of read: LoggedRead) -> Line {
        let id: UInt64 = read.id == 0 ? newID() : read.id
        let context: RequestContext = read.attribution.context
        let number: Int = lines.add(
            head.text, id: id, index: read.index.rawValue, purpose: context.purpose, caseNumber: context.caseNumber,
            endUser: context.endUser, signed: read.attribution.signed)
        for account in head.unlimited { uncharged.append((number, account)) }
        return Line(number: number, id: id)
    }

    /// Ids come from the kernel. With a predictable generator they would tell how much others read.
    private func newID() -> UInt64 {
        if randomIDs.isEmpty {
            randomIDs = SystemRandom.bytes(4_096).withUnsafeBytes { bytes in
                (0..<bytes.count / 8).map { bytes.loadUnaligned(fromByteOffset: 8 * $0, as: UInt64.self) }
            }
        }
        return max(1, randomIDs.removeLast() >> 1)
    }

    // MARK: Rights

    /// Sets `rights` to all of the plan, for an answer that does not come from one record.
    private func chargeWholePlan(_ read: LoggedRead, about fields: FieldMask, andKeys: Bool, records: UInt64 = 1)
        -> Bool
    {
        rights.removeAll(keepingCapacity: true)
        rights += read.logged.rights(for: read.action)
        if read.maySpareLimits, read.plan.answersWithoutLimit(read.action, about: read.asked, andKeys: andKeys) {
            spareLimits(of: read)
        }
        return limits.charge(records, to: &rights, of: read) {
            read.plan.answers(about: fields, andKeys: andKeys, by: $0, without: $1)
        }
    }

    /// Takes the limited agreements out of `rights`. The line then does not name them, so neither its mark nor a node
    /// that reads it back charges them.
    private func spareLimits(of read: LoggedRead) { rights.removeAll { read.allowances[$0] != nil } }
}

extension Selection {
    /// Whether the selection has a prefix or a bound.
    package var hasKeys: Bool { !prefix.isEmpty || !from.isEmpty || to != nil }
}
