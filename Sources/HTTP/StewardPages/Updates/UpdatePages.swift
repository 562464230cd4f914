import HTTPGateway
import Imports
import KhoClient
import NIOHTTP1
import Reports
import Tabular

/// The pages of an update that ask: for the file, and how to read it.
struct UpdatePages: Sendable {
    let visit: Visit
    let dataset: DatasetDescription
    /// The largest file.
    let fileBytes: Int

    var words: HTTPGateway.Words { visit.words }
    var title: String { words.say("Update from a file") }
    /// That of the waiting file; empty before there is one.
    var id: String { visit.frame.address.parameter("file") ?? "" }
    var anotherFile: HTML { Markup.button(words.say("Choose another file"), link: link("update")) }
    private var megabytes: Int { fileBytes >> 20 }
    var keyTitle: String { dataset.keyTitle ?? dataset.keyName }
    /// Only a reader of everything knows which records are newer than a file.
    var mayMirror: Bool { dataset.summary?.figures != nil && dataset.writesWhole }
    /// The path of the dataset's own page.
    var home: String { (dataset.owner == visit.agency.code ? "/datasets/" : "/catalogue/") + dataset.code }

    /// Why she cannot use her right to write on these pages.
    var obstacle: String? {
        guard visit.agency.isClerk else { return words.noClerk }
        guard dataset.knowsItsRecords else {
            return words.say("Your rights allow you neither to look up nor to list these records.")
        }
        return nil
    }

    func link(_ page: String) -> String { visit.link("\(home)/\(page)") }
    func path(of id: String) -> String { "\(home)/update?file=\(PercentEncoding.encoded(id))" }
    func number(_ count: Int) -> String { words.number(UInt64(clamping: count)) }

    func site(_ purpose: RequestContext? = nil) -> ClerkSite {
        ClerkSite(visit: visit, dataset: PublishedDataset(seen: dataset), context: purpose)
    }

    /// The way to a page of the records, with her purpose. It must be in the form with the id `form`.
    func way(to page: String, _ query: String, _ purpose: RequestContext?, _ label: String) -> HTML {
        let site = site(purpose)
        let button = site.link(link(page), site.parameters(of: query), style: "button secondary", "", "\(label)")
        return "\(site.posted ?? "")\(button)"
    }

    /// - Parameter isForm: the content is that of a form about the waiting file.
    func page(
        _ title: String, status: HTTPResponseStatus = .ok, faults: [Fault] = [], isForm: Bool = false, _ content: HTML
    ) -> WebResponse {
        let form: HTML = "<form id=\"form\" method=\"post\" action=\"\(visit.link(path(of: id)))\">\(content)</form>"
        return visit.page(
            title, status: status, trail: site().trail, switchesByForm: isForm,
            "\(words.summary(of: faults))<h1>\(title)</h1>\n\(isForm ? form : content)")
    }

    func form(_ fault: String? = nil, _ status: HTTPResponseStatus = .ok) -> WebResponse {
        var data = FormData()
        data["others"] = "keep"
        let faults = fault.map { [Fault(input: "file", text: $0)] } ?? []
        let controls = Controls(data: data, faults: faults, words: words)
        let choices = [
            Controls.Choice(value: "keep", label: "\(words.say("They stay: the file adds and corrects records"))"),
            Controls.Choice(value: "delete", label: "\(words.say("They are deleted: the file is the whole list"))"),
        ]
        let hint = words.say("Excel (.xlsx), CSV or JSON, up to \(megabytes) MB. You check it before anything changes.")
        var inputs: [HTML] = [
            controls.file("file", words.say("File"), hint: hint),
            controls.group(
                "others", words.say("What about records that are not in the file?"),
                controls.choices("others", choices, type: "radio")),
        ]
        if !mayMirror {
            let kept = words.say("Records that are not in the file stay. Deleting a row in Excel deletes nothing here.")
            inputs[1] = "<p>\(kept)</p>"
        }
        let download = words.say("Download the current records, to edit them in Excel")
        let offer: HTML =
            dataset.actions.contains(.scan) ? "<p><a href=\"\(link("records.xlsx"))\">\(download)</a></p>" : ""
        return page(
            title, status: status, faults: faults,
            """
            \(offer)
            <form id="form" method="post" action="\(link("upload"))" enctype="multipart/form-data">
            \(inputs)<button>\(words.say("Check the file"))</button></form>
            """)
    }

