import Foundation
import Harness
import Testing

/// docs/reference/commands.md is generated from the definitions of the programs' commands.
@Suite struct CommandReferenceTests {
    @Test func thePageHasEveryCommandAndOption() throws {
        let programs: [Command] = try ["kho", "khod", "kho-http"].map { name in
            let dump = try ChildProcess.run("\(try BuiltPrograms.folder)/\(name)", ["--experimental-dump-help"])
            return try JSONDecoder().decode(Dump.self, from: Data(dump.output.utf8)).command
        }
        let page: String = try Self.page(of: programs)
        let path: URL = try Manual.shared.get().root.appending(path: "docs/reference/commands.md")
        if ProcessInfo.processInfo.environment["KHO_REWRITE"] == "1" {
            try page.write(to: path, atomically: true, encoding: .utf8)
        }
        let isCurrent: Bool = try String(contentsOf: path, encoding: .utf8) == page
        #expect(isCurrent, "docs/reference/commands.md is stale: KHO_REWRITE=1 Tests/run --filter CommandReference")
    }

    private static func page(of programs: [Command]) throws -> String {
        let status: Command = try #require(programs[0].children.first { $0.commandName == "status" })
        let connection: [Argument] = status.shown.filter { !["--watch", "--output", "--bom"].contains($0.flags.last) }
        let output: [Argument] = status.shown.filter { ["--output", "--bom"].contains($0.flags.last) }
        try #require(connection.count == 7 && output.count == 2)
        let index: [String] = (programs[0].children + programs.dropFirst()).map {
            "| [\($0.path)](#\($0.path.replacing(" ", with: "-"))) | \($0.abstract ?? "") |\n"
        }
        let examples = try ExamplesOfHelp()
        return """
            # Commands

            Every command and option of `kho`, `khod` and `kho-http`, generated from the programs' own definitions.
            Each command also takes `--help`. [The command line](command-line.md) explains contexts, time
            limits and languages.

            | command | does |
            |---|---|
            \(index.joined())
            ## Connection options

            `kho help connection` prints these options of the commands that connect to a cluster.

            ```text
            \(connection.map(\.row).joined(separator: "\n"))
            ```

            ## Output options

            ```text
            \(output.map(\.row).joined(separator: "\n"))
            ```

            """ + programs.map { $0.sections(connection, output, examples) }.joined()
    }
}

/// The output of `--experimental-dump-help`.
private struct Dump: Decodable { let command: Command }

private struct Command: Decodable {
    let commandName: String
    let superCommands: [String]?
    let aliases: [String]?
    let abstract: String?
    let discussion: String?
    let defaultSubcommand: String?
    let subcommands: [Command]?
    let arguments: [Argument]?

    var path: String { ((superCommands ?? []) + [commandName]).joined(separator: " ") }
    /// Those that only Kho's scripts run have no text.
    var children: [Command] { (subcommands ?? []).filter { $0.commandName != "help" && $0.abstract != nil } }

    /// The arguments without those that the parser adds everywhere, and without private ones, which have no text.
    var shown: [Argument] {
        (arguments ?? []).filter { argument in
            let isInherited: Bool = argument.abstract == "Show the version." && path != commandName
            return (argument.shouldDisplay || argument.abstract != nil) && !argument.flags.contains("--help")
                && !isInherited
        }
    }

    /// The sections of this command and of those below it.
    func sections(_ connection: [Argument], _ output: [Argument], _ examples: ExamplesOfHelp) -> String {
        let shared: [Argument] = shown.contains { $0.flags == ["--context"] } ? shown.filter(connection.contains) : []
        var usage: [String] = [path] + shown.filter { $0.flags.isEmpty || !$0.isOptional }.map(\.synopsis)
        if shown.contains(where: { !$0.flags.isEmpty && $0.isOptional }) { usage.append("[<options>]") }
        if !children.isEmpty { usage.append("<subcommand>") }
        let prose: [String?] = [
            usage.joined(separator: " "), abstract, discussion, aliases?.map { "Also called \($0)." }.joined(),
            defaultSubcommand.map { "The default subcommand is \($0)." },
        ]
        let takesOutput: Bool = output.allSatisfy { shown.contains($0) }
        let listedAbove: [Argument] = takesOutput ? shared + output : shared
        let rows: String = shown.filter { !listedAbove.contains($0) }.map(\.row).joined(separator: "\n")
        let typed: String = examples.lines[path].map { "Examples:\n  " + $0.joined(separator: "\n  ") } ?? ""
        let parts: [String] = (prose.map { wrapped($0 ?? "", indent: 0) } + [rows, typed]).filter { !$0.isEmpty }
        var text: String = "\n\((superCommands ?? []).count < 2 ? "##" : "###") \(path)\n\n"
        text += "```text\n\(parts.joined(separator: "\n\n"))\n```\n"
        let outputLink: String = "the [output options](#output-options)"
        if takesOutput && shared.isEmpty { text += "\nTakes \(outputLink).\n" }
        if !shared.isEmpty {
            let lacking: [String] = connection.filter { !shared.contains($0) }.flatMap(\.flags)
                .filter { !shown.flatMap(\.flags).contains($0) }.map { "`\($0)`" }
            let exception: String = lacking.isEmpty ? "" : ", except " + lacking.joined(separator: ", ")
            let first: String = takesOutput ? outputLink + " and " : ""
            text += "\nTakes \(first)the [connection options](#connection-options)\(exception).\n"
        }
        return text + children.map { $0.sections(connection, output, examples) }.joined()
    }
}

private struct Argument: Decodable, Equatable {
    struct Name: Decodable, Equatable {
        let kind: String
        let name: String
    }

    let kind: String
    let names: [Name]?
    let valueName: String?
    let abstract: String?
    let discussion: String?
    let defaultValue: String?
    let allValues: [String]?
    let isOptional: Bool
    let isRepeating: Bool
    let shouldDisplay: Bool

    /// The option's names, the shortest first.
    var flags: [String] {
        (names ?? []).map { ($0.kind == "long" ? "--" : "-") + $0.name }.sorted { ($0.count, $0) < ($1.count, $1) }
    }

    var synopsis: String { isOptional ? "[\(label(flags.last))]" : label(flags.last) }

    var row: String {
        let notes: [String?] = [
            abstract, discussion, allValues.map { "(values: \($0.joined(separator: ", ")))" },
            defaultValue.map { "(default: \($0))" },
        ]
        let margin: String = String(repeating: " ", count: 30)
        let name: String = "  " + label(flags.isEmpty ? nil : flags.joined(separator: ", "))
        let gap: String = name.count < margin.count ? String(margin.dropFirst(name.count)) : "\n" + margin
        return name + gap + wrapped(notes.compactMap(\.self).joined(separator: " "), indent: margin.count)
    }

    private func label(_ name: String?) -> String {
        let parts: [String?] = [name, kind == "flag" ? nil : "<\(valueName ?? "")>", isRepeating ? "..." : nil]
        return parts.compactMap(\.self).joined(separator: " ")
    }
}

/// Breaks a text that begins in the column `indent` into lines that end by column 110.
private func wrapped(_ text: String, indent: Int) -> String {
    var lines: [Substring] = []
    for var rest in text.split(separator: "\n", omittingEmptySubsequences: false) {
        while rest.count > 110 - indent, let space = rest.prefix(111 - indent).lastIndex(of: " ") {
            lines.append(rest[..<space])
            rest = rest[space...].dropFirst()
        }
        lines.append(rest)
    }
    return lines.joined(separator: "\n" + String(repeating: " ", count: indent))
}
