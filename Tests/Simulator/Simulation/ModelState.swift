import Catalogue
import Core
import Records
import Store

/// What the state machine must do, written a second time, from the documents and not from the store's code: sessions, writes, conditions, for
/// one owner who has every right to one dataset, and a partner with the rights of `Policy`. A value: a checkpoint or a snapshot of it is a copy.
struct ModelState {
    /// What the commands of `Workload.withPartner` name.
    static let administrator = PrincipalID(2)
    static let owner = PrincipalID(4)
    static let dataset = DatasetID(5)
    static let partner = PrincipalID(7)

    struct Record {
        var modifiedAt: LogIndex
        var time: LogTime
        var name: Value
        var count: Value
    }

    struct Session {
        var principal: PrincipalID
        var lastUsed: LogTime
        var highest: UInt64 = 0
        var answers: [UInt64: CommandOutcome] = [:]
    }

    private(set) var applied = AppliedState()
    private(set) var membership = Membership.empty
    /// Of `World.foundation`, how many have taken effect.
    private(set) var founded = 0
    private(set) var policy = Policy()
    private(set) var records: [[UInt8]: Record] = [:]
    private(set) var sessions: [SessionID: Session] = [:]
    private(set) var usage = ModelUsage()
    private(set) var bulk: ModelBulk = ModelBulk()
    /// How many indexes have taken a number from the catalogue's counter.
    private var indexesMade: Int = 0
    /// Of all that the state holds. Two states with the same applied index have the same.
    private(set) var digest: UInt64 = 0

    /// - Parameter code: the one that a store has given, if the entry is a proposal.
    mutating func apply(_ entry: LogEntry, code: String? = nil) -> CommandOutcome? {
        let outcome = outcome(of: entry, code: code)
        applied.position = LogPosition(index: entry.index, term: entry.term)
        applied.time = entry.time
        return outcome
    }

    /// Becomes another state at the same index.
    mutating func rot() { mix(99, digest) }

    private mutating func outcome(of entry: LogEntry, code: String?) -> CommandOutcome? {
        switch entry.kind {
        case .empty, .time: return nil
        case .membership:
            membership = (try? Membership(decoding: entry.payload)) ?? .empty
            applied.membershipIndex = entry.index
            return nil
        case .command: break
        }
        switch try? Command(decoding: entry.payload) {
        case nil: return .rejected(Rejection(.invalid, text: "no command"))
        case .genesis:
            guard founded == 0 else { return .rejected(Rejection(.alreadyInitialised)) }
            return found(1, entry)
        case let .catalogue(command):
            guard founded > 0 else { return .rejected(Rejection(.unauthenticated)) }
            // Only worlds with an upgrade have these datasets.
            if ["places", "stock"].contains(command.change.document["code"]) { return found(6, entry) }
            return change(command.change, entry)
        case let .level(level, _):
            if level >= .eight { policy.knowsVersions = true }
            return found(2, entry)
        case let .act(act, actor): return perform(act, by: actor, hasToken: false, entry, code: code)
        case let .byToken(_, .act(act, actor)): return perform(act, by: actor, hasToken: true, entry, code: code)
        case let .mark(mark):
            usage.take(mark)
            return .catalogueChanged(.null)
        case let .indexStep(number, recordsMax):
            if recordsMax == 0, bulk.makeReady(number) { applied.policyIndex = entry.index }
            return .written(entry.index)
        case .load, .indexHint, .gaps, .fence, .shares, .wrongAnswers, .close, .open: return .written(entry.index)
        case let .catalogueChanges(changes, _):
            for change in changes { _ = self.change(change, entry) }
            return found(9, entry)
        // The workload has only acts behind a token.
        case .byToken: return .rejected(Rejection(.invalid, text: "not in the model"))
        case let .openSession(principal): return open(principal, entry)
        case let .write(write): return applyOnce(write, entry)
        }
    }

    private mutating func found(_ step: Int, _ entry: LogEntry) -> CommandOutcome {
        if step > founded {
            founded = step
            applied.policyIndex = entry.index
            mix(7, entry.index.rawValue)
        }
        return .catalogueChanged(.null)
    }

    private mutating func change(_ change: CatalogueChange, _ entry: LogEntry) -> CommandOutcome {
        let before = policy
        guard policy.apply(change) else { return .rejected(Rejection(.catalogue)) }
        noteIndexes(changedFrom: before)
        if policy.hasExtra != before.hasExtra { bulk.schemaVersion += 1 }
        let outcome = found(Workload.step(change), entry)
        notePolicy(changedFrom: before, entry)
        return outcome
    }

