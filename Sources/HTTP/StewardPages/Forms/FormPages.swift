import HTTPGateway
import NIOHTTP1
import Reports

/// The pages that every form has: its questions, with faults or after somebody else's change, and its check page.
struct FormPages {
    let visit: Visit
    let form: any Form

    func questions(_ data: FormData, faults: [Fault] = [], status: HTTPResponseStatus = .ok) async -> WebResponse {
        let summary: HTML = visit.words.summary(of: faults)
        let inputs: HTML = await inputs(data, faults)
        return page(form.title, status: status, above: summary, inputs)
    }

    /// The answers below the subject's new state.
    func conflict(_ data: FormData) async -> WebResponse {
        let advice: String =
            form.obstacle
            ?? visit.say(
                """
                The agreement or the dataset was changed after you opened this form. Your answers are kept: \
                check them, and continue.
                """)
        let summary: HTML = Markup.alert(notDone, "<p>\(advice)</p>\(form.subject.state)")
        let inputs: HTML = await inputs(data, [])
        return page(form.title, status: .conflict, above: summary, inputs)
    }

    /// In place of a form that the subject's state does not allow.
    var closed: WebResponse {
        let content: HTML = """
            \(heading(form.title))<p class="notice">\(form.obstacle ?? "")</p>\(form.subject.state)<p>\(exit)</p>
            """
        return visit.page(form.title, status: .conflict, trail: trail, content)
    }

    func check(_ check: Check, _ data: FormData, rightsChanged: Bool) -> WebResponse {
        var kept: FormData = data
        kept["step"] = ""
        kept["page"] = "check"
        let hidden: [HTML] = kept.items.map { Controls.hidden($0.name, $0.value) }
        var buttons: [HTML] = [
            Controls.button(check.button, step: "commit", style: check.takesRightsAway ? "danger" : "primary"),
            Controls.button(visit.say("Change the answers"), step: "change"),
        ]
        if check.offersSample { buttons.append(Controls.button(visit.say("Show five records"), step: "sample")) }
        let content: HTML = """
            <p class="effect">\(check.effect)</p>
            \(check.details)\(hidden)<div class="buttons">\(buttons)</div>
            """
        let title: String = visit.say("Check before you confirm")
        guard rightsChanged else { return page(title, content) }
        let advice: String = visit.say("What they already have has changed. Check this page again before you confirm.")
        return page(title, status: .conflict, above: Markup.alert(notDone, "<p>\(advice)</p>"), content)
    }

    private func inputs(_ data: FormData, _ faults: [Fault]) async -> HTML {
        let questions: HTML = await form.questions(Controls(data: data, faults: faults, words: visit.words))
        guard form.obstacle == nil else { return "\(questions)<p>\(exit)</p>" }
        let seen: HTML = form.isGuarded ? Controls.hidden("seen", form.subject.seen) : ""
        let next: HTML = Controls.button(visit.say("Continue"), step: "check", style: "primary")
        // Enter in a field presses the first button, which must not be one that removes a condition.
        return """
            <input type="submit" hidden>
            \(seen)\(questions)<div class="buttons">\(next) \(exit)</div>
            """
    }

    private func page(_ title: String, status: HTTPResponseStatus = .ok, above: HTML = "", _ content: HTML)
        -> WebResponse
    {
        // With `autocomplete="off"`, Back would reset the form, and so tick withheld fields again.
        let whole: HTML = """
            \(above)\(heading(title))<form id="form" method="post" action="\(action)">
            \(content)</form>
            """
        let shown: String = status == .ok ? title : visit.say("Error: \(title)")
        return visit.page(shown, status: status, trail: trail, switchesByForm: true, whole)
    }

    private func heading(_ title: String) -> HTML { "<h1>\(title)</h1>\n" }
    private var notDone: String { visit.say("Not done: something has changed meanwhile") }
    private var trail: [Crumb] { [form.subject.section, form.subject.page] }

    /// The page's own address. Without it a browser keeps the fragment of a fault's link, and ignores `autofocus`.
    private var action: String { visit.link(form.subject.page.path + "/" + visit.frame.address.path[2]) }

    private var exit: HTML {
        let label: String = visit.say("Leave without a change")
        return "<a href=\"\(visit.link(form.subject.page.path))\">\(label)</a>"
    }
}
