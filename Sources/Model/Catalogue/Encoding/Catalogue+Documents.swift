import Core
import Records

// Objects as documents: what `apply` takes, so that what is shown can be edited and applied again.

extension Principal.Attribute {
    fileprivate var document: Document {
        if case let .list(texts) = value { .array(texts.map { .string($0) }) } else { .string(value.text ?? "") }
    }
}

extension Catalogue {
    package func document(of agency: Agency) -> Document { ["code": .string(agency.code), "name": .string(agency.name)] }

    package func document(of principal: Principal) -> Document {
        let first: Document = [
            "code": .string(principal.code), "agency": .string(code(of: principal.agency)), "role": .string(principal.role.rawValue),
            "name": .string(principal.name),
            "attributes": .object(principal.attributes.map { .init($0.name, $0.document) }), "active": .bool(principal.active),
        ]
        var members = first.members ?? []
        if principal.steward { members.append(.init("steward", true)) }
        if principal.clerk { members.append(.init("clerk", true)) }
        if principal.isLimited { members.append(.init("limited", true)) }
        guard !principal.identities.isEmpty else { return .object(members) }
        let identities = principal.identities.map { Document.Member(issuer($0.issuer)?.code ?? "", .string($0.value)) }
        return .object(members + [.init("identities", .object(identities))])
    }

    /// - Parameter standsAlone: whether it is for a file, from which another cluster can make the dataset.
    package func document(of dataset: Dataset, standsAlone: Bool) -> Document {
        var members: [Document.Member] = [
            .init("code", .string(dataset.code)), .init("name", .string(dataset.name)),
            .init("owner", .string(code(of: dataset.owner))),
            .init("class", .string(dataset.sharing.rawValue)), .init("kind", .string(dataset.kind.rawValue)),
            .init("key", .string(dataset.keyName)),
        ]
        if let title = dataset.keyTitle { members.append(.init("keyTitle", .string(title))) }
        let parts = dataset.keyParts.compactMap(dataset.schema.field).map { Document.string($0.name) }
        if !parts.isEmpty { members.append(.init("keyFrom", .array(parts))) }
        // A catalogue of the first level, as in a backup, never had the member: whoever applies its export must decide.
        if dataset.keySensitivity != .public || (standsAlone && level.correctsRights && dataset.mayPublishPersons) {
            members.append(.init("keySensitivity", .string(dataset.keySensitivity.name)))
        }
        if let person = dataset.personName { members.append(.init("person", .string(person))) }
        if dataset.keepsChanges { members.append(.init("changes", true)) }
        if dataset.listed { members.append(.init("listed", true)) }
        if let about = dataset.about { members.append(.init("about", document(of: about))) }
        members.append(.init("fields", .array(dataset.schema.fields.map(document(of:)))))
        let retired = dataset.successors.pairs.map { Document.Member($0.retired, .string($0.successor)) }
        if !retired.isEmpty { members.append(.init("successors", .object(retired))) }
        if !dataset.indexes.isEmpty { members.append(.init("indexes", .array(dataset.listedIndexes.map(dataset.document(of:))))) }
        return .object(members)
    }

    package func document(of dataset: Dataset) -> Document { document(of: dataset, standsAlone: false) }

    func document(of field: FieldDefinition) -> Document {
        var members: [Document.Member] = [
            .init("name", .string(field.name)), .init("title", .string(field.title)), .init("kind", .string(field.kind.name)),
            .init("required", .bool(field.required)), .init("sensitivity", .string(field.sensitivity.name)),
        ]
        if field.kind == .decimal { members.append(.init("scale", .int(Int64(field.scale)))) }
        if let list = field.codeList.flatMap({ dataset($0) }) { members.append(.init("codeList", .string(list.code))) }
        if let most = field.maxBytes { members.append(.init("maxBytes", .int(Int64(most)))) }
        return .object(members)
    }

    package func document(of agreement: Agreement) -> Document {
        let dataset = dataset(agreement.dataset)
        var members: [Document.Member] = [
            .init("code", .string(agreement.code)), .init("dataset", .string(dataset?.code ?? "")),
        ]
        switch agreement.consumer {
        case let .agency(id): members.append(.init("consumerAgency", .string(code(of: id))))
        case let .principal(id):
            members.append(.init("consumer", .string(path(of: id))))
        case let .group(id): members.append(.init("consumerGroup", .string(group(id)?.code ?? "")))
        }
        let actions = dataset.map(agreement.actions(on:)) ?? agreement.actions
        members.append(.init("actions", .array(Actions.names.filter { actions.contains($0.1) }.map { .string($0.0) })))
        let fields = agreement.fields.fields.compactMap { dataset?.schema.field($0)?.name }
        members.append(.init("fields", .array(fields.map { .string($0) })))
        if let condition = agreement.condition {
            members.append(.init("where", .string(text(of: condition, on: dataset))))
        }
        members.append(.init("purpose", .string(agreement.purpose)))
        if let reference = agreement.reference { members.append(.init("reference", .string(reference))) }
        if let from = agreement.from { members.append(.init("from", .string(TimestampText.write(from.milliseconds)))) }
        if let until = agreement.until { members.append(.init("until", .string(TimestampText.write(until.milliseconds)))) }
        if let limit = agreement.recordsADay { members.append(.init("recordsADay", .int(Int64(limit)))) }
        if agreement.isCaseRequired { members.append(.init("caseRequired", true)) }
        members.append(.init("state", .string(agreement.state.rawValue)))
        return .object(members)
    }

    /// An agreement's condition as it is shown; a deleted field has a name that says so.
    func text(of condition: Condition, on dataset: Dataset?) -> String {
        condition.text { dataset?.schema.field($0)?.name ?? DeletedField.name($0) }
    }

    /// Every object of a kind, in the order of their making.
    package func documents(of kind: ObjectKind) -> [Document] { list(of: kind).map(\.document) }

    /// The object of this code; a principal's is `agency/system`.
    package func document(of kind: ObjectKind, code: String) -> Document? {
        switch kind {
        case .agency: return agency(code: code).map(document(of:))
        case .dataset: return dataset(code: code).map(document(of:))
        case .agreement: return agreement(code: code).map(document(of:))
        case .principal: return principal(path: code).map(document(of:))
        case .issuer: return issuer(code: code).map(document(of:))
        case .revocation: return revocation(of: code).map(document(of:))
        case .rules: return rules(code: code).map(document(of:))
        case .group: return group(code: code).map(document(of:))
        }
    }

    /// The principal that `agency/system` names.
    package func principal(path: String) -> Principal? {
        let parts = path.split(separator: "/", omittingEmptySubsequences: false).map(String.init)
        guard parts.count == 2, let agency = agency(code: parts[0]) else { return nil }
        return principal(agency: agency.id, code: parts[1])
    }

    /// `agency/system` of a principal.
    package func path(of principal: PrincipalID) -> String {
        self.principal(principal).map { "\(code(of: $0.agency))/\($0.code)" } ?? ""
    }

    private func code(of agency: AgencyID) -> String { self.agency(agency)?.code ?? "" }
}
