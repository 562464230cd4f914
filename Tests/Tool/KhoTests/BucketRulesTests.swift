import Console
import Core
import NodeFiles
import Testing

@testable import Recovery

@Suite struct BucketRulesTests {
    private let root: TemporaryFolder

    init() throws { root = try TemporaryFolder(prefix: "kho-bucket") }

    private func node(_ name: String, _ role: String, _ setting: String) throws -> NodeConfiguration {
        let client = role == "query" ? "advertise.client = \"\(name)\"" : ""
        let text = """
            role = "\(role)"\nname = "\(name)"\ndata = "data"\nadvertise.peer = "\(name)"\n\(client)
            tls.certificate = "a"\ntls.key = "key"\ntls.ca = "c"\nbackup.key = "k"\narchive.folder = "f"\n\(setting)
            """
        try FileAccess.replace(root.path + "/node.toml", Array(text.utf8))
        return try NodeConfiguration.load(root.path + "/node.toml")
    }

    @Test func theLongestTermCountsAndOldVersionsExpireEverywhere() throws {
        let nodes = [
            try node("n2", "storage", ""), try node("n4", "storage", "archive.keep_days = 40"),
            try node("q1", "query", "disclosures.keep_days = 800"),
        ]
        let rules: [Document] = try BucketRules.lifecycle(of: nodes)["Rules"]?.array ?? []
        let prefixes: [Document] = ["pieces/", "logs/", "n2-", "n4-", ""]
        let days: [Document] = [42, 802, 42, 42]
        #expect(rules.compactMap { $0["Filter"]?["Prefix"] } == prefixes)
        #expect(rules.compactMap { $0["Expiration"]?["Days"] } == days)
        #expect(rules.last?["NoncurrentVersionExpiration"]?["NoncurrentDays"] == Document.int(30))
        #expect(throws: CommandError.self) { try BucketRules.lifecycle(of: [nodes[0], nodes[1]]) }
        #expect(throws: CommandError.self) { try BucketRules.lifecycle(of: [nodes[2]]) }
    }

    @Test(arguments: ["", "*", "kho-*", "far:kho", "s3://kho", "kho/"])
    func whatIsNoBucketGetsNoPolicy(_ name: String) {
        #expect(throws: CommandError.self) { try BucketRules.policy(bucket: name) }
    }

    @Test func thePolicyHasNoRightToDelete() throws {
        let statements: [Document] = try BucketRules.policy(bucket: "kho")["Statement"]?.array ?? []
        let actions: [Document] = ["s3:ListBucket", "s3:PutObject", "s3:GetObject", "s3:AbortMultipartUpload"]
        let resources: [Document] = [["arn:aws:s3:::kho", "arn:aws:s3:::kho/*"], "arn:aws:s3:::kho/*"]
        let given: [Document] = statements.flatMap { (statement: Document) -> [Document] in
            statement["Action"]?.array ?? []
        }
        #expect(given == actions)
        #expect(statements.compactMap { $0["Resource"] } == resources)
    }
}
