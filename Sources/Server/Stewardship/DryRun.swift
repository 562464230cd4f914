import Catalogue
import Core
import Store
import Wire

/// What a command would do, found on a copy of the catalogue.
struct DryRun: Sendable {
    let answer: Document
    let isUnchanged: Bool
    /// What it makes of its object, for the audit line.
    let terms: [Document]
    /// The agency whose turn the change takes; nil if it needs none.
    let throttled: AgencyID?

    /// Throws what the state machine would answer.
    init(
        _ command: StewardCommand, by principal: PrincipalID, as asker: Asker, in catalogue: Catalogue,
        after state: AppliedState
    ) throws(StewardError) {
        guard asker != .system, asker != .anonymous else { throw .denied }
        var copy = catalogue
        let result: StewardCommandResult
        do throws(StewardCommandError) {
            result = try copy.perform(command, by: principal, at: state.position.index.next, time: state.time)
        } catch { throw StewardError(Rejection(of: error)) }
        (answer, isUnchanged) = (result.answer, result.isUnchanged)
        terms = result.results.compactMap(copy.auditTerms)
        if case .steward(let agency) = asker, !command.takesAway { throttled = agency } else { throttled = nil }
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
