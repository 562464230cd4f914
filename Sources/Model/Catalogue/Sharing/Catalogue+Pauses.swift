import Core
import Records

/// Announcing and cancelling pauses. A pause is a suspension: no steward ends an administrator's, and an administrator
/// ends a steward's only with a reference.
extension Catalogue {
    func paused(_ old: Agreement, _ reader: DocumentReader, _ actor: CommandActor) throws(CatalogueError) -> Agreement {
        var new = old
        new.pauses = try pauses(old.pauses, reader, actor)
        guard new != old else { return old }
        if let pause = new.pauses.last {
            try old.expectApprovedOnce()
            guard old.until.map({ pause.from < $0 }) ?? true else {
                throw CatalogueError(path: "from", message: "the agreement's term ends before the pause begins")
            }
        }
        let reference = try reader.optionalText("reference")
        let overrides = Self.overridesSteward(old.pauses, actor)
        if overrides || old.isNew(reference: reference) { try new.take(reference: reference, mustBeNew: overrides) }
        return new
    }

    /// A dataset has no `reference`, so its pauses remember the letters that have overridden a steward.
    func paused(_ old: Dataset, _ reader: DocumentReader, _ actor: CommandActor) throws(CatalogueError) -> Dataset {
        var new = old
        new.pauses = try pauses(old.pauses, reader, actor)
        let reference = try reader.optionalText("reference")
        guard new != old, Self.overridesSteward(old.pauses, actor) else { return new }
        guard let reference, reference.isLetter(besides: old.pauses.letters) else { throw .needsReference }
        new.pauses.letters = (old.pauses.letters + [reference]).suffix(Limits.pastReferences)
        return new
    }

    private static func overridesSteward(_ pauses: Pauses, _ actor: CommandActor) -> Bool {
        !actor.isSteward && pauses.pending(at: actor.time)?.announced.isBySteward == true
    }

    private func pauses(_ old: Pauses, _ reader: DocumentReader, _ actor: CommandActor) throws(CatalogueError) -> Pauses
    {
        let (time, pending) = (actor.time, old.pending(at: actor.time))
        var asked: Pause?
        if try reader.bool("cancel", default: false) {
            if let name = ["from", "until", "urgent"].first(where: { reader.value($0).map { $0 != false } ?? false }) {
                throw CatalogueError(path: name, message: "it cannot be given with cancel")
            }
            guard pending != nil else { return old }
        } else {
            let pause = try self.pause(reader, actor)
            if let pending, max(pending.from, time) == pause.from, pending.until == pause.until,
                pending.announced.reason == pause.announced.reason, !Self.overridesSteward(old, actor)
            {
                return old
            }
            // Replacing it would give the rights back without anybody saying so.
            guard !old.isInForce(at: time) || pause.from == time else {
                throw CatalogueError(path: "from", message: "a pause is in force; cancel it first, or begin now")
            }
            if try !reader.bool("urgent", default: false) { try expectNotice(of: pause, at: time) }
            asked = pause
        }
        guard !actor.isSteward || pending?.announced.isBySteward != false else {
            throw CatalogueError(
                path: "code", message: "an administrator has announced the pause, and only one changes it")
        }
        var new = old
        new.set(asked, at: time)
        return new
    }

    /// The pause that the document announces. It never begins before its entry.
    private func pause(_ reader: DocumentReader, _ actor: CommandActor) throws(CatalogueError) -> Pause {
        let isUrgent = try reader.bool("urgent", default: false)
        guard let from = try reader.moment("from", isEnd: false) ?? (isUrgent ? actor.time : nil) else {
            throw CatalogueError(path: "from", message: "missing")
        }
        guard let until = try reader.moment("until", isEnd: true) else {
            throw CatalogueError(path: "until", message: "missing")
        }
        try until.expectAfter(actor.time)
        guard from < until else { throw CatalogueError(path: "until", message: "the pause ends before it begins") }
        let announced = actor.stamp(.pause, reason: try reader.requiredReason())
        return Pause(from: max(from, actor.time), until: until, announced: announced)
    }

    private func expectNotice(of pause: Pause, at time: LogTime) throws(CatalogueError) {
        guard let first = rules?.firstDayOfPause(announcedAt: time), pause.from.milliseconds < first.start else {
            return
        }
        let day = CalendarDate(day: first.rawValue).text
        throw CatalogueError(
            path: "from", message: "the notice allows no pause before \(day); an earlier one must be urgent")
    }
}

extension Pauses {
    /// Names the pause that another one has replaced: its notice may be too late to give again.
    func notes(replacing old: Pauses, at time: LogTime) -> [CatalogueNote] {
        guard let gone = old.pending(at: time), let last, last.from > max(gone.from, time) || last.until < gone.until
        else { return [] }
        func day(_ milliseconds: Int64) -> String { CalendarDate(day: LocalDay(at: milliseconds).rawValue).text }
        let days = "from \(day(gone.from.milliseconds)) until \(day(gone.until.milliseconds - 1))"
        return [CatalogueNote(kept: "pause", reason: "it replaces the one \(days)", isRemark: true)]
    }
}
