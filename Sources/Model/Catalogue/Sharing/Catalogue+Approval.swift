import Core
import Records

/// Approving an agreement, which can only narrow it, and keeping what the owner has decided from older files.
extension Catalogue {
    /// The agreement in force, narrowed as the document says.
    func approved(_ old: Agreement, _ reader: DocumentReader, _ actor: CommandActor) throws(CatalogueError) -> Agreement
    {
        guard old.state != .revoked || old.decided?.act != .withdraw else {
            throw CatalogueError(path: "code", message: "the consumer has withdrawn the proposal, and it stays revoked")
        }
        guard old.state != .revoked else { throw Agreement.staysRevoked }
        if actor.isSteward, old.state == .ended || (old.state == .suspended && !old.isSuspendedBySteward) {
            throw CatalogueError(
                path: "code",
                message: "an administrator has suspended or ended the agreement, and only one approves it again")
        }
        let (reason, reference) = (try reader.reason(), try reader.optionalText("reference"))
        var new = try narrowed(old, reader, at: actor.time)
        if actor.isSteward, old.state == .proposed { try new.until?.expectAfter(actor.time) }
        let isNarrowed = new != old
        if old.state == .approved, !isNarrowed {
            // A steward's approval of what an administrator has approved is the owner's decision on it.
            let isDone = actor.isSteward ? old.decided?.isBySteward == true : !old.isNew(reference: reference)
            if isDone { return old }
        }
        new.decide(.approved, actor.stamp(.approve, reason: reason))
        if actor.isSteward {
            new.ownersWord = .consent
        } else {
            // An administrator that only gives back what administrators have taken overrides nobody.
            let overrides = old.isOwnersDecision && (isNarrowed || old.ownersWord == .suspension)
            try new.take(reference: reference, mustBeNew: overrides)
            new.noteLetter(since: old)
            try acceptMembers(of: &new, since: old, actor)
        }
        // The file that proposed it still has the wider terms.
        if isNarrowed { new.isOwnersDecision = true }
        if level.extendsTerms { new.noteTerm(replacing: old, byAdministrator: !actor.isSteward) }
        return new
    }

    private func narrowed(
        _ old: Agreement, _ reader: DocumentReader, at time: LogTime
    ) throws(CatalogueError) -> Agreement {
        guard let dataset = dataset(old.dataset) else { return old }
        var new = old
        if let fields = try Self.fields(reader, among: old.fields, of: dataset.schema),
            fields != old.fields.intersection(dataset.schema.mask)
        {
            new.fields = fields
        }
        let granted = old.actions(on: dataset)
        let actions = try Self.actions(reader, among: granted) ?? granted
        new.actions = actions
        guard old.state == .proposed || !new.loosens(old) else {
            throw CatalogueError(
                path: "fields",
                message: "with fewer fields, match lets each be guessed more easily; make another agreement")
        }
        new.keepAdding(of: old, on: dataset)
        if granted.subtracting(actions).contains(.add) { new.wasWhole = false }
        if let further = try condition(reader, on: dataset) {
            try expectFulfillable(further, dataset.schema)
            let both = old.condition?.and(further) ?? further
            // What is shown must be applicable again.
            guard (try? dataset.condition(text(of: both, on: dataset), level: level)) != nil else {
                throw CatalogueError(path: "where", message: "together with the agreement's condition it is too long")
            }
            new.condition = both
        }
        if let until = try reader.moment("until", isEnd: true) {
            if let end = old.until, until > end {
                let text = TimestampText.write(end.milliseconds)
                throw CatalogueError(
                    path: "until", message: "an approval cannot extend the term, which ends at \(text)")
            }
            if let from = old.from, from >= until {
                throw CatalogueError(path: "until", message: "the term ends before it begins")
            }
            try until.expectAfter(time)
            new.until = until
        }
        if let limit = try reader.int("recordsADay", in: 1...Int64(old.recordsADay ?? .max)) {
            new.recordsADay = UInt32(limit)
        }
        if try reader.bool("caseRequired", default: false) { new.isCaseRequired = true }
        return new
    }

    /// The member `actions`, all of which the agreement must have.
    private static func actions(_ reader: DocumentReader, among granted: Actions) throws(CatalogueError) -> Actions? {
        guard let names = try reader.array("actions") else { return nil }
        guard !names.isEmpty else {
            throw CatalogueError(path: "actions", message: "an agreement has at least one action")
        }
        let known: [(String, Actions)] = Actions.names.filter { granted.contains($0.1) }
        var actions: Actions = []
        for (index, name) in names.enumerated() {
            guard let action = known.first(where: { $0.0.utf8.elementsEqual((name.string ?? "").utf8) }) else {
                let list: String = known.map(\.0).joined(separator: ", ")
                throw CatalogueError(
                    path: "actions[\(index)]",
                    message: "an approval cannot add an action to the agreement, which has \(list)")
            }
            actions.insert(action.1)
        }
        try actions.expectScanForWatch()
        try actions.expectWriteForAdd()
        return actions
    }

