import Core
import Records

/// Agencies, principals, groups, datasets, agreements, issuers and revocations as of one log index. A value: a change makes another one, a reader keeps
/// the one of its snapshot. The two share all that the change has not touched.
package struct Catalogue: Equatable, Sendable {
    /// The log index of the last change; access plans are cached under it.
    package private(set) var policyIndex = LogIndex(0)
    /// The cluster's name, as it stands in its certificates.
    package private(set) var clusterName = ""
    /// The key that seals page tokens, 32 bytes.
    package private(set) var tokenKey: [UInt8] = []
    /// What changes make: a number in the state, beside the catalogue (`Level`).
    package private(set) var level = Level.first
    /// The number that the next new object or index gets, of whatever kind.
    private(set) var nextID: UInt32 = 1

    package private(set) var agencies: ObjectTable<Agency> = ObjectTable()
    package private(set) var principals: ObjectTable<Principal> = ObjectTable()
    package private(set) var datasets: ObjectTable<Dataset> = ObjectTable()
    package private(set) var agreements: ObjectTable<Agreement> = ObjectTable()
    package private(set) var groups: ObjectTable<Group> = ObjectTable()
    package private(set) var issuers: ObjectTable<Issuer> = ObjectTable()
    package private(set) var revocations: ObjectTable<Revocation> = ObjectTable()
    /// The same by their names.
    private(set) var revokedBefore: [CertificateName: Int64] = [:]
    /// Nil in a cluster that has no deadlines and publishes nothing.
    package private(set) var rules: Rules?
    /// The losses that have closed the cluster, the oldest first.
    var closings: [Closing] = [] { didSet { isClosed = closings.contains { !$0.isAccepted } } }
    /// Whether the cluster shows no record. It is stored, since every write asks.
    package private(set) var isClosed: Bool = false
    /// What deletions have taken away, by `Withdrawal.name`. No object has the code of one.
    var withdrawals: ShardedMap<[UInt8], Withdrawal> = ShardedMap()
    /// Who has which identity.
    private var identities: ShardedMap<IdentityKey, PrincipalID> = ShardedMap()
    private var lookup: ObjectIndex = ObjectIndex()

    package init() {}

    // MARK: Looking up

    package func agency(_ id: AgencyID) -> Agency? { agencies[number: id.rawValue] }
    package func principal(_ id: PrincipalID) -> Principal? { principals[number: id.rawValue] }
    package func dataset(_ id: DatasetID) -> Dataset? { datasets[number: id.rawValue] }
    package func agreement(_ id: AgreementID) -> Agreement? { agreements[number: id.rawValue] }
    package func group(_ id: GroupID) -> Group? { groups[number: id.rawValue] }
    package func issuer(_ id: IssuerID) -> Issuer? { issuers[number: id.rawValue] }
    package func agency(code: String) -> Agency? { number(.agency, code).flatMap { agency(AgencyID($0)) } }
    package func dataset(code: String) -> Dataset? { number(.dataset, code).flatMap { dataset(DatasetID($0)) } }
    package func agreement(code: String) -> Agreement? { number(.agreement, code).flatMap { agreement(AgreementID($0)) } }
    package func group(code: String) -> Group? { number(.group, code).flatMap { group(GroupID($0)) } }
    package func issuer(code: String) -> Issuer? { issuers.first { $0.code.utf8.elementsEqual(code.utf8) } }

    /// The principal with this identity, active or not.
    func principal(_ identity: IdentityKey) -> Principal? { identities[identity].flatMap { principal($0) } }

    /// The principal of this code in this agency.
    package func principal(agency: AgencyID, code: String) -> Principal? {
        lookup[.system(agency, Array(code.utf8))].first.flatMap { principal(PrincipalID($0)) }
    }

    /// The agency's principals, in the order of their making.
    package func principals(of agency: AgencyID) -> [Principal] {
        lookup[.principals(agency)].compactMap { principal(PrincipalID($0)) }
    }

    /// The active principal that a certificate names, or nil.
    package func principal(role: Role, agency: String, system: String) -> Principal? {
        guard let agency = self.agency(code: agency), let principal = principal(agency: agency.id, code: system) else { return nil }
        return principal.role == role && principal.active ? principal : nil
    }

    /// Agreements and expansions about the dataset that concern the principal, in whatever state.
    package func agreements(of principal: Principal, about dataset: DatasetID) -> [Agreement] {
        let own = agreements(heldBy: .principal(principal.id), about: dataset)
        let ofAgency = agreements(heldBy: .agency(principal.agency), about: dataset, system: principal.id)
        return own.isEmpty ? ofAgency : (own + ofAgency).sorted { $0.id < $1.id }
    }

    /// The groups that have this member, in the order of their making.
    package func groups(with member: Agreement.Consumer) -> [Group] {
        groups.isEmpty ? [] : lookup[.groups(member)].compactMap { group(GroupID($0)) }
    }

    /// Whether class, ownership or any agreement could give a right to the dataset. Nil is the anonymous caller.
    package func mayGrant(_ dataset: Dataset, to principal: Principal?) -> Bool {
        guard dataset.sharing == .sharedOnRequest else { return true }
        guard let principal else { return false }
        return principal.owns(dataset) || !agreements(of: principal, about: dataset.id).isEmpty
    }

    /// The agreements about the dataset, in the order of their making.
    package func agreements(about dataset: DatasetID) -> [Agreement] {
        lookup[.agreements(dataset)].compactMap { agreement(AgreementID($0)) }
    }

    /// The agreements that name this consumer, in the order of their making.
    package func agreements(with consumer: Agreement.Consumer) -> [Agreement] {
        lookup[.consumer(consumer)].compactMap { agreement(AgreementID($0)) }
    }

    /// Those of them about one dataset.
    func agreements(with consumer: Agreement.Consumer, about dataset: DatasetID) -> [Agreement] {
        lookup[.parties(dataset, consumer)].compactMap { agreement(AgreementID($0)) }
    }

    /// The agreements that the agency's stewards have proposed, in the order of their making.
    func proposals(ofAgency code: String) -> [Agreement] {
        lookup[.proposals(Array(code.utf8))].compactMap { agreement(AgreementID($0)) }
    }

    /// The agency's datasets, in the order of their making.
    package func datasets(of owner: AgencyID) -> [Dataset] {
        lookup[.datasets(owner)].compactMap { dataset(DatasetID($0)) }
    }

    /// The datasets with an index that waits for its successors, in the order of their making.
    package var datasetsWithReplacedIndexes: [Dataset] {
        lookup[.replacedIndexes].compactMap { dataset(DatasetID($0)) }
    }

    /// Whether some dataset has an index.
    package var hasIndexes: Bool { !lookup[.indexed].isEmpty }

    /// Whether some dataset keeps its changes.
    package var keepsChanges: Bool { !lookup[.keepingChanges].isEmpty }

    /// The index of this number, and its dataset.
    package func index(_ number: UInt32) -> (dataset: Dataset, index: IndexDefinition)? {
        guard let dataset = lookup[.index(number)].first.flatMap({ self.dataset(DatasetID($0)) }) else { return nil }
        return dataset.indexes.first { $0.id == number }.map { (dataset, $0) }
    }

    private func number(_ kind: ObjectKind, _ code: String) -> UInt32? { lookup[.code(kind, Array(code.utf8))].first }

    /// Whether the dataset's owner tells people about it.
    package func isToldOf(_ dataset: DatasetID) -> Bool { level.knowsAbout && self.dataset(dataset)?.told != nil }

    /// The kinds of objects, and the remembered deletions, that have reached 80 % of their limit.
    package var countsNearLimits: [(kind: String, count: Int, limit: Int)] {
        let counts: [(kind: ObjectKind, count: Int)] = [
            (.agency, agencies.count), (.principal, principals.count), (.dataset, datasets.count),
            (.agreement, agreements.count), (.issuer, issuers.count), (.revocation, revocations.count),
            (.group, groups.count),
        ]
        let all: [(kind: String, count: Int, limit: Int)] =
            counts.map { ($0.name, $1, $0 == .issuer ? Limits.issuers : level.countMax(of: $0)) }
            + [("deletion", withdrawals.count, Withdrawal.countMax)]
        return all.filter { $0.count * 5 >= $0.limit * 4 }
    }

    // MARK: Storage

    /// The key of the object that holds the catalogue's own figures.
    package static let metaKey: [UInt8] = [0]

    static func key(_ kind: ObjectKind, _ id: UInt32) -> [UInt8] {
        var out = ByteWriter(capacity: 5)
        out.write(kind.rawValue)
        out.write(id)
        return out.bytes
    }

    package var metaBytes: [UInt8] {
        var out = ByteWriter()
        out.write(UInt8(1))
        out.write(policyIndex.rawValue)
        out.write(nextID)
        out.write16(clusterName)
        out.write16(tokenKey)
        for closing in closings { closing.encode(into: &out) }
        return out.bytes
    }

    private mutating func readMeta(_ reader: inout ByteReader) throws(DecodingError) {
        try reader.expectFormat()
        policyIndex = LogIndex(try reader.readUInt64())
        nextID = try reader.readUInt32()
        clusterName = try reader.readString16()
        tokenKey = try reader.copiedBytes16()
        while level.knowsClosings, !reader.isAtEnd { closings.append(try Closing(from: &reader)) }
    }

    /// From what the store holds, in the order of the keys: kind u8, then the object's number u32; key `metaKey` first.
    package init(loading entries: [(key: [UInt8], value: [UInt8])], level: Level = .first) throws(DecodingError) {
        self.level = level
        for (key, value) in entries {
            if key == Self.metaKey {
                try value.reading { reader throws(DecodingError) in try readMeta(&reader) }
                continue
            }
            if key.first == Withdrawal.keyByte {
                let withdrawal = try Withdrawal(decoding: value)
                withdrawals[withdrawal.name] = withdrawal
                continue
            }
            guard key.count == 5, let kind = ObjectKind(rawValue: key[0]) else { throw .invalid(at: 0, "unknown kind of object") }
            switch kind {
            case .agency: store(try Agency(decoding: value), \.agencies)
            case .principal:
                let principal = try Principal(decoding: value)
                store(principal, \.principals)
                for identity in principal.identities { identities[identity.key] = principal.id }
            case .dataset: store(try Dataset(decoding: value), \.datasets)
            case .agreement: store(try Agreement(decoding: value), \.agreements)
            case .issuer: store(try Issuer(decoding: value), \.issuers)
            case .revocation:
                let revocation = try Revocation(decoding: value)
                store(revocation, \.revocations)
                revokedBefore[revocation.name] = revocation.before
            case .rules: rules = try Rules(decoding: value)
            case .group: store(try Group(decoding: value), \.groups)
            }
        }
    }

    // MARK: Changing, for what applies changes

    mutating func begin(clusterName: String, tokenKey: [UInt8], at index: LogIndex) {
        self.clusterName = clusterName
        self.tokenKey = tokenKey
        policyIndex = index
    }

    mutating func changed(at index: LogIndex) { policyIndex = index }

    /// Uses up a number for something that is no object.
    mutating func takeNumber() -> UInt32 {
        nextID += 1
        return nextID - 1
    }

    /// Changes from this index on are those of the level.
    package mutating func raise(to level: Level, at index: LogIndex) {
        self.level = level
        policyIndex = index
    }

    mutating func remove(_ kind: ObjectKind, _ number: UInt32) {
        switch kind {
        case .agency: remove(number, \.agencies)
        case .principal:
            forgetIdentities(of: PrincipalID(number))
            remove(number, \.principals)
        case .dataset: remove(number, \.datasets)
        case .agreement: remove(number, \.agreements)
        case .issuer: remove(number, \.issuers)
        // None is ever removed: the certificates are still there.
        case .revocation: break
        case .rules: rules = nil
        case .group: remove(number, \.groups)
        }
    }

    mutating func put(_ agency: Agency) { put(agency, \.agencies) }
    mutating func put(_ principal: Principal) {
        forgetIdentities(of: principal.id)
        for identity in principal.identities { identities[identity.key] = principal.id }
        put(principal, \.principals)
    }
    mutating func put(_ dataset: Dataset) {
        put(dataset, \.datasets)
        if let last = dataset.indexes.last { nextID = max(nextID, last.id + 1) }
    }
    mutating func put(_ agreement: Agreement) { put(agreement, \.agreements) }
    mutating func put(_ group: Group) { put(group, \.groups) }
    mutating func put(_ issuer: Issuer) { put(issuer, \.issuers) }
    mutating func put(_ revocation: Revocation) {
        revokedBefore[revocation.name] = revocation.before
        put(revocation, \.revocations)
    }
    mutating func put(_ rules: Rules) {
        if self.rules == nil { nextID = rules.number + 1 }
        self.rules = rules
    }

    private mutating func forgetIdentities(of principal: PrincipalID) {
        for identity in self.principal(principal)?.identities ?? [] where identities[identity.key] == principal {
            identities[identity.key] = nil
        }
    }

    /// Frees the identities of the principals for which these changes list identities, so that one can move from a
    /// later change to an earlier one. All of the changes must be applied next, or the catalogue be discarded.
    package mutating func releaseIdentities(for changes: [CatalogueChange]) {
        guard level.movesIdentities else { return }
        for change in changes where change.verb == .apply && change.kind == .principal {
            if change.document["identities"] != nil, let old = oldPrincipal(change.document) { forgetIdentities(of: old.id) }
        }
    }

    /// In the place of the one of its number; a new one uses its number up.
    private mutating func put<Object: CatalogueObject>(_ object: Object, _ table: Table<Object>) {
        if store(object, table) == nil { nextID = object.number + 1 }
    }

    /// Returns the object that it replaces.
    @discardableResult
    private mutating func store<Object: CatalogueObject>(_ object: Object, _ table: Table<Object>) -> Object? {
        let old = self[keyPath: table].put(object, number: object.number)
        lookup.replace(old, by: object)
        return old
    }

    private mutating func remove<Object: CatalogueObject>(_ number: UInt32, _ table: Table<Object>) {
        let removed = self[keyPath: table].remove(number: number)
        lookup.replace(removed, by: nil)
    }

    private typealias Table<Object: CatalogueObject> = WritableKeyPath<Catalogue, ObjectTable<Object>>
}
