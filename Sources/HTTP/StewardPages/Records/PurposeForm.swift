import Core
import HTTPGateway
import Reports

/// Asks why personal data is opened. It posts to the page or file that was asked for.
struct PurposeForm {
    let site: ClerkSite
    let limit: DailyLimit?

    private var words: Words { site.visit.words }

    /// A purpose that the log would cut is a fault too.
    func faults(in data: FormData) -> [Fault] {
        var faults: [Fault] = []
        if !data["purpose"].contains(where: \.isLetter) {
            faults.append(Fault(input: "purpose", text: words.say("Enter the purpose")))
        }
        for input in ["purpose", "case"] where data[input].utf8.count > Limits.disclosureTextBytes {
            let count = max(1, data[input].count - data[input].shortened(toBytes: Limits.disclosureTextBytes).count)
            faults.append(Fault(input: input, text: words.say("The text is too long. Characters to remove: \(count)")))
        }
        return faults
    }

    /// The form after a node has refused to read without a case number.
    func demandingCase(_ data: FormData) -> WebResponse {
        page(data, faults: [Fault(input: "case", text: words.say("Your agreement requires a case number. Enter it"))])
    }

    func page(_ data: FormData, faults: [Fault] = []) -> WebResponse {
        let visit = site.visit
        let controls = Controls(data: data, faults: faults, words: words)
        let title = words.say("Why do you need this personal data?")
        let lead = words.say(
            """
            Each record of “\(site.dataset.name)” that you see or download is logged with your name and your \
            purpose. The person concerned can ask who has read it.
            """)
        let isFile = visit.frame.address.path[2].contains(".")
        let caseLabel =
            faults.contains { $0.input == "case" } && data["case"].isEmpty
            ? words.say("Case number") : words.say("Number of the case or letter (optional)")
        let inputs: [HTML] = [
            limit.map { Markup.warning($0.warning) } ?? "",
            controls.privateLine("purpose", words.say("Purpose"), hint: words.say("Your task, in a few words.")),
            controls.privateLine("case", caseLabel),
            Controls.hidden("page", "purpose"),
            Controls.button(
                isFile ? words.say("Download") : words.say("Open the records"), step: "open", style: "primary"),
        ]
        let content: HTML = """
            \(words.summary(of: faults))<h1>\(title)</h1>
            <form id="form" method="post" action="\(visit.link(visit.frame.address.page))"><p>\(lead)</p>
            \(inputs)</form>
            """
        return visit.page(
            title, status: faults.isEmpty ? .ok : .unprocessableEntity, trail: site.trail, switchesByForm: true, content
        )
    }
}
