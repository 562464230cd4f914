import Core
import HTTPGateway
import KhoClient
import Tabular

/// Leads an owner's clerk from a file to its check page, and from there to the import and its result.
///
/// A file is posted to `upload`. Afterwards `update?file=ID` shows whatever has become of it, and only the step
/// `commit` writes.
struct UpdateFlow {
    /// The last parts of its paths.
    static let pages: [String] = ["update", "upload", "rejects.xlsx"]
    /// How often a request looks for the end of an import, 50 ms apart, before a page says that it goes on.
    private static let pollsMax: Int = 100

    private let visit: Visit
    private let uploads: UploadResources
    private let waiting: WaitingFiles
    private let pages: UpdatePages
    private let owner: WaitingFiles.Owner

    init(_ visit: Visit, _ uploads: UploadResources, _ waiting: WaitingFiles) throws(Problem) {
        guard visit.frame.settings.records == .write else { throw .nothingHere }
        self.visit = visit
        self.uploads = uploads
        self.waiting = waiting
        pages = UpdatePages(
            visit: visit, dataset: try visit.own(visit.frame.address.path[1]), fileBytes: uploads.fileBytes)
        owner = WaitingFiles.Owner(
            principal: visit.agency.principal, person: visit.agency.person, dataset: pages.dataset.code)
    }

    private var id: String { pages.id }

    func answer(_ request: WebRequest) async throws(Problem) -> WebResponse {
        guard visit.agency.isClerk else {
            return ErrorPages(frame: visit.frame).page(.forbidden, pages.title, visit.words.noClerk)
        }
        if request.incoming != nil { return try await receive(request) }
        guard !id.isEmpty else { return pages.form() }
        guard let data = FormData(body: request.method == .POST ? Array(request.body.readableBytesView) : []) else {
            throw .unreadableForm
        }
        let wantsRejects = visit.frame.address.isOwn("rejects.xlsx")
        switch await phase() {
        case nil: return pages.gone
        case .running?: return pages.running
        case .done(let result)?:
            guard !wantsRejects else { return try RejectList(pages, result.outcome).workbook() }
            return request.method == .POST ? visit.redirect(pages.path(of: id)) : UpdateReport(pages).result(result)
        case .waiting(let file, let shown)?:
            guard !wantsRejects else { return try RejectList(pages, shown?.dryRun).workbook() }
            if request.method != .POST, let shown, !shown.isOutdated {
                return UpdateReport(pages).check(shown, of: file, nil)
            }
            return try await proceed(with: file, shown, data)
        }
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
            let file = SentFile(content: content, removesOthers: inputs["others"] == "delete")
            return visit.redirect(pages.path(of: waiting.add(file, for: owner)))
        } catch { return pages.form(refusing: error) }
    }

    private func proceed(with file: SentFile, _ shown: FileCheck?, _ data: FormData) async throws(Problem)
        -> WebResponse
    {
        let permit = try visit.caller.load.file()
        defer { withExtendedLifetime(permit) {} }
        let view = try await visit.caller.freshView(owner.dataset)
        let outdated = Fault(
            input: nil,
            text: visit.say("This page was out of date, and nothing was written. Check it again before you confirm"))
        if let shown, shown.isOutdated, data[all: "answer"].isEmpty {
            return try await check(file, view, shown.answers, outdated)
        }
        guard data["step"] == "commit" else { return try await check(file, view, data[all: "answer"]) }
        guard let shown, shown.id == data["check"],
            try await shown.holds(for: file, in: view.description, as: visit.caller)
        else {
            // After a double click, the change is the import that the first click has begun.
            guard case .waiting? = waiting.phase(of: id, for: owner) else { return visit.redirect(pages.path(of: id)) }
            return try await check(file, view, data[all: "answer"], outdated)
        }
        guard shown.deletions == 0 || Typed.whole(data["deletions"]) == Int64(shown.deletions) else {
            let fault = Fault(
                input: "deletions", text: visit.say("Type the number of records to delete: \(shown.deletions)"))
            return UpdateReport(pages).check(shown, of: file, fault)
        }
        let upload = try upload(view, shown.answers)
        waiting.start(id) { [uploads, caller = visit.caller.lasting] in
            defer { withExtendedLifetime(permit) {} }
            if let result = await UpdateResult(of: file, shown, by: upload, as: caller, in: uploads) {
                return .done(result)
            }
            var check = shown
            check.isOutdated = true
            return .waiting(file, check)
        }
        return visit.redirect(pages.path(of: id))
    }

    private func check(_ file: SentFile, _ view: DatasetView, _ answers: [String], _ fault: Fault? = nil)
        async throws(Problem) -> WebResponse
    {
        let upload = try upload(view, answers)
        return try await uploads.inTurn { () async throws(Problem) -> WebResponse in
            switch try await FileCheck.of(file, by: upload, view.description, answers: answers, as: visit.caller) {
            case .success(let check):
                waiting.note(check, of: id)
                return UpdateReport(pages).check(check, of: file, fault)
            case .failure(let refusal):
                guard refusal.cause == nil else { return pages.form(refusing: Problem(refusal, written: 0)) }
                let choices = FileAnswers.offered(by: refusal.remedy) {
                    (try? Workbook(file.content.input()))?.sheets.map(\.name) ?? []
                }
                return pages.question(refusal, choices.filter { $0 != answers.last }, after: answers)
            }
        }
    }

    private func upload(_ view: DatasetView, _ answers: [String]) throws(Problem) -> FileUpload {
        guard let arguments = FileAnswers.arguments(answers) else { throw .unreadableForm }
        return FileUpload(view: view, caller: visit.caller.lasting, arguments: arguments, context: FileCheck.context)
    }
}
