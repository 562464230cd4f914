import Core
import Glibc
import Localization
import Testing

@testable import Console

@Suite struct SettingsTests {
    let contexts = try! ContextFile(parsing: """
        current = "bg"
        [contexts.bg]
        endpoints = ["q1.example"]
        admin_endpoints = ["n1.example", "n2.example:9"]
        certificate = "/c/bg.crt"
        key = "/c/bg.key"
        [contexts.other-1]
        ca = "/c/other.ca"
        """, path: "contexts.toml")
    let system = try! ContextFile(parsing: "ca = \"/etc/kho/ca.crt\"\nendpoints = [\"sys:1\"]\n", path: "/etc/kho/kho.toml")

    func resolve(_ flags: Reach = Reach(), context: String? = nil, _ environment: [String: String] = [:]) throws(CommandError) -> Settings {
        try Settings.resolve(flags: flags, contextName: context, contexts: contexts, system: system) { environment[$0] }
    }

    @Test func flagsGoBeforeVariablesBeforeTheContextBeforeTheSystem() throws {
        let settings = try resolve(Reach(endpoints: ["flag"]), ["KHO_ENDPOINTS": "env:1", "KHO_ADMIN_ENDPOINTS": "a, [::1]:5"])
        #expect(settings.endpoints == .init(value: [try #require(Endpoint("flag:7400"))], source: "--endpoints"))
        #expect(settings.adminEndpoints == .init(value: [try #require(Endpoint("a:7402")), try #require(Endpoint("[::1]:5"))], source: "KHO_ADMIN_ENDPOINTS"))
        #expect(settings.certificate == .init(value: "/c/bg.crt", source: "context bg"))
        #expect(settings.ca == .init(value: "/etc/kho/ca.crt", source: "/etc/kho/kho.toml"))
    }

    @Test func aContextWithoutSettingsIsReadAgain() throws {
        let file = try ContextFile(parsing: "current = \"b\"\n[contexts.a]\nca = \"/ca\"\n[contexts.b]\n", path: "c.toml")
        #expect(file.contexts.map(\.name) == ["a", "b"] && file.current == "b")
    }

    /// From whatever folder `kho` is run.
    @Test func pathsInAFileBeginAtItsFolder() throws {
        let folder = "/tmp/kho-contexts-\(SystemRandom.uint64())"
        defer { FileAccess.removeTree(folder) }
        try FileAccess.makeFolders(folder)
        let file = try ContextFile(parsing: "ca = \"ca.crt\"\n[contexts.a]\ncertificate = \"a.crt\"\nkey = \"/a.key\"\n", path: folder + "/c.toml")
        try FileAccess.create(file.path, [], mode: 0o600)
        let settings = try Settings.resolve(flags: Reach(), contextName: "a", contexts: file, system: ContextFile(path: "/none")) { _ in nil }
        #expect([settings.ca?.value, settings.certificate?.value, settings.key?.value] == [folder + "/ca.crt", folder + "/a.crt", "/a.key"])
    }

