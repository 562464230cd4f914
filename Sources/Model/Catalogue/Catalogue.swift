import Core
import Records

/// Agencies, principals, datasets, agreements, issuers and revocations as of one log index. A value: a change makes another one, a reader keeps
/// the one of its snapshot.
package struct Catalogue: Sendable {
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

    // In the order of their numbers, which is the order of their making.
    package private(set) var agencies: [Agency] = []
    package private(set) var principals: [Principal] = []
    package private(set) var datasets: [Dataset] = []
    package private(set) var agreements: [Agreement] = []
    package private(set) var issuers: [Issuer] = []
    package private(set) var revocations: [Revocation] = []
    /// The same by their names.
    private(set) var revokedBefore: [CertificateName: Int64] = [:]
    /// Nil in a cluster that has no deadlines and publishes nothing.
    package private(set) var rules: Rules?
    /// What deletions have taken away, by `Withdrawal.name`. No object has the code of one.
    var withdrawals: [[UInt8]: Withdrawal] = [:]
    /// Who has which identity.
    private var identities: [IdentityKey: PrincipalID] = [:]
    private var lookup: ObjectIndex = ObjectIndex()

    package init() {}

    // MARK: Looking up

    package func agency(_ id: AgencyID) -> Agency? { Self.find(agencies, id, \.id) }
    package func principal(_ id: PrincipalID) -> Principal? { Self.find(principals, id, \.id) }
    package func dataset(_ id: DatasetID) -> Dataset? { Self.find(datasets, id, \.id) }
    package func agreement(_ id: AgreementID) -> Agreement? { Self.find(agreements, id, \.id) }
    package func issuer(_ id: IssuerID) -> Issuer? { Self.find(issuers, id, \.id) }
    package func agency(code: String) -> Agency? { number(.agency, code).flatMap { agency(AgencyID($0)) } }
    package func dataset(code: String) -> Dataset? { number(.dataset, code).flatMap { dataset(DatasetID($0)) } }
    package func agreement(code: String) -> Agreement? { number(.agreement, code).flatMap { agreement(AgreementID($0)) } }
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

    /// Agreements about the dataset that concern the principal, in whatever state.
    package func agreements(of principal: Principal, about dataset: DatasetID) -> [Agreement] {
        let own = lookup[.parties(dataset, .principal(principal.id))]
        let ofAgency = lookup[.parties(dataset, .agency(principal.agency))]
        return (own + ofAgency).sorted().compactMap { agreement(AgreementID($0)) }
    }

    /// The agreements about the dataset, in the order of their making.
    package func agreements(about dataset: DatasetID) -> [Agreement] {
        lookup[.agreements(dataset)].compactMap { agreement(AgreementID($0)) }
    }

    private func number(_ kind: ObjectKind, _ code: String) -> UInt32? { lookup[.code(kind, Array(code.utf8))].first }

    /// By binary search: objects are in the order of their numbers.
    private static func find<Object, ID: Comparable>(_ objects: [Object], _ id: ID, _ key: (Object) -> ID) -> Object? {
        place(in: objects, id, key).map { objects[$0] }
    }

    private static func place<Object, ID: Comparable>(in objects: [Object], _ id: ID, _ key: (Object) -> ID) -> Int? {
        var low = 0, high = objects.count
        while low < high {
            let middle = (low + high) / 2
            if key(objects[middle]) < id { low = middle + 1 } else { high = middle }
        }
        return low < objects.count && key(objects[low]) == id ? low : nil
    }

    /// Whether the dataset's owner tells people about it.
    package func isToldOf(_ dataset: DatasetID) -> Bool {
        level.knowsAbout && Self.place(in: datasets, dataset, \.id).map { datasets[$0].told != nil } ?? false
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
        return out.bytes
    }

    /// From what the store holds, in the order of the keys: kind u8, then the object's number u32; key `metaKey` first.
    package init(loading entries: [(key: [UInt8], value: [UInt8])], level: Level = .first) throws(DecodingError) {
        self.level = level
        for (key, value) in entries {
            if key == Self.metaKey {
                (policyIndex, nextID, clusterName, tokenKey) = try value.reading { reader throws(DecodingError) in
                    try reader.expectFormat()
                    return (
                        LogIndex(try reader.readUInt64()), try reader.readUInt32(), try reader.readString16(), try reader.copiedBytes16()
                    )
                }
                continue
            }
            if key.first == Withdrawal.keyByte {
                let withdrawal = try Withdrawal(decoding: value)
                withdrawals[withdrawal.name] = withdrawal
                continue
            }
            guard key.count == 5, let kind = ObjectKind(rawValue: key[0]) else { throw .invalid(at: 0, "unknown kind of object") }
            switch kind {
            case .agency: append(try Agency(decoding: value), \.agencies)
            case .principal:
                let principal = try Principal(decoding: value)
                append(principal, \.principals)
                for identity in principal.identities { identities[identity.key] = principal.id }
            case .dataset: append(try Dataset(decoding: value), \.datasets)
            case .agreement: append(try Agreement(decoding: value), \.agreements)
            case .issuer: issuers.append(try Issuer(decoding: value))
            case .revocation:
                let revocation = try Revocation(decoding: value)
                revocations.append(revocation)
                revokedBefore[revocation.name] = revocation.before
            case .rules: rules = try Rules(decoding: value)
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
        for identity in self.principal(principal)?.identities ?? [] { identities[identity.key] = nil }
    }

    /// In the place of the one of its number; a new one at the end, and its number is used up.
    private mutating func put<Object: CatalogueObject>(_ object: Object, _ objects: WritableKeyPath<Catalogue, [Object]>) {
        if let place = Self.place(in: self[keyPath: objects], object.number, \.number) {
            lookup.replace(self[keyPath: objects][place], by: object)
            self[keyPath: objects][place] = object
        } else {
            append(object, objects)
            nextID = object.number + 1
        }
    }

    private mutating func append<Object: CatalogueObject>(_ object: Object, _ objects: WritableKeyPath<Catalogue, [Object]>) {
        self[keyPath: objects].append(object)
        lookup.replace(nil, by: object)
    }

    private mutating func remove<Object: CatalogueObject>(_ number: UInt32, _ objects: WritableKeyPath<Catalogue, [Object]>) {
        guard let position = Self.place(in: self[keyPath: objects], number, \.number) else { return }
        let removed = self[keyPath: objects].remove(at: position)
        lookup.replace(removed, by: nil)
    }
}
