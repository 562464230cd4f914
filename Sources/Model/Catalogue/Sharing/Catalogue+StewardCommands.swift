import Core
import Records

/// Who may act on what. A steward's right is decided before anything that depends on the object, so that an object
/// which is not its agency's gives the same answer as none.
extension Catalogue {
    /// Carries out a command as of a log index and the log's time there. Changes nothing if it throws. Deterministic.
    package mutating func perform(
        _ command: StewardCommand, by id: PrincipalID, at index: LogIndex, time: LogTime
    ) throws(StewardCommandError) -> StewardCommandResult {
        guard let principal = principal(id), principal.active else { throw .unauthenticated }
        guard principal.role == .administrator || principal.actsAsSteward else {
            throw .denied
        }
        let actor = CommandActor(
            principal: principal, path: path(of: id), index: index, time: time, endUser: command.endUser)
        let results: [CatalogueResult]
        do throws(CatalogueError) { results = try carryOut(command, actor) } catch { throw .refused(error) }
        guard let result = results.first else { throw .denied }
        if results.contains(where: { $0.effect != .unchanged }) { changed(at: index) }
        var members = result.summary.members ?? []
        if result.kind == .agreement, let state = agreement(code: result.code)?.state {
            members.append(.init("state", .string(state.rawValue)))
        }
        if results.count > 1 { members.append(.init("also", .array(results.dropFirst().map(\.summary)))) }
        return StewardCommandResult(results: results, answer: .object(members))
    }

    /// The agency that an agreement is with; nil for a group.
    package func consumerAgency(of agreement: Agreement) -> AgencyID? {
        switch agreement.consumer {
        case let .agency(id): id
        case let .principal(id): principal(id)?.agency
        case .group: nil
        }
    }

    /// Carries out the command. There is no result if the actor is denied.
    private mutating func carryOut(_ command: StewardCommand, _ actor: CommandActor)
        throws(CatalogueError) -> [CatalogueResult]
    {
        try expectAcceptable(command)
        let allowed: [String] = command.verb.allowedMembers(forAdministrator: !actor.isSteward, at: level).map(
            \.rawValue)
        let reader = try DocumentReader(command.document, level: level, allowed: allowed)
        switch command.verb {
        case .propose: return try propose(reader, actor).map { [$0] } ?? []
        case .extend: return try extend(reader, actor)
        case .offer:
            guard let dataset = try ownDataset(code: try reader.text("code"), actor) else { return [] }
            return [try offer(dataset, reader, actor)]
        case .pauseDataset, .review, .confirm:
            guard let old = try ownDataset(code: try reader.text("code"), actor) else { return [] }
            var new = old
            switch command.verb {
            case .review: new.reviewed = actor.stamp(.review, reason: try reader.reason())
            case .confirm: new.confirmed = actor.stamp(.confirm, reason: try reader.reason())
            default: new = try paused(old, reader, actor)
            }
            var result = try result(new, replacing: old, code: old.code)
            result.notes = new.pauses.notes(replacing: old.pauses, at: actor.time)
            put(new)
            return [result]
        case .withdraw, .approve, .refuse, .suspend, .revoke, .pauseAgreement:
            let code = try reader.text("code")
            guard let old = try ownAgreement(code: code, asConsumer: command.verb == .withdraw, actor) else {
                return []
            }
            let members = try reader.memberCodes(atMost: Limits.decidedMembers)
            var new: Agreement
            switch command.verb {
            case _ where members != nil:
                new = try deciding(command.verb, onMembers: members ?? [], of: old, reader, actor)
            case .approve: new = try approved(old, reader, actor)
            case .withdraw: new = try old.answering(.withdraw, reason: try reader.reason(), actor)
            case .refuse: new = try old.answering(.refuse, reason: try reader.requiredReason(), actor)
            case .suspend: new = try old.suspending(reason: try reader.reason(), actor)
            case .revoke: new = try old.revoking(reason: try reader.reason(), actor)
            default: new = try paused(old, reader, actor)
            }
            holdStoppedMembers(of: &new, replacing: old)
            var result = try result(new, replacing: old, code: old.code)
            result.notes = new.pauses.notes(replacing: old.pauses, at: actor.time)
            if command.verb == .approve { result.notes += notes(onApproved: new, replacing: old, members: members) }
            put(new)
            guard let members, command.takesAway else { return [result] }
            let others = new == old ? [] : hold(members, besides: new, at: actor.time)
            result.notes += notes(onStopped: members, of: new, at: actor.time)
            return [result] + others
        }
    }

