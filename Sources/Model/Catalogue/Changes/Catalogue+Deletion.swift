import Core
import Records

/// Deleting objects. Nothing goes that something else still needs, and numbers are never given again, so nothing that
/// was deleted is ever taken for another object. What gave rights leaves a `Withdrawal`.
extension Catalogue {
    /// Deletes the object that the document names by its code. Agreements that are over go with the object that they
    /// name.
    ///
    /// - Parameter time: the log's time, by which an agreement is over.
    mutating func delete(
        _ kind: ObjectKind, _ document: Document, at time: LogTime
    ) throws(CatalogueError) -> CatalogueResult {
        let reader = try DocumentReader(
            document, level: level, allowed: kind == .principal ? ["agency", "code"] : ["code"])
        let code = try reader.text("code")
        func missing(_ codes: [String], agency: String? = nil) -> CatalogueError {
            let hint =
                wasDeleted(kind, agency.map { "\($0)/\(code)" } ?? code) ? "" : NearestName.hint(code, among: codes)
            return CatalogueError(path: "code", message: "no such \(kind.name)\(hint)")
        }
        switch kind {
        case .agreement:
            guard let agreement = agreement(code: code) else { throw missing(agreements.map(\.code)) }
            try expectOver([agreement], at: time)
            return try remove(kind, agreement.id.rawValue, code: code, leaving: self.withdrawal(of: agreement))
        case .principal:
            let agency = try agency(reader, "agency")
            guard let principal = principal(agency: agency.id, code: code) else {
                throw missing(principals(of: agency.id).map(\.code), agency: agency.code)
            }
            try expectAnotherAdministrator(than: principal)
            try expectNoIssuer(names: principal)
            try expectNoGroup(has: .principal(principal.id))
            let agreements = self.agreements(with: .principal(principal.id))
            try expectOver(agreements, at: time)
            let withdrawal = Withdrawal(number: principal.number, kind: kind, code: path(of: principal.id))
            return try remove(kind, principal.number, code: withdrawal.code, leaving: withdrawal, with: agreements)
        case .dataset:
            guard let dataset = dataset(code: code) else { throw missing(datasets.map(\.code)) }
            for other in datasets where other.schema.codeLists.contains(where: { $0.list == dataset.id }) {
                if let field = other.schema.fields.first(where: { $0.codeList == dataset.id }) {
                    throw CatalogueError(
                        path: "code",
                        message: "\(other.code).\(field.name) takes its values from this code list; "
                            + "change or delete that dataset first")
                }
            }
            let agreements = self.agreements(about: dataset.id)
            try expectOver(agreements, at: time)
            return try remove(kind, dataset.id.rawValue, code: code, with: agreements)
        case .group:
            let group = try group(reader, "code")
            let agreements = self.agreements(with: .group(group.id))
            try expectOver(agreements, at: time)
            let left = Withdrawal(number: group.number, kind: kind, code: code, formerMembers: group.left)
            return try remove(
                kind, group.number, code: code, leaving: group.left.isEmpty ? nil : left, with: agreements)
        case .revocation:
            throw CatalogueError(
                path: "code",
                message: "a revocation cannot be removed, since the certificates still exist; issue new ones")
        case .rules:
            guard let rules = rules(code: code) else { throw missing(self.rules.map { [$0.code] } ?? []) }
            return try remove(kind, rules.number, code: code)
        case .issuer:
            guard let issuer = issuer(code: code) else { throw missing(issuers.map(\.code)) }
            if let principal = principals.first(where: { $0.identities.contains { $0.issuer == issuer.id } }) {
                let path = self.path(of: principal.id)
                throw CatalogueError(
                    path: "code",
                    message: "\(path) has an identity there; take it out of the principal's identities first, "
                        + "or bar all of the issuer's tokens by kho issuer deactivate \(code)")
            }
            let withdrawal = Withdrawal(number: issuer.number, kind: kind, code: code)
            return try remove(kind, issuer.number, code: code, leaving: withdrawal)
        case .agency:
            guard let agency = agency(code: code) else { throw missing(agencies.map(\.code)) }
            if let dataset = datasets(of: agency.id).first {
                throw CatalogueError(
                    path: "code", message: "it owns the dataset \(dataset.code); change or delete that one first")
            }
            if let principal = principals(of: agency.id).first {
                let path = self.path(of: principal.id)
                throw CatalogueError(
                    path: "code", message: "it has the principal \(path); kho principal delete \(path) first")
            }
            if rules?.isUnnamed(agency: code) == true {
                throw CatalogueError(
                    path: "code",
                    message: level.keepsAgencyNames
                        ? "the rules have it under unnamed; if you take it out there, a person's answer names it for good"
                        : "the rules have it under unnamed; take it out there first")
            }
            try expectNoGroup(has: .agency(agency.id))
            let agreements = self.agreements(with: .agency(agency.id))
            try expectOver(agreements, at: time)
            let name = Withdrawal(number: agency.number, kind: kind, code: code, agencyName: agency.name)
            return try remove(
                kind, agency.number, code: code, leaving: level.keepsAgencyNames ? name : nil, with: agreements)
        }
    }

    /// Whether an object of this code was deleted. A command that names it is a repetition, and means no other object.
    ///
    /// - Parameter code: `agency/system` of a principal.
    func wasDeleted(_ kind: ObjectKind, _ code: String) -> Bool { withdrawals[Withdrawal.name(kind, code)] != nil }

    /// Throws if an issuer names this gateway or system.
    private func expectNoIssuer(names principal: Principal) throws(CatalogueError) {
        let issuer = issuers.first { issuer in
            issuer.gateways.contains(principal.id) || issuer.consumer == .principal(principal.id)
        }
        guard let issuer else { return }
        throw CatalogueError(
            path: "code", message: "the issuer \(issuer.code) names it; change or delete that one first")
    }

    private func expectOver(_ agreements: [Agreement], at time: LogTime) throws(CatalogueError) {
        for agreement in agreements where agreement.state != .revoked && agreement.state != .ended {
            if let until = agreement.until, until <= time { continue }
            throw CatalogueError(
                path: "code",
                message:
                    "agreement \(agreement.code) is \(agreement.state.rawValue); kho agreement revoke \(agreement.code) first"
            )
        }
    }

    private mutating func remove(
        _ kind: ObjectKind, _ number: UInt32, code: String, leaving withdrawal: Withdrawal? = nil,
        with agreements: [Agreement] = []
    ) throws(CatalogueError) -> CatalogueResult {
        let withdrawn = try remember((withdrawal.map { [$0] } ?? []) + agreements.map(self.withdrawal(of:)))
        remove(kind, number)
        for agreement in agreements.reversed() { remove(.agreement, agreement.id.rawValue) }
        var result = CatalogueResult(effect: .deleted, kind: kind, code: code, stored: nil)
        result.removed = [Self.key(kind, number)] + agreements.map { Self.key(.agreement, $0.id.rawValue) }
        result.alsoStored = withdrawn
        result.deletedAgreements = agreements.map(\.code)
        if !agreements.isEmpty {
            let codes = result.deletedAgreements.joined(separator: ", ")
            result.notes = [CatalogueNote(kept: "agreements that were over", reason: "deleted with it: \(codes)")]
        }
        return result
    }
}
