import Catalogue
import Console
import KhoClient
import Testing

@testable import ClusterAdmin
@testable import kho

/// Files of catalogue objects as requests, and a node's refusal as a place in these files.
@Suite struct ObjectChangeTests {
    static func changes(_ text: String, file: String = "f.yaml") throws -> [ObjectChange] {
        [ObjectChange](try ObjectFile.parse(Array(text.utf8), file: file))
    }

    static func agencies(_ count: Int) -> [ObjectChange] {
        (0..<count).map {
            ObjectChange(kind: .agency, document: ["code": .string("a\($0)")], place: "f.yaml:\($0 + 1)")
        }
    }

    @Test func objectsComeAfterThoseThatTheyName() throws {
        let changes = try Self.changes(
            """
            - {kind: agreement, code: g}
            - {kind: data, code: d}
            - {kind: principal, agency: 219, code: s}
            - {kind: codeList, code: l}
            - {kind: agency, code: b}
            - {kind: agency, code: a}
            """)
        #expect(changes.map(\.code) == ["b", "a", "219/s", "l", "d", "g"])
        #expect(changes.map(\.place) == [5, 6, 3, 4, 2, 1].map { "f.yaml:\($0)" })
        #expect(changes[0].request.document == ["kind": "agency", "document": ["code": "b"]])
    }

    @Test func oneObjectIsDescribedOnce() throws {
        let text =
            "- {kind: agency, code: 219}\n- {kind: agreement, code: 219}\n- {kind: principal, agency: a, code: s}"
        let changes = try Self.changes(text + "\n- {kind: principal, agency: b, code: s}")
        try (changes + changes).expectEachOnce()
        let copy = try Self.changes("{kind: agreement, code: '219'}", file: "copy.yaml")
        let error = #expect(throws: CommandError.self) { try (changes + copy).expectEachOnce() }
        #expect(error?.headline.description == "copy.yaml:1: agreement 219 is described twice, here and at f.yaml:2")
        #expect(error?.status == .badData)
    }

    @Test func requestsHoldAsMuchAsTheyMay() {
        func sizes(_ count: Int, changesMax: Int = ChangeLimits.changes, bytesMax: Int = ChangeLimits.bytes) -> [Int] {
            Self.agencies(count).divided(changesMax: changesMax, bytesMax: bytesMax).map(\.count)
        }
        #expect(sizes(0) == [])
        #expect(sizes(1_000) == [1_000])
        #expect(sizes(1_001) == [1_000, 1])
        #expect(sizes(2_500) == [1_000, 1_000, 500])
        let bytes = Self.agencies(1)[0].request.document.encoded().count
        #expect(sizes(5, bytesMax: 2 * bytes) == [2, 2, 1])
        #expect(sizes(5, bytesMax: 2 * bytes - 1) == [1, 1, 1, 1, 1])
        // One that is too large by itself goes alone; the node says what it thinks of it.
        #expect(sizes(3, bytesMax: 1) == [1, 1, 1])
    }

    @Test(arguments: [
        ("changes[1].fields[2].kind", "f.yaml:2: agency a1: fields[2].kind: wrong"),
        ("changes[0]", "f.yaml:1: agency a0: wrong"), ("changes[7].code", "changes[7].code: wrong"),
        ("dryRun", "dryRun: wrong"),
    ])
    func aRefusalNamesFileLineAndObject(_ path: String, _ message: String) {
        let error = Self.agencies(2).told(WireError(.refused, path: path, detail: "wrong"))
        #expect(error.headline.description == message)
        #expect(error.status == .badData)
    }

    @Test func aRefusalOfACommandNamesTheObject() throws {
        let change = try ObjectChange.named("a/s", .principal, .delete)
        #expect(
            change.request.document == [
                "kind": "principal", "verb": "delete", "document": ["agency": "a", "code": "s"],
            ])
        let error = [change].told(WireError(.refused, path: "changes[0].code", detail: "agreement g is approved"))
        #expect(error.headline == "principal a/s: agreement g is approved")
        #expect(error.status == .failure)
        for wrong in ["s", "a/", "/s", "a/b/c"] {
            #expect(throws: CommandError.self) { try ObjectChange.named(wrong, .principal, .activate) }
        }
    }
}
