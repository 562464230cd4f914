import Core
import Records

/// A change with its whole document.
package struct CompletedChange: Equatable, Sendable {
    /// The completed change; nil where the object stays as it is, whatever the document says.
    package var change: CatalogueChange?
    /// What the document asks for and does not get.
    package var notes: [CatalogueNote] = []
}

/// What a change does besides what it was asked for, or leaves undone.
package struct CatalogueNote: Equatable, Sendable {
    /// What the object has now: `state suspended`.
    package var kept: String
    /// Why that is not what the document says, and which command does it.
    package var reason: String
    /// The note only explains: the object is as the document says.
    package var isRemark: Bool

    package init(kept: String, reason: String, isRemark: Bool = false) {
        (self.kept, self.reason, self.isRemark) = (kept, reason, isRemark)
    }

    /// The note as one sentence, for the author of the change.
    package var text: String { kept + ": " + reason }

    static let staysRevoked = CatalogueNote(
        kept: "state revoked", reason: "a revoked agreement stays so; make another one under another code")
}

/// Files in git are older than what somebody did last night. So what a document leaves out of an object stays as it is,
/// `null` takes it away, a field goes only by name, and a right that was taken comes back by a verb alone.
extension Catalogue {
    /// The change with everything that its document leaves out. Throws if it would take what no word of it names.
    package func completed(_ change: CatalogueChange) throws(CatalogueError) -> CompletedChange {
        guard change.document.members != nil else { return CompletedChange(change: change) }
        switch (change.verb, change.kind) {
        case (.apply, .agency): return completedAgency(change.document)
        case (.apply, .principal): return try completedPrincipal(change.document)
        case (.apply, .dataset): return try completedDataset(change.document)
        case (.apply, .agreement): return try completedAgreement(change.document)
        case (.apply, .issuer): return completedIssuer(change.document)
        case (.apply, .rules): return completedRules(change.document)
        case (.apply, .group):
            let old = change.document.code("code").flatMap { document(of: .group, code: $0) }
            return CompletedChange(change: CatalogueChange(kind: .group, document: change.document.completed(by: old)))
        case (.activate, .principal), (.deactivate, .principal): return try switched(change)
        case (.activate, .issuer), (.deactivate, .issuer): return try switchedIssuer(change)
        default: return CompletedChange(change: change)
        }
    }

    /// Throws if a document can only be meant to change a dataset or an agreement, and its code names none. For a node
    /// that is about to propose it: applying it would name the first member that a new object lacks.
    package func expectSubject(of change: CatalogueChange) throws(CatalogueError) {
        guard change.verb == .apply, let code = change.document.code("code") else { return }
        func lacks(_ members: String...) -> Bool { members.allSatisfy { change.document[$0] == nil } }
        // The state machine of a lower level can only call it an unknown member.
        for name in ["limited", "successors", "caseRequired", Withdrawn.key] where !lacks(name) && level < .eight {
            throw .needs(.eight, at: name)
        }
        if change.document["actions"]?.array?.contains("match") == true, level < .eight {
            throw .needs(.eight, at: "actions")
        }
        let message: String
        if change.kind == .dataset, lacks("owner", "fields"), dataset(code: code) == nil {
            message =
                "there is no dataset \(code), and a new one needs owner, class and fields"
                + NearestName.hint(code, among: datasets.map(\.code))
        } else if change.kind == .agreement, lacks("dataset", "purpose"), agreement(code: code) == nil {
            message =
                "there is no agreement \(code), and a new one needs dataset, consumer and purpose"
                + NearestName.hint(code, among: agreements.map(\.code))
        } else {
            return
        }
        throw CatalogueError(path: "code", message: message)
    }

    /// Whether the change is about an agency, a principal, a dataset or an agreement that does not exist.
    package func lacksSubject(of change: CatalogueChange) -> Bool {
        guard let code = change.document.code("code") else { return false }
        return switch change.kind {
        case .agency: agency(code: code) == nil
        case .principal: oldPrincipal(change.document) == nil
        case .dataset: dataset(code: code) == nil
        case .agreement: agreement(code: code) == nil
        default: false
        }
    }

    // MARK: Agencies and principals

    private func completedAgency(_ document: Document) -> CompletedChange {
        let old = document.code("code").flatMap { agency(code: $0) }.map { self.document(of: $0) }
        return CompletedChange(change: CatalogueChange(kind: .agency, document: document.completed(by: old)))
    }

