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
}
