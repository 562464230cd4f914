import Core
import Glibc
import Harness
import KhoClient
import Testing

/// The check page against what the consumer then reads. `KHO_APPROVALS` is the number of approvals, a tenth of it the
/// number of races, and `KHO_SEED` the first seed.
@Suite(.serialized, StewardOffice.Scope(queryNodes: 2)) struct RandomApprovalTests {
    let approvals: UInt64 = getenv("KHO_APPROVALS").flatMap { UInt64(String(cString: $0)) } ?? 6
    let firstSeed: UInt64 = getenv("KHO_SEED").flatMap { UInt64(String(cString: $0)) } ?? 1
    let office: StewardOffice
    let stewards: [Person]
    private let consumer: KhoClient

    init() throws {
        office = try StewardOffice.shared()
        stewards = [try office.person("owner"), try office.person("colleague", node: 1)]
        consumer = try office.client("tax")
    }

    @Test func theConsumerReadsExactlyWhatTheCheckPageSaid() async throws {
        for seed in firstSeed..<firstSeed + approvals {
            let approval = RandomApproval(seed: seed)
            if (seed - firstSeed) % 10 == 0 {
                let next: Range<UInt64> = seed..<min(seed + 10, firstSeed + approvals)
                try office.apply(next.map { "- " + RandomApproval(seed: $0).proposal }.joined(separator: "\n"))
            }
            var form: OpenForm = try await stewards[Int(seed % 2)].open("/en/agreements/\(approval.code)/approve")
            for field in approval.conditionFields { form = try await form.press("add", ["new": [field]]) }
            let check: OpenForm = try await form.press("check", approval.answers)
            let sample: [[String]] = check.has(button: "sample") ? try await check.press("sample").rows("sample") : []
            try #require(try await check.press("commit").status == 303, "seed \(seed)")

            let said: String = check.between("will have access to ", " of 12 records")
            try #require(said == "\(approval.keys.count)", "seed \(seed)")
            try #require(sample.map { $0[0] } == Array(approval.keys.prefix(5)), "seed \(seed)")
            try await compare(check, approval, "seed \(seed)")
            try await end(approval.code)
        }
    }

    private func compare(_ check: OpenForm, _ approval: RandomApproval, _ seed: Comment) async throws {
        let described: DatasetDescription = try #require(try await consumer.describe(code: "ho"), seed)
        let titles: [String] = described.schema.fields.map(\.title)
        try #require(
            check.rows("field-list").map { $0[0] } == ["Số CCCD identifies each record, always given"] + titles, seed)
        try #require(described.schema.fields.map(\.name) == approval.answers["field"], seed)

        let id: DatasetID = described.id
        let found: [Record?]? = try? await consumer.multiGet(
            (1...12).map { Array(RandomApproval.key($0).utf8) }, from: id
        ).value
        var listed: [Record]? = []
        do {
            for try await record in consumer.scan(id) { listed?.append(record) }
        } catch { listed = nil }
        let count: UInt64? = try? await consumer.count(id).value
        let tried: [(name: String, words: String, works: Bool)] = [
            ("get", "look up", found != nil), ("scan", "list and download", listed != nil),
            ("count", "count", count != nil),
            ("write", "change", described.actions.contains(.write)),
        ]
        let allowed = tried.filter { $0.works }
        try #require(allowed.map { $0.words }.joined(separator: ", ") == check.fact("Ways of use"), seed)
        try #require(allowed.map { $0.name } == approval.answers["action"], seed)
        try #require(count == nil || count == UInt64(approval.keys.count), seed)
        for case let records? in [found?.compactMap { $0 }, listed] {
            try #require(records.map { String(decoding: $0.key, as: UTF8.self) } == approval.keys, seed)
            try #require(records.allSatisfy { $0.fields.map(\.id) == described.schema.fields.map(\.id) }, seed)
        }
    }

    @Test func ofTwoStewardsOneWinsAndTheOtherSeesWhy() async throws {
        for round in 0...(approvals - 1) / 10 {
            let code: String = "race-\(round)", fields: [[String]] = [["name"], ["name", "commune"]]
            try office.agreement(code)
            let path: String = "/en/agreements/\(code)/approve"
            let first: OpenForm = try await stewards[0].open(path).press(
                "check", ["field": fields[0], "reason": ["r"]])
            let second: OpenForm = try await stewards[1].open(path).press("check", ["limit": ["9"], "reason": ["r"]])
            async let one: OpenForm = first.press("commit")
            async let other: OpenForm = second.press("commit")
            let answers: [OpenForm] = try await [one, other]
            try #require(answers.map(\.status).sorted() == [303, 409], "round \(round)")
            let winner: Int = answers[0].status == 303 ? 0 : 1
            #expect(answers[1 - winner].text.contains("Approved by Cán bộ " + ["owner", "colleague"][winner]))
            #expect(try await consumer.describe(code: "ho")?.schema.fields.map(\.name) == fields[winner])
            try await end(code)
        }
    }

    private func end(_ code: String) async throws {
        try #require(try await stewards[0].post("/agreements/\(code)/revoke", [("step", "commit")]).status == 303)
    }
}

