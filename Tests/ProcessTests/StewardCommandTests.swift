import Core
import Harness
import JSON
import Records
import Testing

extension ProcessTests {
    @Test func stewardsTakeARequestFromTheSearchToAPause() async throws {
        let members = try await Members(storage: 1, founders: 1)
        defer { members.end() }
        let office = try StewardsOffice(members.cluster)
        try office.register()
        try office.prepare()
        let code = try office.findAndPropose()
        try office.narrowAndRead(code)
        try office.suspendAndPause(code)
        try office.refuseAndWithdraw()
        #expect(members.cluster.stop("n2") == 0)
        try office.kho("agreement", "suspend", code, as: "owner", status: 69, says: "no node answers")
    }
}

/// The steps of that test. `owner` and `tax` are stewards, and `clerk` is a system of the owner that is none.
@Processes private struct StewardsOffice {
    let cluster: LocalCluster

    init(_ cluster: LocalCluster) throws {
        self.cluster = cluster
        for (agency, system) in [("so", "owner"), ("so", "clerk"), ("thue", "tax")] {
            try cluster.makeConsumer(agency: agency, system: system, name: system)
        }
    }

    /// Runs `kho`, and expects a status and a text on its standard error.
    @discardableResult
    func kho(
        _ words: String..., as identity: String = "admin", status: Int32 = 0, says text: String? = nil,
        at line: SourceLocation = #_sourceLocation
    ) throws -> CommandResult {
        let untranslated = UntranslatedSentences(in: cluster.folder)
        let environment = cluster.environment(as: identity).merging(untranslated.environment) { $1 }
        let result = try ChildProcess.run(cluster.kho, words, environment: environment)
        untranslated.check()
        #expect(result.status == status, "\(words): \(result.errors)", sourceLocation: line)
        if let text { #expect(result.errors.contains(text), "\(words): \(result.errors)", sourceLocation: line) }
        return result
    }

    private func file(_ text: String) throws -> String {
        try Files.write(text + "\n", to: cluster.folder + "/stewards.yaml")
        return cluster.folder + "/stewards.yaml"
    }

    private func request(_ dataset: String = "ho", purpose: String = "Thuế") throws -> String {
        try file(
            "{kind: agreement, dataset: \(dataset), consumer: thue/tax, actions: [get, scan], "
                + "fields: [name, capital], purpose: \(purpose)}")
    }

    /// The only object of a command that changes one.
    private func object(_ result: CommandResult) throws -> Document {
        try #require(JSONReader.document(Array(result.output.utf8), file: "kho")["objects"]?.array?.first)
    }

    func register() throws {
        let fields = ["name", "commune", "capital"].map { "{name: \($0), kind: string, sensitivity: internal}" }
        let dataset = "kind: data, owner: so, class: sharedOnRequest, fields: [\(fields.joined(separator: ", "))]"
        let objects = """
            - {kind: agency, code: so}
            - {kind: agency, code: thue}
            - {kind: principal, agency: so, code: owner}
            - {kind: principal, agency: so, code: clerk}
            - {kind: principal, agency: thue, code: tax}
            - {code: ho, name: Hộ kinh doanh, \(dataset)}
            - {code: kin, name: Hộ kinh doanh kín, \(dataset)}
            """
        try kho("apply", "--yes", "-f", file(objects))
    }

    func prepare() throws {
        let objects = """
            - {kind: principal, agency: so, code: owner, steward: true}
            - {kind: principal, agency: thue, code: tax, steward: true}
            - {kind: data, code: ho, listed: true, keySensitivity: personal, about: {description: "Mô tả"}}
            - {kind: rules, code: tinh, notice: 7 working days}
            """
        try kho("apply", "--yes", "-f", file(objects))
        try cluster.commandWhenReady(["put", "ho", "1", "name=An", "commune=a", "capital=5"], as: "owner")
        try kho("put", "ho", "2", "name=Binh", "commune=b", "capital=6", as: "owner")
    }

    /// - Returns: the proposal's code.
    func findAndPropose() throws -> String {
        let found = try kho("catalogue", "KINH", "doanh", as: "tax").output
        #expect(found.contains("Mô tả") && found.contains("capital") && !found.contains("kín"), "\(found)")
        #expect(try kho("catalogue").output == found)
        try kho("catalogue", "kin", "khac", as: "clerk", says: "no listed dataset has")

        let unlisted = try kho("agreement", "propose", "-f", request("kin"), as: "tax", status: 77)
        try kho("agreement", "propose", "-f", request("none"), as: "tax", status: 77, says: unlisted.errors)
        let first = try object(kho("agreement", "propose", "-f", request(), "-o", "json", as: "tax"))
        let again = try object(kho("agreement", "propose", "-f", request(), "-o", "json", as: "tax"))
        #expect(first["effect"] == "created" && again["effect"] == "unchanged" && again["code"] == first["code"])
        try kho("get", "ho", "1", as: "tax", status: 1, says: "KHO-2004: dataset ho is listed, but")
        for hidden in ["kin", "kim"] {
            try kho("get", hidden, "1", as: "tax", status: 1, says: "KHO-2004: there is no dataset \(hidden) that")
            try kho("import", hidden, "-f", "/dev/null", as: "tax", status: 1, says: "dataset, first kho apply -f")
        }
        let noAdministration = cluster.environment(as: "tax").filter { $0.key != "KHO_ADMIN_ENDPOINTS" }
        let applied = try ChildProcess.run(cluster.kho, ["agency", "list"], environment: noAdministration)
        #expect(applied.status == 78 && applied.errors.contains("kho agreement propose"), "\(applied.errors)")
        return try #require(first["code"]?.string)
    }

    func narrowAndRead(_ code: String) throws {
        for caller in ["tax", "clerk"] {
            try kho("agreement", "approve", code, as: caller, status: 77, says: "you are not a steward of the agency")
        }
        try kho("agreement", "list", as: "clerk", status: 77, says: "only a steward")
        try kho(
            "agreement", "approve", code, "--fields", "commune", as: "owner", status: 65, says: "cannot add a field")
        try kho("agreement", "approve", code, "--where", "a", "--where", "b", as: "owner", status: 64)
        try kho("agreement", "approve", code, "--where", "name = \"a\"", as: "owner", status: 65, says: "single quotes")
        try kho("agreement", "approve", code, "--reference=1", as: "owner", status: 64, says: "is for administrators")
        let proposal = try kho("agreement", "show", code, as: "owner", says: "the consumer can download the keys")
        #expect(proposal.output.contains("key (personal), always given"))
        try kho("agreement", "approve", code, "--dry-run", as: "tax", status: 77, says: "you are not a steward")
        try kho("agreement", "approve", code, "--actions=write", as: "owner", status: 65, says: "cannot add an action")
        try kho("agreement", "approve", code, "--seen=0", as: "owner", status: 65, says: "has changed since")
        try kho("agreement", "show", code, says: "the consumer can download the keys")
        let refusal = try kho("agreement", "refuse", code, "--reason=r", "--dry-run", as: "owner")
        #expect(refusal.output.contains("would be updated") && refusal.errors.contains("nothing was changed"))
        let tried = try kho(
            "agreement", "approve", code, "--actions=get", "--dry-run", "-o", "json", as: "owner",
            says: "granted actions: get\n")
        let seen: String = try #require(object(tried)["seen"]?.string)
        try kho(
            "agreement", "approve", code, "--seen", seen, "--fields", "name", "--where", "commune = 'a'", as: "owner",
            says: "granted fields: name\nkho: records where commune = 'a'\n")
        let rows = try kho("scan", "ho", "-o", "csv", as: "tax").output.split(whereSeparator: \.isNewline)
        #expect(rows == ["key,name", "1,An"])
        #expect(try kho("agreement", "show", code, as: "owner").output.contains("commune = 'a'"))
        #expect(try !kho("agreement", "show", code, "-o", "json", as: "tax").output.contains("commune"))
        try kho("agreement", "refuse", code, "--reason=r", as: "owner", status: 65, says: "\(code): the agreement is")
        try kho("agreement", "delete", code, "--yes", status: 1, says: "KHO-3007: agreement \(code) is approved;")
        try kho("agreement", "show", "none", as: "tax", status: 1, says: "your agency has no agreement none")
    }

    func suspendAndPause(_ code: String) throws {
        try kho("agreement", "suspend", code, "--reason", "Chờ hồ sơ", as: "owner")
        #expect(try object(kho("agreement", "suspend", code, "-o", "json", as: "owner"))["effect"] == "unchanged")
        try kho("get", "ho", "1", as: "tax", status: 1, says: "KHO-2004: your agreement for dataset ho is suspended")
        #expect(try kho("agreement", "list", as: "tax").output.contains("Chờ hồ sơ"))
        try kho("agreement", "approve", code, "--records-a-day=900", as: "owner", status: 65, says: "with --lift")
        try kho("agreement", "approve", code, "--records-a-day=900", "--lift", as: "owner")
        try kho("agreement", "suspend", code, as: "owner")
        try kho("agreement", "approve", code, as: "owner", says: "lifts a suspension")
        #expect(try !kho("agreement", "approve", code, as: "owner").errors.contains("suspension"))
        try kho("agreement", "suspend", code, as: "owner")
        try kho("agreement", "approve", code, status: 65, says: "--reference")
        try kho("agreement", "approve", code, "--reference", "12/CV", says: "granted fields: name\n")
        try kho("agreement", "suspend", code)
        let lifted: CommandResult = try kho("agreement", "approve", code, says: "granted fields: name\n")
        #expect(lifted.errors.contains("lifts a suspension"))
        let folder: String = "--to=\(cluster.folder)/exported"
        try kho("catalogue", "export", folder)

        let today = CalendarDate(day: Int32((WallClock.now() + 7 * 3_600_000) / 86_400_000)).text
        let (until, reason) = ("--until=2099-12-31", "--reason=Bảo trì")
        try kho("agreement", "pause", code, "--from", today, until, reason, as: "owner", status: 65, says: "notice")
        try kho("agreement", "pause", code, "--urgent", until, reason, as: "owner", says: "has a pause from")
        try kho("get", "ho", "1", as: "tax", status: 77, says: "KHO-2005: sharing is paused until 2099-12-31\n")
        #expect(try kho("agreement", "show", code).output.contains(" until 2099-12-31\n"))
        #expect(try kho("agreement", "list", as: "tax", says: "\"Bảo trì\"").output.contains("  paused  "))
        try kho("agreement", "approve", code, says: "an approval ends no pause")
        try kho("catalogue", "export", folder, "--force")
        #expect(try Files.text("\(cluster.folder)/exported/agreements.yaml").contains("Bảo trì"))
        try kho("diff", "-f", "\(cluster.folder)/exported/agreements.yaml")
        let shorter: String = "--until=30/12/2099"
        try kho("agreement", "pause", code, "--urgent", shorter, reason, as: "owner", status: 65, says: "with --lift")
        try kho("agreement", "pause", code, "--urgent", shorter, reason, "--lift", as: "owner", says: "it replaces")
        try kho("dataset", "pause", "ho", "--cancel", as: "owner", says: "kho agreement pause --cancel")
        try kho("agreement", "pause", code, "--cancel", as: "owner")
        try kho("get", "ho", "1", as: "tax")

        try kho("dataset", "pause", "ho", "--urgent", until, reason)
        try kho("get", "ho", "1", as: "tax", status: 77, says: "until 2099-12-31: \"Bảo trì\"\nkho: error KHO-2005")
        try kho("dataset", "list", says: "dataset ho has a pause from")
        try kho("catalogue", "export", folder, "--force")
        #expect(try Files.text("\(cluster.folder)/exported/datasets.yaml").contains("Bảo trì"))
        try kho("get", "ho", "1", status: 1, says: "only a consumer's certificate")
        try kho("get", "ho", "1", as: "owner")
        let partly = try kho("dataset", "review", "ho", "none", as: "owner", status: 77, says: "dataset none: ")
        #expect(partly.output.contains("updated"))
        #expect(try kho("dataset", "show", "ho").output.contains("+07:00, so/owner (steward)"))
    }

    func refuseAndWithdraw() throws {
        func propose(_ purpose: String) throws -> String {
            let file = try request(purpose: purpose)
            return try #require(object(kho("agreement", "propose", "-f", file, "-o", "json"))["code"]?.string)
        }
        let (refused, withdrawn) = (try propose("a"), try propose("b"))
        #expect(try kho("agreement", "list", as: "owner").errors.ranges(of: "dataset ho has a pause").count == 1)
        try kho("agreement", "refuse", refused, "--reason", "Thiếu căn cứ", as: "owner")
        try kho("agreement", "withdraw", withdrawn, as: "tax")
        try kho("agreement", "approve", withdrawn, as: "owner", status: 65, says: "stays revoked")
        let list = try kho("agreement", "list", as: "tax").output
        #expect(
            list.contains("Thiếu căn cứ") && list.contains("  withdrawn  ") && list.contains("  refused  "), "\(list)")
    }
}
