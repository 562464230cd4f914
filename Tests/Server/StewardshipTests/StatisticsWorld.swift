import AdminWire
import Catalogue
import Core
import Records
import Store
import Testing
import Wire

@testable import Stewardship

/// A real store whose log time a test chooses, with the agencies `a`, `b` and `police` and a steward `sys` of each.
final class StatisticsWorld {
    private let folder: TemporaryFolder
    let store: StateStore
    private var index = LogIndex(0)
    private var time = LogTime.zero
    private var positions: [UInt64: DisclosureMark.Position] = [:]
    private static let administrator = PrincipalID(2)

    init(on day: String = "2026-11-02") throws {
        folder = try TemporaryFolder(prefix: "kho-figures")
        store = try StateStore(
            directory: folder.path + "/state", cluster: ClusterID(high: 1, low: 2), options: .init(mapBytes: 64 << 20))
        time = LogTime(milliseconds: try Self.day(day).start)
        let key = [UInt8](repeating: 7, count: 32)
        try run(.genesis(.init(clusterName: "test", tokenKey: key, agency: "ops", system: "admin")))
        try run(.level(.newest, actor: Self.administrator))
        for agency in ["a", "b", "police"] {
            try apply(.agency, ["code": .string(agency), "name": .string("Sở \(agency)")])
            try apply(.principal, ["code": "sys", "agency": .string(agency), "steward": true])
        }
    }

    deinit { folder.remove() }

