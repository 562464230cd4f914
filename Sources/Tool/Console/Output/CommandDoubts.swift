import Localization
import Reports
import Synchronization

/// What is known against the result of the one command that this process runs. `StandardStreams.doubt` adds to it.
package enum CommandDoubts {
    private static let state: Mutex<Completeness> = Mutex(Completeness())

    /// A command that ends with an incomplete result exits with `ExitStatus.checkFailed`.
    package static var completeness: Completeness { state.withLock { $0 } }

    /// Takes over the doubts of a part, which are told when the command ends. Returns those of the whole command.
    @discardableResult package static func add(_ part: Completeness) -> Completeness {
        state.withLock { $0.add(part) }
        return completeness
    }

    /// The exit status of a command that would otherwise end with this one.
    package static func status(_ otherwise: Int32) -> Int32 {
        otherwise == 0 && !completeness.isComplete ? ExitStatus.checkFailed.rawValue : otherwise
    }

    /// Tells the doubts of the parts, last so that no long table scrolls them away.
    package static func tell() {
        for cause in completeness.causes { StandardStreams.tell("kho: incomplete: \(cause)") }
        if let remedy = completeness.remedy { StandardStreams.tell("  \(Message("try: \(remedy)"))") }
    }
}

extension Completeness {
    /// The lines below a table that is no terminal's, since a file is passed on without the standard error.
    package func lines(on terminal: Terminal, in localization: Localization = .current) -> String {
        let lines: [String] = reasons.map { HumanText.escaped(localization.text("Incomplete: \($0)")) + "\n" }
        return terminal.outputIsTerminal ? "" : lines.joined()
    }
}
