import Catalogue
import Core
import JSON
import Testing

@testable import Console

@Suite struct ObjectFileTests {
    func parse(_ text: String, file: String = "f") throws -> [WrittenObject] { try ObjectFile.parse(Array(text.utf8), file: file) }

    let yaml = """
        # Two agencies and a code list.
        kind: agency
        code: so-tai-chinh
        name: Sở Tài chính
        ---
        - kind: agency
          code: so-y-te
        - kind: codeList
          code: don-vi
          owner: so-tai-chinh
          class: open
          fields:
          - {name: ten, kind: string, sensitivity: public}
        """

    @Test func aFileHoldsSeveralObjects() throws {
        let objects = try parse(yaml)
        #expect(objects.map(\.kind) == [.agency, .agency, .dataset])
        #expect(objects.map(\.line) == [2, 6, 8])
        #expect(objects[0].document == ["code": "so-tai-chinh", "name": "Sở Tài chính"])
        #expect(objects[2].document["kind"] == "codeList")
    }

    @Test func theCatalogueTakesThemAndWhatItShowsCanBeAppliedAgain() throws {
        var catalogue = Catalogue()
        _ = catalogue.genesis(clusterName: "c", tokenKey: [], administratorAgency: "ops", administrator: "admin", at: LogIndex(1))
        for object in try parse(yaml) {
            let result = try catalogue.apply(CatalogueChange(kind: object.kind, document: object.document), at: LogIndex(2))
            #expect(result.effect == .created)
        }
        for kind in ObjectKind.allCases {
            for document in catalogue.documents(of: kind) {
                for text in [YAMLWriter.text(ObjectFile.written(document, kind: kind)), JSONWriter.indented(ObjectFile.written(document, kind: kind))] {
                    let object = try #require(try parse(text).first)
                    let result = try catalogue.apply(CatalogueChange(kind: object.kind, document: object.document), at: LogIndex(3))
                    #expect(result.effect == .unchanged, "\(text)")
                }
            }
        }
    }

    @Test func jsonIsTakenToo() throws {
        let objects = try parse("[{\"kind\":\"agency\",\"code\":\"a\"},\n{\"kind\":\"dataset\",\"code\":\"b\"}]\n{\"kind\":\"agreement\",\"code\":\"c\"}", file: "f.json")
        #expect(objects.map(\.kind) == [.agency, .dataset, .agreement])
        #expect(objects.map(\.line) == [1, 2, 3])
        #expect(objects[1].document == ["code": "b"])
    }

    /// YAML has braces too, and what stands in them need not be quoted.
    @Test func aFileThatBeginsWithABraceNeedNotBeJSON() throws {
        for text in ["{kind: agency, code: a}\n---\n{kind: agency, code: b}", "[{kind: agency, code: a}, {kind: agency, code: b}]"] {
            #expect(try parse(text).map(\.document) == [["code": "a"], ["code": "b"]])
        }
        #expect(try parse("[\n\t{\"kind\":\"agency\",\n\t\"code\":\"\\u1edf\\/\"}\n]").map(\.document) == [["code": "ở/"]])
    }

    /// `null` takes away what a file without the member leaves as it is, and a field's old name may stay in the file for ever.
    @Test func whatIsTakenAwayReachesTheCatalogue() throws {
        let text = """
            kind: data
            code: d
            removed: [capital]
            fields:
            - {name: money, kind: int64, renamedFrom: funds, codeList: null}
            ---
            {kind: agreement, code: g, where: null, until: null, from: null}
            """
        let objects = try parse(text)
        #expect(objects[0].document["removed"] == ["capital"])
        #expect(objects[0].document["fields"]?.array?.first?["renamedFrom"] == "funds")
        #expect(objects[0].document["fields"]?.array?.first?["codeList"] == .null)
        let nulls: Document = ["code": "g", "where": .null, "until": .null, "from": .null]
        #expect(objects[1].document == nulls)
        let json = "{\"kind\": \"agreement\", \"code\": \"g\", \"where\": null, \"until\": null, \"from\": null}"
        #expect(try parse(json).map(\.document) == [nulls])
    }

    @Test(arguments: [
        ("code: a\n", "f:1: the object has no member \"kind\"; expected one of agency, principal, dataset, agreement, issuer, revocation, rules, group, data, codeList, masterData"),
        ("kind: agncy\n", "f:1: kind must be one of agency, principal, dataset, agreement, issuer, revocation, rules, group, data, codeList, masterData; did you mean \"agency\"?"),
        ("type: dataset\n", "f:1: the object has no member \"kind\"; write \"kind\" in place of \"type\""),
        ("fields:\n\t- name: a\n", "f:2: the line is indented with a tab; YAML needs spaces"),
        ("about:\n  a: b\n\tc: d\n", "f:3: the line is indented with a tab; YAML needs spaces"),
        ("a\n", "f:1: expected an object with members"), ("", "f: the file contains no objects"),
    ])
    func mistakesHaveTheirPlace(text: String, message: String) {
        do {
            _ = try parse(text)
            Issue.record("taken")
        } catch {
            #expect("\(error)" == message)
        }
    }

    /// Notepad writes a byte order mark or UTF-16, and Macs write accents apart from their letters.
    @Test func whatEditorsMakeOfAFileIsTaken() throws {
        let text = "kind: agency\ncode: so\nname: Sở Y tế\n"
        let plain = try parse(text)
        var utf16: [UInt8] = [0xFF, 0xFE]
        for unit in text.utf16 { utf16 += [UInt8(truncatingIfNeeded: unit), UInt8(truncatingIfNeeded: unit >> 8)] }
        #expect(try ObjectFile.parse([0xEF, 0xBB, 0xBF] + Array(text.utf8), file: "f") == plain)
        #expect(try ObjectFile.parse(utf16, file: "f") == plain)
        let apart = try parse("kind: agency\ncode: so\nname: So\u{31B}\u{309} Y te\u{302}\u{301}\n")
        #expect(apart.first?.document["name"]?.string.map { Array($0.utf8) } == Array("Sở Y tế".utf8))
    }
}
