import Console
import Glibc
import Localization

/// The question before something that cannot be undone.
package enum Confirmation {
    /// Whether there is somebody to ask.
    package static var isPossible: Bool { isatty(STDIN_FILENO) == 1 && isatty(STDERR_FILENO) == 1 }

    /// Takes answers from the terminal from now on, for a command that has read its standard input to the end.
    package static func listenToTerminal() {
        if isatty(STDERR_FILENO) == 1 { dup2(open("/dev/tty", O_RDONLY | O_CLOEXEC), STDIN_FILENO) }
    }

    /// Returns if a person at the terminal says yes.
    ///
    /// - Parameters:
    ///   - question: without its question mark, as `delete dataset d`.
    ///   - act: the same as a noun, as `deleting a dataset`.
    ///   - remedy: the flags that do without the question.
    ///   - refusal: what is so after a no, as `nothing was deleted`.
    package static func ask(_ question: Message, act: Message, remedy: Message, refusal: Message) throws(CommandError) {
        guard isPossible else {
            throw .usage("\(act) needs a confirmation, and there is no terminal to ask on", remedy: remedy)
        }
        guard agrees(question) else { throw CommandError(8009, refusal) }
    }

    /// Whether a person at the terminal says yes; false without a terminal.
    static func agrees(_ question: Message) -> Bool {
        guard isPossible else { return false }
        StandardStreams.prompt("\(question)? [y/N]")
        let answer = readLine() ?? ""
        CommandClock.restart()
        return Localization.current.isYes(answer)
    }

    /// Returns if a person at the terminal types the number of records that are about to change.
    package static func ask(for count: Int, _ prompt: Message, act: Message, remedy: Message) throws(CommandError) {
        guard isPossible else {
            throw .usage("\(act) needs a confirmation, and there is no terminal to ask on", remedy: remedy)
        }
        StandardStreams.prompt(prompt)
        // As the prompt has it, or as the lines above it do.
        let grouped: String = HumanText.grouped(count)
        let accepted: [String] = [String(count), grouped, Localization.current.number(grouped)]
        guard accepted.contains(readLine()?.trimmed ?? "") else { throw CommandError(8009, "nothing was written") }
    }
}