    private func completedPrincipal(_ document: Document) throws(CatalogueError) -> CompletedChange {
        guard let old = oldPrincipal(document) else {
            let path = document.code("agency").flatMap { agency in document.code("code").map { "\(agency)/\($0)" } }
            return completedNew(.principal, code: path, document)
        }
        var whole = document.completed(by: self.document(of: old))
        var notes: [CatalogueNote] = []
        if activates(whole), !old.active {
            whole = whole.replacing("active", by: .bool(false))
            let path = "\(agency(old.agency)?.code ?? "")/\(old.code)"
            if document["active"] != nil {
                notes = [
                    CatalogueNote(kept: "active false", reason: "the file says true; kho principal activate \(path)")
                ]
            }
        }
        if whole["active"] == .bool(false) { try expectAnotherAdministrator(than: old) }
        return CompletedChange(change: CatalogueChange(kind: .principal, document: whole), notes: notes)
    }

    /// Whether a whole document asks for an active principal or issuer. `null` gives the default, which is active.
    private func activates(_ whole: Document) -> Bool {
        whole["active"] == .bool(true) || (level.keepsWithdrawals && whole["active"] == .null)
    }

    func oldPrincipal(_ document: Document) -> Principal? {
        guard let code = document.code("code"), let agency = document.code("agency").flatMap({ agency(code: $0) })
        else {
            return nil
        }
        return principal(agency: agency.id, code: code)
    }

    /// Turns `activate` or `deactivate` into the principal's whole document.
    private func switched(_ change: CatalogueChange) throws(CatalogueError) -> CompletedChange {
        let reader = try DocumentReader(change.document, level: level, allowed: ["agency", "code"])
        let (owner, code) = (try agency(reader, "agency"), try reader.code("code"))
        guard let old = principal(agency: owner.id, code: code) else {
            let codes = principals(of: owner.id).map(\.code)
            throw CatalogueError(path: "code", message: "no such principal\(NearestName.hint(code, among: codes))")
        }
        let isActive = change.verb == .activate
        if !isActive { try expectAnotherAdministrator(than: old) }
        let whole = document(of: old).replacing("active", by: .bool(isActive))
        return CompletedChange(change: CatalogueChange(kind: .principal, document: whole))
    }

    /// Throws unless another administrator is active. Without one, nobody could ever make one again.
    func expectAnotherAdministrator(than principal: Principal) throws(CatalogueError) {
        guard principal.role == .administrator, principal.active else { return }
        guard principals.contains(where: { $0.role == .administrator && $0.active && $0.id != principal.id }) else {
            throw CatalogueError(
                path: "active", message: "this is the last active administrator; activate or register another one first"
            )
        }
    }

    // MARK: Agreements

    /// The document with `from` and `until` as times, where they are days.
    static func withTermInVietnam(_ document: Document) -> Document {
        var document = document
        for (name, isEnd) in [("from", false), ("until", true)] {
            if let time = document[name]?.string.flatMap({ Self.momentInVietnam($0, isEnd: isEnd) }) {
                document = document.replacing(name, by: .string(time))
            }
        }
        return document
    }

