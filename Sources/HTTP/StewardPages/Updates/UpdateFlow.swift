import Core
import HTTPGateway
import Imports
import KhoClient
import Tabular

/// Leads a clerk from a file or a record's form to the check page, and from there to the import and its result.
///
/// A file is posted to `upload`, and a form to `edit`. Afterwards `update?file=ID` shows whatever has become of it, and
/// only the step `commit` writes.
struct UpdateFlow {
    /// The last parts of its paths.
    static let pages: [String] = ["update", "upload", "edit", "rejects.xlsx", "changes.csv"]
    /// How often a request looks for the end of an import, 50 ms apart, before a page says that it goes on.
    private static let pollsMax: Int = 100

    private let visit: Visit
    private let uploads: UploadResources
    private let waiting: WaitingFiles
    private let counts: CallerCounts
    private let view: DatasetView
    private let pages: UpdatePages
    private let owner: WaitingFiles.Owner

    init(
        _ visit: Visit, _ uploads: UploadResources, _ waiting: WaitingFiles, _ counts: CallerCounts
    ) async throws(Problem) {
        guard visit.frame.settings.records == .write else { throw .nothingHere }
        self.visit = visit
        self.uploads = uploads
        self.waiting = waiting
        self.counts = counts
        view = try await visit.caller.viewForImport(visit.frame.address.path[1])
        if !view.description.actions.contains(.write) {
            await visit.caller.client.report(MissingRight(.write), in: view.description.code)
        }
        if let pause = view.description.pause(of: .write) { throw visit.caller.problem(.node(pause)) }
        guard view.description.actions.contains(.write) else { throw .nothingHere }
        pages = UpdatePages(visit: visit, dataset: view.description, fileBytes: uploads.fileBytes)
        owner = WaitingFiles.Owner(
            principal: visit.agency.principal, person: visit.agency.person, dataset: pages.dataset.code)
    }

    private var id: String { pages.id }

    func answer(_ request: WebRequest) async throws(Problem) -> WebResponse {
        if let reason = pages.obstacle { return ErrorPages(frame: visit.frame).page(.forbidden, pages.title, reason) }
        if request.incoming != nil { return try await receive(request) }
        guard let data = FormData(body: request.method == .POST ? Array(request.body.readableBytesView) : []) else {
            throw .unreadableForm
        }
        let address = visit.frame.address
        if address.isPage("edit") { return try await RecordForm(pages, data).answer(submit) }
        guard !id.isEmpty else { return pages.form() }
        switch await phase() {
        case nil: return TypedRecord(data) == nil ? pages.gone : pages.expired
        case .running?: return request.method == .POST ? visit.redirect(pages.path(of: id)) : pages.running
        case .done(let result)?:
            if address.isPage("rejects.xlsx") { return try RejectList(pages, result.outcome).workbook() }
            return request.method == .POST ? visit.redirect(pages.path(of: id)) : ResultPage(pages, result).response
        case .waiting(let sent, let last)?:
            // Another check would read the records again, and use up a daily limit.
            let answers = request.method == .POST ? data[all: "answer"] : last?.answers ?? []
            guard let shown = last, shown.holds(in: view.description), shown.answers == answers else {
                do throws(Problem) {
                    return try await check(sent, answers, data["step"] == "commit" ? outdated : nil)
                } catch {
                    guard let typed = sent.typed(for: view.description) else { throw error }
                    return pages.refusal(error, of: typed)
                }
            }
            if address.isPage("rejects.xlsx") { return try RejectList(pages, shown.outcome).workbook() }
            if address.isPage("changes.csv") { return ChangeList(pages, shown).file }
            guard data["step"] == "commit" else { return CheckPage(pages, shown, of: sent, data).response(nil) }
            return try commit(sent, shown, data)
        }
    }

    private var outdated: Fault {
        Fault(
            input: nil,
            text: visit.say("This page was out of date, and nothing was written. Check it again before you confirm"))
    }

