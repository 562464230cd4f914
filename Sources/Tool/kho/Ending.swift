import ArgumentParser
import Console
import Glibc
import JSON
import Localization

/// How the process ends after an error, with the words and the status of `CommandError`.
enum Ending {
    static func end(with error: any Error) -> Never {
        let (output, errors, status) = ending(of: error)
        if !output.isEmpty { StandardStreams.write(output + "\n") }
        CommandDoubts.tell()
        if !errors.isEmpty { StandardStreams.writeError(asItIs: errors + "\n") }
        exit(CommandDoubts.status(status))
    }

    /// What is printed to the standard output and to the standard error, and the status. `words`: the command line that the error is of.
    static func ending(of error: any Error, words: [String] = Kho.words, in localization: Localization = .current) -> (output: String, errors: String, status: Int32) {
        func failure(_ error: CommandError) -> (String, String, Int32) { ("", error.text(in: localization), error.status.rawValue) }
        if let error = error as? CommandError { return failure(error) }
        if let error = error as? InputError { return failure(error.commandError) }
        if let code = error as? ExitCode { return ("", "", code.rawValue) }
        let code = Kho.exitCode(for: error)
        // Help, completion scripts and the like come as errors too, and succeed.
        if code == .success { return (page(error, words, localization), "", 0) }
        guard code == .validationFailure else { return failure(.bug("\(error)")) }
        if let unknown = UnknownCommand.error(in: words) { return failure(unknown) }
        let message = Kho.message(for: error).split(separator: "\n").joined(separator: " ")
        if let misplaced = MisplacedArguments(words)?.error(.relayed(message)) { return failure(misplaced) }
        return failure(.usage(.relayed(message), remedy: .verbatim(help(Kho.fullMessage(for: error)))))
    }

    /// Help in the reader's language. `--help-hidden` leaves nothing out.
    private static func page(_ error: any Error, _ words: [String], _ localization: Localization) -> String {
        let page = Kho.fullMessage(for: error, columns: HelpPage.unwrapped)
        guard HelpPage.isPage(page) else { return page }
        let shown = words.contains("--help-hidden") ? HelpExamples.added(to: page) : HelpLayout.arranged(page)
        return HelpPage(localization, columns: Terminal.current().columns).translated(shown)
    }

    /// The command that the parser's message recommends between its quotation marks: `See 'kho cert --help' for more information.`
    private static func help(_ message: String) -> String {
        guard let start = message.firstRange(of: "See '")?.upperBound, let end = message[start...].firstIndex(of: "'") else { return "kho --help" }
        return String(message[start..<end])
    }
}
