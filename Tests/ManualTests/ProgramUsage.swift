import Foundation
import Harness

/// What the project's programs and scripts say about themselves, against which the commands of documents are read.
final class ProgramUsage {
    /// A command of a program that uses ArgumentParser, from `--experimental-dump-help`.
    private struct Command: Decodable {
        struct Argument: Decodable {
            struct Name: Decodable {
                let kind: String
                let name: String
            }
            let names: [Name]?
        }
        let commandName: String
        let aliases: [String]?
        let subcommands: [Command]?
        let arguments: [Argument]?

        func isCalled(_ name: String) -> Bool { commandName == name || aliases?.contains(name) == true }

        var flags: [String] {
            (arguments ?? []).flatMap { $0.names ?? [] }.map { ($0.kind == "long" ? "--" : "-") + $0.name } + [
                "--help", "-h",
            ]
        }
    }

    private struct Tree: Decodable {
        let command: Command
    }

    private enum Usage {
        case tree(Command)
        /// Help or a script's text, in which each flag stands.
        case text(String)
    }

    /// Programs with an argument parser.
    private static let parsed = ["kho", "khod", "kho-bench", "kho-scenario"]
    /// Programs whose help names every flag.
    private static let plain = ["kho-sim", "kho-search", "kho-crash", "kho-check", "kho-counts"]

    private let checkout: URL
    private let programs: String
    private var known: [String: Usage] = [:]

    /// - Parameter programs: the folder of the built programs.
    init(checkout: URL, programs: String) {
        self.checkout = checkout
        self.programs = programs
    }

    /// What is wrong with a simple command; nil if nothing is, or if it is no program of the project.
    func complaint(about words: [String]) throws -> String? {
        guard let first = words.first else { return nil }
        // Placeholders and what was left out end what can be read: `kho … list`, `kho get DATASET`.
        let rest = words.dropFirst().prefix { $0 != "…" && $0 != "..." }
        if first == "swift" { return try complaint(aboutSwift: Array(rest)) }
        guard let usage = try usage(of: first) else { return nil }
        let flags = rest.filter { $0.hasPrefix("-") && $0 != "-" && $0 != "--" }.map { String($0.prefix { $0 != "=" }) }
        switch usage {
        case .text(let text):
            return flags.first { !$0.hasPrefix("--help") && !Self.stands($0, in: text) }.map {
                "\(first) does not know \($0)"
            }
        case .tree(let root):
            return Self.complaint(about: first, Array(rest), flags: flags, root)
        }
    }

    private static func complaint(about program: String, _ words: [String], flags: [String], _ root: Command) -> String?
    {
        var command = root
        var path = program
        var isValue = false
        for word in words {
            if word.hasPrefix("-") {
                // An option before the sub-command has a value behind it, if it is not a flag; `--context admin get`.
                isValue = !word.contains("=")
                continue
            }
            if let next = command.subcommands?.first(where: { $0.isCalled(word) }) {
                command = next
                path += " " + word
            } else if !isValue {
                // The parser gives every program the command `help`.
                let takesCommand = command.subcommands?.contains { $0.commandName != "help" } == true
                let isName = word.allSatisfy { $0.isLowercase || $0 == "-" }
                // The words after `kho catalogue` are those of a search.
                if isName, takesCommand, path != "kho catalogue" { return "\(path) has no command \(word)" }
                break
            }
            isValue = false
        }
        let known = command.flags
        // A command that is named without its sub-command stands for all of them.
        let below = (command.subcommands ?? []).flatMap(\.flags)
        return flags.first { !known.contains($0) && !below.contains($0) && $0 != "--help-hidden" }.map {
            "\(path) does not know \($0)"
        }
    }

    /// Products and test folders that a build or test command names must exist.
    private func complaint(aboutSwift words: [String]) throws -> String? {
        let manifest = try String(contentsOf: checkout.appending(path: "Package.swift"), encoding: .utf8)
        for (option, value) in zip(words, words.dropFirst()) where option == "--product" && !value.hasPrefix("$") {
            let isDeclared = manifest.contains("\"\(value)\"") || manifest.contains("/\(value)\"")
            guard isDeclared else { return "Package.swift has no product \(value)" }
        }
        return nil
    }

    private func usage(of program: String) throws -> Usage? {
        if let usage = known[program] { return usage }
        // A directory such as /var/backups/kho is no program.
        guard !program.hasPrefix("/var/") else { return nil }
        let name = program.split(separator: "/").last.map(String.init) ?? program
        let usage: Usage
        if Self.parsed.contains(name) {
            let result = try ChildProcess.run("\(programs)/\(name)", ["--experimental-dump-help"])
            usage = .tree(try JSONDecoder().decode(Tree.self, from: Data(result.output.utf8)).command)
        } else if Self.plain.contains(name) {
            let result = try ChildProcess.run("\(programs)/\(name)", ["--help"])
            usage = .text(result.output + result.errors)
        } else if program.contains("/"), let text = script(program) {
            usage = .text(text)
        } else {
            return nil
        }
        known[program] = usage
        return usage
    }

    /// The text of a script of the checkout.
    private func script(_ path: String) -> String? {
        let file = checkout.appending(path: path)
        guard FileManager.default.isExecutableFile(atPath: file.path) else { return nil }
        return try? String(contentsOf: file, encoding: .utf8)
    }

    /// Whether the flag stands there as a whole word.
    private static func stands(_ flag: String, in text: String) -> Bool {
        text.ranges(of: flag).contains { range in
            guard range.upperBound < text.endIndex else { return true }
            let next = text[range.upperBound]
            return !next.isLetter && next != "-"
        }
    }
}
