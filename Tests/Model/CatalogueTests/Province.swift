import Core
import Records
import Testing

@testable import Catalogue

/// A catalogue of the newest level. The agency `a` owns the listed dataset `d`; `a`, `b` and `c` each have the systems
/// `steward` and `sys`.
struct Province {
    static let admin = "ops/admin"
    static let day: Int64 = 86_400_000
    /// Monday, 2027-01-04, 07:00 in Vietnam.
    static let start: Int64 = 20_822 * day
    static let request: Document = [
        "dataset": "d", "consumerAgency": "b", "actions": ["get"], "fields": ["name", "born"], "purpose": "tax",
    ]

    var catalogue = Catalogue()
    var now = Province.start
    private var index = LogIndex(1)

    init(level: Level = .newest) throws {
        _ = catalogue.genesis(
            clusterName: "test", tokenKey: [], administratorAgency: "ops", administrator: "admin", at: index)
        catalogue.raise(to: level, at: index)
        for agency: Document in ["a", "b", "c"] {
            try apply(.agency, ["code": agency])
            try apply(.principal, ["agency": agency, "code": "steward", "steward": true])
            try apply(.principal, ["agency": agency, "code": "sys"])
        }
        try addDataset("d", isListed: true)
    }

    mutating func addDataset(_ code: Document, isListed: Bool) throws {
        let fields = ["name", "born", "district"].map { (name: String) -> Document in
            ["name": .string(name), "kind": "string", "sensitivity": "personal"]
        }
        try apply(
            .dataset,
            [
                "code": code, "owner": "a", "class": "sharedOnRequest", "listed": .bool(isListed),
                "about": ["source": "s"], "fields": .array(fields),
            ])
    }

    /// An administrator's file or released verb.
    @discardableResult
    mutating func apply(
        _ kind: ObjectKind, _ document: Document, _ verb: CatalogueChange.Verb = .apply
    ) throws -> CatalogueResult {
        index = index.next
        let (change, actor) = (CatalogueChange(verb: verb, kind: kind, document: document), id(Self.admin))
        return try catalogue.apply(change, by: actor, at: index, time: LogTime(milliseconds: now))
    }

    @discardableResult
    mutating func act(
        _ verb: StewardVerb, _ document: Document, as path: String = "a/steward", endUser: String = ""
    ) throws(StewardCommandError) -> Document {
        index = index.next
        let (act, actor) = (StewardCommand(verb: verb, document: document, endUser: endUser), id(path))
        return try catalogue.perform(act, by: actor, at: index, time: LogTime(milliseconds: now)).answer
    }

    /// What the act would throw; nil if it would be taken.
    func error(_ verb: StewardVerb, _ document: Document, as path: String = "a/steward") -> StewardCommandError? {
        var copy = self
        do throws(StewardCommandError) { try copy.act(verb, document, as: path) } catch { return error }
        return nil
    }

    /// The place in the document for which the act would be refused.
    func refusal(_ verb: StewardVerb, _ document: Document, as path: String = "a/steward") -> String? {
        if case .refused(let refusal)? = error(verb, document, as: path) { return refusal.path }
        return nil
    }

    /// The code that `request` gets, with these members in the place of its own.
    mutating func propose(_ members: Document = [:], as path: String = "b/steward") throws -> Document {
        let answer = try act(.propose, members.completed(by: Self.request), as: path)
        return try #require(answer["code"])
    }

    /// An administrator's file of the agreement as it was requested.
    @discardableResult
    mutating func file(_ code: Document, _ members: Document = [:]) throws -> CatalogueResult {
        try apply(.agreement, members.completed(by: Self.request).completed(by: ["code": code]))
    }

    func agreement(_ code: Document) throws -> Agreement { try #require(catalogue.agreement(code: code.string ?? "")) }

    func shown(_ code: Document, _ member: String) -> Document? {
        catalogue.document(of: .agreement, code: code.string ?? "")?[member]
    }

    private func id(_ path: String) -> PrincipalID { catalogue.principal(path: path)?.id ?? .anonymous }
}
