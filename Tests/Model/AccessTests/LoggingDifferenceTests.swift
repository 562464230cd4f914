import Access
import Catalogue
import Core
import Records
import Testing

/// What `kho diff` and `kho apply` say of `person`, `changes`, `recordsADay` and sensitivities that end logging.
@Suite struct LoggingDifferenceTests {
    private struct Changes {
        var catalogue = Catalogue()
        var index: UInt64 = 2

        init() throws {
            _ = catalogue.genesis(
                clusterName: "test", tokenKey: [UInt8](repeating: 7, count: 32), administratorAgency: "a",
                administrator: "admin", at: LogIndex(1))
            catalogue.raise(to: .newest, at: LogIndex(2))
            let number: Document = ["name": "number", "kind": "string", "sensitivity": "sensitive"]
            _ = try lines(
                .dataset, ["code": "d", "owner": "a", "class": "sharedOnRequest", "keySensitivity": "personal"],
                fields: [number])
            _ = try lines(
                .agreement,
                ["code": "g", "dataset": "d", "consumerAgency": "a", "actions": ["get"], "fields": "*", "purpose": "p"])
        }

        /// Applies a document, and returns each line with its effect.
        mutating func lines(_ kind: ObjectKind, _ members: Document, fields: [Document]? = nil) throws -> [String] {
            let document = Document.object(
                (members.members ?? []) + (fields.map { [.init("fields", .array($0))] } ?? []))
            let old = catalogue
            index += 1
            let result = try catalogue.apply(CatalogueChange(kind: kind, document: document), at: LogIndex(index))
            var difference = CatalogueDifference(result, from: old, to: catalogue, at: .zero)
            difference.addKept(document, in: catalogue)
            return difference.lines.filter { !$0.change.hasPrefix("= keySensitivity") }
                .map { $0.effect == .none ? $0.change : "\($0.change) \($0.effect.rawValue)" }
        }
    }

    @Test func changesHaveALineWhenTheyBeginStayAndEnd() throws {
        var changes = try Changes()
        #expect(try changes.lines(.dataset, ["code": "d", "changes": true]) == ["+ changes"])
        #expect(try changes.lines(.dataset, ["code": "d"]) == ["= changes true"])
        #expect(try changes.lines(.dataset, ["code": "d", "changes": false]) == ["- changes"])
        let new: Document = ["code": "e", "owner": "a", "class": "open", "changes": true]
        let field: Document = ["name": "x", "kind": "string", "sensitivity": "public"]
        #expect(try changes.lines(.dataset, new, fields: [field]) == ["+ dataset", "+ changes"])
    }

    @Test func raisingOrRemovingALimitShowsMore() throws {
        var changes = try Changes()
        let steps: [(Document, String)] = [
            (100, "~ recordsADay 100"), (10, "~ recordsADay 100→10"), (11, "~ recordsADay 10→11 SHOWS MORE"),
            (.null, "- recordsADay 11 SHOWS MORE"), (5, "~ recordsADay 5"),
        ]
        for (limit, line) in steps {
            #expect(try changes.lines(.agreement, ["code": "g", "recordsADay": limit]) == [line])
        }
        #expect(try changes.lines(.agreement, ["code": "g"]) == ["= recordsADay 5"])
    }

    @Test func anotherPersonIsALineAndARenamedOneIsNone() throws {
        var changes = try Changes()
        #expect(try changes.lines(.dataset, ["code": "d", "person": "number"]) == ["~ person number"])
        let renamed = try changes.lines(.dataset, ["code": "d"], fields: [["name": "id", "renamedFrom": "number"]])
        #expect(renamed.filter { $0.dropFirst(2).hasPrefix("person") } == ["= person id"])
        #expect(try changes.lines(.dataset, ["code": "d", "person": "key"]) == ["~ person id→key"])
        #expect(try changes.lines(.dataset, ["code": "d", "person": .null]) == ["- person key"])
    }

    @Test func aLowerSensitivityWarnsWhereItEndsLogging() throws {
        var changes = try Changes()
        func warnings(keys: Document, field: Document) throws -> [String] {
            let fields: [Document] = [["name": "number", "sensitivity": field]]
            return try changes.lines(.dataset, ["code": "d", "keySensitivity": keys], fields: fields)
                .filter { $0.hasSuffix("STOPS LOGGING") }
        }
        #expect(try warnings(keys: "sensitive", field: "personal").isEmpty)
        let both = ["~ keys STOPS LOGGING", "~ field number STOPS LOGGING"]
        #expect(try warnings(keys: .null, field: "internal") == both)
        #expect(try warnings(keys: "internal", field: "public").isEmpty)
    }
}
