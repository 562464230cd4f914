import Core
import Records
import Testing

@testable import Catalogue

/// What a restored catalogue takes over from a later one.
@Suite struct NarrowingTests {
    /// The catalogue that is restored, and the one that goes on.
    private var restored: Catalogue
    private var later: Catalogue = Catalogue()

    private static let administrator: PrincipalID = PrincipalID(2)
    private static let time: LogTime = LogTime(milliseconds: 1_790_000_000_000)
    private static let terms: Document = [
        "code": "tt", "dataset": "d", "consumer": "b/sys", "actions": ["get", "scan"], "fields": ["name", "note"],
        "purpose": "tests",
    ]

    init() throws {
        restored = Catalogue()
        _ = later.genesis(
            clusterName: "t", tokenKey: [], administratorAgency: "ops", administrator: "admin", at: LogIndex(1))
        later.raise(to: .newest, at: LogIndex(2))
        for agency: Document in ["a", "b"] {
            try change(.agency, ["code": agency])
            try change(.principal, ["code": "sys", "agency": agency, "steward": true])
        }
        let name: Document = ["name": "name", "kind": "string", "sensitivity": "public"]
        let note: Document = ["name": "note", "kind": "string", "sensitivity": "internal"]
        try change(.dataset, ["code": "d", "owner": "a", "class": "sharedByDefault", "fields": [name, note]])
        try change(.agreement, Self.terms)
        restored = later
    }

    private mutating func change(_ kind: ObjectKind, _ document: Document, _ verb: CatalogueChange.Verb = .apply) throws
    {
        let change = CatalogueChange(verb: verb, kind: kind, document: document)
        _ = try later.apply(change, by: Self.administrator, at: LogIndex(3), time: Self.time)
    }

    /// Returns the number of results, and expects that narrowing again has none.
    @discardableResult
    private mutating func narrow() -> Int {
        let count = restored.narrow(to: later, at: LogIndex(4)).count
        let again = restored.narrow(to: later, at: LogIndex(5)).count
        #expect(again == 0)
        return count
    }

    /// Whether this principal can approve the restored agreement.
    private func approves(_ path: String, reference: String? = nil) -> Bool {
        var copy = restored
        let letter: [Document.Member] = reference.map { [Document.Member("reference", .string($0))] } ?? []
        let command = StewardCommand(verb: .approve, document: .object([Document.Member("code", "tt")] + letter))
        guard let actor = copy.principal(path: path)?.id else { return false }
        return (try? copy.perform(command, by: actor, at: LogIndex(6), time: Self.time)) != nil
    }

    @Test mutating func anAdministratorsRevocationIsLiftedByAnAdministrator() throws {
        try change(.agreement, ["code": "tt"], .revoke)
        narrow()
        let agreement = try #require(restored.agreement(code: "tt"))
        #expect(agreement.state == .suspended)
        #expect(agreement.suspended?.principal == "ops/admin")
        #expect(agreement.suspended?.time == Self.time)
        #expect(approves("ops/admin"))
        #expect(!approves("a/sys"))
    }

    @Test mutating func anOwnersRevocationNeedsTheOwnerOrItsNewLetter() throws {
        try change(.agreement, ["code": "tt", "reference": "1/CV"])
        let steward = try #require(later.principal(path: "a/sys")).id
        let command = StewardCommand(verb: .revoke, document: ["code": "tt", "reason": "leak"])
        _ = try later.perform(command, by: steward, at: LogIndex(3), time: Self.time)
        narrow()
        #expect(restored.agreement(code: "tt")?.suspended?.reason == "leak")
        #expect(approves("a/sys"))
        #expect(!approves("ops/admin"))
        #expect(!approves("ops/admin", reference: "1/CV"))
        #expect(approves("ops/admin", reference: "2/CV"))
    }

    @Test mutating func grantsAreNotRepeated() throws {
        try change(.agreement, ["code": "tt", "actions": ["get", "scan", "write"]])
        try change(.principal, ["code": "sys", "agency": "b", "attributes": ["xa": "1"]])
        try change(.principal, ["code": "new", "agency": "b"])
        let count = narrow()
        #expect(count == 0)
    }

    @Test mutating func aDeletedFieldComesBackForItsOwnerAlone() throws {
        try change(.dataset, ["code": "d", "removed": ["note"]])
        narrow()
        #expect(restored.dataset(code: "d")?.schema.field(named: "note")?.sensitivity == .personal)
        #expect(restored.document(of: .agreement, code: "tt")?["fields"] == Document.array(["name"]))
        #expect(restored.agreement(code: "tt")?.state == .approved)
    }

    @Test mutating func narrowedTermsStayInForce() throws {
        try change(.agreement, ["code": "tt", "actions": ["get", "count"], "fields": ["name"], "where": "name = 'x'"])
        narrow()
        let shown = try #require(restored.document(of: .agreement, code: "tt"))
        #expect(shown["actions"] == Document.array(["get"]))
        #expect(shown["fields"] == Document.array(["name"]))
        #expect(shown["where"] == later.document(of: .agreement, code: "tt")?["where"])
        #expect(shown["state"]?.string == "approved")
    }