    @Test func aContextIsNamedByFlagVariableOrFile() throws {
        #expect(try resolve().context == "bg")
        #expect(try resolve(Reach(), ["KHO_CONTEXT": "other-1"]).ca?.source == "context other-1")
        #expect(try resolve(context: "bg", ["KHO_CONTEXT": "other-1"]).context == "bg")
        #expect(throws: CommandError.configuration("there is no context \"othr-1\" in contexts.toml; did you mean \"other-1\"?", remedy: "kho context list")) {
            try resolve(context: "othr-1")
        }
    }

    @Test func certificateAndKeyComeFromTheSamePlace() throws {
        let message = "KHO_CERT is given without KHO_KEY: a certificate and its key belong together"
        #expect(throws: CommandError.configuration(.verbatim(message))) { try resolve(Reach(), ["KHO_CERT": "/x.crt"]) }
        let settings = try resolve(Reach(certificate: "a", key: "b"), ["KHO_CERT": "/x.crt"])
        #expect(settings.certificate?.value == "a")
        #expect(settings.key?.source == "--cert-key")
    }

    /// Who has a context is told what to add to it, and nothing else.
    @Test func theRemedyNamesWhatIsMissing() throws {
        func remedy(_ settings: Settings) -> Message? { settings.missing("query nodes", flag: "--endpoints", variable: "KHO_ENDPOINTS").remedy }
        #expect(remedy(try resolve(context: "other-1")) == "kho context add other-1 --endpoints HOST:7400")
        var settings = Settings()
        #expect(remedy(settings)?.description.hasPrefix("kho context add NAME --admin-endpoints") == true)
        settings.ca = .init(value: "/ca.crt", source: "KHO_CA")
        #expect(remedy(settings) == "--endpoints HOST:7400")
    }

    @Test func aWrongVariableIsNamed() {
        #expect(throws: CommandError.configuration("KHO_ENDPOINTS must hold host:port, not \"a b\"")) { try resolve(Reach(), ["KHO_ENDPOINTS": "a b"]) }
        #expect(throws: CommandError.configuration("KHO_ENDPOINTS is empty")) { try resolve(Reach(), ["KHO_ENDPOINTS": ","]) }
    }

    @Test func theContextFilesPlace() {
        #expect(Settings.contextFile { ["KHO_CONTEXT_FILE": "/f", "HOME": "/h"][$0] } == "/f")
        #expect(Settings.contextFile { ["XDG_CONFIG_HOME": "/x", "HOME": "/h"][$0] } == "/x/kho/contexts.toml")
        #expect(Settings.contextFile { ["HOME": "/h", "KHO_CONTEXT_FILE": ""][$0] } == "/h/.config/kho/contexts.toml")
        #expect(Settings.contextFile { _ in nil } == nil)
    }

    @Test func filesSurviveTheirText() throws {
        var file = contexts
        file.defaults.ca = "/a \"b\"\\\n\u{1}é"
        #expect(try ContextFile(parsing: file.text, path: file.path) == file)
    }

    @Test func filesAreSavedForTheirOwnerOnly() throws {
        let folder = "/tmp/kho-contexts-\(SystemRandom.uint64())"
        let path = folder + "/a/contexts.toml"
        defer {
            unlink(path)
            rmdir(folder + "/a")
            rmdir(folder)
        }
        #expect(try ContextFile.load(path) == ContextFile(path: path))
        var file = ContextFile(path: path)
        file.contexts = contexts.contexts
        try file.save()
        #expect(try ContextFile.load(path) == file)
        var status = stat()
        #expect(stat(path, &status) == 0 && status.st_mode & 0o777 == 0o600)
    }

    @Test func changesAtTheSameTimeAreAllKept() async throws {
        let folder = "/tmp/kho-contexts-\(SystemRandom.uint64())", path = folder + "/contexts.toml"
        let id = String(repeating: "a", count: 32)
        defer { FileAccess.removeTree(folder) }
        try await withThrowingTaskGroup(of: Void.self) { group in
            for number in 0..<24 {
                group.addTask {
                    let context = ContextFile.Context(name: "c\(number)", reach: Reach(adminEndpoints: ["n1:7402"]))
                    let file = try ContextFile.update(path) { $0.contexts.append(context) }
                    try ClusterMemory(of: context, in: file).follow(id)
                }
            }
            try await group.waitForAll()
        }
        let file = try ContextFile.load(path)
        #expect(file.contexts.count { ClusterMemory(of: $0, in: file).known?.id == id } == 24)
        #expect(unlink(path) == 0 && unlink(path + ".clusters") == 0 && rmdir(folder) == 0, "nothing else is left")
    }

    @Test(arguments: [true, false]) func aFileIsSavedThroughItsLink(_ exists: Bool) throws {
        let folder = "/tmp/kho-contexts-\(SystemRandom.uint64())", real = folder + "/real.toml"
        defer { FileAccess.removeTree(folder) }
        try FileAccess.makeFolders(folder)
        if exists { try FileAccess.create(real, [], mode: 0o644) }
        var file = ContextFile(path: folder + "/link.toml")
        try #require(symlink("real.toml", file.path) == 0)
        file.contexts = contexts.contexts
        try file.save()
        #expect(try FileAccess.text(real) == file.text)
        var status = stat()
        #expect(lstat(file.path, &status) == 0 && status.st_mode & S_IFMT == S_IFLNK)
        #expect(stat(real, &status) == 0 && status.st_mode & 0o777 == (exists ? 0o644 : 0o600))
    }

    @Test(arguments: [
        ("curent = \"a\"\n", "c:1: unknown key curent; did you mean \"current\"?"), ("current = \"x\"\n", "c:1: there is no context \"x\""),
        ("[contexts.a]\nendpoint = [\"x\"]\n", "c:2: unknown key contexts.a.endpoint; did you mean \"contexts.a.endpoints\"?"),
        ("[contexts.a]\nendpoints = \"x\"\n", "c:2: contexts.a.endpoints must be an array of strings, not a string"),
        ("endpoints = [\"a:0\"]\n", "c:1: endpoints must hold host:port, not \"a:0\""), ("endpoints = []\n", "c:1: endpoints must not be empty"),
        ("[contexts.Ab]\nca = \"x\"\n", "c:2: invalid context name \"Ab\": only lower-case letters a–z, digits, '-' and '_'"),
    ])
    func mistakesInTheFileHaveTheirLine(text: String, message: String) {
        do {
            _ = try ContextFile(parsing: text, path: "c")
            Issue.record("taken")
        } catch {
            #expect("\(error)" == message)
        }
    }
}
