import Core
import HTTPGateway
import Imports
import KhoClient
import NIOHTTP1
import Reports
import Wire

/// A dataset's table, records and files, read with the steward's own rights. Personal data needs a purpose first.
struct RecordsPage {
    private let visit: Visit
    private let request: WebRequest
    private let service: WebService
    private let counts: CallerCounts

    init(_ visit: Visit, _ request: WebRequest, _ service: WebService, _ counts: CallerCounts) {
        self.visit = visit
        self.request = request
        self.service = service
        self.counts = counts
    }

    private var words: Words { visit.words }
    private var address: Address { visit.frame.address }
    /// What follows the dataset's code.
    private var path: [String] { Array(address.path.dropFirst(2)) }

    func answer() async throws(Problem) -> WebResponse {
        guard visit.frame.settings.records != nil else { throw .nothingHere }
        var pause: String?
        do throws(Problem) {
            let dataset = PublishedDataset(seen: try await visit.caller.freshView(address.path[1]).description)
            let site = ClerkSite(visit: visit, dataset: dataset)
            pause = site.pause
            return try await answer(on: site)
        } catch {
            if error.number == WireError.limitReached.number { return refusal(words.limitReached, error.status) }
            if error.number == WireError.paused.number { return refusal(pause ?? words.cause(error)) }
            guard error.isLapse else { throw error }
            return refusal(words.cause(error))
        }
    }

    private func answer(on site: ClerkSite) async throws(Problem) -> WebResponse {
        var site = site
        let dataset = site.dataset
        if dataset.actions.isDisjoint(with: [.get, .scan]) {
            return refusal(
                site.pause ?? words.say("Your rights allow you neither to look up nor to list these records."))
        }
        if site.isEditable, !site.isOwn, path == ["records"] {
            site.mayAdd = try await visit.caller.viewForImport(dataset.code).description.mayAdd
        }
        guard dataset.isPersonal else {
            return try await show(site, request.method == .POST ? try posted().query : address.query)
        }
        guard !site.isOwn || visit.agency.isClerk else { return refusal(words.noClerk) }
        let isFile = path[0].hasPrefix("records.")
        let limit = isFile || request.method != .POST ? try await DailyLimit(site) : nil
        let form = PurposeForm(site: site, limit: limit)
        guard request.method == .POST else { return form.page(FormData()) }
        let (data, query) = try posted()
        if data["step"] == "language", data["page"] == "purpose" { return form.page(data) }
        let faults = form.faults(in: data)
        guard faults.isEmpty else { return form.page(data, faults: faults) }
        let context = RequestContext(purpose: data["purpose"], caseNumber: data["case"])
        if let limit, await limit.isExceeded(by: query, context) { return refusal(limit.warning) }
        site.context = context
        do throws(Problem) { return try await show(site, query) } catch {
            guard error.number == WireError.caseRequired.number else { throw error }
            return form.demandingCase(data)
        }
    }

    /// The answers of a POST, and the query that it stands for: that of its button, or else its inputs.
    private func posted() throws(Problem) -> (data: FormData, query: [RequestTarget.Parameter]) {
        let body = Array(request.body.readableBytesView)
        guard let data = FormData(body: body) else { throw .unreadableForm }
        let carried = data[all: "query"].first ?? data[all: "shown"].first
        guard let target = try? RequestTarget("/" + (carried ?? "?" + String(decoding: body, as: UTF8.self))) else {
            throw .unreadableForm
        }
        return (data, target.query)
    }

    private func show(_ site: ClerkSite, _ query: [RequestTarget.Parameter]) async throws(Problem) -> WebResponse {
        let (dataset, context) = (site.dataset, site.context ?? RequestContext())
        let key = query.first { $0.name == "key" }?.value ?? ""
        if path == ["record"] ? key.isEmpty : !dataset.actions.contains(.scan) { return lookup(site) }
        if path.count == 1,
            let file = try await service.file(
                named: path[0], of: dataset, query, context, isEnglish: visit.language == .english,
                isForEditing: site.isEditable, request, visit.caller)
        {
            return file
        }
        let browser = await RecordBrowser(dataset, on: site, in: visit.language, as: visit.caller, context, counts)
        if let page = try await browser.page(path, query) { return page }
        guard path == ["record"] else { throw .nothingHere }
        return lookup(site, missing: key)
    }

    /// The form for one key, which is all that the right to look up allows.
    private func lookup(_ site: ClerkSite, missing key: String? = nil) -> WebResponse {
        let none = words.say("You may see no record with this value. Capitals and spaces must match.")
        let content: HTML = """
            <h1>\(isolated: site.dataset.name)</h1>
            \(key == nil ? "" : Markup.warning(none))\
            <form class="fields" action="\(site.address(of: site.dataset, in: visit.language))/record" \(site.method)>
            <p class="text"><label for="key">\(isolated: site.dataset.keyTitle ?? site.dataset.keyName)</label>\
            <input id="key" name="key" value="\(key ?? "")" required></p>
            <button>\(words.action("get").capitalisedFirst)</button>\(site.posted ?? "")</form>
            <p class="jump">\(site.editing(nil, back: ""))</p>
            """
        let page = site.html(site.dataset.name, in: visit.frame, query: "", content)
        return WebResponse(status: key == nil ? .ok : .notFound, type: "text/html; charset=utf-8", bytes: page.bytes)
    }

    private func refusal(_ text: String, _ status: HTTPResponseStatus = .forbidden) -> WebResponse {
        ErrorPages(frame: visit.frame).page(status, words.say("These records cannot be shown"), text)
    }
}

extension Words {
    var noClerk: String {
        say(
            """
            Only a clerk can update records here, or open your agency's personal data. Ask the data centre to \
            mark your account as a clerk.
            """)
    }
}