    @Test mutating func aConditionOnALaterFieldSuspends() throws {
        let extra: Document = ["name": "extra", "kind": "string", "sensitivity": "public"]
        try change(.dataset, ["code": "d", "fields": [["name": "name"], ["name": "note"], extra]])
        try change(.agreement, ["code": "tt", "where": "extra = 'x'"])
        narrow()
        #expect(restored.agreement(code: "tt")?.state == .suspended)
    }

    @Test mutating func anOwnersConditionOnALaterFieldIsOverruledOnlyByALetter() throws {
        let extra: Document = ["name": "extra", "kind": "string", "sensitivity": "public"]
        try change(.dataset, ["code": "d", "fields": [["name": "name"], ["name": "note"], extra]])
        let steward = try #require(later.principal(path: "a/sys")).id
        let command = StewardCommand(verb: .approve, document: ["code": "tt", "where": "extra = 'x'"])
        _ = try later.perform(command, by: steward, at: LogIndex(3), time: Self.time)
        narrow()
        #expect(!approves("ops/admin"))
        #expect(approves("ops/admin", reference: "1/CV"))
    }

    @Test mutating func aDeletedDatasetComesBackForItsOwnerAlone() throws {
        try change(.agreement, ["code": "tt"], .revoke)
        try change(.dataset, ["code": "d"], .delete)
        narrow()
        #expect(restored.dataset(code: "d")?.sharing == .sharedOnRequest)
        #expect(restored.agreement(code: "tt")?.state == .suspended)
    }

    @Test mutating func aLaterPersonIsTakenOver() throws {
        let fields: Document = [["name": "name"], ["name": "note", "sensitivity": "personal"]]
        try change(.dataset, ["code": "d", "fields": fields, "person": "note"])
        narrow()
        #expect(restored.dataset(code: "d")?.personName == "note")
    }

    @Test mutating func anOpenedDatasetShowsNeitherMoreFieldsNorMoreReaders() throws {
        try change(.dataset, ["code": "d", "class": "open"])
        narrow()
        #expect(restored.dataset(code: "d")?.sharing == .sharedOnRequest)
    }

    @Test mutating func aNewOwnerIsMadeIfItIsMissing() throws {
        try change(.agency, ["code": "c"])
        try change(.dataset, ["code": "d", "owner": "c"])
        narrow()
        #expect(restored.document(of: .dataset, code: "d")?["owner"]?.string == "c")
    }

    @Test mutating func theLastAdministratorIsReplacedByTheLaterOne() throws {
        try change(.agency, ["code": "new"])
        try change(.principal, ["code": "admin", "agency": "new", "role": "administrator"])
        try change(.principal, ["code": "admin", "agency": "ops"], .deactivate)
        narrow()
        let active = restored.principals.filter { $0.role == .administrator && $0.active }
        #expect(active.map { restored.path(of: $0.id) } == ["new/admin"])
    }

    @Test mutating func aFileDoesNotBringBackWhatWasMadeAndRevokedLater() throws {
        let other = Self.terms.replacing("code", by: "other")
        try change(.agreement, other)
        try change(.agreement, ["code": "other"], .revoke)
        narrow()
        let file = CatalogueChange(kind: .agreement, document: other)
        _ = try restored.apply(file, by: Self.administrator, at: LogIndex(6), time: Self.time)
        #expect(restored.agreement(code: "other")?.state == .revoked)
    }

    @Test mutating func anIssuerKeepsOnlyWhatBothAccept() throws {
        try change(.principal, ["code": "bus", "agency": "ops", "role": "gateway"])
        let gateway = try #require(later.principal(path: "ops/bus")).id
        let keys = [UInt8(1), 2, 3].map {
            Issuer.Key(algorithm: .es256, until: Self.time, source: .publicKey, publicKey: [$0])
        }
        var issuer = Issuer(
            id: IssuerID(later.nextID), code: "bus", issuer: "bus", gateways: [gateway], consumer: .claim("app"),
            require: [.init(claim: "aud", value: "kho"), .init(claim: "keytype", value: "SANDBOX")],
            maxLifetimeSeconds: 60, keys: [keys[0], keys[1]], endUserClaim: nil, purposeClaim: nil, caseClaim: nil,
            active: true)
        later.put(issuer)
        restored = later
        issuer.require.removeLast()
        issuer.maxLifetimeSeconds = 600
        issuer.keys = [keys[1], keys[2]]
        later.put(issuer)
        narrow()
        let narrowed = try #require(restored.issuer(code: "bus"))
        #expect(narrowed.keys == [keys[1]])
        #expect(narrowed.maxLifetimeSeconds == 60)
        #expect(!narrowed.acceptsSandbox)
        #expect(narrowed.active)
        try change(.issuer, ["code": "bus"], .delete)
        narrow()
        #expect(restored.issuer(code: "bus")?.active == false)
    }
}