    private mutating func perform(_ act: StewardCommand, by actor: PrincipalID, hasToken: Bool, _ entry: LogEntry, code: String?) -> CommandOutcome {
        let before = policy
        if let reason = policy.perform(act, by: actor, hasToken: hasToken, at: entry.time.milliseconds, code: code) { return .rejected(Rejection(reason)) }
        notePolicy(changedFrom: before, entry)
        return .catalogueChanged(.null)
    }

    /// After the dataset `bulk`, only agreements and indexes take numbers.
    private mutating func noteIndexes(changedFrom before: Policy) {
        if let list = policy.indexes["things"], list != before.indexes["things"] { indexesMade += 1 }
        guard policy.indexes["bulk"] != before.indexes["bulk"] else { return }
        let number: UInt32 = StewardsWorkload.bulk.rawValue + UInt32(policy.agreements.count + indexesMade + 1)
        if bulk.list(policy.indexes["bulk"]?.array?.first, number: number) { indexesMade += 1 }
    }

    private mutating func notePolicy(changedFrom before: Policy, _ entry: LogEntry) {
        guard policy != before else { return }
        applied.policyIndex = entry.index
        mix(17, entry.index.rawValue)
    }

    private func knows(_ principal: PrincipalID) -> Bool {
        switch principal {
        case Self.owner: founded >= 4
        case Self.administrator: founded >= 1
        case Self.partner: policy.isActive == true
        default: false
        }
    }

    /// What the principal may do with the dataset at a time of the log.
    private func rights(of principal: PrincipalID, at time: LogTime) -> Rights {
        guard founded >= 5 else { return Rights(grants: []) }
        guard principal != Self.owner else { return .owner }
        let grants = principal == Self.partner ? policy.grants(at: time.milliseconds) : []
        return Rights(grants: grants, knowsVersions: policy.knowsVersions)
    }

    // MARK: Sessions

    private mutating func open(_ principal: PrincipalID, _ entry: LogEntry) -> CommandOutcome {
        guard knows(principal) else { return .rejected(Rejection(.unauthenticated)) }
        for id in sessions.keys.sorted() {
            guard let session = sessions[id], entry.time.milliseconds - session.lastUsed.milliseconds > Limits.sessionIdleMilliseconds else { continue }
            sessions[id] = nil
        }
        let id = SessionID(entry.index.rawValue)
        sessions[id] = Session(principal: principal, lastUsed: entry.time)
        mix(11, id.rawValue)
        return .sessionOpened(id)
    }

    private mutating func applyOnce(_ write: WriteCommand, _ entry: LogEntry) -> CommandOutcome {
        guard write.session != .none else { return apply(write, entry) }
        guard var session = sessions[write.session], session.principal == write.principal,
            entry.time.milliseconds - session.lastUsed.milliseconds <= Limits.sessionIdleMilliseconds
        else { return .rejected(Rejection(.sessionEnded)) }
        guard write.sequence > 0 else { return .rejected(Rejection(.invalid)) }
        let window = UInt64(Limits.sessionAnswers)
        if session.highest >= window, write.sequence <= session.highest - window { return .rejected(Rejection(.sequenceTooOld)) }
        if let answer = session.answers[write.sequence] { return answer }
        let outcome = apply(write, entry)
        session.answers[write.sequence] = outcome
        session.highest = max(session.highest, write.sequence)
        if session.answers.count > Limits.sessionAnswers {
            let foot = session.highest - window
            for old in session.answers.keys.sorted() where old <= foot { session.answers[old] = nil }
        }
        session.lastUsed = entry.time
        sessions[write.session] = session
        mix(13, write.session.rawValue &+ write.sequence << 32)
        return outcome
    }

    // MARK: Writes