    func form(refusing problem: Problem) -> WebResponse {
        let text =
            switch problem.status {
            case .payloadTooLarge: words.say("The file is larger than \(megabytes) MB. Divide it, and send each part.")
            case .serviceUnavailable:
                words.say("The server has no space for the file. Try later, or tell the data centre.")
            default: words.cause(problem)
            }
        return form("\(text) \(words.say("Nothing was changed."))", problem.status)
    }

    func form(refusingWorkbookOf name: String) -> WebResponse {
        let text = words.say(
            """
            This workbook was downloaded from “\(name)”, whose records may be more restricted than those of \
            “\(dataset.name)”. Choose the workbook of this list.
            """)
        return form("\(text) \(words.say("Nothing was changed."))", .unprocessableEntity)
    }

    /// Also for somebody else's file. Whether it was imported is no longer known.
    var gone: WebResponse {
        let text = words.say(
            """
            This file is no longer here: it is kept for 30 minutes, and only for the person who sent it. If you \
            confirmed it and saw no result, a part may be written: send it again, which doubles nothing.
            """)
        return form(text, .gone)
    }

    /// The same for the form of one record.
    var expired: WebResponse {
        let text = words.say(
            """
            A check is kept for 30 minutes. Go back to the form and continue: the new check shows whether your \
            change is written already.
            """)
        return ErrorPages(frame: visit.frame).page(.gone, words.say("This check has expired"), text)
    }

    /// Says why the form of one record cannot be checked, and leads back to it.
    func refusal(_ problem: Problem, of typed: TypedRecord) -> WebResponse {
        var frame = visit.frame
        frame.typed = typed
        guard problem.number == WireError.limitReached.number else { return ErrorPages(frame: frame).page(problem) }
        return ErrorPages(frame: frame).page(problem.status, words.say("This did not work"), words.limitReached)
    }

    var running: WebResponse {
        let text = words.say("Keep this page open: the result will appear here.")
        var response = page(words.say("The records are being written"), "<p role=\"status\">\(text)</p>")
        response.headers.add(name: "Refresh", value: "2; url=\(visit.link(path(of: id)))")
        return response
    }

    /// Says why the file is not read, and asks how it should be if there are choices.
    func question(_ refusal: FileRefusal, _ choices: [String], after answers: [String]) -> WebResponse {
        let place = Markup.facts([
            (words.say("Row"), refusal.line > 0 ? String(refusal.line) : nil), (words.say("Column"), refusal.column),
        ])
        let finding: HTML = "\(Markup.warning(words.relayed(refusal.message) + "."))\(place)"
        guard let first = choices.first else {
            var advice = words.say(
                "Correct the file. It is easiest to download the current records, and keep their headings")
            if let remedy = refusal.remedy, remedy.options.isEmpty { advice = words.relayed(remedy.commandLine) }
            return page(
                words.say("The file cannot be read"), status: .unprocessableEntity,
                "\(finding)<p>\(words.say("Nothing was changed.")) \(advice).</p><p class=\"buttons\">\(anotherFile)</p>"
            )
        }
        let question = FileQuestion(words: words)
        let controls = Controls(data: FormData(), faults: [], words: words)
        let radios = choices.map { Controls.Choice(value: $0, label: "\(isolated: question.label(of: $0))") }
        let group = controls.group(
            "answer", question.legend(of: first), hint: words.say("If no answer is right, correct the file."),
            controls.choices("answer", radios, type: "radio"))
        let next = Controls.button(words.say("Continue"), step: "check", style: "primary")
        return page(
            words.say("A question about the file"), isForm: true,
            "\(finding)\(answers.map { Controls.hidden("answer", $0) })\(group)<div class=\"buttons\">\(next)\(anotherFile)</div>"
        )
    }
}
