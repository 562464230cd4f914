import Core
import Glibc
import Localization
import Reports

/// Data goes to the standard output, everything else to the standard error.
package enum StandardStreams {
    /// Writes everything, unbuffered. A reader that went away (`kho … | head`) is no error: the process ends quietly.
    /// Any other failure ends it with KHO-8003 on the standard error.
    package static func write(_ text: String) { write(text, to: STDOUT_FILENO) }
    /// Writes to the standard error without translating: data, or a text that is in the reader's language already.
    package static func writeError(asItIs text: String) { write(text, to: STDERR_FILENO) }
    /// Writes a line to the standard error, in the reader's language.
    package static func tell(_ message: Message) { write(shown(message) + "\n", to: STDERR_FILENO) }
    /// Writes such a line after `kho: `.
    package static func note(_ message: Message) { tell("kho: \(message)") }
    /// Writes such a line after `kho: warning: `. A warning is advice: it neither doubts the result nor precedes harm.
    package static func warn(_ message: Message) { tell("kho: warning: \(message)") }
    /// Writes such a line after `kho: incomplete: `, and adds the reason to the command's result.
    package static func doubt(_ reason: Message) {
        CommandDoubts.add(Completeness([reason], causes: []))
        tell("kho: incomplete: \(reason)")
    }
    /// Writes a question after `kho: `. The answer is typed in the same line.
    package static func prompt(_ message: Message) { write("kho: \(shown(message)) ", to: STDERR_FILENO) }
    /// Writes a line to the standard output, where most is data.
    package static func say(_ message: Message) { write(shown(message) + "\n") }
    /// Writes arbitrary bytes to the standard output.
    package static func write(_ bytes: [UInt8]) { bytes.withUnsafeBufferPointer { write($0, to: STDOUT_FILENO) } }

    private static func shown(_ message: Message) -> String { HumanText.escaped(Localization.current.text(message)) }

    private static func write(_ text: String, to descriptor: Int32) {
        var text = text
        text.withUTF8 { write($0, to: descriptor) }
    }

    private static func write(_ bytes: UnsafeBufferPointer<UInt8>, to descriptor: Int32) {
        var done = 0
        while done < bytes.count {
            let count = Glibc.write(descriptor, bytes.baseAddress.map { $0 + done }, bytes.count - done)
            if count < 0 && errno == EINTR { continue }
            if count <= 0 { end(descriptor, count == 0 ? EIO : errno) }
            done += count
        }
    }

    /// Ends the process as after a write to this descriptor that failed with this `errno`.
    package static func end(_ descriptor: Int32, _ code: Int32) -> Never {
        if code == EPIPE { exit(CommandDoubts.status(ExitStatus.success.rawValue)) }
        // Nothing can be said where errors go nowhere either.
        if descriptor != STDERR_FILENO {
            let reason = FileError(operation: "write", path: "", code: code).reason
            let error = CommandError.file(
                "write the standard output: \(Message.relayed(reason))",
                remedy: code == ENOSPC
                    ? "free space where the output goes, or send it elsewhere" : "send the output elsewhere")
            writeError(asItIs: error.text(in: .current) + "\n")
        }
        exit(ExitStatus.failure.rawValue)
    }
}