    private func completedAgreement(_ document: Document) throws(CatalogueError) -> CompletedChange {
        let document = Self.withTermInVietnam(document)
        guard let code = document.code("code"), let old = agreement(code: code) else {
            return completedNew(.agreement, code: document.code("code"), document)
        }
        var base = self.document(of: old)
        // An agreement has one consumer, in one of these members.
        let consumers = ["consumer", "consumerAgency"] + (level.knowsGroups ? ["consumerGroup"] : [])
        if consumers.contains(where: { document[$0] != nil }) { base = consumers.reduce(base) { $0.removing($1) } }
        var whole = document.completed(by: base)
        if old.state == .revoked {
            guard document["state"] == "revoked" else { return CompletedChange(notes: [.staysRevoked]) }
            return CompletedChange(notes: notes(onRevoked: old, whole))
        }
        guard let word = whole["state"]?.string, let state = AgreementState(rawValue: word) else {
            let decided = try keepingDecision(of: old, whole)
            return CompletedChange(
                change: CatalogueChange(kind: .agreement, document: decided.whole), notes: decided.notes)
        }
        // Otherwise the file would use up the letter, and the verb would ask for another.
        let isLifted =
            state == .approved && old.isSuspendedBySteward && old.isNew(reference: document.code("reference"))
        let kept = isLifted ? state : Self.state(asked: state, of: old)
        whole = whole.replacing("state", by: .string(kept.rawValue))
        let reason =
            switch (state, kept) {
            case (.approved, _) where old.ownersWord == .suspension:
                "the owner has suspended it; with its new letter: kho agreement approve \(code) --reference NUMBER"
            case (_, .approved) where old.isOwnersDecision:
                "the file is older than the owner's approval; kho agreement show \(code) -o yaml"
            case (.approved, _): "the file says approved; kho agreement approve \(code)"
            case (_, .approved): "the file says proposed; write state: approved, or kho agreement suspend \(code)"
            default: "the file says proposed; write state: \(kept.rawValue)"
            }
        var notes = kept == state ? [] : [CatalogueNote(kept: "state \(kept.rawValue)", reason: reason)]
        if document["state"] == "suspended", old.isSuspendedBySteward, !old.isNew(reference: document.code("reference"))
        {
            let remark = "the owner has suspended it and can approve it again; kho agreement suspend \(code)"
            notes.append(CatalogueNote(kept: "state suspended", reason: remark, isRemark: true))
        }
        let decided = try keepingDecision(of: old, whole)
        return CompletedChange(
            change: CatalogueChange(kind: .agreement, document: decided.whole), notes: notes + decided.notes)
    }

    /// The notes on a document for a revoked agreement; none if the two agree.
    private func notes(onRevoked old: Agreement, _ whole: Document) -> [CatalogueNote] {
        let shown = document(of: old)
        // Fields that came after the revocation are no difference.
        let wouldWiden = whole["fields"] == "*" && !level.keepsWithdrawals
        let asked = wouldWiden ? whole.replacing("fields", by: shown["fields"] ?? .null) : whole
        if asked.members?.allSatisfy({ shown[$0.name] == $0.value }) == true { return [] }
        if let described = try? agreement(describedBy: asked), document(of: described) == shown { return [] }
        let reason = "a revoked agreement does not change; kho agreement show \(old.code) -o yaml"
        return [CatalogueNote(kept: "agreement", reason: reason)]
    }

    /// The state that a document brings about: it may take an agreement out of force, and approve a proposed one. What
    /// was approved by a verb does not become a proposal again, since that is what the file that proposed it still
    /// says.
    private static func state(asked: AgreementState, of old: Agreement) -> AgreementState {
        switch asked {
        case .proposed: old.state
        case .approved: old.state == .proposed ? .approved : old.state
        case .suspended, .ended, .revoked: asked
        }
    }

    // MARK: Issuers

    private func completedIssuer(_ document: Document) -> CompletedChange {
        guard let old = document.code("code").flatMap({ issuer(code: $0) }) else {
            return completedNew(.issuer, code: document.code("code"), document)
        }
        var base = self.document(of: old)
        // Its tokens name their system in one of two ways.
        if document["consumer"] != nil || document["principal"] != nil {
            base = base.removing("consumer").removing("principal")
        }
        var whole = document.completed(by: base)
        var notes: [CatalogueNote] = []
        if activates(whole), !old.active {
            whole = whole.replacing("active", by: .bool(false))
            if document["active"] != nil {
                let reason = "the file says true; kho issuer activate \(old.code)"
                notes = [CatalogueNote(kept: "active false", reason: reason)]
            }
        }
        return CompletedChange(change: CatalogueChange(kind: .issuer, document: whole), notes: notes)
    }

    /// Turns `activate` or `deactivate` into the issuer's whole document.
    private func switchedIssuer(_ change: CatalogueChange) throws(CatalogueError) -> CompletedChange {
        let code = try DocumentReader(change.document, level: level, allowed: ["code"]).text("code")
        guard let old = issuer(code: code) else {
            throw CatalogueError(
                path: "code", message: "no such issuer\(NearestName.hint(code, among: issuers.map(\.code)))")
        }
        let whole = document(of: old).replacing("active", by: .bool(change.verb == .activate))
        return CompletedChange(change: CatalogueChange(kind: .issuer, document: whole))
    }

    /// A day as a time: its beginning, or its end, in Vietnam (UTC+7). Nil for what is no day.
    static func momentInVietnam(_ text: String, isEnd: Bool) -> String? {
        guard let date = CalendarDate(text: text) else { return nil }
        let day = LocalDay(rawValue: date.day), milliseconds = isEnd ? day.end : day.start
        let time = TimestampText.write(milliseconds)
        return TimestampText.parse(time) == milliseconds ? time : nil
    }

