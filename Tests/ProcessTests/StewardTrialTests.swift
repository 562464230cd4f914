import Glibc
import Harness
import Testing

/// `kho start --stewards`
@Suite struct StewardTrialTests {
    private let user: StartedFolder

    init() throws { user = try StartedFolder() }

    private func start() throws -> CommandResult {
        try user.run("start", user.path, "--port", "\(user.port)", "--host", "127.0.0.2", "--stewards", "--background")
    }

    /// Starts, and returns the two links.
    private func links() throws -> [String] {
        let words: [Substring] = try user.expect(start()).output.split(whereSeparator: \.isWhitespace)
        let links: [String] = words.filter { $0.hasPrefix("http://127.0.0.1:\(user.port + 9)/") }.map(String.init)
        try #require(links.count == 2)
        return links
    }

    private func page(_ url: String) throws -> String {
        try user.expect(ChildProcess.run("/usr/bin/curl", ["-fsS", "--noproxy", "*", url])).output
    }

    private func agreements() throws -> [Substring] {
        try user.expect(user.run("agreement", "list")).output.split(separator: "\n").filter { $0.contains("tro-cap") }
    }

    @Test func linksLeadToARequestAndLaterStartsGiveNothingBack() throws {
        let first: [String] = try links()
        let code: String = String(try #require(try agreements().first).prefix { $0 != " " })
        #expect(try page(first[0]).contains(code) && page(first[1]).contains("Cán bộ B"))
        #expect(try user.run("count", "tro-cap", "--context", "owner").output.contains("240"))
        try user.expect(user.run("agreement", "refuse", code, "--reason", "r"))
        try user.expect(user.run("stop", user.path))

        for link in try links() + first { #expect(try page(link + "agreements").contains(code)) }
        #expect(try agreements().map { $0.contains("refused") } == [true])
        let file: String = user.home.path + "/own.yaml"
        try Files.write("{kind: principal, agency: my-agency, code: dau-moi, steward: false}\n", to: file)
        try user.expect(user.run("apply", "-f", file))
        try user.expect(user.run("stop", user.path))

        _ = try links()
        let post: String = try user.expect(user.run("principal", "show", "my-agency/dau-moi", "-o", "yaml")).output
        #expect(!post.contains("steward: true"), "\(post)")
        let fields: String = "fields: [{name: a, kind: string, sensitivity: internal}]"
        try Files.write("{kind: data, code: rieng, owner: my-agency, class: sharedByDefault, \(fields)}\n", to: file)
        try user.expect(user.run("apply", "-f", file))
        try user.expect(user.run("stop", user.path))

        let again: CommandResult = try start()
        #expect(again.status == 1 && again.errors.contains("your dataset rieng"), "\(again.errors)")
    }

    @Test func theAdviceAfterAFailureStartsThePagesAgain() async throws {
        _ = try user.launch("--stewards")
        try await user.wait(for: "Pages for stewards")
        let pages = user.children.first { (try? Files.text("/proc/\($0)/cmdline"))?.contains("stewards.toml") == true }
        kill(try #require(pages), SIGKILL)
        try await user.wait(for: "remove the cause")
        #expect(user.said.hasSuffix(" --stewards\n"), "\(user.said)")
    }

    /// Another loopback address stands for that of a container.
    @Test func inAContainerThePagesAreAtEveryAddressAndOwnDataOnlyEndsTheTrial() throws {
        func start() throws -> CommandResult {
            try user.expect(
                user.run("start", user.path, "--port", "\(user.port)", "--stewards", "--listen-all", "--background"))
        }
        let first = try start()
        #expect(first.errors.contains("open at every address"))
        let link = try #require(
            first.output.split(whereSeparator: \.isWhitespace).last { $0.contains(":\(user.port + 9)/") })
        #expect(try page(link.replacing("127.0.0.1", with: "127.0.0.3") + "").contains("Cán bộ B"))
        #expect(try page("http://127.0.0.3:\(user.port + 7)/").contains("<html"))
        try user.expect(user.run("put", "shops", "1", "owner=An"))
        try user.expect(user.run("stop", user.path))
        let second = try start()
        #expect(
            second.errors.contains("the pages for stewards do not run") && !second.output.contains(":\(user.port + 9)/")
        )
    }

    @Test func theExampleIsTheUsersOnceItHasARecord() throws {
        try user.expect(user.run("start", user.path, "--port", "\(user.port)", "--host", "127.0.0.2", "--background"))
        try user.expect(user.run("put", "shops", "1", "owner=An"))
        try user.expect(user.run("stop", user.path))
        let refused: CommandResult = try start()
        #expect(refused.status == 1 && refused.errors.contains("your dataset shops"), "\(refused.errors)")
        #expect(user.children.isEmpty)
    }
}
