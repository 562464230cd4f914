import AdminWire
import Core
import HTTPGateway
import Localization
import NIOHTTP1
import Reports
import Wire

/// One request of a steward who is signed in: what a page asks the node through, and writes its answer with.
struct Visit: Sendable {
    let caller: Caller
    let agency: Agency
    let frame: Frame

    init(caller: Caller, agency: Agency, frame: Frame) {
        var frame: Frame = frame
        frame.agency = agency
        self.caller = caller
        self.agency = agency
        self.frame = frame
    }

    var language: Language { frame.address.language }
    var words: Words { frame.words }
    /// The log's time, in milliseconds since 1970.
    var now: Int64 { agency.time }
    var today: LocalDay { LocalDay(at: now) }

    func say(_ message: Message) -> String { words.say(message) }

    /// The link to a path such as `/agreements`, in the reader's language.
    func link(_ path: String) -> String { frame.address.link(path) }

    // MARK: The node

    /// Calls a method. The node takes the person's name from the token.
    func call(_ method: StewardMethod, _ body: Document = .null) async throws(Problem) -> Document {
        try await caller.steward(method, body)
    }

    /// The agreements that the query asks for.
    func agreements(_ query: AgreementQuery) async throws(Problem) -> [SeenAgreement] {
        try await caller.pages(of: .agreements, query.document).flatMap { $0.list("agreements") }.map {
            SeenAgreement($0)
        }
    }

    /// The agreements about a dataset that an agency or its systems have.
    func agreements(about dataset: String, with consumer: String) async throws(Problem) -> [SeenAgreement] {
        var query = AgreementQuery(dataset: dataset)
        query.consumer = consumer
        return try await agreements(query)
    }

    /// The agreements about a dataset that are not too old for an extension.
    func recentAgreements(about dataset: String) async throws(Problem) -> [SeenAgreement] {
        var query = AgreementQuery(dataset: dataset)
        query.endsAfter = now - Limits.extensionDays * 86_400_000
        query.isBrief = true
        return try await agreements(query)
    }

    /// Like the next two, throws the same for a hidden object as for a missing one.
    func agreement(_ code: String) async throws(Problem) -> SeenAgreement {
        let answer: Document = try await call(.agreements, AgreementQuery(code: code).document)
        // Several systems of the agency may be members of the agreement's group.
        let all = answer.list("agreements").map { SeenAgreement($0) }
        guard let found = all.first(where: { $0.system == agency.principal }) ?? all.first else { throw .nothingHere }
        return found
    }

    func listed(_ code: String) async throws(Problem) -> Dataset {
        guard code.utf8.count <= Limits.nameBytes else { throw .nothingHere }
        var query = CatalogueQuery(words: code)
        query.code = code
        let found = try await caller.pages(of: .catalogue, query.document).flatMap { $0.list("datasets") }.map(
            Dataset.init)
        guard let dataset = found.first(where: { $0.code.utf8.elementsEqual(code.utf8) }) else { throw .nothingHere }
        return dataset
    }

    func own(_ code: String) throws(Problem) -> Dataset {
        guard let found = agency.datasets.first(where: { $0.code.utf8.elementsEqual(code.utf8) }) else {
            throw .nothingHere
        }
        return found
    }

    // MARK: Answers

    /// See `Frame.page`.
    func page(
        _ title: String, status: HTTPResponseStatus = .ok, trail: [Crumb] = [], switchesByForm: Bool = false,
        _ content: HTML
    ) -> WebResponse {
        frame.page(title, status: status, trail: trail, switchesByForm: switchesByForm, content)
    }

    /// Sends the browser on after a change, so that reloading does not repeat it.
    func redirect(_ path: String) -> WebResponse {
        var response = WebResponse(status: .seeOther)
        response.headers.add(name: "Location", value: link(path))
        return response
    }
}

extension Caller {
    /// Every page of a method's answer; at least one.
    func pages(of method: StewardMethod, _ body: Document = .null) async throws(Problem) -> [Document] {
        var pages: [Document] = [try await steward(method, body)]
        while let next = pages.last?["next"] {
            pages.append(try await steward(method, .object((body.members ?? []) + [Document.Member("after", next)])))
        }
        return pages
    }
}

extension Document {
    /// An answer that has a type of its own.
    func decoded<Answer: AdminObject>() throws(Problem) -> Answer {
        do { return try Answer(document: self) } catch { throw Problem(.internal) }
    }
}
