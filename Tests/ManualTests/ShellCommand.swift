/// A command of a document, as a shell would take it up.
struct ShellCommand {
    /// The lines of the page that it stands on.
    let lines: ClosedRange<Int>
    let text: String

    /// The commands of a block: a line each, or several where a line ends with a backslash or a loop is open.
    static func all(in block: [String], from firstLine: Int) -> [ShellCommand] {
        var commands: [ShellCommand] = []
        var start = 0
        var text = ""
        for (index, line) in block.enumerated() {
            if text.isEmpty { start = index }
            if line.hasSuffix("\\") {
                text += line.dropLast() + " "
                continue
            }
            text += line
            let command = ShellCommand(lines: firstLine + start...firstLine + index, text: text)
            if command.isOpenLoop {
                text += "\n"
                continue
            }
            if !command.bare.isEmpty { commands.append(command) }
            text = ""
        }
        return commands
    }

    /// Whether a loop in it has no end yet.
    private var isOpenLoop: Bool {
        let words = bare.split { $0 == " " || $0 == "\n" || $0 == ";" }
        return words.count { $0 == "do" } > words.count { $0 == "done" }
    }

    /// The command without comments, and without blanks at the ends of its lines.
    var bare: String {
        var lines = [""]
        var quote: Character?
        var isComment = false
        for character in text {
            if character == "\n", quote == nil {
                isComment = false
                lines.append("")
                continue
            }
            if isComment { continue }
            if let mark = quote {
                if character == mark { quote = nil }
            } else if character == "'" || character == "\"" {
                quote = character
            } else if character == "#", lines[lines.count - 1].last.map({ $0 == " " }) ?? true {
                isComment = true
                continue
            }
            lines[lines.count - 1].append(character)
        }
        return lines.map { line in
            var line = line[...]
            while line.last == " " { line.removeLast() }
            return String(line)
        }.joined(separator: "\n")
    }

    /// The words of each simple command in it, without what the shell itself does: variables before the command, keywords, redirections.
    ///
    /// It knows as much of the shell as documents use: quotation marks, lists, pipes, groups and `$(…)`.
    var simpleCommands: [[String]] { Self.split(bare) }

    private static let keywords: Set<String> = [
        "for", "in", "do", "done", "if", "then", "else", "fi", "while", "until", "!", "{", "}", "exec", "sudo", "time",
        "env",
    ]

    private static func split(_ text: String) -> [[String]] {
        var all: [[String]] = []
        var words: [String] = []
        var word = ""
        var isWord = false
        var quote: Character?

        func endWord() {
            if isWord { words.append(word) }
            word = ""
            isWord = false
        }
        func endCommand() {
            endWord()
            all.append(words)
            words = []
        }

        for character in text {
            if let mark = quote {
                if character == mark { quote = nil } else { word.append(character) }
                continue
            }
            switch character {
            case "'", "\"":
                quote = character
                isWord = true
            case " ", "\t": endWord()
            case ";", "|", "&", "(", ")", "\n": endCommand()
            default:
                word.append(character)
                isWord = true
            }
        }
        endCommand()
        return clean(all)
    }

    private static func clean(_ commands: [[String]]) -> [[String]] {
        commands.compactMap { words in
            let own = words.drop { keywords.contains($0) || $0.firstMatch(of: /^[A-Za-z_]+=/) != nil || $0 == "$" }
            return own.isEmpty ? nil : Array(own)
        }
    }
}
