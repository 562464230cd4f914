import Foundation
import Harness
import Testing

/// The commands and flags of the last release are still there, and nothing more must be given.
@Suite struct CommandListTests {
    /// A command, as `--experimental-dump-help` describes it.
    private struct Command: Decodable {
        struct Argument: Decodable {
            struct Name: Decodable {
                let kind: String
                let name: String
            }
            let kind: String
            let isOptional: Bool
            let names: [Name]?

            var flags: [String] { (names ?? []).map { ($0.kind == "long" ? "--" : "-") + $0.name } }
        }
        let commandName: String
        let aliases: [String]?
        let subcommands: [Command]?
        let arguments: [Argument]?

        /// The command of these words below this one.
        func find(_ words: ArraySlice<Substring>) -> Command? {
            guard let word = words.first else { return self }
            let next = subcommands?.first { $0.commandName == word || $0.aliases?.contains(String(word)) == true }
            return next?.find(words.dropFirst())
        }
    }

    private struct Tree: Decodable { let command: Command }

    private static func today(_ program: String) throws -> Command {
        let result = try ChildProcess.run("\(try BuiltPrograms.folder)/\(program)", ["--experimental-dump-help"])
        return try JSONDecoder().decode(Tree.self, from: Data(result.output.utf8)).command
    }

    private static let programs = Result {
        try ["kho", "khod", "kho-http", "kho-bench"].reduce(into: [String: Command]()) { $0[$1] = try today($1) }
    }

    @Test func everyCommandKnowsItsFlags() throws {
        let programs = try Self.programs.get()
        let file = try Data(contentsOf: URL(filePath: "\(ReleasedData.folder)/\(ReleasedData.last)/commands.json"))
        let commands = try JSONDecoder().decode([String: [String]].self, from: file)
        #expect(commands.count > 50)
        for (path, arguments) in commands.sorted(by: { $0.key < $1.key }) {
            let words = path.split(separator: " ")
            guard let command = programs[String(words[0])]?.find(words.dropFirst()) else {
                Issue.record("\(path) is missing")
                continue
            }
            let known = command.arguments ?? []
            let flags = Set(known.flatMap(\.flags))
            // CHANGELOG.md declares that `--key` no longer names a file or columns, and that the other two are gone.
            let missing = arguments.filter {
                $0.hasPrefix("-") && !flags.contains($0) && !["--key", "--keep-changes", "--fill-with"].contains($0)
            }
            #expect(missing.isEmpty, "\(path) does not know \(missing)")
            let demanded = known.filter {
                !$0.isOptional && $0.kind != "positional" && Set($0.flags).isDisjoint(with: arguments)
            }
            #expect(demanded.isEmpty, "\(path) demands \(demanded.flatMap(\.flags))")
            // What stands in angle brackets is named for people only.
            let positional = known.filter { $0.kind == "positional" }
            let places = arguments.count { $0.hasPrefix("<") }
            #expect(positional.count >= places && positional.count { !$0.isOptional } <= places, "\(path)")
        }
    }

    /// The programs `KhoClientOf…` are complete: together they name every declaration of the last release's interface.
    @Test func everyDeclarationOfKhoClientIsUsed() throws {
        let declarations = try Files.text("\(ReleasedData.folder)/\(ReleasedData.last)/interface.txt")
            .split(separator: "\n")
        #expect(declarations.count > 300)
        let folder = URL(filePath: #filePath).deletingLastPathComponent().path + "/Clients"
        let programs = try Files.names(in: folder).map { try Files.text("\(folder)/\($0)") }
        let words = Set(programs.flatMap { $0.split { !$0.isLetter && !$0.isNumber && $0 != "_" } })
        for declaration in declarations {
            // `Module Type.member(label:): text`; what is not called by a name is an operator, an initialiser or a subscript.
            let path = declaration.split(separator: " ")[1].prefix { $0 != "(" && $0 != ":" }
            let name = path.split(separator: ".").last {
                !["init", "subscript", "hash"].contains($0) && $0.first?.isLetter == true
            }
            #expect(name.map(words.contains) == true, "\(declaration)")
        }
    }
}
