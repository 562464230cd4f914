import Configuration
import Core
import KhoClient
import NIOCore
import NIOHTTP1

/// Answers requests about the repository: who asks, what the URL stands for, and the answer's head.
///
/// `Problem`, `WebRequest` and `WebResponse` are not boxed, although that would shrink the async frames. For GETs by
/// key, the task allocator takes only 1 % of the processor time, and `malloc` and `free` take under 10 %.
package final class WebService: Responder {
    private static let shortBodyBytes: Int = 4 << 10

    /// What links and errors begin with, without a slash at the end.
    let url: String
    let base: BasePath
    package let callers: Callers
    let site: Site
    /// What everybody may see.
    let openData: OpenDataSource
    let timeouts: HTTPTimeouts
    package let uploads: UploadResources
    let waits = Waits()
    package let metrics = GatewayMetrics()
    let log: RequestLog?
    /// The header field that brings tokens; nil where everybody is anonymous.
    let tokenHeader: String?
    private let probe: ClusterProbe?

    /// - Parameter openData: another source than the cluster, for tests.
    package init(
        url: String, callers: Callers, tokenHeader: String?, site: Site = Site(),
        timeouts: HTTPTimeouts = HTTPTimeouts(),
        fileBytes: Int = Limits.webFileBytes, log: RequestLog? = nil, openData: OpenDataSource? = nil,
        probe: ClusterProbe? = nil
    ) {
        self.probe = probe
        self.site = site
        self.openData = openData ?? OpenDataSource(caller: callers.anonymous)
        self.url = url
        base = BasePath(of: url)
        self.callers = callers
        self.tokenHeader = tokenHeader
        self.timeouts = timeouts
        uploads = UploadResources(fileBytes: fileBytes)
        self.log = log
    }

    /// Single records, pages of records and questions. Files, web pages and large bodies are not.
    package func isShort(_ request: WebRequest) -> Bool {
        let path = base.local(request.target).path
        return path.count >= 4 && path[0] == "v1"
            && (path[3] == "records" || path[3] == "query" || path[3] == "match")
            && request.body.readableBytes <= Self.shortBodyBytes
    }

    package func respond(to request: WebRequest) async -> WebResponse {
        var request = request
        request.target = base.local(request.target)
        do throws(Problem) {
            guard request.target.path[0] == "v1" else { return try await page(request) }
            guard let route = Route(request.target) else { throw .nothingHere }
            if request.method == .OPTIONS { return options(route) }
            let method = request.method == .HEAD ? .GET : request.method
            guard route.methods.contains(method) else { throw .method(allowed: route.allowed) }
            let caller = try await callers.caller(of: request, lateSeconds: request.tokenAgeSeconds)
            let isFeed = if case .changes = route { true } else { false }
            let mayWait = isFeed || method == .DELETE || route == .batch
            let wait = mayWait ? ChangesQuery.waitMilliseconds(of: request) ?? 0 : 0
            let ignoresToken: Bool = caller.kind == .anonymous && IgnoredToken.isIn(request)
            do throws(Problem) {
                let permit = try isFeed && wait > 0 ? caller.load.wait() : caller.load.request()
                var response = try await answer(route, method, request, caller)
                // Only what the caller has seen: the log would otherwise hold whatever strangers ask for.
                (response.note.principal, response.note.dataset) = (caller.principal, route.dataset)
                response.permit = response.permit ?? permit
                response.note.leaveOut(wait: wait, since: request.began)
                if ignoresToken { response.headers.add(name: "Kho-Warning", value: IgnoredToken.warning) }
                let isForAll: Bool = caller.kind == .anonymous && !ignoresToken
                decorate(&response, mayBeKept: isForAll && method == .GET && route.mayBeKept)
                return response
            } catch {
                if let lack = error.lack, caller.kind == .token {
                    await caller.client.report(lack.missing, in: lack.dataset, context: try? request.context())
                }
                var response = refuse(await blamed(ignoresToken ? IgnoredToken.explained(error) : error))
                if caller.knows(route.dataset) || error.isLapse { response.note.dataset = route.dataset }
                response.note.principal = caller.principal
                response.note.leaveOut(wait: wait, since: request.began)
                return response
            }
        } catch { return refuse(await blamed(error)) }
    }

    /// A node refuses a token and the gateway that presents it with the same error. A new token does not help with the
    /// second, so the cluster is asked which it is.
    package func blamed(_ problem: Problem) async -> Problem {
        guard problem.headers == Problem.tokenRefused.headers, await probe?.isRefused() == true else { return problem }
        var refused = Problem.serviceRefused
        refused.written = problem.written
        return refused
    }

    package func refuse(_ problem: Problem) -> WebResponse {
        var response = problem.response(url: url)
        letPagesRead(&response)
        return response
    }

    package func ended(_ answer: EndedAnswer) {
        // The probe logs why.
        if answer.status == HTTPResponseStatus.serviceUnavailable.code { probe?.ask() }
        metrics.count(answer)
        log?.write(answer, node: callers.anonymous.client.node)
    }

    private func answer(
        _ route: Route, _ method: HTTPMethod, _ request: WebRequest, _ caller: Caller
    ) async throws(Problem) -> WebResponse {
        switch route {
        case .datasets: try await datasets(request, caller)
        case let .dataset(code): try await dataset(code, request, caller)
        case let .records(code): try await records(code, request, caller)
        case let .record(code, key) where method == .GET: try await record(code, key, request, caller)
        case let .count(code): try await count(code, request, caller)
        case let .query(code): try await query(code, request, caller)
        case let .match(code): try await match(code, request, caller)
        case let .changes(code): try await changes(code, request, caller)
        case let .record(code, key): try await write(code, key, method, request, caller)
        case .serviceOpenAPI: try await openAPI(request, caller)
        case .batch: try await batch(request, caller)
        case let .openAPI(code): try await openAPI(code, request, caller)
        case let .files(code): try await upload(code, request, caller)
        case let .file(code, kind): try await file(code, kind, request, caller)
        case let .stewardship(route): try await stewardship(route, method, request, caller)
        }
    }

    /// Sets the headers that say who may cache and read the answer.
    private func decorate(_ response: inout WebResponse, mayBeKept: Bool) {
        let isKept = mayBeKept && [.ok, .notModified].contains(response.status)
        response.headers.add(name: "Cache-Control", value: isKept ? "public, max-age=60" : "no-store")
        letPagesRead(&response)
    }

    /// Lets any web page read a public answer (CORS).
    private func letPagesRead(_ response: inout WebResponse) {
        guard tokenHeader == nil else { return }
        response.headers.add(name: "Access-Control-Allow-Origin", value: "*")
        response.headers.add(name: "Access-Control-Expose-Headers", value: "ETag, Content-Disposition, Retry-After")
    }

    /// Answers a CORS preflight, which a browser sends before another site's page may send JSON or a tag.
    private func options(_ route: Route) -> WebResponse {
        let methods = route.allowed.map(\.rawValue).joined(separator: ", ")
        var response = WebResponse(status: .noContent)
        response.headers.add(name: "Allow", value: methods)
        letPagesRead(&response)
        if tokenHeader == nil {
            response.headers.add(name: "Access-Control-Allow-Methods", value: methods)
            let fields = route.methods.contains(.GET) ? "Content-Type, If-None-Match" : "Content-Type"
            response.headers.add(name: "Access-Control-Allow-Headers", value: fields)
            response.headers.add(name: "Access-Control-Max-Age", value: "86400")
        }
        return response
    }

    /// Answers a request for a page.
    private func page(_ request: WebRequest) async throws(Problem) -> WebResponse {
        guard request.method == .GET || request.method == .HEAD else { throw .method(allowed: [.GET, .HEAD]) }
        let path = request.target.path
        if path.count == 2, path[0] == "errors", let page = ErrorPage.page(path[1]) { return page }
        if path == [Brand.emblemName], let emblem = site.brand.emblemResponse { return emblem }
        return site.brand.allowingEmblem(in: try await openData(request))
    }
}
