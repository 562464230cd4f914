import Core
import HTTPGateway
import Localization
import NIOHTTP1

/// Answers every request of an instance with `[steward]`: who asks, which page, and the header fields of all answers.
package struct StewardSite: Responder {
    private let settings: StewardSettings
    private let site: Site
    private let base: BasePath
    private let tokenHeader: String?
    /// Lends its callers, files, log and metrics. It is never given a request's address, so this instance has no `/v1`.
    private let service: WebService
    private let waiting: WaitingFiles = WaitingFiles()
    private let counts: CallerCounts = CallerCounts()

    /// Unlike the open data pages, these have no `form-action`, with which Chromium would block the redirect of an
    /// expired session to the sign-in, and not `no-referrer`, which would make a form's `Origin` null.
    private static let headers: [(name: String, value: String)] = [
        ("Cache-Control", "no-store"),
        ("Content-Security-Policy", "default-src 'none'; style-src 'self'; base-uri 'none'; frame-ancestors 'none'"),
        ("Cross-Origin-Opener-Policy", "same-origin"),
        ("Cross-Origin-Resource-Policy", "same-origin"),
        ("Referrer-Policy", "same-origin"),
        ("X-Content-Type-Options", "nosniff"),
    ]

    package init(_ settings: StewardSettings, _ configuration: WebConfiguration, _ service: WebService) {
        self.settings = settings
        self.service = service
        site = configuration.site
        tokenHeader = configuration.tokenHeader
        base = BasePath(of: configuration.url, own: ["en"] + Section.allCases.map(\.rawValue))
    }

    package func respond(to request: WebRequest) async -> WebResponse {
        let target: RequestTarget = base.local(request.target)
        if target.path == ["style.css"] {
            return protected(
                WebResponse(type: "text/css; charset=utf-8", bytes: Array((StewardStyle.css + site.brand.css).utf8)))
        }
        if target.path == [Brand.emblemName], let emblem = site.brand.emblemResponse { return emblem }
        let address = Address(target, below: base.text, hasToken: settings.hasTokenInPath)
        var response = await answer(request, Frame(site: site, settings: settings, address: address))
        response.lingers = true
        return protected(response)
    }

    package func readsBody(of head: HTTPRequestHead) -> Bool {
        guard head.method == .POST, settings.records == .write, let target = try? RequestTarget(head.uri) else {
            return false
        }
        return Address(base.local(target), below: base.text, hasToken: settings.hasTokenInPath).isPage("upload")
    }

    package func refuse(_ problem: Problem) -> WebResponse {
        let frame = Frame(site: site, settings: settings, address: Address(below: base.text))
        return protected(ErrorPages(frame: frame).page(problem))
    }

    package func ended(_ answer: EndedAnswer) { service.ended(answer) }

    private func protected(_ response: WebResponse) -> WebResponse {
        var response: WebResponse = response
        for header in Self.headers { response.headers.replaceOrAdd(name: header.name, value: header.value) }
        return site.brand.allowingEmblem(in: response)
    }

    /// Refuses forms of other sites, and signs the caller in.
    private func answer(_ request: WebRequest, _ frame: Frame) async -> WebResponse {
        let errors = ErrorPages(frame: frame)
        let takesPosts =
            frame.address.path == ReadersRecordPage.path || frame.address.isForm
            || frame.address.isRecords && settings.records != nil
        let methods: [HTTPMethod] = takesPosts ? [.GET, .HEAD, .POST] : [.GET, .HEAD]
        guard methods.contains(request.method) else { return errors.page(.method(allowed: methods)) }
        guard request.method != .POST || isSameOrigin(request.headers) else { return errors.otherSite }
        guard request.body.readableBytes <= Limits.stewardFormBytes else { return errors.page(Problem(.tooLarge)) }
        var frame = frame
        if request.method == .POST, ["edit", "update"].contains(where: frame.address.isPage) {
            frame.typed = FormData(body: Array(request.body.readableBytesView)).flatMap(TypedRecord.init)
        }
        var token: String? = frame.address.token
        do throws(Problem) {
            if let tokenHeader { token = try service.callers.token(in: request.headers, tokenHeader) }
            guard let token else { throw .tokenRefused }
            let caller: Caller = try await service.callers.caller(token: token)
            let permit: ConcurrencyPermit = try caller.load.request()
            var response: WebResponse = try await answer(request, frame, caller)
            (response.note.principal, response.permit) = (caller.principal, response.permit ?? permit)
            return response
        } catch {
            let errors = ErrorPages(frame: frame)
            return error.status == .forbidden
                ? errors.noSteward : errors.page(await service.blamed(error), token: token)
        }
    }

    /// Whether a browser says that the form is one of these pages. A request that says nothing is refused too.
    private func isSameOrigin(_ headers: HTTPHeaders) -> Bool {
        let site: [String] = headers["Sec-Fetch-Site"]
        return site.isEmpty ? headers["Origin"] == [settings.origin] : site == ["same-origin"]
    }

    /// Throws only if the node does not tell the caller about its agency.
    private func answer(_ request: WebRequest, _ frame: Frame, _ caller: Caller) async throws(Problem) -> WebResponse {
        let agency: Agency = try await Agency(of: caller, at: frame.address)
        guard !agency.person.isEmpty else { return ErrorPages(frame: frame).noName }
        if let gateway = agency.otherGateway { return ErrorPages(frame: frame).sharedIssuer(with: gateway) }
        let visit = Visit(caller: caller, agency: agency, frame: frame)
        do throws(Problem) {
            if frame.address.isRecords { return try await RecordsPage(visit, request, service, counts).answer() }
            if UpdateFlow.pages.contains(where: frame.address.isPage) {
                return try await UpdateFlow(visit, service.uploads, waiting, counts).answer(request)
            }
            return try await page(visit, body: request.method == .POST ? Array(request.body.readableBytesView) : nil)
        } catch { return ErrorPages(frame: visit.frame).page(await service.blamed(error)) }
    }

    private func page(_ visit: Visit, body: [UInt8]?) async throws(Problem) -> WebResponse {
        let address: Address = visit.frame.address
        let path: [String] = address.path
        switch (address.section, path.count) {
        case (.home?, 0): return try await HomePage(visit).response
        case (.catalogue?, 1): return try await DatasetLists(visit: visit).catalogue()
        case (.catalogue?, 2): return try await DatasetPage(visit: visit).listed(path[1])
        case (.agreements?, 1): return try await AgreementList(visit: visit).page()
        case (.agreements?, 2): return try await AgreementPage(path[1], visit).response
        case (.datasets?, 1): return DatasetLists(visit: visit).own
        case (.datasets?, 2): return try await DatasetPage(visit: visit).own(path[1])
        case (.usage?, 1): return try await UsagePage(visit: visit).page(address.parameter("month"))
        case (.readers?, 1): return try await ReadersPage(visit: visit).page()
        case _ where path == ReadersPage.workbookPath: return try await ReadersPage(visit: visit).workbook()
        case _ where path == ReadersRecordPage.path: return try await ReadersRecordPage(visit: visit).page(body)
        case _ where address.isForm:
            return try await Forms.answer(verb: path[2], section: path[0], code: path[1], body: body, visit: visit)
        default: throw .nothingHere
        }
    }
}

extension Limits {
    /// Bytes of a posted form: the longest request to a node, with every byte escaped, and the names of its fields.
    static let stewardFormBytes: Int = 256 << 10
}
