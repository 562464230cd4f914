import Catalogue
import Core
import Store
import Wire

/// What a command would do, found on a copy of the catalogue.
struct DryRun: Sendable {
    /// The command for the log: without `seen` and `lift`, and bound to the catalogue where their checks need that.
    let command: StewardCommand
    /// The catalogue after the command.
    let outcome: Catalogue
    /// The object's digest before the command; nil unless the verb takes it, and the asker acts for the owner.
    let seen: String?
    let answer: Document
    let isUnchanged: Bool
    /// What it makes of its object, for the audit line.
    let terms: [Document]
    /// The agency whose turn the change takes; nil if it needs none.
    let throttled: AgencyID?

    /// Throws what the state machine would answer, or that the object is not as the request has `seen` it.
    init(
        _ request: StewardCommand, by principal: PrincipalID, as asker: Asker, in catalogue: Catalogue,
        after state: AppliedState
    ) throws(StewardError) {
        guard asker != .system, asker != .anonymous else { throw .denied }
        let (command, expected) = try Self.split(request, in: catalogue)
        let object: OwnedObject? = OwnedObject(of: command, for: asker, in: catalogue)
        let seen: String? = object?.digest(in: catalogue)
        let isStale: Bool = expected != nil && seen != nil && expected != seen
        var copy = catalogue
        let result: StewardCommandResult
        do throws(StewardCommandError) {
            result = try copy.perform(command, by: principal, at: state.position.index.next, time: state.time)
        } catch { throw isStale ? StewardError.refused(.changedSinceSeen) : StewardError(Rejection(of: error)) }
        if isStale {
            // A request that is sent twice finds its own work.
            guard result.isUnchanged, let stamp = object?.stamp(of: command),
                stamp.principal == catalogue.path(of: principal), (stamp.endUser ?? "") == command.endUser
            else { throw .refused(.changedSinceSeen) }
        }
        let lifts: Bool = request.document["lift"] == true
        do throws(CatalogueError) {
            for made in result.results { try copy.expectNoOmission(in: made, by: command.document, since: catalogue) }
            if !lifts { try copy.expectNoLifting(by: command, since: catalogue, at: state.time) }
        } catch { throw StewardError(Rejection(of: StewardCommandError.refused(error))) }
        (self.command, self.seen, outcome) = (command, seen, copy)
        var members: [Document.Member] = result.answer.members ?? []
        if command.verb == .approve, expected == nil, !lifts, command.members == nil,
            let warning = object?.agreement?.approvalWarning
        {
            members.append(.init("warnings", [.string(warning)]))
        }
        (answer, isUnchanged) = (.object(members), result.isUnchanged)
        terms = result.results.flatMap { copy.auditTerms(after: $0, members: command.members) }
        if case .steward(let agency) = asker, !command.takesAway { throttled = agency } else { throttled = nil }
    }

    /// Separates the command for the log from `seen` and `lift`.
    private static func split(
        _ request: StewardCommand, in catalogue: Catalogue
    ) throws(StewardError) -> (command: StewardCommand, seen: String?) {
        guard request.verb.takesSeen, request.document.members != nil else { return (request, nil) }
        let seen: Document = request.document["seen"] ?? .null
        guard seen == .null || seen.string != nil else { throw .invalid("seen", "expected a text") }
        var command: StewardCommand = request
        command.document = request.document.removing("seen")
        if request.verb.members.contains(.lift) { command.document = command.document.removing("lift") }
        // A suspension may come between this check and the entry.
        if seen != .null || command.narrows { command.policyIndex = catalogue.policyIndex }
        return (command, seen.string)
    }
}

extension Agreement {
    /// The warning for an approval without `seen`, whose sender may not know of a colleague's suspension.
    package var approvalWarning: String? {
        state == .suspended ? "this approval lifts a suspension; kho agreement show \(code) says whose and why" : nil
    }
}

extension StewardError {
    /// The error for a rejected command. Its text names only what the caller sees.
    init(_ rejection: Rejection) {
        switch rejection.reason {
        case .unauthenticated: self = .unauthenticated
        case .denied: self = .denied
        default: self = .refused(WireError(.refused, path: rejection.path, detail: rejection.text))
        }
    }
}
