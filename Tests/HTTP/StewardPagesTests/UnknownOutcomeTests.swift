import Harness
import Testing

/// The storage node fails while it writes a change.
@Suite(.serialized, StewardOffice.Scope()) struct UnknownOutcomeTests {
    @Test func theObjectsPageSaysThatTheChangeMayNotHaveBeenMade() async throws {
        let office: StewardOffice = try StewardOffice.shared()
        let (owner, node): (Person, String) = (try office.person("owner"), office.cluster.storageNodes[0].name)
        try office.agreement("lost", state: "approved")
        let check: OpenForm = try await owner.open("/en/agreements/lost/revoke").press("check")
        let pid: Int32 = try #require(office.cluster.pid(node))
        try #require(try ChildProcess.run("/usr/bin/prlimit", ["--pid=\(pid)", "--fsize=0", "--core=0"]).status == 0)
        let answer: OpenForm = try await check.press("commit")
        let path: String = try #require(answer.page.header("Location"), "\(answer.text)")

        office.cluster.kill(node)
        try office.cluster.start(node)
        try office.cluster.commandWhenReady(["agreement", "list"])
        let page: OpenForm = try await owner.open(path)
        #expect(page.text.contains("may not have been made (KHO-5005)") && page.text.contains("In force"))
        #expect(page.page.links.contains("/agreements/lost?outcome=unknown"))
    }
}
