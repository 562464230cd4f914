import Core

/// The versions that a cluster's objects have had, by their codes. It keeps only those that were replaced or deleted.
package struct CatalogueHistory: Sendable {
    /// One object's earlier versions.
    struct Versions<Object: Sendable>: Sendable {
        var earlier: [Object] = []
        /// Whether its first versions are unknown. They may have had any right.
        var isPartial: Bool = false

        func had(_ right: (Object) -> Bool) -> Bool { isPartial || earlier.contains(where: right) }
    }

    package let first: Catalogue
    /// The last catalogue that the restored one has had too, whose numbers mean the same in both; nil for `first`.
    package var common: Catalogue?
    private(set) var last: Catalogue
    private(set) var principals: [String: Versions<Principal>] = [:]
    private(set) var datasets: [String: Versions<Dataset>] = [:]
    private(set) var agreements: [String: Versions<Agreement>] = [:]
    private(set) var issuers: [String: Versions<Issuer>] = [:]
    private(set) var rules: [Rules?] = []
    /// The codes of all objects that versions can refer to, by their numbers; `agency/system` for a principal.
    private(set) var codes: [UInt32: String] = [:]

    package init(_ first: Catalogue) {
        self.first = first
        last = first
        noteCodes()
    }

    /// - Parameter skipsVersions: whether catalogues between the last and this one are unknown.
    package mutating func append(_ next: Catalogue, skipsVersions: Bool = false) {
        let old = exchange(&last, with: next)
        noteCodes()
        func note<Object: CatalogueObject>(
            _ objects: (Catalogue) -> [Object], in all: inout [String: Versions<Object>], by codes: [UInt32: String]
        ) {
            var new = Dictionary(uniqueKeysWithValues: objects(next).map { ($0.number, $0) })
            for object in objects(old) where new.removeValue(forKey: object.number) != object {
                all[codes[object.number] ?? "", default: Versions()].earlier.append(object)
            }
            guard skipsVersions else { return }
            let gone = next.withdrawals.values.filter { $0.kind == Object.kind && old.withdrawals[$0.name] == nil }
            for code in new.keys.compactMap({ codes[$0] }) + gone.map(\.code) {
                all[code, default: Versions()].isPartial = true
            }
        }
        note(\.principals, in: &principals, by: codes)
        note(\.datasets, in: &datasets, by: codes)
        note(\.agreements, in: &agreements, by: codes)
        note(\.issuers, in: &issuers, by: codes)
        if old.rules != next.rules { rules.append(old.rules) }
    }

    private mutating func noteCodes() {
        for agency in last.agencies { codes[agency.number] = agency.code }
        for principal in last.principals { codes[principal.number] = last.path(of: principal.id) }
        for dataset in last.datasets { codes[dataset.number] = dataset.code }
        for agreement in last.agreements { codes[agreement.number] = agreement.code }
        for issuer in last.issuers { codes[issuer.number] = issuer.code }
    }
}
