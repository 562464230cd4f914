import Core
import HTTPGateway
import Reports

/// Lifts a steward's suspension. For the node that is an approval, but `ApprovalForm` never sends one of a suspended
/// agreement.
struct ResumptionForm: Form {
    let agreement: Agreement
    let records: OwnRecords
    let verb: StewardVerb = .approve
    let isGuarded: Bool = true

    var visit: Visit { records.visit }
    var subject: FormSubject { FormSubject(agreement, words) }
    var title: String { say("Resume the sharing") }

    var obstacle: String? {
        if let text = words.obstacle(agreement, unless: ["suspended"]) { return text }
        guard agreement.suspended?.isBySteward == true else {
            return say("The data centre has suspended this agreement, and only it can resume it.")
        }
        return words.obstacle(ofTerm: agreement)
    }

    func questions(_ controls: Controls) async -> HTML {
        let reason: HTML = controls.paragraph(
            "reason", say("Reason (optional)"), hint: say("The other agency will read it."))
        return "\(subject.state)\(reason)"
    }

    func read(_ answers: inout Answers) { answers.takeText(.reason) }

    func check(_ answers: Answers, preview: Document) async -> Check {
        await ApprovalCheck(before: agreement, preview: preview, records: records).check(answers, button: title)
    }
}
