import Core

/// The verb `extend`, which moves the last day of agreements and leaves their other terms, states and pauses alone.
extension Catalogue {
    /// Whether the owner's steward could extend the agreement at this time.
    package func isExtendable(_ agreement: Agreement, at time: LogTime) -> Bool {
        agreement.obstacleToExtension(at: time, bySteward: true) == nil
    }

    /// An approved agreement that gives the same consumer as much, from this one's end on or already now, and lasts
    /// longer. Nobody needs to be reminded of this one's end then.
    package func successor(of agreement: Agreement, at time: LogTime) -> Agreement? {
        guard let end = agreement.until, let existing = dataset(agreement.dataset)?.schema.mask else { return nil }
        return agreements(heldBy: agreement.consumer, about: agreement.dataset).last { next in
            next.state == .approved && next.until.map { $0 > max(end, time) } != false
                && next.from ?? .zero <= max(end, time) && next.actions.isSuperset(of: agreement.actions)
                && agreement.fields.intersection(existing).isSubset(of: next.fields)
                && next.condition.map { agreement.condition?.includes($0) == true } != false
        }
    }

    /// Extends all agreements that the request names, or none. There is no result if the actor is denied any of them.
    mutating func extend(_ reader: DocumentReader, _ actor: CommandActor) throws(CatalogueError) -> [CatalogueResult] {
        var agreements: [Agreement] = []
        for code in try Self.codes(reader) {
            guard let found = try ownAgreement(code: code, asConsumer: false, actor) else { return [] }
            if !agreements.contains(where: { $0.id == found.id }) { agreements.append(found) }
        }
        guard let until = try reader.moment("until", isEnd: true) else {
            throw CatalogueError(path: "until", message: "missing")
        }
        try until.expectAfter(actor.time)
        let stamp = actor.stamp(.extend, reason: try reader.reason())
        let letter = try reader.optionalText("reference")
        var results: [CatalogueResult] = []
        for (index, old) in agreements.enumerated() {
            try agreements[index].extend(to: until, stamp, letter: letter)
            results.append(try result(agreements[index], replacing: old, code: old.code))
        }
        for agreement in agreements { put(agreement) }
        return results
    }

    private static func codes(_ reader: DocumentReader) throws(CatalogueError) -> [String] {
        let others = try reader.array("also") ?? []
        guard others.count < Limits.extendedAgreements, others.allSatisfy({ $0.string != nil }) else {
            throw CatalogueError(
                path: "also", message: "expected the codes of at most \(Limits.extendedAgreements) agreements")
        }
        return [try reader.text("code")] + others.compactMap(\.string)
    }
}

extension Agreement {
    /// Whether an administrator has shortened the term since the first approval.
    enum Shortening: UInt8, Comparable, Sendable {
        case no = 1
        /// An administrator changed the agreement at a level that did not note how.
        case possibly
        case yes

        static func < (a: Shortening, b: Shortening) -> Bool { a.rawValue < b.rawValue }
    }

    var shortening: Shortening {
        let isAmended = decided?.act == .approve && decided?.isBySteward == false && decided != answered
        return notedShortening ?? (isAmended ? .possibly : .no)
    }

    /// Notes what a change has done to the term. An administrator who lengthens it takes a shortening back.
    mutating func noteTerm(replacing old: Agreement, byAdministrator: Bool) {
        guard self != old, old.state != .proposed else { return }
        notedShortening = old.shortening
        guard byAdministrator, until != old.until else { return }
        notedShortening = (until?.milliseconds ?? .max) < (old.until?.milliseconds ?? .max) ? .yes : .no
    }

    fileprivate func obstacleToExtension(at time: LogTime, bySteward: Bool) -> String? {
        guard state == .approved || state == .suspended else {
            return "agreement \(code) cannot be extended: its state is \(state.rawValue)"
        }
        guard let until else { return "agreement \(code) has no last day" }
        guard time.milliseconds < until.milliseconds + Limits.extensionDays * 86_400_000 else {
            return "agreement \(code) ended more than \(Limits.extensionDays) days ago; make another one"
        }
        if shortening == .yes { return "an administrator has shortened agreement \(code); make another one" }
        guard bySteward, shortening == .possibly else { return nil }
        return "an administrator may have shortened agreement \(code) before the upgrade, so only one can extend it"
    }

    /// Leaves an agreement that has this end as it is, so that the request can be sent again.
    fileprivate mutating func extend(to end: LogTime, _ stamp: Stamp, letter: String?) throws(CatalogueError) {
        if let obstacle = obstacleToExtension(at: stamp.time, bySteward: stamp.isBySteward) {
            throw CatalogueError(path: "code", message: obstacle)
        }
        guard let old = until, old != end else { return }
        guard old < end else {
            throw CatalogueError(path: "until", message: "agreement \(code) already lasts longer")
        }
        guard stamp.isBySteward || isNew(reference: letter) else {
            throw CatalogueError(path: "reference", message: "an extension needs the number of the owner's new letter")
        }
        try take(reference: letter, mustBeNew: false)
        until = end
        extended = stamp
        notedShortening = .no
        if ownersWord == nil { ownersWord = .consent }
        // The file that made it still has the old last day.
        isOwnersDecision = true
    }
}
