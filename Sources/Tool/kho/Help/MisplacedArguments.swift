import ArgumentParser
import Console
import Core
import Glibc
import JSON
import Localization

/// A command line that the parser has refused, divided by the syntax of its command. The parser names the first
/// argument that it misses, which is the wrong one if a value is given in another form than the command takes.
struct MisplacedArguments {
    private let command: any ParsableCommand.Type
    private var path: [String] = ["kho"]
    /// The parser's descriptions of the command's arguments, options and flags.
    private let syntax: [Document]
    /// The words that belong to no option.
    private var values: [String] = []
    /// The other words: each option with its value, if it takes one.
    private var options: [[String]] = []

    /// Nil unless the words begin with a whole command.
    init?(_ words: [String]) {
        var rest = words[...]
        var commands = Kho.all
        var found: (any ParsableCommand.Type)?
        while let next = commands.first(where: { $0.name == rest.first }) {
            found = next.command
            path.append(rest.removeFirst())
            commands = UnknownCommand.subcommands(of: next.command)
        }
        guard let found, commands.isEmpty, !rest.contains("--") else { return nil }
        command = found
        var reader = JSONReader(Array(found._dumpHelp().utf8), file: "")
        guard let (_, help) = (try? reader.sequence())?.first else { return nil }
        syntax = help["command"]?["arguments"]?.array ?? []
        while let word = rest.popFirst() {
            if !word.hasPrefix("-") || word == "-" {
                values.append(word)
            } else if word.hasPrefix("--"), let sign = word.firstIndex(of: "=") {
                options.append([String(word[..<sign]), String(word[sign...].dropFirst())])
            } else if takesValue(word), let value = rest.popFirst() {
                options.append([word, value])
            } else {
                options.append([word])
            }
        }
    }

    /// The error with the command line that was probably meant; nil if there is none.
    ///
    /// - Parameter refusal: what the parser has said.
    func error(_ refusal: Message) -> CommandError? {
        argumentAsOption() ?? fileAsArgument() ?? keyWithoutDataset(refusal)
    }

    // MARK: Mistakes

    /// `kho get shops --key 1`
    private func argumentAsOption() -> CommandError? {
        // Beside a certificate, `--key` means its private key, as in other programs.
        guard values.count < names.count, !has("--cert") else { return nil }
        var meant = self
        var misplaced: [String] = []
        for (index, name) in names.enumerated() where index <= meant.values.count {
            guard let at = meant.options.firstIndex(where: { $0.count == 2 && $0[0] == "--\(name)" }) else { continue }
            meant.values.insert(meant.options.remove(at: at)[1], at: index)
            misplaced.append(name)
        }
        guard let name = misplaced.first, meant.isValid else { return nil }
        return .usage("<\(name)> is an argument of this command, not an option", remedy: meant.line)
    }

    /// `kho import shops list.csv`, `kho import list.csv`, `kho export shops list.csv`
    private func fileAsArgument() -> CommandError? {
        guard let option = description(of: "--file"), !has("--file"), !has("-f"), let last = values.last else {
            return nil
        }
        let isRequired = option["isOptional"] == .bool(false) || description(of: "--source") != nil && !has("--source")
        let isSurplus = values.count > names.count
        guard isSurplus ? isRequired || last.contains(".") : isRequired && access(last, F_OK) == 0 else { return nil }
        var meant = self
        let count = max(1, values.count - names.count)
        meant.values.removeLast(count)
        meant.values += names.dropFirst(meant.values.count).map { $0.uppercased() }
        meant.options.insert(["--file"] + Array(values.suffix(count)), at: 0)
        return meant.isValid ? .usage("the name of the file must follow --file", remedy: meant.line) : nil
    }

    /// `kho get 1`, as in stores that have no datasets.
    private func keyWithoutDataset(_ refusal: Message) -> CommandError? {
        guard names.starts(with: ["dataset", "key"]), values.count < 2, !has("--all") else { return nil }
        let form: [String] = path + names.map { $0.uppercased() }
        return .usage(refusal, remedy: "\(form.joined(separator: " ")); kho dataset list shows the datasets")
    }

    // MARK: Syntax

    /// The names of the arguments, in their order.
    private var names: [String] {
        syntax.filter { $0["kind"]?.string == "positional" }.compactMap { $0["valueName"]?.string }
    }

    private func description(of option: String) -> Document? {
        let name = String(option.drop { $0 == "-" })
        return syntax.first { argument in
            argument["names"]?.array?.contains { $0["name"]?.string == name } == true
        }
    }

    private func takesValue(_ option: String) -> Bool {
        description(of: option).map { $0["kind"]?.string == "option" } ?? names.contains(String(option.dropFirst(2)))
    }

    private func has(_ option: String) -> Bool { options.contains { $0[0] == option } }

    private var words: [String] { values + options.joined() }

    private var isValid: Bool { (try? command.parseAsRoot(words)) != nil }

    /// The command line, to paste.
    private var line: Message {
        let quoted: [Message] = (path + words).map { "\(shell: $0)" }
        return .verbatim(quoted.map(\.description).joined(separator: " "))
    }
}
