import Core
import HTTPGateway
import Reports

/// States that a dataset's entry is still right (`review`), or that its records are up to date (`confirm`).
struct DutyForm: Form {
    let visit: Visit
    let verb: StewardVerb
    let dataset: Dataset

    var subject: FormSubject { FormSubject(dataset, in: .datasets, words) }
    var isGuarded: Bool { verb == .review }

    var title: String {
        verb == .review ? say("Confirm that the description is right") : say("Confirm that the records are up to date")
    }

    private var effect: String {
        guard verb == .review else {
            return say(
                """
                It will be recorded in your name that “\(dataset.name)” has nothing to add or correct today. No \
                record changes.
                """)
        }
        return say(
            """
            It will be recorded in your name that the description of “\(dataset.name)” was reviewed today \
            and is right.
            """)
    }

    func questions(_ controls: Controls) async -> HTML {
        var parts: [HTML] = ["<p>\(effect)</p>\n"]
        if verb == .review {
            let advice: String = say(
                "If something below is wrong, ask the data centre to correct it first.")
            parts.append("<p>\(advice)</p>\(Markup.quotation(dataset.description(in: visit.language)))")
            parts.append("<p><b>\(words.sharing(dataset))</b></p>\(words.fieldTable(key: dataset.key, dataset.fields))")
        }
        parts.append(controls.paragraph("reason", say("Note (optional)")))
        return "\(parts)"
    }

    func read(_ answers: inout Answers) { answers.takeText(.reason) }

    func check(_ answers: Answers, preview: Document) async -> Check {
        Check(effect: effect, details: Markup.quotation(answers.reason, headed: say("Note")), button: title)
    }
}
