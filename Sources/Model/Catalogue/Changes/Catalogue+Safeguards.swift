import Core

/// Refuses changes that would give a right which nobody has asked for.
///
/// A node calls these on the copy on which it has tried a change, before it proposes the change. So they hold for
/// every door, and no entry of the log depends on them.
extension Catalogue {
    /// Throws if a file or a verb has made an object that shows more than its author can expect.
    ///
    /// - Parameter document: as it was written.
    package func expectNoOmission(in result: CatalogueResult, by document: Document, since old: Catalogue)
        throws(CatalogueError)
    {
        if result.kind == .dataset, let new = dataset(code: result.code) {
            let before = old.dataset(code: new.code)
            let least = new.leastKeySensitivity
            let opens = before.map { $0.sharing == .sharedOnRequest && new.keySensitivity == .public } ?? true
            if opens, new.mayPublishPersons, document["keySensitivity"] ?? .null == .null {
                throw CatalogueError(
                    path: "keySensitivity",
                    message: "missing; the dataset has personal fields, and its class shows the keys without an "
                        + "agreement; write public only if a key tells nothing about a person")
            }
            guard new.keySensitivity < least, least != before?.leastKeySensitivity else { return }
            throw CatalogueError(path: "keySensitivity", message: "a part of the key is \(least.name); write that here")
        }
        guard result.kind == .agreement, let new = agreement(code: result.code), let dataset = dataset(new.dataset)
        else { return }
        let before = old.agreement(code: new.code)
        var isOfOwner = new.consumer == .agency(dataset.owner)
        if case .principal(let id) = new.consumer { isOfOwner = principal(id)?.owns(dataset) == true }
        guard !isOfOwner || new.consumer == before?.consumer || new.state == .revoked else {
            throw CatalogueError(
                path: new.consumer == .agency(dataset.owner) ? "consumerAgency" : "consumer",
                message: "a system of the owner has all rights, whatever an agreement says; "
                    + "give the principal limited: true, and name it as consumer")
        }
        if !level.grantsNothingByOmission, new.begins(replacing: before), !stoppedMembers(reachedBy: new).isEmpty {
            throw CatalogueError(
                path: "consumerGroup",
                message: "a member is suspended or revoked in another agreement, and only level 8 keeps it out of "
                    + "this one; kho cluster upgrade raises the level")
        }
    }

    /// Throws if a file has narrowed a suspended agreement, and put it into force with that.
    package func expectNoLifting(in result: CatalogueResult, since old: Catalogue) throws(CatalogueError) {
        guard result.kind == .agreement, let before = old.agreement(code: result.code), before.state == .suspended,
            let new = agreement(before.id), new.state == .approved
        else { return }
        let keepsAll =
            new.actions.isSuperset(of: before.actions) && before.fields.isSubset(of: new.fields)
            && new.recordsADay ?? .max >= before.recordsADay ?? .max && (before.isCaseRequired || !new.isCaseRequired)
            && new.until?.milliseconds ?? .max >= before.until?.milliseconds ?? .max
            && new.from ?? .zero <= before.from ?? .zero && (new.condition == nil || new.condition == before.condition)
        guard !keepsAll else { return }
        throw CatalogueError(
            path: "state",
            message: "the agreement is suspended, and a file that narrows it does not lift that; leave out state, "
                + "or use kho agreement approve \(new.code) --lift")
    }

    /// Throws if a verb that narrows has lifted a suspension, or days of a pause. Only a request with `lift` may.
    package func expectNoLifting(by command: StewardCommand, since old: Catalogue, at time: LogTime)
        throws(CatalogueError)
    {
        let code = command.document.code("code") ?? ""
        func pauses(in catalogue: Catalogue) -> Pauses {
            let isOfDataset = command.verb == .pauseDataset
            return (isOfDataset ? catalogue.dataset(code: code)?.pauses : catalogue.agreement(code: code)?.pauses)
                ?? Pauses()
        }
        if command.narrows, let state = old.agreement(code: code)?.state, state == .suspended || state == .ended {
            throw .liftsSuspension
        }
        guard command.verb.isPause, !pauses(in: self).notes(replacing: pauses(in: old), at: time).isEmpty else {
            return
        }
        throw CatalogueError(
            path: "lift", message: "this would give back days of the pause that it replaces; cover them, or ask for it")
    }
}

extension CatalogueError {
    /// The refusal of an approval that narrows a suspended or ended agreement without `lift`.
    package static let liftsSuspension: CatalogueError = CatalogueError(
        path: "lift", message: "the agreement is suspended or ended, and narrowing it lifts that only if you ask for it"
    )
}