    // MARK: Datasets

    private func completedDataset(_ document: Document) throws(CatalogueError) -> CompletedChange {
        let removed = try Self.removedNames(document)
        let named = document.removing("removed")
        guard let old = document.code("code").flatMap({ dataset(code: $0) }) else {
            // A new dataset leaves the numbers of deleted fields unused (`DeletedField`).
            let whole = level.keepsWithdrawals ? document : named
            return CompletedChange(change: CatalogueChange(kind: .dataset, document: whole))
        }
        // Person, key parts and indexes are kept by numbers, not by names that the same document may change.
        var whole = named.completed(
            by: self.document(of: old).removing("person").removing("keyFrom").removing("indexes"))
        if let fields = named["fields"]?.array {
            whole = whole.replacing("fields", by: .array(try completed(fields, of: old.schema, removed: removed)))
        } else if let name = removed.first(where: { old.schema.field(named: $0) != nil }) {
            let kept = old.schema.fields.filter { field in !removed.contains { $0.utf8.elementsEqual(field.name.utf8) }
            }
            guard !kept.isEmpty else {
                throw CatalogueError(path: "removed", message: "\(name) is the last field; a dataset has at least one")
            }
            whole = whole.replacing("fields", by: .array(kept.map { self.document(of: $0) }))
        }
        return CompletedChange(change: CatalogueChange(kind: .dataset, document: whole))
    }

    /// The fields that the document deletes by name.
    private static func removedNames(_ document: Document) throws(CatalogueError) -> [String] {
        guard let member = document["removed"], member != .null else { return [] }
        guard let names = member.array, names.allSatisfy({ $0.string != nil }) else {
            throw CatalogueError(path: "removed", message: "expected a list of the names of deleted fields")
        }
        return names.compactMap(\.string)
    }

    private func completed(
        _ fields: [Document], of old: Schema, removed: [String]
    ) throws(CatalogueError) -> [Document] {
        var kept: [FieldID] = []
        var whole: [Document] = []
        for (index, field) in fields.enumerated() {
            let (name, former) = (field["name"]?.string, field["renamedFrom"]?.string)
            if let name, removed.contains(where: { $0.utf8.elementsEqual(name.utf8) }) {
                throw CatalogueError(path: "removed", message: "\(name) is listed among the fields too")
            }
            let renamed = former.flatMap { old.field(named: $0) }
            let known = name.flatMap { old.field(named: $0) }
            if let renamed, let known, renamed.id != known.id {
                throw CatalogueError(
                    path: "fields[\(index)].renamedFrom",
                    message:
                        "the dataset has both \(renamed.name) and \(known.name), and one would lose its values; rename to a new name"
                )
            }
            guard let previous = renamed ?? known else {
                whole.append(field)
                continue
            }
            kept.append(previous.id)
            var base = self.document(of: previous)
            // A title that was only the name follows the name.
            if previous.title.utf8.elementsEqual(previous.name.utf8) { base = base.removing("title") }
            whole.append(field.completed(by: base))
        }
        for field in old.fields where !kept.contains(field.id) {
            guard removed.contains(where: { $0.utf8.elementsEqual(field.name.utf8) }) else {
                throw CatalogueError(
                    path: "fields",
                    message:
                        "the field \(field.name) is missing; \"removed: [\(field.name)]\" deletes it with its values, "
                        + "\"renamedFrom: \(field.name)\" at another field keeps them there")
            }
        }
        return whole
    }
}

extension Document {
    /// A code as text: in YAML 219 is a number.
    package func code(_ name: String) -> String? { self[name]?.string ?? self[name]?.int.map { String($0) } }

    /// The document with the members of `old` that this one does not name; `null` names a member, and takes it away.
    func completed(by old: Document?) -> Document {
        guard let members, let others = old?.members else { return self }
        return .object(members + others.filter { self[$0.name] == nil })
    }

    package func removing(_ name: String) -> Document {
        .object((members ?? []).filter { !$0.name.utf8.elementsEqual(name.utf8) })
    }

    func replacing(_ name: String, by value: Document) -> Document {
        .object((members ?? []).map { $0.name.utf8.elementsEqual(name.utf8) ? Member($0.name, value) : $0 })
    }
}