    static func day(_ text: String) throws -> LocalDay {
        LocalDay(rawValue: try #require(CalendarDate(text: text)).day)
    }

    /// Moves the log time forward to so many milliseconds after the day's beginning.
    func go(to day: String, milliseconds: Int64 = 0) throws {
        time = max(time, LogTime(milliseconds: try Self.day(day).start + milliseconds))
        try apply(.agency, ["code": "a", "name": "Sở a"])
    }

    @discardableResult
    private func run(_ command: Command) throws -> CommandOutcome? {
        index = index.next
        let entry = LogEntry(index: index, term: Term(1), kind: .command, time: time, payload: command.encoded())
        let outcome = try store.apply([entry])[0]
        if case .rejected(let rejection)? = outcome { Issue.record("\(rejection)") }
        return outcome
    }

    // MARK: Changes

    func apply(_ kind: ObjectKind, _ document: Document, verb: CatalogueChange.Verb = .apply) throws {
        try run(.catalogue(.init(actor: Self.administrator, change: .init(verb: verb, kind: kind, document: document))))
    }

    func rules(_ members: Document) throws { try apply(.rules, Self.merged(["code": "rules"], members)) }

    /// A listed dataset of `a`, shared on request, with a public, an internal and a personal field, unless `members`
    /// say otherwise.
    func dataset(_ code: String, _ members: Document = .object([])) throws {
        let fields: Document = [
            ["name": "name", "title": "Tên", "kind": "string", "sensitivity": "public"],
            ["name": "capital", "kind": "int64", "sensitivity": "internal"],
            ["name": "holder", "kind": "string", "sensitivity": "personal"],
        ]
        let usual: Document = [
            "code": .string(code), "owner": "a", "class": "sharedOnRequest", "listed": true,
            "about": ["description": "Mô tả", "contact": "a@example.vn"], "fields": fields,
        ]
        try apply(.dataset, Self.merged(usual, members))
    }

    /// An approved agreement for `b/sys`, unless `members` say otherwise.
    func agreement(_ code: String, on dataset: String, _ members: Document = .object([])) throws {
        let usual: Document = [
            "code": .string(code), "dataset": .string(dataset), "consumer": "b/sys", "actions": ["get"],
            "fields": ["name"], "purpose": "planning", "state": "approved",
        ]
        try apply(.agreement, Self.merged(usual, members))
    }

    /// Members replace those of the same name; null removes one.
    private static func merged(_ document: Document, _ members: Document) -> Document {
        let kept = (document.members ?? []).filter { members[$0.name] == nil }
        return .object(kept + (members.members ?? []).filter { $0.value != .null })
    }

    /// An act of the agency's steward, or for nil of the administrator. Returns the object's code.
    @discardableResult
    func act(_ verb: StewardVerb, _ document: Document, by agency: String? = "a") throws -> Document {
        let act = StewardCommand(verb: verb, document: document)
        let actor = try agency.map { try system($0).id } ?? Self.administrator
        guard case .catalogueChanged(let answer)? = try run(.act(act, actor: actor)) else { return .null }
        return answer["code"] ?? .null
    }

    func propose(_ dataset: String, for purpose: String = "planning", by agency: String = "b") throws -> Document {
        let proposal: Document = [
            "dataset": .string(dataset), "consumerAgency": .string(agency), "actions": ["get"], "fields": ["name"],
            "purpose": .string(purpose),
        ]
        return try act(.propose, proposal, by: agency)
    }

    /// Writes a record of a dataset of `a`, with the text as its key and in two fields.
    func put(_ text: String, in code: String) throws {
        let dataset = try #require(try catalogue.dataset(code: code))
        let operation = WriteOperation(
            kind: .put, dataset: dataset.id, key: Array(text.utf8), condition: .none,
            fields: [.init(FieldID(1), .string(text)), .init(FieldID(3), .string(text))])
        let command = WriteCommand(
            principal: try system("a").id, session: .none, sequence: 0, policyIndex: LogIndex(0),
            operations: [operation])
        try run(.write(command))
    }

    /// Takes the next mark of a log now, in its last file or `files` later.
    @discardableResult
    func mark(_ usage: [DisclosureMark.Usage], log: UInt64 = 7, files: UInt32 = 0) throws -> DisclosureMark {
        let last = positions[log] ?? .zero
        let mark = DisclosureMark(
            log: log, node: "q\(log)", previous: last,
            position: .init(file: max(1, last.file + files), bytes: last.bytes + 9),
            hash: [UInt8](repeating: UInt8(truncatingIfNeeded: index.rawValue), count: DisclosureMark.hashBytes),
            usage: usage, agreements: [])
        positions[log] = mark.position
        #expect(try run(.mark(mark)) == .catalogueChanged(["taken": true]))
        return mark
    }

    /// Marks so many requests today, with ten times as many records and one download. Nil is the public.
    func read(_ dataset: String, of owner: String = "a", by agency: String?, _ requests: UInt64) throws {
        let key = UsageKey(
            owner: owner, dataset: dataset, principal: agency.map { "consumer/\($0)/sys" } ?? "anonymous")
        let counts = ReadCounts(requests: requests, records: 10 * requests, notFound: 3, downloads: 1)
        try mark([.init(day: LocalDay(at: time.milliseconds), key: key, counts: counts)])
    }

    // MARK: Questions

    private var catalogue: Catalogue {
        get throws { try store.withReadView { view throws(StoreError) in view.catalogue } }
    }

    private func system(_ agency: String) throws -> Principal {
        try #require(try catalogue.principal(role: .consumer, agency: agency, system: "sys"))
    }

    func steward(_ agency: String) throws -> Asker { .steward(of: try system(agency).agency) }

    func ask(
        _ method: StewardMethod, _ body: Document = .null, as asker: Asker = .administrator, bytesMax: Int = 1 << 20
    ) throws -> Document {
        try store.withReadView { view throws(StoreError) -> Result<Document, StewardError> in
            do throws(StewardError) {
                return .success(try StewardQueries.answer(method, body, for: asker, bytesMax: bytesMax, view))
            } catch { return .failure(error) }
        }.get()
    }

    /// Nil if it is answered.
    func refusal(_ method: StewardMethod, _ body: Document = .null, as asker: Asker) throws -> WireError? {
        do { _ = try ask(method, body, as: asker) } catch StewardError.refused(let error) { return error }
        return nil
    }

    func sharing(_ month: String = "2026-11", as asker: Asker = .administrator) throws -> SharingStatistics {
        try SharingStatistics(document: try ask(.sharing, ["month": .string(month)], as: asker))
    }
}
