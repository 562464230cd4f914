import Localization

/// The arguments of the running command, for a remedy that repeats it: with its context, filter and other options.
struct RepeatedArguments {
    /// The command's name and its arguments.
    var words = Kho.words

    /// The arguments, quoted for the shell.
    ///
    /// - Parameters:
    ///   - options: left out, with their values.
    ///   - flags: left out.
    func without(options: Set<String> = [], flags: Set<String>) -> String {
        var (rest, kept) = (words.dropFirst(), [String]())
        while let word = rest.popFirst() {
            if options.contains(word) {
                _ = rest.popFirst()
            } else if word != "--", !flags.contains(word), !options.contains(String(word.prefix { $0 != "=" })) {
                kept.append(Message("\(shell: word)").description)
            }
        }
        return kept.joined(separator: " ")
    }

    /// The arguments of an export, without the file and its format.
    var ofAnyFormat: String {
        without(
            options: ["-f", "--file", "-o", "--output", "--format", "--separator"],
            flags: ["--bom", "--exact", "--resume"])
    }
}
