import Core
import Harness
import Testing

/// The Java and the Python client still have all that they had in the last release. They may have more.
@Suite struct ClientInterfaceTests {
    private static let clients = ReleasedData.folder + "/../../Sources/Clients"

    private func output(_ program: String, _ arguments: String...) throws -> String {
        let result = try ChildProcess.run(program, arguments)
        try #require(result.status == 0, "\(program): \(result.errors.suffix(2_000))")
        return result.output
    }

    /// The lines of the last release's interface that the client in this file lacks.
    private func lost(_ language: String, _ client: String) throws -> [Substring] {
        let today = Set(try output("\(ReleasedData.folder)/interfaces/\(language)", client).split(separator: "\n"))
        let kept = try Files.text("\(ReleasedData.folder)/\(ReleasedData.last)/interface-\(language).txt")
            .split(separator: "\n")
        #expect(kept.count > 100)
        return kept.filter { !today.contains($0) }
    }

    @Test func javaKeepsItsInterface() throws {
        let jar = try output(Self.clients + "/Java/tests/build").prefix { $0 != ":" }
        #expect(try lost("java", String(jar)) == [])
    }

    @Test func pythonKeepsItsInterface() throws {
        #expect(try lost("python", Self.clients + "/Python") == [])
    }

    @Test(arguments: [
        ("def get_many(", "def get_several(", true), ("def as_(self, token", "def as_(self, text", true),
        ("def anonymous(self", "def anonymous(self, more", true),
        ("class Invalid(KhoError, ValueError)", "class Invalid(KhoError)", true),
        ("def anonymous(self", "def anonymous(self, more=None", false),
    ])
    func aChangeIsFoundAndAnAdditionIsNot(_ part: String, _ replacement: String, _ breaks: Bool) throws {
        let scratch = try TemporaryFolder(prefix: "kho-interface")
        defer { scratch.remove() }
        let folder = Self.clients + "/Python/kho/"
        let sources = try Files.names(in: folder).filter { $0.hasSuffix(".py") }.map {
            ($0, try Files.text(folder + $0))
        }
        try #require(sources.contains { $0.1.contains(part) })
        try FileAccess.makeFolders(scratch.path + "/kho")
        for (name, source) in sources {
            try Files.write(source.replacing(part, with: replacement), to: scratch.path + "/kho/" + name)
        }
        #expect(try lost("python", scratch.path).isEmpty != breaks)
    }
}