    /// The member `fields`, all of which the agreement must have.
    private static func fields(
        _ reader: DocumentReader, among granted: FieldMask, of schema: Schema
    ) throws(CatalogueError) -> FieldMask? {
        guard let names = try reader.array("fields") else { return nil }
        guard !names.isEmpty else {
            throw CatalogueError(path: "fields", message: "an agreement has at least one field")
        }
        var mask = FieldMask()
        for (index, name) in names.enumerated() {
            guard let field = name.string.flatMap({ schema.field(named: $0) }), granted.contains(field.id) else {
                let known = schema.fields.filter { granted.contains($0.id) }.map(\.name)
                throw CatalogueError(
                    path: "fields[\(index)]",
                    message: "an approval cannot add a field to the agreement, which has "
                        + known.joined(separator: ", "))
            }
            mask.insert(field.id)
        }
        return mask
    }

    /// The whole document as it takes effect: without a new reference it keeps the terms that the owner has decided,
    /// and can only take the agreement out of force. A steward's proposal stays as it was sent while it waits for an
    /// answer.
    func keepingDecision(
        of old: Agreement, _ whole: Document
    ) throws(CatalogueError) -> (whole: Document, notes: [CatalogueNote]) {
        if old.state == .proposed, old.proposed?.isBySteward == true {
            // The owner approves by the code, and must get what it has read.
            let asked = try agreement(describedBy: whole)
            guard asked.state == .proposed, asked != old else { return (whole, []) }
            let reason = "a steward's proposal does not change; refuse it, or write state: approved to decide it"
            return (document(of: old), [CatalogueNote(kept: "terms", reason: reason)])
        }
        guard old.isOwnersDecision else { return (whole, []) }
        var asked = try agreement(describedBy: whole)
        let state = asked.state
        asked.state = old.state
        guard asked != old, !old.isNew(reference: asked.reference) else { return (whole, []) }
        if level.narrowsExtendedAgreements, old.extended != nil, asked.narrows(apartFromItsEnd: old) {
            // The file may be older than the extension, and than the letter for it.
            let shown = document(of: old)
            let narrowed = ["until", "reference"].reduce(whole) { $0.replacing($1, by: shown[$1] ?? .null) }
            let reason = "the owner has extended it; to change that, write the number of its new letter as reference"
            let note = CatalogueNote(kept: "last day", reason: reason)
            return (narrowed, asked.until == old.until ? [] : [note])
        }
        let note = CatalogueNote(
            kept: "terms", reason: "the owner has decided them; write the number of its new letter as reference")
        return (document(of: old).replacing("state", by: .string(state.rawValue)), [note])
    }
}

extension Agreement {
    /// Whether it no longer requires a case number, or asks by `match` for other fields. With fewer of them, each is
    /// easier to guess.
    package func loosens(_ old: Agreement) -> Bool {
        old.isCaseRequired && !isCaseRequired || actions.contains(.match) && fields != old.fields
    }

    /// Whether it grants less than the old one, and nothing more. Last days are not compared.
    fileprivate func narrows(apartFromItsEnd old: Agreement) -> Bool {
        func isWithin(_ a: Agreement, _ b: Agreement) -> Bool {
            a.actions.isSubset(of: b.actions) && a.fields.subtracting(b.fields).isEmpty && !a.loosens(b)
                && (a.recordsADay ?? .max) <= (b.recordsADay ?? .max) && (a.from ?? .zero) >= (b.from ?? .zero)
                && b.condition.map { a.condition?.includes($0) == true } != false
        }
        // A file of an earlier letter would take back what a later one has given.
        let letters = [old.reference, old.extended?.isBySteward == false ? old.pastReferences.last : old.reference]
        guard letters.contains(where: { $0.map { Array($0.utf8) } == reference.map { Array($0.utf8) } }) else {
            return false
        }
        return consumer == old.consumer && purpose.utf8.elementsEqual(old.purpose.utf8) && isWithin(self, old)
            && !isWithin(old, self)
    }
}

extension Condition {
    /// Both conditions. A part that this one has already is not added again.
    func and(_ other: Condition) -> Condition {
        // By bytes, since texts that `==` takes for equal may hold for different records.
        let known = parts.map { Condition($0).encoded() }
        let added = other.parts.filter { !known.contains(Condition($0).encoded()) }
        return added.isEmpty ? self : Condition(.and(parts + added))
    }

    /// Whether it has every part of the other one, and so holds for no further record.
    package func includes(_ other: Condition) -> Bool { and(other).encoded() == encoded() }

    private var parts: [Node] { if case let .and(nodes) = root { nodes } else { [root] } }
}
