import Core
import HTTPGateway
import Reports

/// Asks another agency for a listed dataset. Nothing is ticked in advance.
struct ProposalForm: Form {
    let visit: Visit
    let dataset: Dataset
    let verb: StewardVerb = .propose
    let isGuarded: Bool = false

    /// The answer to `consumer` for the whole agency. No system has this code.
    private static let wholeAgency: String = "*"

    var subject: FormSubject { FormSubject(dataset, in: .catalogue, words) }
    var title: String { say("Ask for this data") }

    var obstacle: String? {
        dataset.owner == visit.agency.code ? say("Your agency owns this dataset, and needs no agreement.") : nil
    }

    /// Of the stewards' posts only the own one is offered, and only where the pages show records.
    private var consumers: [(code: String, name: String)] {
        let systems: [Document] = visit.agency.systems.filter { $0["steward"]?.bool != true }
        let all: String = say("The whole agency: all its systems, also future ones")
        var consumers: [(code: String, name: String)] = systems.map {
            ($0.text("code"), $0.filled("name") ?? $0.text("code"))
        }
        if visit.frame.settings.records != nil, let post = visit.agency.principal.split(separator: "/").last {
            consumers.insert((String(post), say("No system: I will open it on these pages")), at: 0)
        }
        consumers.append((Self.wholeAgency, all))
        return consumers
    }

    func questions(_ controls: Controls) async -> HTML {
        let choices: [Controls.Choice] = consumers.map {
            Controls.Choice(value: $0.code, label: "\(isolated: $0.name)")
        }
        let lead: String = say("\(dataset.ownerName) decides on requests for “\(dataset.name)”.")
        let parts: [HTML] = [
            "<p>\(lead)</p>",
            controls.group(
                "consumer", say("Which system will use the data?"), controls.choices("consumer", choices, type: "radio")
            ),
            controls.fields(
                say("Which fields do you need?"), hint: say("Tick only those that the purpose needs."),
                key: dataset.key, dataset.fields),
            controls.actions(say("How will you use the records?"), dataset.actions),
            controls.paragraph(
                "purpose", say("Purpose"),
                hint: say("Name the task and its legal basis. If you need only some records, say which.")),
            controls.line("reference", say("Number of your official letter (optional)")),
            controls.day("until", say("Last day (optional)")),
            controls.line("limit", say("Daily limit"), hint: words.questionsAreLimited, isBrief: true),
            controls.caseRule(),
        ]
        return "\(parts)"
    }

    func read(_ answers: inout Answers) {
        answers.set(.dataset, .string(dataset.code))
        let consumer: String = answers.data["consumer"]
        if consumer == Self.wholeAgency {
            answers.set(.consumerAgency, .string(visit.agency.code))
        } else if consumers.contains(where: { $0.code == consumer }) {
            answers.set(.consumer, .string(visit.agency.code + "/" + consumer))
        } else {
            answers.fail("consumer", say("Choose a system, or the whole agency"))
        }
        let fields: [String] = answers.fields(), actions: [String] = answers.actions()
        answers.set(.fields, names: fields)
        answers.set(.actions, names: actions)
        answers.takeText(.purpose, missing: say("Enter the purpose"))
        answers.takeText(.reference)
        if let day = answers.day("until") { answers.set(.until, day: day) }
        if let limit = answers.limit(atMost: nil) { answers.set(.recordsADay, .int(limit)) }
        answers.takeCaseRule()
        let isForPages = visit.frame.settings.records != nil && consumer == consumers[0].code
        if isForPages, actions == ["match"] {
            answers.fail("consumer", say("These pages cannot ask yes or no. Choose the system that will ask"))
        }
    }

    func check(_ answers: Answers, preview: Document) async -> Check {
        let data: FormData = answers.data
        let ticked: [String] = data[all: "field"]
        var parts: [HTML] = [
            words.fieldTable(
                key: dataset.key, dataset.fields.filter { ticked.contains($0.name) }, actions: data[all: "action"]),
            Markup.facts([
                (say("Used by"), consumers.first { $0.code == data["consumer"] }?.name),
                (say("Ways of use"), words.actions(data[all: "action"])),
                (say("Last day"), Typed.day(data["until"]).map { words.day($0) } ?? say("No last day")),
                (say("Daily limit"), answers.request["recordsADay"]?.int.map { words.number(UInt64(clamping: $0)) }),
                (say("Case number"), words.caseRule(answers.request["caseRequired"] == true)),
                (say("Official letter"), answers.request.filled("reference")),
            ]),
        ]
        if preview.text("effect") == "unchanged" {
            parts.append(Markup.warning(say("Your agency has sent this request already. No second one will be made.")))
        }
        parts.append(Markup.quotation(data["purpose"], headed: say("Purpose")))
        let effect: String = say(
            """
            \(dataset.ownerName) will get this request for “\(dataset.name)”. Once it is sent you can \
            withdraw it, but not change it.
            """)
        return Check(effect: effect, details: "\(parts)", button: say("Send the request"))
    }
}
