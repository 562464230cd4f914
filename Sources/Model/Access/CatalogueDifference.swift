import Catalogue
import Core
import Records

/// What a change of one object does, line by line, for the administrator and the auditor.
package struct CatalogueDifference: Equatable, Sendable {
    package enum Effect: String, Sendable {
        case none = ""
        case losesData = "LOSES DATA"
        /// A principal may see or write more than before. This is also reported where it cannot be ruled out.
        case showsMore = "SHOWS MORE"
        /// A consumer can no longer put or delete records.
        case stopsWrites = "STOPS WRITES"
        /// Reads of a field or of the keys leave no line in the disclosure log any more.
        case stopsLogging = "STOPS LOGGING"
    }

    package struct Line: Equatable, Sendable {
        /// `+` added, `-` gone, `~` changed, `=` kept against the document. Has no text that people wrote but codes and
        /// fields' names, so that it can be written to the audit file.
        package var change: String
        package var effect: Effect
        package var detail: String
        /// The line only explains: the object is as the document says.
        package var isRemark: Bool

        package init(_ change: String, _ effect: Effect = .none, detail: String = "", isRemark: Bool = false) {
            (self.change, self.effect, self.detail, self.isRemark) = (change, effect, detail, isRemark)
        }
    }

    package var kind: ObjectKind
    /// The object's code; `agency/system` for a principal.
    package var code: String
    package var lines: [Line]
    /// What has to be asked of the dataset's records: fields whose values go, and new rules that they may break.
    package var removed: [FieldID] = []
    package var required: [FieldID] = []
    package var codeLists: [(field: FieldID, list: DatasetID)] = []
    /// The dataset's fields after the change.
    private var fields: [FieldDefinition] = []
    /// The names of the new fields.
    private var added: [String] = []

    package static func == (a: CatalogueDifference, b: CatalogueDifference) -> Bool {
        a.kind == b.kind && a.code.utf8.elementsEqual(b.code.utf8) && a.lines == b.lines
    }

    /// - Parameters:
    ///   - result: what the change did, which made `new` of `old`.
    ///   - time: the log's time, by which agreements are in force.
    package init(_ result: CatalogueResult, from old: Catalogue, to new: Catalogue, at time: LogTime) {
        self.init(result.effect, of: result.kind, result.code, from: old, to: new, at: time)
        for note in result.notes { lines.append(Line("= \(note.kept)", detail: note.reason, isRemark: note.isRemark)) }
    }

    /// How an object differs in two catalogues, with any number of changes between them.
    package init(
        _ effect: CatalogueResult.Effect, of kind: ObjectKind, _ code: String, from old: Catalogue, to new: Catalogue,
        at time: LogTime
    ) {
        (self.kind, self.code, lines) = (kind, code, [])
        switch effect {
        case .unchanged: break
        case .deleted:
            // A person's answer then names the agencies that were unnamed.
            lines = [Line("- \(kind.name)", kind == .rules && old.rules?.unnamed.isEmpty == false ? .showsMore : .none)]
        case .created, .updated:
            switch kind {
            case .agency: if effect == .created { lines = [Line("+ agency")] } else { compare(old, new) }
            case .principal: comparePrincipal(old, new)
            case .dataset:
                compareDataset(old, new)
                compareSuccessors(old, new, time)
            case .agreement: compareAgreement(old, new, time)
            case .issuer: compareIssuer(old, new)
            case .revocation:
                let time = new.revocation(of: code).map { TimestampText.write($0.before) } ?? ""
                lines = [Line("+ certificates issued before \(time) are revoked")]
            case .rules: compareRules(old, new)
            case .group: compareGroup(old, new, time)
            }
        }
    }

    /// A field's name after the change.
    package func name(of field: FieldID) -> String { fields.first { $0.id == field }?.name ?? "\(field)" }

    /// Names the agreements whose consumers can no longer put and delete records, since they do not cover a new field:
    /// whole records need the right to write every field. Also those that a unique index stops. For after the last
    /// of several changes, as one may grant the right.
    ///
    /// - Parameters:
    ///   - old: before the first of the changes.
    ///   - new: after the last.
    package mutating func nameStoppedWriters(from old: Catalogue, to new: Catalogue, at time: LogTime) {
        nameWritersWithoutProbe(from: old, to: new, at: time)
        guard !added.isEmpty, let before = old.dataset(code: code), let after = new.dataset(before.id) else { return }
        for agreement in old.agreements(about: before.id) where agreement.actions.contains(.write) {
            // One that gives the right up is not stopped by the field.
            guard let kept = new.agreement(code: agreement.code), kept.state == .approved, kept.actions.contains(.write)
            else { continue }
            // A deletion needs the fields that a put needs, and no unique index stops it.
            let isStopped = old.systems(of: agreement.consumer).contains { consumer in
                let plan = AccessPlan.compile(for: consumer, dataset: before, in: old, at: time).withoutPauses
                guard plan.allows(.delete),
                    plan.grants.contains(where: { $0.source == .agreement(code: agreement.code) }),
                    let consumer = new.principal(consumer.id)
                else { return false }
                return !AccessPlan.compile(for: consumer, dataset: after, in: new, at: time).withoutPauses.allows(
                    .delete)
            }
            guard isStopped else { continue }
            let names = added.joined(separator: ", ")
            let detail =
                kept.actions(on: after).contains(.add) && kept.allowsWriting(after.requiredFields, of: after)
                ? "can still add and update records, but no longer replace or delete them: it lacks \(names)"
                : "can no longer put or delete records: it lacks \(names)"
            lines.append(Line("~ agreement \(agreement.code)", .stopsWrites, detail: detail))
        }
    }

    // MARK: One kind each

    /// A line for each member of the object's document that differs.
    mutating func compare(
        _ old: Catalogue, _ new: Catalogue, besides: [String] = [], _ effect: (String) -> Effect = { _ in .none }
    ) {
        guard let after = new.document(of: kind, code: code) else { return }
        let before = old.document(of: kind, code: code)
        for member in after.members ?? [] where !besides.contains(member.name) && before?[member.name] != member.value {
            let text = (before?[member.name].map { "\(Self.shown($0))→" } ?? "") + Self.shown(member.value)
            lines.append(line("~", member.name, text, effect(member.name)))
        }
        for member in before?.members ?? [] where !besides.contains(member.name) && after[member.name] == nil {
            lines.append(line("-", member.name, Self.shown(member.value), effect(member.name)))
        }
    }

    private mutating func comparePrincipal(_ old: Catalogue, _ new: Catalogue) {
        guard let after = new.principal(path: code) else { return }
        let isReader = after.role == .consumer && after.active
        guard let before = old.principal(path: code) else {
            return lines.append(
                Line(
                    after.clerk
                        ? "+ principal, steward, clerk" : after.steward ? "+ principal, steward" : "+ principal",
                    isReader ? .showsMore : .none))
        }
        // An attribute that is gone makes conditions unknown, which shows nothing; any other value may fit other
        // records.
        let isNewValue = after.attributes.contains { !before.attributes.contains($0) }
        let isNewIdentity = after.identities.contains { !before.identities.contains($0) }
        compare(old, new) { member in
            switch member {
            case "active": after.active ? .showsMore : .none
            case "attributes": isReader && isNewValue ? .showsMore : .none
            case "clerk": isReader && after.clerk ? .showsMore : .none
            case "steward": isReader && after.steward ? .showsMore : .none
            case "identities": isReader && isNewIdentity ? .showsMore : .none
            default: .none
            }
        }
    }

    private mutating func compareDataset(_ old: Catalogue, _ new: Catalogue) {
        guard let after = new.dataset(code: code) else { return }
        guard let before = old.dataset(code: code) else {
            lines.append(Line("+ dataset"))
            if after.listed { lines.append(Line("~ listed true", .showsMore)) }
            compareIndexes(nil, after)
            return compareChanges(from: false, to: after.keepsChanges)
        }
        fields = after.schema.fields
        let shown = AccessPlan.fields(ofClassOf: before), showing = AccessPlan.fields(ofClassOf: after)
        func isOpened(_ field: FieldID) -> Bool { showing.contains(field) && !shown.contains(field) }
        // To show a field is to show the keys of all records; those of a code list are shown without any.
        let opensKeys = AccessPlan.showsEverybody(after) && !AccessPlan.showsEverybody(before)
        let opens = opensKeys || before.schema.fields.contains { isOpened($0.id) }
        compare(old, new, besides: ["fields", "person", "changes", "indexes", "successors"]) { member in
            switch member {
            case "owner": .showsMore
            case "listed": after.listed ? .showsMore : .none
            case "class": opens ? .showsMore : .none
            case "kind": opensKeys ? .showsMore : .none
            default: .none
            }
        }
        for field in before.schema.fields where after.schema.field(field.id) == nil {
            removed.append(field.id)
            lines.append(Line("- field \(field.name)", .losesData))
        }
        for field in after.schema.fields {
            let previous = before.schema.field(field.id)
            if field.required, previous?.required != true { required.append(field.id) }
            if let list = field.codeList, previous?.codeList != list { codeLists.append((field.id, list)) }
            guard let previous else {
                lines.append(Line("+ field \(field.name)", opensKeys && isOpened(field.id) ? .showsMore : .none))
                added.append(field.name)
                continue
            }
            if !previous.name.utf8.elementsEqual(field.name.utf8) {
                lines.append(Line("~ field \(previous.name)→\(field.name)"))
            }
            if previous.sensitivity != field.sensitivity {
                let change = "~ \(field.name).sensitivity \(previous.sensitivity.name)→\(field.sensitivity.name)"
                lines.append(Line(change, isOpened(field.id) ? .showsMore : .none))
            }
            let others = [
                ("title", previous.title != field.title), ("required", previous.required != field.required),
                ("codeList", previous.codeList != field.codeList), ("maxBytes", previous.maxBytes != field.maxBytes),
            ]
            for (member, differs) in others where differs { lines.append(Line("~ \(field.name).\(member)")) }
        }
        compareLogging(before, after)
        compareChanges(from: before.keepsChanges, to: after.keepsChanges)
        compareIndexes(before, after)
    }

    private mutating func compareChanges(from before: Bool, to after: Bool) {
        guard before != after else { return }
        let kept = "keys of deleted records, and their values that agreements' conditions name, stay for 35 days"
        let ended = "consumers can no longer follow the dataset; stored changes go now"
        lines.append(after ? Line("+ changes", detail: kept) : Line("- changes", detail: ended))
    }

    private mutating func compareAgreement(_ old: Catalogue, _ new: Catalogue, _ time: LogTime) {
        guard let after = new.agreement(code: code) else { return }
        func isInForce(_ agreement: Agreement) -> Bool {
            agreement.state == .approved && agreement.until.map { $0 > time } ?? true
        }
        let shows = isInForce(after)
        guard let before = old.agreement(code: code) else {
            return lines.append(Line("+ agreement, \(after.state.rawValue)", shows ? .showsMore : .none))
        }
        let wasInForce = isInForce(before)
        compare(old, new) { member in
            guard shows else { return .none }
            let isWider =
                switch member {
                case "state": !wasInForce
                case "actions": !before.actions.isSuperset(of: after.actions)
                case "fields": !after.fields.isSubset(of: before.fields) || after.actions.contains(.match)
                case "caseRequired": !after.isCaseRequired
                case "where": after.condition != nil && before.condition != nil || after.condition == nil
                case "from": (after.from ?? .zero) < (before.from ?? .zero)
                case "until": after.until == nil || before.until.map { $0 < after.until ?? $0 } ?? false
                case "recordsADay": after.recordsADay.map { $0 > before.recordsADay ?? .max } ?? true
                case "consumer", "consumerAgency": true
                default: false
                }
            return isWider ? .showsMore : .none
        }
        for member in old.waitingMembers(of: before) where after[member: member].state == .approved {
            lines.append(Line("+ member \(member)", .showsMore))
        }
        // It has all fields already, and says `*` for the first time.
        if lines.isEmpty, before.starBound != after.starBound { lines.append(Line("~ fields *")) }
    }

    /// A line for each member that joins or leaves, with the agreements that it gets or loses.
    private mutating func compareGroup(_ old: Catalogue, _ new: Catalogue, _ time: LogTime) {
        guard let after = new.group(code: code) else { return }
        guard let before = old.group(code: code) else { return lines.append(Line("+ group")) }
        compare(old, new, besides: ["members"])
        let agreements = new.agreements(with: .group(after.id)).filter {
            ($0.state == .approved || $0.state == .suspended) && $0.term(at: time) != .past
        }
        for member in after.members where before.member(member.code) == nil {
            let given = agreements.filter { $0.state(ofMember: member.code).state == .approved }.map(\.code)
            let waiting = agreements.filter { $0.state(ofMember: member.code).state == .proposed }.map(\.code)
            var parts = given.isEmpty ? [] : ["agreements: \(given.abridged())"]
            if !waiting.isEmpty { parts.append("after the owner's acceptance: \(waiting.abridged())") }
            let effect: Effect = parts.isEmpty ? .none : .showsMore
            lines.append(Line("+ member \(member.code)", effect, detail: parts.joined(separator: "; ")))
        }
        let lost = agreements.isEmpty ? "" : "agreements: \(agreements.map(\.code).abridged())"
        for member in before.members where after.member(member.code) == nil {
            lines.append(Line("- member \(member.code)", detail: lost))
        }
    }

    private mutating func compareRules(_ old: Catalogue, _ new: Catalogue) {
        guard let after = new.rules else { return }
        let publishes = after.publish.contains { old.rules?.publish.contains($0) != true }
        guard let before = old.rules else { return lines.append(Line("+ rules", publishes ? .showsMore : .none)) }
        let names = before.unnamed.contains { !after.isUnnamed(agency: $0) }
        compare(old, new, besides: ["holidays"]) { member in
            (member == "publish" && publishes) || (member == "unnamed" && names) ? .showsMore : .none
        }
        // By days: two long lists would be cut before they differ.
        for (sign, days, others) in [("+", after.holidays, before.holidays), ("-", before.holidays, after.holidays)] {
            let texts = days.filter { !others.contains($0) }.map {
                Document.string(CalendarDate(day: $0.rawValue).text)
            }
            if !texts.isEmpty { lines.append(Line("\(sign) holidays \(Self.shown(.array(texts)))")) }
        }
    }

    /// Members that hold what people wrote.
    private static let texts: Set<String> = [
        "name", "purpose", "where", "attributes", "identities", "about", "reference",
    ]
    /// The text members of an issuer, whose `consumer` is the name of a claim.
    private static let issuerTexts: Set<String> = ["issuer", "consumer", "require", "endUser", "purpose", "case"]

    private func line(_ sign: String, _ member: String, _ value: String, _ effect: Effect) -> Line {
        (kind == .issuer ? Self.issuerTexts : Self.texts).contains(member)
            ? Line("\(sign) \(member)", effect, detail: value) : Line("\(sign) \(member) \(value)", effect)
    }

    /// A value in a line, shortened: a condition may have thousands of characters.
    private static func shown(_ value: Document) -> String {
        let text =
            switch value {
            case .null: "–"
            case let .bool(value): "\(value)"
            case let .int(value): "\(value)"
            case let .double(value): "\(value)"
            case let .string(value): value
            case let .array(values): values.map(shown).joined(separator: ",")
            case let .object(members): members.map { "\($0.name)=\(shown($0.value))" }.joined(separator: ",")
            }
        return text.shortened(toBytes: Limits.nameBytes)
    }
}