/// A proposal, a steward's answers, and the records of `StewardOffice` that they select, found without any SQL.
private struct RandomApproval {
    let code: String
    private(set) var proposal: String = ""
    private(set) var conditionFields: [String] = []
    private(set) var answers: [String: [String]] = ["reason": ["r"]]
    private var numbers: [Int] = Array(1...12)
    private var random: SeededRandom

    static func key(_ number: Int) -> String { "0240000000\(number / 10)\(number % 10)" }
    var keys: [String] { numbers.map(Self.key) }

    init(seed: UInt64) {
        code = "random-\(seed)"
        random = SeededRandom(seed: seed)
        let fields: [String] = subset(["name", "commune", "since", "capital"]),
            reads: [String] = subset(["get", "scan", "count"])
        let (given, allowed): ([String], [String]) = (
            subset(fields), subset(reads) + (number(0...3) == 0 ? ["write"] : [])
        )
        (answers["field"], answers["action"]) = (given, allowed)
        var terms: String = ["consumer: tax/system", "consumerAgency: tax"][number(0...1)]
        switch number(0...5) {
        case 0: (terms, numbers) = ("consumer: tax/system, where: 'commune = $principal.commune'", [3, 6, 9, 12])
        case 1: (terms, numbers) = (terms + ", where: 'capital < 4000 OR capital > 8000'", [1, 2, 3, 9, 10, 11, 12])
        default: break
        }
        proposal =
            "{kind: agreement, code: \(code), dataset: ho, state: proposed, purpose: p, fields: \(fields), "
            + "actions: \(reads + ["write"]), \(terms)}"
        for slot in 0..<number(0...3) { addCondition("c\(slot)") }
    }

    private mutating func addCondition(_ slot: String) {
        let field: String = ["name", "commune", "since", "capital"][number(0...3)]
        conditionFields.append(field)
        switch field {
        case "name":
            let text: String = ["Chủ", "Chủ hộ 1", "Chu\u{309} hộ 1", "Chủ%", "' OR name <> '"][number(0...4)]
            let isExact: Bool = number(0...3) == 0
            answers[slot + (isExact ? "-equals" : "-begins")] = [text]
            numbers = numbers.filter { isExact ? "Chủ hộ \($0)" == text : "Chủ hộ \($0)".hasPrefix(text) }
        case "commune":
            let all: [String] = ["tan-yen", "viet-yen", "yen-the"], ticked: [String] = subset(all)
            answers[slot + "-is"] = ticked
            numbers = numbers.filter { ticked.contains(all[$0 % 3]) }
        default:
            for side in subset(["-min", "-max"]) {
                let bound: Int = number(side == "-min" ? 1...7 : 6...12)
                let rest: String = field == "since" ? "/1/2020" : ["000", ".000", ",000"][number(0...2)]
                answers[slot + side] = ["\(bound)\(rest)"]
                numbers = numbers.filter { side == "-min" ? $0 >= bound : $0 <= bound }
            }
        }
    }

    private mutating func number(_ range: ClosedRange<Int>) -> Int { Int.random(in: range, using: &random) }

    /// At least one, in their order.
    private mutating func subset(_ all: [String]) -> [String] {
        let sure: String = all[number(0...all.count - 1)]
        return all.filter { $0 == sure || number(0...2) > 0 }
    }
}
