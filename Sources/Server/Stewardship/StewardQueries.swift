import AdminWire
import Catalogue
import Core
import Store
import Wire

/// The reading methods: functions of a snapshot and of who asks. Each judges the right itself.
enum StewardQueries {
    /// Answers the reading methods that need only a snapshot.
    ///
    /// - Parameter bytesMax: the size of the largest frame that the caller takes.
    static func answer(
        _ method: StewardMethod, _ body: Document, from caller: StewardCaller, as asker: Asker, bytesMax: Int,
        _ view: borrowing ReadView
    ) throws(StewardError) -> Document {
        switch method {
        case .agency:
            let agency = OwnAgency(catalogue: view.catalogue, time: view.state.time, asker: asker)
            return try agency.page(try request(body), for: caller, bytesMax: bytesMax)
        case .preview:
            return try Preview.answer(try request(body), from: caller, as: asker, in: view.catalogue, after: view.state)
        default: return try answer(method, body, for: asker, bytesMax: bytesMax, view)
        }
    }

    /// Answers the methods whose answer is the same for all stewards of an agency.
    static func answer(
        _ method: StewardMethod, _ body: Document, for asker: Asker, bytesMax: Int, _ view: borrowing ReadView
    ) throws(StewardError) -> Document {
        switch method {
        case .catalogue:
            return try ListedDatasets(catalogue: view.catalogue).page(try request(body), for: asker, bytesMax: bytesMax)
        case .agreements:
            let seen = SeenAgreements(catalogue: view.catalogue, time: view.state.time, asker: asker)
            return try seen.page(try request(body), bytesMax: bytesMax)
        case .due:
            let asked: DueRequest = try request(body)
            var list = try due(asked, for: asker, view)
            list.limit(to: asked, bytesMax: bytesMax)
            if let error = WireError.excess(of: list.duties, bytesMax: bytesMax) { throw .refused(error) }
            return list.document
        case .usage:
            let list = try usage(try request(body), for: asker, view)
            if let error = WireError.excess(of: list.usage, bytesMax: bytesMax) { throw .refused(error) }
            return .object((list.document.members ?? []) + [.init("agencies", readers(in: list, view.catalogue))])
        case .annex: return try annex(try request(body), for: asker, bytesMax: bytesMax, view).document
        case .sharing: return try sharing(try request(body), for: asker, view).document
        case .published: return try published(view).document
        case .agency, .preview, .erasure, .readers, .reads, .codesUsed, .undo, .change:
            throw .refused(WireError(.unsupported))
        }
    }

    /// The codes and names of the agencies whose systems the list names, as `role/agency/system`.
    private static func readers(in list: UsageList, _ catalogue: Catalogue) -> Document {
        let codes: Set<Substring> = Set(list.usage.compactMap { $0.principal.split(separator: "/").dropFirst().first })
        let agencies: [Agency] = catalogue.agencies.filter { codes.contains(Substring($0.code)) }
        return .array(Page.sorted(agencies, after: nil, code: \.code).map { catalogue.document(of: $0) })
    }

    /// Decodes a request. Throws `INVALID_REQUEST` with the path of the fault.
    static func request<Request: AdminValue>(_ body: Document) throws(StewardError) -> Request {
        do throws(MalformedDocument) { return try Request(document: body) } catch {
            throw .invalid(error.path, error.detail)
        }
    }
}
