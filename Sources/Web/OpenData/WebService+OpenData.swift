import Core
import KhoClient
import NIOCore
import NIOHTTP1
import Records

extension WebService {
    /// What everybody may read beside `/v1`: the pages for people, and the catalogue for harvesters.
    func openData(_ request: WebRequest) async throws(Problem) -> WebResponse {
        let path = request.target.path
        switch path {
        case ["style.css"]: return Self.document("text/css; charset=utf-8", ByteBuffer(string: Stylesheet.text))
        case ["catalog.jsonld"]: return try await harvest("application/ld+json", path[0]) { JSONLD.write($0) }
        case ["catalog.ttl"]: return try await harvest("text/turtle; charset=utf-8", path[0]) { Turtle.write($0) }
        default: break
        }
        let isEnglish = path.first == "en"
        let language: Language = isEnglish ? .english : .vietnamese
        let lease = try callers.anonymous.load.request()
        var response: WebResponse
        do throws(Problem) {
            response = try await page(Array(isEnglish ? path.dropFirst() : path[...]), request, in: language)
        } catch {
            guard error.status == .serviceUnavailable else { throw error }
            response = Self.page(pages.unavailable(in: language), status: .serviceUnavailable)
            if let seconds = error.retryAfter { response.headers.add(name: "Retry-After", value: "\(seconds)") }
        }
        response.lease = lease
        return response
    }

    private var pages: OpenDataPages { OpenDataPages(url: url, site: site) }

    private func page(
        _ path: [String], _ request: WebRequest, in language: Language
    ) async throws(Problem) -> WebResponse {
        let copy = try await openData.copy()
        let name = language.path + "/" + path.joined(separator: "/")
        switch (path.first, path.count) {
        case (nil, _), ("", 1):
            let question = request.target.query.first { $0.name == "q" }?.value ?? ""
            guard question.utf8.count <= Limits.webQuestionBytes else { throw .invalid("q is too long") }
            if !question.isEmpty { return Self.page(pages.list(copy.catalogue, question: question, in: language)) }
            return Self.document(
                Self.html, try await copy.page(name) { pages.list(copy.catalogue, in: language).bytes })
        case ("agencies", 2):
            guard let publisher = copy.catalogue.datasets.first(where: { $0.publisher.code == path[1] })?.publisher
            else {
                break
            }
            let page = try await copy.page(name) { pages.agency(publisher, copy.catalogue, in: language).bytes }
            return Self.document(Self.html, page)
        case ("datasets", 2):
            guard let dataset = copy.catalogue.dataset(code: path[1]) else { break }
            let page = try await copy.page(name) { () throws(Problem) in
                let records = try await callers.anonymous.firstRecords(of: dataset)
                let count = dataset.figures == nil ? await callers.anonymous.recordCount(of: dataset) : nil
                return pages.dataset(dataset, first: records, count: count, of: copy.catalogue, in: language).bytes
            }
            return Self.document(Self.html, page)
        default: break
        }
        return Self.page(pages.notFound(in: language), status: .notFound)
    }

    /// The whole catalogue or an error: portals delete what a harvest no longer names. So it is empty where nothing is open,
    /// and what was closed goes there too.
    private func harvest(
        _ type: String, _ name: String, _ write: ([Triple]) -> String
    ) async throws(Problem) -> WebResponse {
        let lease = try callers.anonymous.load.request()
        let copy = try await openData.copy()
        let body = try await copy.page(name) {
            Array(write(DCAT(url: url, site: site).triples(of: copy.catalogue)).utf8)
        }
        var response = Self.document(type, body)
        response.headers.add(name: "Access-Control-Allow-Origin", value: "*")
        response.lease = lease
        return response
    }

    // MARK: Answers

    private static let html = "text/html; charset=utf-8"

    private static func page(_ page: HTML, status: HTTPResponseStatus = .ok) -> WebResponse {
        document(html, ByteBuffer(bytes: page.bytes), status: status)
    }

    private static func document(_ type: String, _ body: ByteBuffer, status: HTTPResponseStatus = .ok) -> WebResponse {
        var response = WebResponse(status: status)
        response.body = .bytes(body)
        response.headers.add(name: "Content-Type", value: type)
        response.headers.add(name: "Cache-Control", value: status == .ok ? "public, max-age=60" : "no-store")
        let policy = "default-src 'none'; style-src 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'"
        response.headers.add(name: "Content-Security-Policy", value: policy)
        response.headers.add(name: "X-Content-Type-Options", value: "nosniff")
        response.headers.add(name: "Referrer-Policy", value: "no-referrer")
        return response
    }
}

extension Caller {
    /// What `/count` tells this caller; nil if that takes too long, since a page is of use without it.
    fileprivate func recordCount(of dataset: PublishedDataset) async -> UInt64? {
        let deadline = Duration.milliseconds(Limits.webCopyQuestionMilliseconds)
        let end = MonotonicTime.now().adding(milliseconds: UInt64(Limits.webCopyQuestionMilliseconds))
        let options = ReadOptions(consistency: consistency, deadline: deadline)
        var (total, token): (UInt64, [UInt8]) = (0, [])
        while MonotonicTime.now() < end, let step = try? await client.countStep(dataset.id, Selection(), token, options)
        {
            (total, token) = (total + step.records, step.token)
            if token.isEmpty { return total }
        }
        return nil
    }

    /// Some records, to show what a dataset is like.
    fileprivate func firstRecords(of dataset: PublishedDataset) async throws(Problem) -> [Record] {
        var records: [Record] = []
        do throws(KhoError) {
            let scan = client.scan(
                dataset.id, limit: UInt32(Limits.webShownRecords), batchRecords: UInt16(Limits.webShownRecords),
                ReadOptions(consistency: consistency, deadline: .milliseconds(Limits.webCopyQuestionMilliseconds)))
            for try await record in scan { records.append(record) }
        } catch { throw problem(error) }
        return records
    }
}