    private func expectAcceptable(_ command: StewardCommand) throws(CatalogueError) {
        guard command.verb != .extend || level.extendsTerms else { throw .needs(.five) }
        guard command.verb != .offer || level.knowsGroups else { throw .needs(.seven) }
        guard level.knowsStewardship else { throw .needs(.three) }
        if let expected = command.policyIndex, expected != policyIndex || !level.guardsDecisions {
            throw CatalogueError(path: StewardCommand.overtakenPath, message: "the catalogue has changed meanwhile")
        }
        guard command.document.encoded().count <= Limits.actBytes else {
            throw CatalogueError(path: "", message: "a request has at most \(Limits.actBytes) bytes")
        }
        guard command.endUser.utf8.count <= Limits.disclosureTextBytes else {
            throw CatalogueError(path: "endUser", message: "expected 1 to \(Limits.disclosureTextBytes) bytes of text")
        }
        // Any normal form will do: the spelling of a name in a token must not stop a suspension.
        guard !command.endUser.utf8.contains(where: { $0 < 0x20 || $0 == 0x7F }) else {
            throw CatalogueError(path: "endUser", message: "control characters are not allowed")
        }
    }

    /// The dataset; nil unless the actor acts for the owner. Only an administrator is told that there is none.
    private func ownDataset(code: String, _ actor: CommandActor) throws(CatalogueError) -> Dataset? {
        if let dataset = dataset(code: code) { return actor.acts(for: dataset.owner) ? dataset : nil }
        guard !actor.isSteward else { return nil }
        throw CatalogueError(
            path: "code", message: "no such dataset\(NearestName.hint(code, among: datasets.map(\.code)))")
    }

    /// The agreement; nil unless the actor acts for the dataset's owner, or for the consumer.
    func ownAgreement(code: String, asConsumer: Bool, _ actor: CommandActor) throws(CatalogueError)
        -> Agreement?
    {
        guard actor.isSteward else { return try existingAgreement(code: code) }
        guard let agreement = agreement(code: code), let dataset = dataset(agreement.dataset) else { return nil }
        guard asConsumer else { return actor.acts(for: dataset.owner) ? agreement : nil }
        // An administrator's draft on an unlisted dataset is not the consumer's to know.
        let isKnown = dataset.listed || agreement.proposed?.isBySteward == true
        return isKnown && actor.acts(for: consumerAgency(of: agreement)) ? agreement : nil
    }

    /// The agreement of this code. Only for an administrator: the error hints at any agreement's code.
    func existingAgreement(code: String) throws(CatalogueError) -> Agreement {
        if let agreement = agreement(code: code) { return agreement }
        let hint = wasDeleted(.agreement, code) ? "" : NearestName.hint(code, among: agreements.map(\.code))
        throw CatalogueError(path: "code", message: "no such agreement\(hint)")
    }
}

extension CatalogueError {
    static func needs(_ level: Level, at path: String = "") -> CatalogueError {
        CatalogueError(path: path, message: "this needs level \(level); kho cluster upgrade raises the level")
    }
}

extension DocumentReader {
    /// The member `reason`, of at most `Limits.reasonBytes`.
    func reason() throws(CatalogueError) -> String? {
        if let text = value("reason")?.string, !(1...Limits.reasonBytes).contains(text.utf8.count) {
            throw CatalogueError(path: "reason", message: "expected 1 to \(Limits.reasonBytes) bytes of text")
        }
        return try optionalText("reason", maxBytes: Limits.reasonBytes)
    }

    func requiredReason() throws(CatalogueError) -> String {
        guard let reason = try reason(), !reason.isBlank else {
            throw CatalogueError(path: "reason", message: "missing")
        }
        return reason
    }

    /// A time, or the beginning or end of a day in Vietnam.
    func moment(_ name: String, isEnd: Bool) throws(CatalogueError) -> LogTime? {
        let ofDay = value(name)?.string.flatMap { Catalogue.momentInVietnam($0, isEnd: isEnd) }
        guard let milliseconds = ofDay.flatMap({ TimestampText.parse($0) }) else { return try time(name) }
        return LogTime(milliseconds: milliseconds)
    }
}

extension String {
    /// Whether it has nothing but spaces.
    var isBlank: Bool { utf8.allSatisfy { $0 == UInt8(ascii: " ") } }
}
