import Catalogue
import Core
import Records

extension Catalogue {
    /// What a change has made of its object, for the audit file: all that decides rights, and no free text. Values that
    /// may be a record's or a credential's are `?`. The agreements that were deleted with the object follow it. Empty
    /// if the object is unchanged.
    ///
    /// - Parameter members: those of an agreement's group on which a verb has decided.
    package func auditTerms(after result: CatalogueResult, members: [String]? = nil) -> [Document] {
        guard result.effect != .unchanged else { return [] }
        var terms: [Document.Member] = [.init("object", .string("\(result.kind.name) \(result.code)"))]
        guard let whole = documentWithMeta(of: result.kind, code: result.code) else {
            return [.object(terms + [.init("deleted", true)])]
                + result.deletedAgreements.map { ["object": .string("agreement \($0)"), "deleted": true] }
        }
        for member in whole.members ?? [] {
            var value: Document = member.value
            switch (result.kind, member.name) {
            case (_, "code"), (_, "name"), (_, "about"), (_, "keyTitle"), (_, "purpose"), (_, "reason"), (_, "meta"):
                continue
            case (.agreement, "where"): value = auditedCondition(ofAgreement: result.code)
            case (.principal, "attributes"), (.principal, "identities"):
                value = .object((value.members ?? []).map { .init($0.name, "?") })
            // The lines of the change name those that join and leave.
            case (.group, "members"): value = .int(Int64(value.array?.count ?? 0))
            case (.dataset, "fields"):
                value = .object((value.array ?? []).map { .init($0["name"]?.string ?? "", $0["sensitivity"] ?? .null) })
            case (.issuer, "keys"):
                value = .array((value.array ?? []).map { .object($0.members(named: ["algorithm", "until"])) })
            default: break
            }
            terms.append(.init(member.name, value))
        }
        if let members, let agreement = agreement(code: result.code) {
            let states = members.map { Document.Member($0, .string(agreement[member: $0].state.rawValue)) }
            terms.append(.init("members", .object(states)))
            let letters = Set(members.compactMap { agreement[member: $0].letters.last }).sorted()
            if !letters.isEmpty { terms.append(.init("memberReferences", .array(letters.map { .string($0) }))) }
        }
        if let pause = whole["meta"]?["pause"] {
            terms.append(.init("pause", .object(pause.members(named: ["from", "until"]))))
        }
        return [.object(terms)]
    }

    /// The condition with `?` for each literal that is compared with a field which is not public.
    private func auditedCondition(ofAgreement code: String) -> Document {
        guard let agreement = agreement(code: code), let condition = agreement.condition else { return .null }
        let schema: Schema? = dataset(agreement.dataset)?.schema
        func masked(_ operand: Condition.Operand, _ field: FieldID) -> Condition.Operand {
            guard case .literal = operand, schema?.field(field)?.sensitivity != .public else { return operand }
            return .attribute("?")
        }
        func masked(_ node: Condition.Node) -> Condition.Node {
            switch node {
            case .compare(let field, let comparison, let operand): .compare(field, comparison, masked(operand, field))
            case .among(let field, let operands): .among(field, operands.map { masked($0, field) })
            case .startsWith(let field, let operand): .startsWith(field, masked(operand, field))
            case .isNull, .key, .words: node
            case .folded(let inner, let folding): .folded(masked(inner), folding)
            case .not(let inner): .not(masked(inner))
            case .and(let nodes): .and(nodes.map(masked))
            case .or(let nodes): .or(nodes.map(masked))
            }
        }
        let text: String = Condition(masked(condition.root)).text { schema?.field($0)?.name ?? "?" }
        return .string(text.replacing("$principal.?", with: "?"))
    }
}
