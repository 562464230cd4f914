import Catalogue
import Core
import Records
import Store

/// What the partner `b/sys` may do with the one dataset, and by which rights: the permission oracle. Written a second time, from the documents
/// and not from the code of `Catalogue` and `Access`. A value: a checkpoint or a snapshot of the state is a copy.
struct Policy: Equatable {
    static let name = FieldID(1), count = FieldID(2)
    static let fields: Set<FieldID> = [name, count]
    static let reading: Set<String> = ["get", "scan", "count", "watch", "export"]

    /// Whether the level has opaque versions.
    var knowsVersions: Bool = false

    enum Sharing: String { case open, sharedByDefault, sharedOnRequest }
    enum State: String { case proposed, approved, suspended, revoked }

    struct Agreement: Equatable {
        let code: String
        var isOfAgency: Bool
        var actions: Set<String>
        var fields: Set<FieldID>
        var rows: Rows
        var from: Int64?
        var until: Int64?
        var state: State
        /// The last one that was announced.
        var pause: Range<Int64>?
        /// Nil for one that an administrator has made.
        var proposal: Proposal?
        var recordsADay: Int64?
        /// Once it has had all fields, `*` gives none back.
        var hasHadAllFields: Bool = false
    }

    /// One source of rights, in force.
    struct Grant: Equatable {
        let actions: Set<String>
        let fields: Set<FieldID>
        let rows: Rows
        /// Nil for the rights of the owner and of the dataset's class.
        var agreement: String?
    }

    /// Nil before there is a dataset.
    private(set) var sharing: Sharing?
    /// Nil before there is a partner.
    private(set) var isActive: Bool?
    var agreements: [Agreement] = []
    private(set) var keepsChanges = false
    /// Whether the field `count` is personal, so that no class shows it.
    private var isCountPersonal: Bool = false
    /// The partner's attribute.
    private(set) var district: String?
    /// Whether the owner's steward has its flag, and whether the issuer of its tokens is active.
    private(set) var hasSteward = false, takesTokens = true
    /// The last one that was announced.
    var datasetPause: Range<Int64>?
    /// The member `indexes` of the datasets that have any, by code.
    private(set) var indexes: [String: Document] = [:]
    /// Whether `bulk` has the field `extra`.
    private(set) var hasExtra: Bool = false

    // MARK: Changes

    /// False if the change is refused; nothing is changed then.
    mutating func apply(_ change: CatalogueChange) -> Bool {
        let document = change.document
        switch (change.verb, change.kind) {
        case (.apply, .dataset):
            let code = document["code"]?.string ?? ""
            if let list = document["indexes"] { indexes[code] = list == [] ? nil : list }
            if code == "bulk", let fields = document["fields"]?.array { hasExtra = fields.count > 1 }
            guard code == "things" else { break }
            sharing = document["class"]?.string.flatMap(Sharing.init) ?? sharing
            keepsChanges = document["changes"]?.bool ?? keepsChanges
            if let count = document["fields"]?.array?.last { isCountPersonal = count["sensitivity"] == "personal" }
        case (.apply, .principal) where document["agency"]?.string == "b":
            isActive = isActive != false && document["active"] != false
            district = document["attributes"]?["district"]?.string ?? district
        case (.apply, .principal): hasSteward = document["steward"]?.bool ?? hasSteward
        case (.activate, .issuer), (.deactivate, .issuer): takesTokens = change.verb == .activate
        case (.activate, .principal), (.deactivate, .principal): isActive = change.verb == .activate
        case (.apply, .agreement): return agree(document)
        case (let verb, .agreement):
            guard let place = agreements.firstIndex(where: { $0.code == document["code"]?.string }) else { return false }
            if agreements[place].state == .revoked { return verb == .revoke }
            agreements[place].state = verb == .approve ? .approved : verb == .suspend ? .suspended : .revoked
        default: break
        }
        return true
    }

