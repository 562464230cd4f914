import AdminWire
import Core
import HTTPGateway
import Localization
import Reports

/// The questions and the check page of one change. `FormFlow` leads through them.
protocol Form: Sendable {
    var visit: Visit { get }
    var verb: StewardVerb { get }
    var subject: FormSubject { get }
    var title: String { get }
    /// Why the subject's state does not allow the change; nil if it does.
    var obstacle: String? { get }
    /// Whether the change holds only for the state that the steward has seen.
    var isGuarded: Bool { get }
    /// The answers with which the form begins.
    var initial: FormData { get }

    /// Applies a button of the form's own. Returns whether the questions must be shown again.
    func edit(_ data: inout FormData, step: String) -> Bool
    func questions(_ controls: Controls) async -> HTML
    /// Turns the answers into the members of the verb's request, or into faults.
    func read(_ answers: inout Answers)
    /// - Parameter preview: what the node would make of the request.
    func check(_ answers: Answers, preview: Document) async -> Check
    /// A digest of the other rights on an approval's check page, which `seen` does not cover; else empty.
    func otherRights(in preview: Document) -> String
}

extension Form {
    var obstacle: String? { nil }
    var initial: FormData { FormData() }
    var words: Words { visit.words }

    func edit(_ data: inout FormData, step: String) -> Bool { false }
    func otherRights(in preview: Document) -> String { "" }
    func say(_ message: Message) -> String { visit.say(message) }

    /// A link to another form of the same subject.
    func alternative(_ verb: String, _ text: String) -> HTML {
        let link: String = visit.link(subject.page.path + "/" + verb)
        return "<p><a href=\"\(link)\">\(text)</a></p>\n"
    }

    var suspensionInstead: HTML {
        alternative("suspend", say("To stop at once and decide later, suspend the sharing instead."))
    }
}

/// The content of a check page.
struct Check {
    /// What the change will do, in one sentence.
    let effect: String
    let details: HTML
    /// The label of the button that makes the change.
    var button: String
    var takesRightsAway: Bool = false
    var offersSample: Bool = false
}

/// The agreement or dataset that a form is about.
struct FormSubject: Sendable {
    let code: String
    /// The section, and the subject's page.
    let section: Crumb, page: Crumb
    /// The node's digest of the subject; empty unless the steward acts for the owner.
    let seen: String
    /// Its state and stamps, for a steward whose form is out of date.
    let state: HTML

    init(_ agreement: SeenAgreement, _ words: Words) {
        code = agreement.code
        section = words.crumb(.agreements)
        page = Crumb(
            title: "\(agreement.datasetName) – \(words.consumer(agreement))", path: agreement.path)
        seen = agreement.seen ?? ""
        let pause: HTML = agreement.isOver ? "" : words.notice(agreement.pause)
        state = "<p>\(words.tag(agreement))</p>\(words.history(agreement))\(pause)"
    }

    init(_ dataset: Dataset, in section: Section, _ words: Words) {
        code = dataset.code
        self.section = words.crumb(section)
        page = Crumb(title: dataset.name, path: "/\(section.rawValue)/\(dataset.code)")
        seen = dataset.document.text("seen")
        state = words.notice(dataset.pause)
    }
}

extension Words {
    /// Says that the agreement's state does not allow a change; nil in these states.
    func obstacle(_ agreement: SeenAgreement, unless states: [SeenAgreement.State?]) -> String? {
        guard !states.contains(agreement.state) else { return nil }
        let state: String = standing(agreement)
        return say("This is not possible, because the status is now: \(state).")
    }
}