    private func submit(_ sent: Submission) -> WebResponse {
        visit.redirect(pages.path(of: waiting.add(sent, for: owner)))
    }

    private func phase() async -> WaitingFiles.Phase? {
        for _ in 0..<Self.pollsMax {
            guard case .running? = waiting.phase(of: id, for: owner) else { break }
            try? await Task.sleep(for: .milliseconds(50))
        }
        return waiting.phase(of: id, for: owner)
    }

    private func receive(_ request: WebRequest) async throws(Problem) -> WebResponse {
        let permit = try visit.caller.load.file()
        defer { withExtendedLifetime(permit) {} }
        do throws(Problem) {
            let (content, inputs) = try await uploads.receive(request, inputs: ["others"])
            guard content.size > 0 else {
                return pages.form(visit.say("Choose a file that is not empty"), .unprocessableEntity)
            }
            return submit(
                Submission(content: .file(content), removesOthers: inputs["others"] == "delete" && pages.mayMirror))
        } catch { return pages.form(refusing: error) }
    }

    private func commit(_ sent: Submission, _ shown: UpdateCheck, _ data: FormData) throws(Problem) -> WebResponse {
        guard shown.id == data["check"] else { return CheckPage(pages, shown, of: sent, FormData()).response(outdated) }
        guard shown.deletions == 0 || Typed.whole(data["deletions"]) == Int64(shown.deletions) else {
            let fault = Fault(
                input: "deletions", text: visit.say("Type the number of records to delete: \(shown.deletions)"))
            return CheckPage(pages, shown, of: sent, data).response(fault)
        }
        let permit = try visit.caller.load.file()
        let upload = try upload(sent, shown.answers)
        let chosen = ChangeList(pages, shown).chosen(data)
        waiting.start(id) { [uploads, counts, dataset = view.description.id] in
            defer { withExtendedLifetime(permit) {} }
            defer { counts.noteWrite(to: dataset) }
            return await UpdateResult(of: sent, shown, writing: chosen, by: upload, in: uploads)
        }
        return visit.redirect(pages.path(of: id))
    }

    private func check(_ sent: Submission, _ answers: [String], _ fault: Fault?) async throws(Problem) -> WebResponse {
        let permit = try visit.caller.load.file()
        defer { withExtendedLifetime(permit) {} }
        let upload = try upload(sent, answers)
        return try await uploads.inTurn { () async throws(Problem) -> WebResponse in
            do throws(UpdateCheck.Obstacle) {
                var check = try await UpdateCheck(of: sent, in: view.description, by: upload, as: visit.caller, uploads)
                check.answers = answers
                waiting.note(check, of: id)
                return CheckPage(pages, check, of: sent, FormData()).response(fault)
            } catch { return try page(for: error, sent, answers) }
        }
    }

    private func page(for obstacle: UpdateCheck.Obstacle, _ sent: Submission, _ answers: [String]) throws(Problem)
        -> WebResponse
    {
        switch obstacle {
        case .problem(let problem):
            guard problem.number == WireError.limitReached.number, sent.isFile else { throw problem }
            return pages.form(visit.words.limitReached, problem.status)
        case .comparison(let sentence): return pages.form(visit.words.relayed(sentence), .unprocessableEntity)
        case .file(let refusal):
            if let name = refusal.restrictedSource { return pages.form(refusingWorkbookOf: name) }
            guard refusal.cause == nil else { return pages.form(refusing: Problem(refusal, written: 0)) }
            let choices = FileAnswers.offered(by: refusal.remedy) {
                guard case .file(let content) = sent.content else { return [] }
                return (try? Workbook(content.input()))?.sheets.map(\.name) ?? []
            }
            return pages.question(refusal, choices.filter { $0 != answers.last }, after: answers)
        }
    }

    private func upload(_ sent: Submission, _ answers: [String]) throws(Problem) -> FileUpload {
        guard let arguments = FileAnswers.arguments(answers) else { throw .unreadableForm }
        return FileUpload(view: view, caller: visit.caller.lasting, arguments: arguments, context: sent.context)
    }
}
