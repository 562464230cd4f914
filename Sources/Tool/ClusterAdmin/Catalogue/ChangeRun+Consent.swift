import AdminWire
import Console
import KhoClient
import Localization
import Records

extension ChangeRun {
    /// The preview of the changes, once a person has agreed to its risks. Throws if there are some and nobody agrees.
    package func agreedPlan(of changes: [ObjectChange]) async throws(CommandError) -> ChangeOutcome {
        let plan: ChangeOutcome
        do throws(CommandError) { plan = try await preview(changes) } catch { throw error.after(0, of: changes.count) }
        guard !plan.risks.isEmpty else { return plan }
        if Confirmation.isPossible { StandardStreams.writeError(asItIs: plan.plannedText(colours: false)) }
        plan.tellRisks()
        try Confirmation.ask(
            "apply these changes", act: "this plan", remedy: "--yes to apply it, or kho diff to see all of it",
            refusal: "nothing was applied")
        // A node of release 0.8.0 names no version of its catalogue, and cannot refuse another one.
        if plan.policyIndex == nil, try await preview(changes).lines.map(\.claim) != plan.lines.map(\.claim) {
            throw CommandError(
                ErrorCode.refused.rawValue, "the catalogue has changed since the plan was shown; repeat the command")
        }
        return plan
    }
}

extension ChangeOutcome {
    /// Prints what needs consent.
    package func tellRisks() {
        for risk in risks { StandardStreams.note("needs consent: \(risk)") }
    }

    /// What the nodes do only with consent. Those of release 0.8.0 name no risks, so every line that may be one counts.
    var risks: [Message] {
        guard policyIndex == nil else {
            return objects.map(\.result).flatMap { object in
                (object.risks ?? []).map {
                    "\(Message("\(words: object.kind) \(object.code)")): \(Message.relayed($0))"
                }
            }
        }
        let updated = Set(objects.map(\.result).filter { $0.effect == "updated" }.map(\.objectName))
        return lines.filter { $0.mayBeRisk && updated.contains($0.objectName) }.map {
            "\(Message("\(words: $0.kind) \($0.code)")): \(Message.word($0.change))"
        }
    }
}

extension ChangeLine {
    /// The line without a count of records, which changes with every write.
    fileprivate var claim: [String] { [kind, code, change, effect == "LOSES DATA" ? "" : detail] }

    fileprivate var mayBeRisk: Bool {
        let ends = change.split(separator: " ").last?.split(separator: "→") ?? []
        let grades = ends.compactMap { Sensitivity(name: String($0)) }
        return ["dataset", "principal"].contains(kind)
            && (["LOSES DATA", "SHOWS MORE"].contains(effect) || grades.count == 2 && grades[1] < grades[0]
                || change.hasPrefix("- keySensitivity ") || change.hasPrefix("~ class ") && ends.last == "open"
                || change.hasPrefix("- index ") && change.contains(" unique "))
    }
}