    private mutating func agree(_ document: Document) -> Bool {
        guard let code = document["code"]?.string else { return false }
        let place = agreements.firstIndex { $0.code == code }
        let old = place.map { agreements[$0] }
        // What a steward has decided, a file without a new reference leaves as it is. So it does what was revoked.
        if old?.proposal != nil || old?.state == .revoked { return true }
        // A file names either the limit alone, or at least the consumer, the actions and the fields.
        if let place, document["dataset"] == nil {
            agreements[place].recordsADay = document["recordsADay"]?.int
            return true
        }
        func time(_ name: String, _ old: Int64?) -> Int64? {
            guard let named = document[name] else { return old }
            return named.string.flatMap(TimestampText.parse)
        }
        let (from, until) = (time("from", old?.from), time("until", old?.until))
        if let from, let until, from >= until { return false }
        let named = document["fields"]?.array.map { Set($0.map { $0 == "name" ? Self.name : Self.count }) }
        let fields = named ?? old.flatMap { $0.hasHadAllFields ? $0.fields : nil } ?? Self.fields
        let rows = document["where"].map { text in (Rows.all + [.nameIsOwn]).first { $0.text == text.string } ?? .every }
        let agreement = Agreement(
            code: code, isOfAgency: document["consumerAgency"] != nil, actions: Set(document["actions"]?.array?.compactMap(\.string) ?? []),
            fields: fields, rows: rows ?? old?.rows ?? .every, from: from, until: until,
            state: document["state"]?.string.flatMap(State.init) ?? old?.state ?? .approved,
            pause: old?.pause, recordsADay: old?.recordsADay, hasHadAllFields: old?.hasHadAllFields == true || fields == Self.fields)
        if let place { agreements[place] = agreement } else { agreements.append(agreement) }
        return true
    }

    /// The end of the latest pause that is over.
    func resumed(by time: Int64) -> Int64? {
        (agreements.map(\.pause) + [datasetPause]).compactMap { $0?.upperBound }.filter { $0 <= time }.max()
    }

    // MARK: Rights

    /// The partner's rights at a time of the log, in milliseconds.
    func grants(at time: Int64) -> [Grant] {
        guard isActive == true, let sharing, datasetPause?.contains(time) != true else { return [] }
        var grants: [Grant] = []
        // The name is public, the count internal or personal (Workload.withPartner).
        switch sharing {
        case .open: grants.append(Grant(actions: Self.reading, fields: [Self.name], rows: .every))
        case .sharedByDefault:
            grants.append(Grant(actions: Self.reading, fields: isCountPersonal ? [Self.name] : Self.fields, rows: .every))
        case .sharedOnRequest: break
        }
        for agreement in agreements where agreement.state == .approved {
            if let from = agreement.from, time < from { continue }
            if let until = agreement.until, time >= until { continue }
            if agreement.pause?.contains(time) == true { continue }
            // No record has an empty name.
            var rows = agreement.rows == .nameIsOwn ? .nameIs(district ?? "") : agreement.rows
            if let further = agreement.proposal?.further, !further.isEmpty { rows = .allOf([rows] + further) }
            grants.append(Grant(actions: agreement.actions, fields: agreement.fields, rows: rows, agreement: agreement.code))
        }
        return grants
    }
}

/// Rights in force at one moment, added up.
struct Rights {
    let grants: [Policy.Grant]
    /// `Policy.knowsVersions`.
    var knowsVersions: Bool = false
    /// The owner's rights: everything.
    static let owner = Rights(grants: [.init(actions: Policy.reading.union(["write"]), fields: Policy.fields, rows: .every)])

    func allows(_ action: String) -> Bool { grants.contains { $0.actions.contains(action) } }

    /// The fields that some record shows.
    var visible: Set<FieldID> { grants.reduce(into: []) { if !$1.actions.isDisjoint(with: Policy.reading) { $0.formUnion($1.fields) } } }
    var writable: Set<FieldID> { grants.reduce(into: []) { if $1.actions.contains("write") { $0.formUnion($1.fields) } } }

    /// The fields that the partner is told of: one that it may write and not read is withheld in every record.
    var known: Set<FieldID> { visible.union(writable) }

    /// Every field of every record is shown, to each request that reads.
    var hidesNothing: Bool {
        ["get", "scan", "count"].allSatisfy { action in
            let everywhere = grants.filter { $0.rows == .every && $0.actions.contains(action) }
            return everywhere.reduce(into: Set()) { $0.formUnion($1.fields) } == Policy.fields
        }
    }

