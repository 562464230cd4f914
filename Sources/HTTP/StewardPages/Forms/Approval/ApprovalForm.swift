import AdminWire
import Core
import Cryptography
import HTTPGateway
import JSON
import Reports

/// Approves a request, or narrows or resumes an agreement: its fields, records, actions, term and daily limit.
struct ApprovalForm: Form {
    let agreement: SeenAgreement
    let records: OwnRecords
    /// All agreements on its dataset.
    let neighbours: [SeenAgreement]
    /// Whether it lifts a steward's suspension. No other form sends an approval then.
    let resumes: Bool
    let verb: StewardVerb = .approve
    let isGuarded: Bool = true

    var visit: Visit { records.visit }
    var subject: FormSubject { FormSubject(agreement, words) }
    var title: String { resumes ? say("Resume the sharing") : say("Choose what to share") }

    var obstacle: String? {
        if let text = words.obstacle(agreement, unless: resumes ? [.suspended] : [.proposed, .approved]) {
            return text
        }
        if resumes, agreement.suspended?.isBySteward != true {
            return say("The data centre has suspended this agreement, and only it can resume it.")
        }
        guard agreement.term == .past else { return nil }
        if agreement.isExtendable { return say("The last day has passed. Extend the agreement first.") }
        return say("The last day has passed. The other agency must send a new request.")
    }

    private var conditions: ConditionEditor { ConditionEditor(records: records) }
    private var isRequest: Bool { agreement.state == .proposed }
    private var lastDay: LocalDay? { agreement.until.map { LocalDay(at: $0 - 1) } }

    /// A request's rights to write are given only by a tick of the owner's.
    var initial: FormData {
        var data = FormData()
        data[all: "field"] = agreement.fieldNames
        data[all: "action"] = agreement.rights.filter { !isRequest || !SeenAgreement.writing.contains($0) }
        data["until"] = lastDay.map { words.day($0) } ?? ""
        data["limit"] = agreement.recordsADay.map { String($0) } ?? ""
        return data
    }

    func edit(_ data: inout FormData, step: String) -> Bool { conditions.edit(&data, step: step) }

    func questions(_ controls: Controls) async -> HTML {
        let (consumer, dataset): (String, String) = (words.consumer(agreement), agreement.datasetName)
        let lead: String =
            isRequest
            ? say(
                """
                \(consumer) asks for “\(dataset)”. You can give less than that. The next page shows exactly what \
                they will get.
                """)
            : say(
                """
                \(consumer) has this agreement on “\(dataset)”. What you take away here needs a new request to \
                come back.
                """)
        let selection: HTML = await conditions.questions(controls, existing: agreement.condition)
        let fieldsHint =
            agreement.matches
            ? say("Each question must give all ticked fields. Fewer fields make guessing easier.")
            : say("Untick those that you do not give.")
        let limitHint =
            agreement.matches
            ? words.questionsAreLimited
            : say("The most records with personal data that they may read in a day. Empty means no limit.")
        let parts: [HTML] = [
            resumes && obstacle == nil ? subject.state : "",
            "<p>\(lead)</p>\n",
            Markup.quotation(agreement.purpose, headed: say("Purpose, in their words")),
            controls.fields(
                say("Which fields?"), hint: fieldsHint, key: agreement.key, agreement.fields,
                actions: agreement.rights),
            selection,
            actions(controls),
            controls.day("until", lastDay == nil ? say("Last day (optional)") : say("Last day")),
            controls.line("limit", say("Daily limit"), hint: limitHint, isBrief: true),
            // An approval cannot drop the rule.
            agreement.isCaseRequired ? Markup.facts([(say("Case number"), words.caseRule(true))]) : controls.caseRule(),
            controls.paragraph("reason", say("Reason, if you give less"), hint: say("The other agency will read it.")),
        ]
        return "\(parts)"
    }

    private func actions(_ controls: Controls) -> HTML {
        let hint: String =
            initial[all: "action"] == agreement.rights
            ? "" : say("They also ask to change your data. That is given only if you tick it.")
        return controls.actions(say("What may they do?"), hint: hint, agreement.rights)
    }

    /// Sends only the terms that differ. A name that the agreement lacks is sent too, and the node refuses it.
    func read(_ answers: inout Answers) {
        let unnarrowed: Document = answers.request
        if Set(answers.data[all: "field"]) != Set(agreement.fieldNames) {
            let fields: [String] = answers.fields()
            answers.set(.fields, names: fields)
        }
        conditions.read(&answers)
        if Set(answers.data[all: "action"]) != Set(agreement.rights) {
            let actions: [String] = answers.actions()
            answers.set(.actions, names: actions)
        }
        readTerm(&answers)
        if let limit = answers.limit(atMost: agreement.recordsADay), limit != agreement.recordsADay {
            answers.set(.recordsADay, .int(limit))
        }
        answers.takeCaseRule()
        let missing: String? = answers.request == unnarrowed ? nil : say("Enter the reason why you give less")
        if resumes, missing != nil { answers.set(.lift, true) }
        answers.takeText(.reason, missing: missing)
    }

    private func readTerm(_ answers: inout Answers) {
        var tooLate: String?
        if let last = lastDay.map({ words.day($0) }) {
            tooLate = say("Enter \(last) or an earlier day: an approval cannot extend the term")
        }
        guard let day = answers.day("until", missing: tooLate), day != lastDay else { return }
        if let lastDay, let tooLate, day > lastDay { return answers.fail("until", tooLate) }
        answers.set(.until, day: day)
    }

    func check(_ answers: Answers, preview: Document) async -> Check {
        let button: String = resumes ? title : isRequest ? say("Approve and share") : say("Approve these terms")
        let page = ApprovalCheck(
            before: agreement, preview: ApprovalPreview(preview), suspended: suspended, records: records)
        return await page.check(answers, button: button)
    }

    func otherRights(in preview: Document) -> String {
        let rights: Document = .array((ApprovalPreview(preview).otherGrants + suspended).map(\.document))
        return SHA256.digest(of: Array(JSONWriter.compact(rights).utf8)).description
    }

    /// The other suspended agreements of these systems. A preview omits them, but they can come back.
    private var suspended: [SeenAgreement] {
        neighbours.filter { other in
            let systems: Set<String> = Set([agreement, other].compactMap(\.system))
            return other.standing == .suspended && other.code != agreement.code
                && other.consumerAgency == agreement.consumerAgency && systems.count < 2
        }
    }
}
