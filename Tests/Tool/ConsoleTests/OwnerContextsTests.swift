import Console
import Testing

/// An import goes to the cluster that `kho apply` has used.
@Suite struct OwnerContextsTests {
    private func owners(current: String?, variable: String? = nil) -> OwnerContexts {
        var file = ContextFile(path: "/none/contexts.toml")
        file.current = current
        file.contexts = [
            ("admin", "a", 7400), ("owner", "a", 7400), ("admin-2", "b", 7400), ("owner-2", "b", 7400),
            ("same-authority", "a", 8400), ("same-address", "c", 7400),
        ].map { name, authority, port in
            .init(name: name, reach: Reach(endpoints: ["127.0.0.1:\(port)"], ca: "/none/\(authority).crt"))
        }
        return OwnerContexts(in: file) { $0 == "KHO_CONTEXT" ? variable : nil }
    }

    @Test func theOwnerIsThatOfTheCurrentCluster() {
        #expect(owners(current: "admin").chosen == "owner")
        #expect(owners(current: "admin-2").chosen == "owner-2")
        #expect(owners(current: "admin-2").others == ["owner"])
        #expect(owners(current: "owner-2").chosen == "owner-2")
        #expect(owners(current: "admin", variable: "admin-2").chosen == "owner-2")
        #expect(OwnerContexts(in: ContextFile(path: "/none/contexts.toml")) { _ in nil }.chosen == "owner")
    }

    @Test(arguments: ["same-authority", "same-address", nil] as [String?])
    func inDoubtThereAreOnlyCandidates(_ current: String?) {
        #expect(owners(current: current).chosen == nil)
        #expect(owners(current: current).others == ["owner", "owner-2"])
    }

    /// The owner that stands in for the current context. `/a` and `/b` are folders of `kho start`, and `/c` is not.
    private func standIn(for current: String, variable: String? = nil, change: (inout Reach) -> Void = { _ in })
        -> String?
    {
        var file = ContextFile(path: "/none/contexts.toml")
        file.current = current
        for (suffix, folder) in [("", "/a"), ("-2", "/b"), ("-3", "/c")] {
            for role in ["admin", "owner", "reader"] {
                let files: String = folder + "/certificates/"
                var reach = Reach(
                    endpoints: ["127.0.0.1:7400"], certificate: "\(files)\(role).crt", key: "\(files)\(role).key",
                    ca: files + "ca.crt")
                if role == "owner" { change(&reach) }
                file.contexts.append(.init(name: role + suffix, reach: reach))
            }
        }
        return OwnerContexts.ofStart(
            in: file, environment: { $0 == variable ? "admin" : nil }, isStartFolder: { $0 != "/c" })
    }

    @Test func onlyTheAdministratorOfAStartGetsItsOwner() {
        #expect(standIn(for: "admin") == "owner")
        #expect(standIn(for: "admin-2") == "owner-2")
        #expect(standIn(for: "admin-3") == nil)
        #expect(standIn(for: "reader") == nil)
        #expect(standIn(for: "owner") == nil)
    }

    @Test(arguments: ["KHO_CONTEXT", "KHO_ENDPOINTS", "KHO_CERT", "KHO_KEY", "KHO_CA"])
    func whatAVariableChoosesStays(_ variable: String) { #expect(standIn(for: "admin", variable: variable) == nil) }

    @Test func anOwnerThatLeadsElsewhereIsNotUsed() {
        #expect(standIn(for: "admin") { $0.certificate = "/a/certificates/other.crt" } == nil)
        #expect(standIn(for: "admin") { $0.endpoints = ["127.0.0.1:8400"] } == nil)
        #expect(standIn(for: "admin") { $0.ca = "/b/certificates/ca.crt" } == nil)
    }
}
