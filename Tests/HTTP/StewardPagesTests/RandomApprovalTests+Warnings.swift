import Core
import Harness
import Testing

extension RandomApprovalTests {
    /// Words of each warning on the check page, and of the same one in the terminal. A term that is over has no form.
    private static let wordings: [(page: String, terminal: String)] = [
        ("can obtain it for", "can download the keys"), ("can obtain it for", "can spell out the keys"),
        ("find out which ones", "find out which keys"), ("You give personal data", "gives personal data"),
        ("gets no record", "would get no record"), ("no record at present", "no record at present"),
        ("add, change and delete", "add, change and delete"), ("change these fields", "change the granted fields"),
        ("ask to export", "export allows nothing"), ("no last day", "no last day"),
        ("limit has no effect", "limit has no effect"), ("include fields that", "give further fields"),
        ("cover all records", "cover all records"), ("do not allow here", "is refused here"),
        ("limit does not count", "limit does not count"), ("make more records", "show further records"),
        ("ends no pause", "ends no pause"), ("Their last agreement", "the last agreement"),
    ]
    /// The same of a warning that the first seeds need not give.
    private static let rare: [(page: String, terminal: String)] = [("Counts reveal", "grant match instead")]
    /// The page's words for the names in the terminal's lists.
    private static let titles: [String: String] = [
        "name": "Họ tên", "commune": "Xã", "since": "Ngày đăng ký", "capital": "Vốn", "get": "look up",
        "scan": "list and download", "count": "count", "write": "change",
    ]

    @Test func theTerminalAndThePageGiveTheSameWarnings() async throws {
        // A debug build of `kho` takes seconds to start. With this offset, the first six seeds give every warning.
        let cases = (firstSeed..<firstSeed + approvals).map { RandomNarrowing(seed: $0 + 289) }
        try office.cluster.makeConsumer(agency: "owner", system: "owner", name: "steward")
        try office.apply(RandomNarrowing.otherRights)
        try office.cluster.command(["dataset", "pause", "kin", "--urgent", "--until=2099-12-31", "--reason=r"])
        var unseen = Set(Self.wordings.map(\.terminal))
        for (position, one) in cases.enumerated() {
            // Ten at a time: each agreement is warned of together with every other one of the same parties.
            if position % 10 == 0 {
                let done = cases[..<position].suffix(10).map { "{kind: agreement, code: \($0.code), state: revoked}" }
                let next = cases[position...].prefix(10).map(\.proposal)
                try office.apply((done + next).map { "- " + $0 }.joined(separator: "\n"))
            }
            let check = try await stewards[0].open("/en/agreements/\(one.code)/approve").press("check", one.answers)
            let shown = check.page.html.split(separator: "<b>Warning:</b> ").dropFirst().map { $0.prefix { $0 != "<" } }
            let words = ["agreement", "approve", one.code, "--dry-run"] + one.options
            let run = try office.cluster.run(words, as: "steward")
            let printed = run.errors.split(separator: "\n").filter { $0.hasPrefix("kho: warning: ") }
            let context: Comment = "\(one.proposal) \(one.options)\n\(shown)\n\(run.errors)"
            try #require(run.status == 0 && check.has(button: "commit") && shown.count == printed.count, context)
            for (page, line) in zip(shown, printed) {
                let wording = try #require((Self.wordings + Self.rare).first { line.contains($0.terminal) }, context)
                unseen.remove(wording.terminal)
                #expect(page.contains(wording.page), context)
                let names = line.split(separator: ": ").last?.split(separator: ", ") ?? []
                let list = names.compactMap { Self.titles[String($0)] }.joined(separator: ", ")
                #expect(list.isEmpty || page.hasSuffix(": \(list)."), context)
            }
        }
        if firstSeed == 1, approvals >= 6 { #expect(unseen.isEmpty, "no approval had these: \(unseen.sorted())") }
    }
}

/// A proposal of the agency `health`, and one narrowing of it as a form's answers and as options of `kho`.
private struct RandomNarrowing {
    /// The system `rich` has an agreement and an attribute, and `poor` has neither.
    static let otherRights: String = """
        - {kind: principal, agency: health, code: rich, attributes: {commune: tan-yen}}
        - {kind: principal, agency: health, code: poor}
        - {kind: agreement, code: held, dataset: ho, consumer: health/rich, actions: [get, count, write], \
        fields: [name, capital], purpose: p}
        """

    let code: String
    private(set) var proposal: String = ""
    private(set) var answers: [String: [String]] = ["reason": ["r"]]
    private(set) var options: [String] = []
    private var random: SeededRandom

    init(seed: UInt64) {
        code = "narrowed-\(seed)"
        random = SeededRandom(seed: seed)
        // `kin` has no record and no personal data.
        let isOfHouseholds = pick([true, true, false])
        let fields = isOfHouseholds ? subset(["name", "commune", "since", "capital"]) : ["finding"]
        let actions = subset(["get", "scan", "count", "write"])
        var terms = pick(["consumer: health/rich", "consumer: health/poor", "consumerAgency: health"])
        if isOfHouseholds, let condition = pick([nil, "capital > 10000", "commune = $principal.commune"] as [String?]) {
            terms += ", where: '\(condition)'"
        }
        proposal = """
            {kind: agreement, code: \(code), dataset: \(isOfHouseholds ? "ho" : "kin"), state: proposed, purpose: p, \
            fields: \(fields), actions: \(actions + pick([[], ["export"]] as [[String]])), \(terms)}
            """
        let (given, allowed) = (subset(fields), pick([true, false]) ? actions : subset(actions))
        set("field", "--fields", given)
        if allowed == actions { answers["action"] = actions } else { set("action", "--actions", allowed) }
        if pick([true, false]) { set("until", "--until", ["31/12/2090"]) }
        if pick([true, false]) { set("limit", "--records-a-day", ["5"]) }
    }

    private mutating func set(_ input: String, _ option: String, _ values: [String]) {
        answers[input] = values
        options += [option, values.joined(separator: ",")]
    }

    private mutating func pick<Choice>(_ choices: [Choice]) -> Choice {
        choices[Int.random(in: 0..<choices.count, using: &random)]
    }

    /// At least one, in their order.
    private mutating func subset(_ all: [String]) -> [String] {
        let sure = pick(all)
        return all.filter { $0 == sure || pick([true, false]) }
    }
}
