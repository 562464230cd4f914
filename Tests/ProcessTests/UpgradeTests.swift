import Core
import Glibc
import Harness
import KhoClient
import Testing

/// Nodes of two releases make one cluster, until an administrator raises its level.
extension ProcessTests {
    @Test func theLevelRisesWhenEveryMemberKnowsIt() async throws {
        let members = try await Members(storage: 3, older: ["n3"])
        defer { members.end() }
        let cluster = members.cluster
        let last = Level.oldestServed
        #expect(try await level(members) == Int64(last.rawValue))
        // The older one may have been elected, and it knows nothing that could be refused. Who stops hands the lead on.
        #expect(cluster.stop("n3") == 0)
        try cluster.start("n3", arguments: Members.older)
        func refusal(_ body: Document) async -> String { await members.answers("cluster.upgrade", body) }
        var said = ""
        func refuses(_ text: String) async throws {
            try await wait(for: text, seconds: 40, saying: { said }) {
                said = await refusal([:])
                return said.contains(text)
            }
        }
        // Until every node has been met, the refusal says that.
        try await refuses("n3 knows levels up to \(last)")
        #expect(await refusal(["without": ["n3"]]).contains("n3 knows levels up to \(last)"))
        #expect(cluster.stop("n3") == 0)
        try await refuses("n3 does not answer")
        #expect(await refusal(["without": ["n2", "n3"]]).contains("leaves 1 of 3 voters"))
        #expect(await refusal(["without": ["n3"]]).contains("level"))
        try await ProcessTests.patience("the new level") {
            try await self.level(members) == Int64(Level.newest.rawValue)
        }

        // The older program is heard by nobody, and what it wrote is worth nothing to the others.
        try cluster.start("n3", arguments: Members.older)
        let audit = (cluster.node("n1")?.dataFolder ?? "") + "/audit.jsonl"
        try await ProcessTests.patience("n3 to be refused") {
            try Files.text(audit).contains("n3 knows level \(last), the cluster is at level \(Level.newest)")
        }
        _ = cluster.stop("n3")
        try cluster.start("n3")
        try await members.succeed(["cluster", "verify"])
        #expect(cluster.stop("n3") == 0)

        // Behind the new level an older program does not start, and leaves everything as it is.
        let checkpoint = (cluster.node("n3")?.dataFolder ?? "") + "/state/g-1/checkpoint"
        let before = try Files.bytes(checkpoint)
        try cluster.start("n3", arguments: Members.older)
        try await ProcessTests.patience("the older program to end") { !cluster.isRunning("n3") }
        #expect(try Files.bytes(checkpoint) == before)
        #expect(try Files.text(cluster.node("n3")?.logFile ?? "").contains("the cluster is at level \(Level.newest)"))
        try cluster.start("n3")
        try await members.succeed(["cluster", "verify"])
    }

    private func level(_ members: Members) async throws -> Int64? {
        try await members.call("node.status", .null)["level"]?.int
    }

    @Test func anApplyChangesAllOrNothingAndSaysWhat() async throws {
        let members = try await Members(storage: 1, founders: 1)
        defer { members.end() }
        func change(_ changes: [Document], dryRun: Bool = false) async throws -> Document {
            try await members.call(
                "catalogue.change", ["changes": .array(changes), "dryRun": .bool(dryRun)])
        }
        let fields: [Document] = [
            ["name": "name", "kind": "string", "sensitivity": "public"],
            ["name": "capital", "kind": "int64", "sensitivity": "personal"],
        ]
        let objects: [Document] = [
            ["kind": "agency", "document": ["code": "a"]],
            ["kind": "principal", "document": ["agency": "a", "code": "sys"]],
            [
                "kind": "dataset",
                "document": ["code": "d", "owner": "a", "class": "sharedOnRequest", "fields": .array(fields)],
            ],
        ]
        #expect(try await change(objects, dryRun: true)["objects"]?.array?.count == 3)
        #expect(try await members.call("catalogue.list", ["kind": "dataset"]).array?.isEmpty == true)
        let wrong: Document = ["kind": "agency", "document": ["code": "B"]]
        do {
            _ = try await change(objects + [wrong])
            Issue.record("a wrong code was taken")
        } catch let KhoError.node(error) { #expect(error.path == "changes[3].code") }
        #expect(try await members.call("catalogue.list", ["kind": "dataset"]).array?.isEmpty == true)
        #expect(try await change(objects)["objects"]?.array?.allSatisfy { $0["effect"] == "created" } == true)
        #expect(try await change(objects)["index"] == nil, "what differs in nothing makes no entry")

        try members.cluster.makeConsumer(agency: "a", system: "sys", name: "owner")
        for key in ["1", "2", "3"] {
            try members.cluster.command(
                ["put", "d", key, "name=x"] + (key == "1" ? [] : ["capital=\(key)"]), as: "owner")
        }
        let less: Document = ["kind": "dataset", "document": ["code": "d", "removed": ["capital"]]]
        let line = try await change([less], dryRun: true)["lines"]?.array?.first
        #expect(line?["effect"] == "LOSES DATA" && line?["detail"] == "2 records have a value")
        // A consent holds for its risks, and for the catalogue that was shown.
        func isApplied(with consent: Document, after plan: Document) async -> Bool {
            let agreed: Document = .object((less.members ?? []) + [.init("consent", consent)])
            let request: Document = ["changes": [agreed], "policyIndex": plan["policyIndex"] ?? .null]
            return (try? await members.call("catalogue.change", request)) != nil
        }
        let plan = try await change([less], dryRun: true)
        let risks: Document = try #require(plan["objects"]?.array?[0]["risks"])
        #expect(await !isApplied(with: ["it becomes a steward"], after: plan))
        _ = try await change([["kind": "agency", "document": ["code": "meanwhile"]]])
        #expect(await !isApplied(with: risks, after: plan))
        let principal: Document = ["agency": "a", "code": "sys"]
        _ = try await change([["kind": "principal", "verb": "deactivate", "document": principal]])
        let kept = try await change([["kind": "principal", "document": principal]], dryRun: true)["lines"]?.array?.first
        #expect(kept?["change"] == "= active false", "a timer finds what was done by hand")
        let strict: [Document] = [["name": "name"], ["name": "capital", "required": true]]
        do {
            _ = try await change([["kind": "dataset", "document": ["code": "d", "fields": .array(strict)]]])
            Issue.record("a record breaks the new rule")
        } catch let KhoError.node(error) { #expect(error.detail.contains("1 record has no capital")) }
        let audit = try Files.text((members.cluster.node("n1")?.dataFolder ?? "") + "/audit.jsonl")
        #expect(audit.contains("\"changes\":[\"agency a + agency\"") || audit.contains("agency a"))
    }
}
