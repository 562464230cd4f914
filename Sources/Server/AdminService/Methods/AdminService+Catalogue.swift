import AdminWire
import Catalogue
import Core
import Disclosures
import Store
import Wire

extension AdminService {
    /// The bytes after which a page of a list ends: a quarter of a frame, and some 50 ms of work.
    private static let pageBytes: Int = 2 << 20

    /// The objects of a kind: one page of them if the caller takes pages, or else all.
    func list(_ request: ListRequest, _ caller: AdminCaller) async throws(Failure) -> ObjectPage {
        let kind = try kind(request.kind)
        let term = request.term.flatMap { AgreementFilter.Term(rawValue: $0) }
        guard term != nil || request.term == nil else {
            let names = AgreementFilter.Term.allCases.map(\.rawValue).joined(separator: ", ")
            throw Failure(.invalidRequest, path: "term", "expected one of \(names)")
        }
        let stack = try stack()
        try await barrier(stack)
        let (newest, time) = try authorised(caller, stack) { view throws(StoreError) in
            (view.catalogue, view.state.time)
        }
        let catalogue = try heldCatalogues.catalogue(request.held, for: .list) ?? newest
        let after = UInt32(clamping: request.after ?? 0)
        let filter = AgreementFilter(dataset: request.dataset, consumer: request.consumer, term: term)
        let objects =
            kind == .agency && request.isOfDeleted
            ? AnySequence(catalogue.deletedAgencies(after: after))
            : catalogue.list(of: kind, after: after, withMeta: request.meta, filter: filter, at: time)
        var page = ObjectPage()
        var bytes = 0
        var last = after
        for (number, document) in objects {
            // An answer without pages is refused once it exceeds a frame. An agreement's expansions share its number.
            if bytes > (request.isPaged ? Self.pageBytes : Limits.frameBytes), number != last {
                page.next = Int64(last)
                break
            }
            page.objects.append(document)
            bytes += document.encoded().count
            last = number
        }
        guard request.isPaged || bytes <= Limits.frameBytes else {
            throw Failure(.tooLarge, "this list needs pages")
        }
        page.held = request.held
        if page.held == nil, request.holds || page.next != nil {
            page.held = try heldCatalogues.hold(catalogue, for: .list)
        }
        return page
    }

    /// One object.
    func show(_ request: ShowRequest, _ caller: AdminCaller) async throws(Failure) -> Document {
        let kind = try kind(request.kind)
        let code = request.code
        let catalogue = try await newestCatalogue(for: caller)
        if kind == .dataset, !request.meta, let dataset = catalogue.dataset(code: code) {
            return catalogue.document(of: dataset, standsAlone: true)
        }
        let found = request.meta ? catalogue.documentWithMeta(of: kind, code: code) : catalogue.document(of: kind, code: code)
        if let found { return found }
        let codes =
            switch kind {
            case .agency: catalogue.agencies.map(\.code)
            case .principal: catalogue.principals.map { catalogue.path(of: $0.id) }
            case .dataset: catalogue.datasets.map(\.code)
            case .agreement: catalogue.agreements.map(\.code)
            case .group: catalogue.groups.map(\.code)
            case .issuer: catalogue.issuers.map(\.code)
            case .revocation: catalogue.revocations.map(\.name.description)
            case .rules: catalogue.rules.map { [$0.code] } ?? []
            }
        throw Failure(.notFound, "there is no \(kind.name) \(code)\(NearestName.hint(code, among: codes))")
    }

    /// Why a principal sees what it sees; with an action, why it may do that.
    func explain(_ request: ExplainRequest, _ caller: AdminCaller) async throws(Failure) -> AccessExplanation {
        let (path, code) = (request.principal, request.dataset)
        let action = try action(request.action)
        let stack = try stack()
        try await barrier(stack)
        let key = request.key.map { Array($0.utf8) }
        var line: DisclosureLine?
        let found: Result<Document?, Failure> = try authorised(caller, stack) { view throws(StoreError) in
            let catalogue = view.catalogue
            guard let principal = catalogue.principal(path: path) else {
                return .failure(Failure(.notFound, path: "as", "there is no principal \(path)"))
            }
            guard let dataset = catalogue.dataset(code: code) else {
                return .failure(Failure(.notFound, path: "dataset", "there is no dataset \(code)\(NearestName.hint(code, among: catalogue.datasets.map(\.code)))"))
            }
            // The answer would tell whether the record exists.
            if key != nil, let closing = catalogue.closedBy.first { return .failure(Failure(.closed(since: closing.time))) }
            let whole = try view.explain(principal: principal.id, dataset: dataset.id, key: key)
            line = try Self.line(of: request, about: dataset, by: caller, view)
            guard let action, let whole else { return .success(whole) }
            return .success(try action.document(whole, principal: principal, dataset: dataset, key: key, in: view))
        }
        guard let document = try found.get() else { throw Failure(.notFound) }
        if let line { try await record(line, stack) }
        return try Self.answer(from: document)
    }

    private func action(_ name: String?) throws(Failure) -> ActionExplanation? {
        guard let name else { return nil }
        guard let action = ActionExplanation(name: name) else {
            let names = Actions.names.map(\.0).joined(separator: ", ")
            throw Failure(.invalidRequest, path: "action", "expected one of \(names)")
        }
        return action
    }

    private func newestCatalogue(for caller: AdminCaller) async throws(Failure) -> Catalogue {
        let stack = try stack()
        try await barrier(stack)
        return try authorised(caller, stack) { view throws(StoreError) in view.catalogue }
    }

    func kind(_ name: String) throws(Failure) -> ObjectKind {
        guard let kind = ObjectKind(name: name) else {
            throw Failure(.invalidRequest, path: "kind", "expected one of \(ObjectKind.allCases.map(\.name).joined(separator: ", "))")
        }
        return kind
    }
}