    /// Whether a write may have the condition. A reader of some field of every record knows which ones exist.
    func mayAsk(_ condition: WriteCondition) -> Bool {
        switch condition {
        case .none: true
        case .absent, .present: grants.contains { $0.rows == .every && !$0.actions.isDisjoint(with: ["get", "scan", "count"]) }
        case .modifiedAt: hidesNothing
        }
    }

    /// Whether some record can have an opaque version. No right to write has a row condition here.
    var hasVersions: Bool {
        let gotten = grants.filter { $0.actions.contains("get") }.flatMap(\.fields)
        return knowsVersions && !hidesNothing && writable == Policy.fields && Set(gotten) == Policy.fields
    }

    /// Whether this record has one.
    func hasVersion(_ record: ModelState.Record) -> Bool {
        hasVersions && shown(of: record, for: "get") == Policy.fields
    }

    /// The fields that the record shows for the action; nil if it is hidden.
    func shown(of record: ModelState.Record, for action: String) -> Set<FieldID>? {
        let holding = grants.filter { $0.actions.contains(action) && $0.rows.holds(record, shown: Policy.fields) == true }
        return holding.isEmpty ? nil : holding.reduce(into: []) { $0.formUnion($1.fields) }
    }

    /// Whether anything that reads shows the record.
    func shows(_ record: ModelState.Record) -> Bool { Policy.reading.contains { shown(of: record, for: $0) != nil } }
}

/// Conditions on records: of agreements, and of the partner's own filters.
enum Rows: Equatable, Sendable {
    case every
    case countAtLeast(Int64)
    case countBelow(Int64)
    case nameIs(String)
    case nameIsNot(String)
    case nameIsNull
    case nameBegins(String)
    /// The name is the partner's attribute. A grant has the value in its place.
    case nameIsOwn
    /// Of a grant that approvals have narrowed. It is never written.
    case allOf([Rows])

    static let all: [Rows] =
        (0..<7).flatMap { [.countAtLeast($0 << 32), .countBelow($0 << 32)] }
        + (0..<8).flatMap { [.nameIs("n\($0)"), .nameIsNot("n\($0)")] } + [.nameIsNull, .nameBegins("n"), .nameBegins("nn")]

    /// The same for conditions that have the same parts, however approvals have put them together.
    var normalized: Rows {
        let parts: [Rows] = if case let .allOf(parts) = self { parts } else { [self] }
        return .allOf((Rows.all + [.nameIs("")]).filter(parts.contains))
    }

    /// As it is written; nil for every record.
    var text: String? {
        switch self {
        case .every, .allOf: nil
        case let .countAtLeast(number): "count >= \(number)"
        case let .countBelow(number): "NOT count >= \(number)"
        case let .nameIs(text): "name = '\(text)'"
        case let .nameIsNot(text): "NOT name = '\(text)'"
        case .nameIsNull: "name IS NULL"
        case let .nameBegins(text): "name STARTS WITH '\(text)'"
        case .nameIsOwn: "name = $principal.district"
        }
    }

    var field: FieldID? {
        switch self {
        case .every, .allOf: nil
        case .countAtLeast, .countBelow: Policy.count
        case .nameIs, .nameIsNot, .nameIsNull, .nameBegins, .nameIsOwn: Policy.name
        }
    }

    /// Whether the record fulfils it, as far as it shows these fields; nil: unknown, which is no.
    func holds(_ record: ModelState.Record, shown: Set<FieldID>) -> Bool? {
        if case let .allOf(parts) = self { return parts.allSatisfy { $0.holds(record, shown: shown) == true } }
        guard let field else { return true }
        guard shown.contains(field) else { return nil }
        switch (self, field == Policy.name ? record.name : record.count) {
        case (.nameIsNull, let value): return value == .null
        case (_, .null): return nil
        case let (.countAtLeast(least), .int64(number)): return number >= least
        case let (.countBelow(bound), .int64(number)): return number < bound
        case let (.nameIs(text), .string(name)): return name == text
        case let (.nameIsNot(text), .string(name)): return name != text
        case let (.nameBegins(text), .string(name)): return name.hasPrefix(text)
        default: return nil
        }
    }
}
