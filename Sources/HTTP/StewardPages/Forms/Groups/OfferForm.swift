import AdminWire
import Core
import Cryptography
import HTTPGateway
import JSON
import Records
import Reports

/// Shares a dataset with a group, without a request. It has the questions and the check page of an approval.
struct OfferForm: Form {
    let dataset: Dataset
    let records: OwnRecords

    let verb: StewardVerb = .offer
    let isGuarded: Bool = false

    /// The answer to `own` for the same records for all. No field has this name.
    private static let sameForAll: String = "*"

    var visit: Visit { records.visit }
    var subject: FormSubject { FormSubject(dataset, in: .datasets, words) }
    var title: String { say("Share with a group") }
    var obstacle: String? { groups.isEmpty ? say("There is no group yet. The data centre makes groups.") : nil }

    private var groups: [Document] { visit.agency.groups }
    private var attributes: [String] { Set(groups.flatMap { $0.texts("attributes") }).sorted() }
    private var conditions: ConditionEditor { ConditionEditor(records: records, isFurther: !ownFields.isEmpty) }

    /// The fields that can say whose a record is.
    private var ownFields: [FieldDefinition] {
        attributes.isEmpty ? [] : records.schema.fields.filter { $0.kind == .string }
    }

    var initial: FormData {
        var data = FormData()
        if groups.count == 1 { data["group"] = groups[0].text("code") }
        if attributes.count == 1 { data["attribute"] = attributes[0] }
        data[all: "field"] = dataset.fields.map(\.name)
        data[all: "action"] = dataset.actions.filter { $0 != "match" && !SeenAgreement.writing.contains($0) }
        return data
    }

    func edit(_ data: inout FormData, step: String) -> Bool { conditions.edit(&data, step: step) }

    func questions(_ controls: Controls) async -> HTML {
        let choices = groups.map { group -> Controls.Choice in
            let count = group["size"]?.int ?? 0
            let size = say("Members: \(count)")
            return .init(value: group.text("code"), label: "\(isolated: group.text("name")) <small>\(size)</small>")
        }
        let lead = say("Each member gets these terms. One that joins later gets nothing until you accept it.")
        let parts: [HTML] = [
            "<p>\(lead)</p>\n",
            controls.group("group", say("Which group?"), controls.choices("group", choices, type: "radio")),
            ownership(controls),
            await conditions.questions(controls, existing: nil),
            controls.fields(
                say("Which fields?"), hint: say("Untick those that you do not give."), key: dataset.key, dataset.fields),
            controls.actions(say("What may they do?"), dataset.actions),
            controls.paragraph("purpose", say("Purpose"), hint: say("Name the task and its legal basis.")),
            controls.line("reference", say("Number of your official letter (optional)")),
            controls.day("until", say("Last day (optional)")),
            controls.line(
                "limit", say("Daily limit"),
                hint: say("The most records with personal data that each member may read in a day.") + " "
                    + words.questionsAreLimited, isBrief: true),
            controls.caseRule(),
        ]
        return "\(parts)"
    }

    /// Nothing is chosen in advance, since "the same for all" gives much more.
    private func ownership(_ controls: Controls) -> HTML {
        guard !ownFields.isEmpty else { return "" }
        let fields = ownFields.map { field in
            let label = say("The rows of its own \(field.label)")
            return Controls.Choice(value: field.name, label: "\(isolated: label)")
        }
        let same = Controls.Choice(value: Self.sameForAll, label: "\(say("The same records as all other members"))")
        let rows = controls.choices("own", fields + [same], type: "radio")
        let question = controls.group("own", say("Which rows does each member get?"), rows)
        guard attributes.count > 1 else { return "\(question)\(Controls.hidden("attribute", attributes[0]))" }
        let names = attributes.map { Controls.Choice(value: $0, label: "<code>\($0)</code>") }
        let further = controls.group(
            "attribute", say("Which attribute says what is a member's own?"),
            hint: say("The data centre has given each system these attributes."),
            controls.choices("attribute", names, type: "radio"))
        return "\(question)\(further)"
    }

    func read(_ answers: inout Answers) {
        if groups.contains(where: { $0.text("code") == answers.data["group"] }) {
            answers.set(.consumerGroup, .string(answers.data["group"]))
        } else {
            answers.fail("group", say("Choose a group"))
        }
        let own = ownRows(&answers)
        conditions.read(&answers, after: own)
        let fields = answers.fields()
        let actions = answers.actions()
        answers.set(.fields, names: fields)
        answers.set(.actions, names: actions)
        answers.takeText(.purpose, missing: say("Enter the purpose"))
        answers.takeText(.reference)
        if let day = answers.day("until") { answers.set(.until, day: day) }
        if let limit = answers.limit(atMost: nil) { answers.set(.recordsADay, .int(limit)) }
        answers.takeCaseRule()
    }

    private func ownRows(_ answers: inout Answers) -> [Condition.Node] {
        guard !ownFields.isEmpty, answers.data["own"] != Self.sameForAll else { return [] }
        guard let field = ownFields.first(where: { $0.name == answers.data["own"] }) else {
            answers.fail("own", say("Choose which rows each member gets"))
            return []
        }
        guard attributes.contains(answers.data["attribute"]) else {
            answers.fail("attribute", say("Choose an attribute"))
            return []
        }
        return [.compare(field.id, .equal, .attribute(answers.data["attribute"]))]
    }

    func check(_ answers: Answers, preview: Document) async -> Check {
        var warnings = preview.texts("warnings").map(words.relayed)
        if preview.text("effect") == "unchanged" {
            warnings.append(say("The group has an agreement with these terms already. No second one will be made."))
        }
        let preview = ApprovalPreview(preview)
        var page = ApprovalCheck(before: preview.agreement, preview: preview, suspended: [], records: records)
        page.furtherWarnings = warnings
        return await page.check(answers, button: say("Share with the group"))
    }

    /// The form begins without a group, so the members that the steward has seen are those of the check page.
    func otherRights(in preview: Document) -> String {
        let shown: Document = [preview["seen"] ?? .null, preview["otherGrants"] ?? .null]
        return SHA256.digest(of: Array(JSONWriter.compact(shown).utf8)).description
    }
}
