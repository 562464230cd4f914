import ArgumentParser
import Console
import Core
import Localization

/// The error of a command line that names no command, with the commands that do what was probably meant.
enum UnknownCommand {
    /// What people type, and what does it. A word that is a command elsewhere (`kho health`) needs no entry, and
    /// neither has one with a typing error.
    static let known: [String: String] = [
        "add": "kho put DATASET KEY FIELD=VALUE",
        "agencies": "kho agency list",
        "agreements": "kho agreement list",
        "bench": "kho-bench --help",
        "certificate": "kho cert --help",
        "certificates": "kho cert list",
        "certs": "kho cert list",
        "changes": "kho watch DATASET --position FILE",
        "cluster add": "kho member add --learner HOST:7402",
        "cluster create": "kho init --nodes HOST:7402,HOST:7402,HOST:7402",
        "cluster info": "kho cluster status",
        "cluster list": "kho member list",
        "cluster members": "kho member list",
        "cluster nodes": "kho member list",
        "cluster watch": "kho cluster status --watch",
        "completion": "kho --generate-completion-script bash",
        "contexts": "kho context list",
        "create": "kho apply -f FILE",
        "datasets": "kho dataset list",
        "defrag": "kho node rewrite NODE",
        "del": "kho delete DATASET KEY",
        "endpoint": "kho cluster health",
        "follow": "kho watch DATASET --position FILE --follow",
        "info": "kho cluster status",
        "insert": "kho put DATASET KEY FIELD=VALUE",
        "join": "kho member add --learner HOST:7402",
        "leader": "kho cluster status",
        "list": "kho dataset list",
        "login": "kho context add NAME --admin-endpoints HOST:7402 --cert FILE --cert-key FILE --ca FILE",
        "logs": "journalctl -u khod, or the .log files in the directory of kho start",
        "ls": "kho dataset list",
        "members": "kho member list",
        "node add": "kho member add --learner HOST:7402",
        "node remove": "kho member remove NAME",
        "node show": "kho node status NAME",
        "nodes": "kho member list",
        "ping": "kho cluster health",
        "principals": "kho principal list",
        "query": "kho scan DATASET --where FILTER",
        "remove": "kho delete DATASET KEY",
        "rm": "kho delete DATASET KEY",
        "search": "kho scan DATASET --where FILTER",
        "select": "kho scan DATASET --where FILTER",
        "set": "kho update DATASET KEY FIELD=VALUE",
        "snapshot": "kho node backup NODE FILE",
        "subscribe": "kho watch DATASET --position FILE --follow",
        "sync": "kho watch DATASET --position FILE",
        "tail": "kho watch DATASET --position FILE --follow --from-now",
        "users": "kho principal list",
    ]

    /// Verbs for which the groups of catalogue objects have `apply`.
    private static let applying: [String] = ["add", "create", "edit", "new", "set", "update"]

    /// A word that is a command in more places than this says too little.
    private static let pathsMax = 4

    /// The error for the first unknown command; nil if every word that must name a command does.
    static func error(in words: [String]) -> CommandError? {
        if words.first == "restore", words.dropFirst().first?.hasPrefix("-") == false {
            return .usage("a backup or an archive is restored on the machine of its node", remedy: "kho node restore")
        }
        var path: [String] = []
        var commands = Kho.all
        var takesWords = false
        for word in words {
            // `kho help` is the parser's own.
            guard !commands.isEmpty, !word.hasPrefix("-"), word != "help" else {
                return path.isEmpty ? misplaced(word, words) : nil
            }
            guard
                let next = commands.first(where: { $0.name == word || $0.command.configuration.aliases.contains(word) })
            else {
                if takesWords, NearestName.of(word, among: commands.map(\.name)) == nil { return nil }
                let group = (["kho"] + path).joined(separator: " ")
                return .usage(
                    "\(group) has no command \"\(word)\"",
                    remedy: remedy(word, path, commands.map(\.name)) ?? "\(group) --help")
            }
            path.append(next.name)
            commands = subcommands(of: next.command)
            takesWords = next.command.configuration.defaultSubcommand != nil
        }
        return nil
    }

    /// The error of an option before the command that it belongs to.
    private static func misplaced(_ option: String, _ words: [String]) -> CommandError? {
        guard option.hasPrefix("-"), let command = words.first(where: { word in Kho.all.contains { $0.name == word } })
        else { return nil }
        return .usage("\(option) must come after the command", remedy: "kho \(command) --help")
    }

    private static func remedy(_ word: String, _ path: [String], _ neighbours: [String]) -> Message? {
        guard !path.isEmpty, applying.contains(word), neighbours.contains("apply") else {
            return command(for: word, path, neighbours).map(Message.relayed)
        }
        return path == ["dataset"]
            ? "kho apply -f FILE; kho dataset infer TABLE proposes that file for a workbook, CSV or JSON"
            : "kho apply -f FILE"
    }

    private static func command(for word: String, _ path: [String], _ neighbours: [String]) -> String? {
        if let command = known[(path + [word]).joined(separator: " ")] { return command }
        let paths = paths(of: word, in: Kho.all, below: "kho")
        if (1...pathsMax).contains(paths.count) { return paths.joined(separator: " or ") }
        return NearestName.of(word, among: neighbours).map { (["kho"] + path + [$0]).joined(separator: " ") }
    }

    /// Every command of this name, with the names above it.
    private static func paths(of name: String, in commands: [Kho.Named], below path: String) -> [String] {
        commands.flatMap { command in
            (command.name == name ? ["\(path) \(name)"] : [])
                + paths(of: name, in: subcommands(of: command.command), below: "\(path) \(command.name)")
        }
    }

    /// Without those that only Kho's scripts run, which have no help.
    static func subcommands(of command: any ParsableCommand.Type) -> [Kho.Named] {
        command.configuration.subcommands.filter { !$0.configuration.abstract.isEmpty }.map { ($0._commandName, $0) }
    }
}
