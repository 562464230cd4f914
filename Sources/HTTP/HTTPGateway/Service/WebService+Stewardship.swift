import AdminWire
import Core
import JSON
import KhoClient
import Localization
import NIOHTTP1
import Records
import Reports

// The node judges rights and documents. Its answers are passed on, so members that a newer node adds arrive too.
extension WebService {
    /// Answers the URLs of `StewardRoute`.
    func stewardship(
        _ route: StewardRoute, _ method: HTTPMethod, _ request: WebRequest, _ caller: Caller
    ) async throws(Problem) -> WebResponse {
        let answer: Document
        var completeness = Completeness()
        switch route {
        case .catalogue:
            let given = try request.parameters(["q", "after"])
            let query = CatalogueQuery(words: given["q"] ?? "", after: given["after"])
            answer = Self.page(try await caller.steward(.catalogue, query.document))
        case .agreements where method == .GET:
            let given = try request.parameters(["dataset", "after"])
            let query = AgreementQuery(dataset: given["dataset"], after: given["after"])
            answer = Self.page(try await caller.steward(.agreements, query.document))
        case .agreements: answer = try await change(.propose, code: nil, request, caller)
        case .agreement(let code):
            _ = try request.parameters([])
            let found = try await caller.steward(.agreements, AgreementQuery(code: code).document)
            guard let agreement = found["agreements"]?.array?.first else {
                throw Problem(.notFound, detail: "your agency has no such agreement: see /v1/agreements")
            }
            answer = agreement
        case .agreementVerb(let code, let verb), .datasetVerb(let code, let verb):
            answer = try await change(verb, code: code, request, caller)
        case .agency:
            var query = AgencyQuery(after: try request.parameters(["after"])["after"])
            query.withGroups = true
            answer = Self.page(try await caller.steward(.agency, query.document))
        case .preview: answer = try await preview(request, caller)
        case .due:
            var query: [Document.Member] = []
            if let within = try request.parameters(["within"])["within"] {
                guard let days = Int64(within) else { throw .invalid("within must be a number of days") }
                query.append(.init("within", .int(days)))
            }
            answer = try await caller.steward(.due, .object(query))
        case .usage:
            guard let month = try request.parameters(["month"])["month"] else {
                throw .invalid("the parameter month is missing: a month such as 2026-11, or a year")
            }
            let usage: Document = try await caller.steward(.usage, ["month": .string(month)])
            let gaps: [String]? = usage["gaps"]?.array?.compactMap(\.string)
            completeness = Completeness(uncounted: Completeness.uncounted(in: month, gaps: gaps, at: WallClock.now()))
            answer = .object((usage.members ?? []) + completeness.members)
        }
        return WebResponse(type: "application/json", bytes: Array(JSONWriter.compact(answer).utf8))
            .stating(completeness)
    }

    /// Carries out a verb. Even a verb without members needs a JSON body: a form of another site cannot send that type,
    /// and a bus may know its users by a cookie.
    private func change(
        _ verb: StewardVerb, code: String?, _ request: WebRequest, _ caller: Caller
    ) async throws(Problem) -> Document {
        _ = try request.parameters([])
        let names: [String] = verb.members.map(\.rawValue)
        let body = try JSONBody(request, known: names)
        var members = code.map { [Document.Member("code", .string($0))] } ?? []
        for name in names {
            if let value = body[name] { members.append(.init(name, Self.plain(value))) }
        }
        return try await caller.steward(.change(verb), .object(members), endUser: try request.context().endUser)
    }

    /// Asks what a verb would do with `body`, which also has the object's `code`.
    private func preview(_ request: WebRequest, _ caller: Caller) async throws(Problem) -> Document {
        _ = try request.parameters([])
        let given = try JSONBody(request, known: ["verb", "body"])
        guard let verb = StewardVerb(rawValue: try given.text("verb") ?? "") else {
            let names: String = StewardVerb.allCases.map(\.rawValue).joined(separator: ", ")
            throw .invalid("verb must be one of \(names)")
        }
        guard let members = given["body"]?.withoutNulls.members else { throw .invalid("body must be a JSON object") }
        try JSONBody.check(members, (verb.takesCode ? ["code"] : []) + verb.members.map(\.rawValue), "body")
        let preview = PreviewRequest(verb: verb, body: .object(members.map { .init($0.name, Self.plain($0.value)) }))
        return try await caller.steward(.preview, preview.document, endUser: try request.context().endUser)
    }

    /// A value as the catalogue takes it: a whole number as such, a text in normalisation form C.
    private static func plain(_ value: Document) -> Document {
        if let text = value.string, !TextRules.isNFC(text) { return .string(TextRules.normalised(text)) }
        return value.whole.map { .int($0) } ?? value
    }

    /// Renames the cursor after the parameter that takes it. Elsewhere `next` is a URL.
    private static func page(_ answer: Document) -> Document {
        .object((answer.members ?? []).map { $0.name == "next" ? .init("after", $0.value) : $0 })
    }
}

extension Caller {
    /// Calls a method of stewardship.
    package func steward(
        _ method: StewardMethod, _ body: Document, endUser: String = ""
    ) async throws(Problem) -> Document {
        do throws(KhoError) { return try await client.steward(method, body, endUser: endUser) } catch {
            throw problem(error).explained(error, of: method)
        }
    }
}

extension Problem {
    /// The problem with the `detail` that a steward needs. These methods say in a refusal only what their caller may
    /// know.
    package func explained(_ error: KhoError, of method: StewardMethod) -> Problem {
        let sentence: Message
        switch error {
        case .node(let refusal) where refusal.code == .denied: sentence = .relayed(method.denial)
        case .node(let refusal)
        where [.refused, .invalidRequest, .tooLarge, .throttled].contains(refusal.code) && !refusal.detail.isEmpty:
            let detail = Message.relayed(refusal.detail)
            sentence = refusal.path.isEmpty ? detail : "\(refusal.path): \(detail)"
        // Other faults of a node may tell of its files.
        case .node(let fault) where fault.cause == .changeNotAudited: sentence = .relayed(fault.detail)
        case .outcomeUnknown: sentence = "check whether the change took effect; send the request again if not"
        default: return self
        }
        var problem = self
        let (english, vietnamese) = (sentence.description, Localization(.vietnamese).text(sentence))
        (problem.detail, problem.detailVietnamese) = (english, vietnamese == english ? nil : vietnamese)
        return problem
    }
}