    private mutating func apply(_ write: WriteCommand, _ entry: LogEntry) -> CommandOutcome {
        guard knows(write.principal) else { return .rejected(Rejection(.unauthenticated)) }
        guard !write.operations.isEmpty else { return .rejected(Rejection(.invalid)) }
        if SimulatedLoads.concerns(write) { return .written(entry.index) }
        // The load of each of these datasets is the last step of its foundation.
        if write.operations[0].dataset == UpgradeWorkload.dataset {
            founded = UpgradeWorkload.foundation.count
            return .written(entry.index)
        }
        if write.operations[0].dataset == StewardsWorkload.bulk {
            founded = 10
            return bulk.write(write.operations, at: entry) ? .written(entry.index) : .rejected(Rejection(.duplicate, operation: 0))
        }
        let rights = rights(of: write.principal, at: entry.time)
        var keys: [[UInt8]] = []
        for (place, operation) in write.operations.enumerated() {
            guard !operation.key.isEmpty, operation.key.count <= Limits.recordKeyBytes, operation.dataset != Self.dataset || !keys.contains(operation.key) else {
                return .rejected(Rejection(.invalid, operation: place))
            }
            keys.append(operation.key)
            // Whole records need the right to every field; a condition tells of the whole record.
            let written = operation.kind == .update ? Set(operation.fields.map(\.id)) : Policy.fields
            guard operation.dataset == Self.dataset, rights.allows("write"), written.isSubset(of: rights.writable),
                rights.mayAsk(operation.condition) || rights.hasVersions && operation.condition != .absent
            else { return .rejected(Rejection(.denied, operation: place)) }
            let record = records[operation.key]
            if !rights.mayAsk(operation.condition) {
                guard let record, rights.shows(record) else { return .rejected(Rejection(.conflict, operation: place)) }
                guard rights.hasVersion(record) else { return .rejected(Rejection(.denied, operation: place)) }
            }
            let holds =
                switch operation.condition {
                case .none: true
                case .absent: record == nil
                case .present: record != nil
                case let .modifiedAt(index): record?.modifiedAt == index
                }
            guard holds else { return .rejected(Rejection(.conflict, operation: place)) }
            if operation.kind == .update, record.map(rights.shows) != true { return .rejected(Rejection(.notFound, operation: place)) }
        }
        // All of it or nothing.
        let before = policy.indexes["things"] == StewardsWorkload.unique ? (records, digest) : nil
        for operation in write.operations { carryOut(operation, entry) }
        guard let before, let place = firstDuplicate(among: keys, since: before.0) else { return .written(entry.index) }
        (records, digest) = before
        return .rejected(Rejection(.duplicate, operation: place))
    }

    /// The first record that got a name and a count which another one has kept, or got before it. Null equals nothing.
    private func firstDuplicate(among keys: [[UInt8]], since old: [[UInt8]: Record]) -> Int? {
        func values(_ record: Record?) -> [Value]? { record.flatMap { $0.name == .null || $0.count == .null ? nil : [$0.name, $0.count] } }
        return keys.indices.first { place in
            guard let new = values(records[keys[place]]), new != values(old[keys[place]]) else { return false }
            return records.contains { key, other in values(other) == new && (values(old[key]) == new || keys[..<place].contains(key)) }
        }
    }

    private mutating func carryOut(_ operation: WriteOperation, _ entry: LogEntry) {
        let old = records[operation.key]
        if let old { digest = digest &- Self.digest(operation.key, old) }
        guard operation.kind != .delete else {
            records[operation.key] = nil
            return
        }
        let isUpdate = operation.kind == .update
        let record = Record(
            modifiedAt: entry.index, time: entry.time, name: operation.value(of: FieldID(1)) ?? (isUpdate ? old?.name : nil) ?? .null,
            count: operation.value(of: FieldID(2)) ?? (isUpdate ? old?.count : nil) ?? .null)
        records[operation.key] = record
        digest = digest &+ Self.digest(operation.key, record)
    }

    // MARK: Digests

    /// What a store with these records says of its dataset: its number, how many records, their digest (docs/internals/disk-format.md).
    var figures: String {
        guard !records.isEmpty else { return "" }
        var sum = RecordsDigest()
        for key in records.keys.sorted(by: { $0.lexicographicallyPrecedes($1) }) {
            guard let record = records[key] else { continue }
            var whole = ByteWriter()
            whole.write(Self.dataset.rawValue)
            whole.write(raw: key)
            let encoded = RecordCodec.encode(
                key: key, schemaVersion: 1, modifiedAt: record.modifiedAt, time: record.time,
                fields: [(FieldID(1), record.name, .string), (FieldID(2), record.count, .int64)])
            sum = sum &+ RecordsDigest(key: whole.bytes.span.bytes, record: encoded.span.bytes)
        }
        return "\(Self.dataset) \(records.count) \(sum)"
    }

    private mutating func mix(_ kind: UInt64, _ number: UInt64) { digest = digest &+ Self.scrambled(number &+ kind << 56) }

    private static func scrambled(_ number: UInt64) -> UInt64 {
        var z = number &+ 0x9E37_79B9_7F4A_7C15
        z = (z ^ (z >> 30)) &* 0xBF58_476D_1CE4_E5B9
        z = (z ^ (z >> 27)) &* 0x94D0_49BB_1331_11EB
        return z ^ (z >> 31)
    }

    private static func digest(_ key: [UInt8], _ record: Record) -> UInt64 {
        var sum: UInt64 = 0
        for byte in key { sum = scrambled(sum ^ UInt64(byte)) }
        sum = scrambled(sum ^ record.modifiedAt.rawValue)
        sum = scrambled(sum ^ UInt64(bitPattern: record.time.milliseconds))
        for value in [record.name, record.count] {
            switch value {
            case let .int64(number): sum = scrambled(sum ^ UInt64(bitPattern: number))
            case let .string(text): for byte in text.utf8 { sum = scrambled(sum ^ UInt64(byte)) }
            default: sum = scrambled(sum ^ 0xFF)
            }
        }
        return sum
    }
}
