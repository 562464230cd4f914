import AdminWire
import Core
import HTTPGateway
import Reports

/// Announces, replaces or cancels the pause of an agreement or a dataset.
struct PauseForm: Form {
    let visit: Visit
    let verb: StewardVerb
    let subject: FormSubject
    let isGuarded: Bool = true
    /// Nil for a dataset's pause.
    private let agreement: SeenAgreement?
    private let datasetName: String
    private let pending: SeenPause?

    init(_ visit: Visit, agreement: SeenAgreement) {
        self.visit = visit
        self.agreement = agreement
        verb = .pauseAgreement
        subject = FormSubject(agreement, visit.words)
        datasetName = agreement.datasetName
        pending = agreement.isOver ? nil : agreement.pause
    }

    init(_ visit: Visit, dataset: Dataset) {
        self.visit = visit
        agreement = nil
        verb = .pauseDataset
        subject = FormSubject(dataset, in: .datasets, visit.words)
        datasetName = dataset.name
        pending = dataset.pause
    }

    var title: String { pending == nil ? say("Announce a pause") : say("Change or cancel the pause") }

    var obstacle: String? {
        if pending?.announced.isBySteward == false {
            return say("The data centre has announced this pause, and only it can change it.")
        }
        return agreement.flatMap { words.obstacle($0, unless: [.approved, .suspended]) }
    }

    var initial: FormData {
        var data = FormData()
        guard let pending else { return data }
        data["from"] = words.day(max(LocalDay(at: pending.from), visit.today))
        data["until"] = words.day(LocalDay(at: pending.until - 1))
        data["reason"] = pending.announced.reason ?? ""
        return data
    }

    /// The first day that the rules' notice allows; nil without one.
    private var firstDay: LocalDay? { Typed.day(visit.agency.document.text("firstPauseDay")) }

    private var effect: String {
        guard let agreement else {
            return say(
                """
                During the pause only your agency can use “\(datasetName)”. Afterwards the sharing goes on by \
                itself.
                """)
        }
        let consumer: String = words.consumer(agreement)
        return say(
            """
            During the pause this agreement gives \(consumer) no access to “\(datasetName)”. The pause ends \
            by itself.
            """)
    }

    func edit(_ data: inout FormData, step: String) -> Bool {
        if step == "end" { data["cancel"] = "yes" }
        return false
    }

    func questions(_ controls: Controls) async -> HTML {
        var parts: [HTML] = ["<p>\(effect)</p>\n"]
        if pending != nil {
            parts += [words.notice(pending), Controls.button(say("Cancel the pause"), step: "end")]
        } else if agreement?.state == .approved {
            parts.append(suspensionInstead)
        }
        let today: String = words.day(visit.today)
        parts.append(controls.day("from", say("First day of the pause"), hint: say("Today, \(today), means at once.")))
        if let first = firstDay.map({ words.day($0) }) {
            let label: String = say(
                "Urgent: it must begin before \(first), the first day that the period of notice allows")
            parts.append(controls.choices("urgent", [Controls.Choice(value: "yes", label: "\(label)")]))
        }
        parts.append(controls.day("until", say("Last day of the pause")))
        parts.append(
            controls.paragraph("reason", say("Reason"), hint: say("Everybody whom the pause affects will read it.")))
        return "\(parts)"
    }

    func read(_ answers: inout Answers) {
        guard answers.data["cancel"].isEmpty else { return answers.set(.cancel, true) }
        let isUrgent: Bool = !answers.data["urgent"].isEmpty
        if isUrgent { answers.set(.urgent, true) }
        // The check page names the pause that this one replaces.
        if pending != nil { answers.set(.lift, true) }
        let from: LocalDay? = answers.day("from", missing: say("Enter the first day of the pause"))
        if let from {
            answers.set(.from, day: from)
            if let firstDay, from < firstDay, !isUrgent {
                let first: String = words.day(firstDay)
                answers.fail("from", say("Begin on \(first) or later, or tick “Urgent”"))
            }
        }
        if let until = answers.day("until", missing: say("Enter the last day of the pause")) {
            answers.set(.until, day: until)
            if let from, until < from { answers.fail("until", say("The last day cannot be before the first")) }
        }
        answers.takeText(.reason, missing: say("Enter the reason"))
    }

    func check(_ answers: Answers, preview: Document) async -> Check {
        guard answers.data["cancel"].isEmpty else {
            let effect: String = say("This pause will be cancelled at once, and will no longer stop the sharing.")
            return Check(effect: effect, details: words.notice(pending), button: say("Cancel the pause"))
        }
        let from: LocalDay? = Typed.day(answers.data["from"]), until: LocalDay? = Typed.day(answers.data["until"])
        var parts: [HTML] = [
            Markup.facts([
                (say("First day of the pause"), from.map { words.day($0) }),
                (say("Last day of the pause"), until.map { words.day($0) }),
                (say("Replaces"), pending.map { words.period(of: $0) }),
            ])
        ]
        let isNow: Bool = from == visit.today
        if isNow { parts.append(Markup.warning(say("The pause begins at once, without notice."))) }
        if let agreement { parts += await rights(beside: agreement).map(Markup.warning) }
        parts.append(Markup.quotation(answers.reason, headed: say("Reason")))
        let button: String = isNow ? say("Pause now") : say("Announce the pause")
        return Check(effect: effect, details: "\(parts)", button: button, takesRightsAway: isNow)
    }
}
