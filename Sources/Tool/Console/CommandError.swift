import Configuration
import Core
import Glibc
import JSON
import Localization

/// How a command ends. The numbers from 64 on are those of BSD's sysexits.
package enum ExitStatus: Int32, Sendable {
    case success = 0
    case failure = 1
    /// A check was made, and its answer is no.
    case checkFailed = 2
    case usage = 64
    /// What was read is not right.
    case badData = 65
    /// Nobody answers, or no quorum does.
    case unreachable = 69
    /// A fault in Kho.
    case bug = 70
    /// The same command may succeed later.
    case tryAgain = 75
    case noPermission = 77
    case configuration = 78
}

/// Why a command failed: what happened, the details, and what to do next.
package struct CommandError: Error, Equatable, Sendable, CustomStringConvertible {
    /// The stable number; those of the nodes are the protocol's, those of the tool itself begin at 8001.
    package var number: UInt16
    /// Where the fault is: a file, or `file:line`. Never translated.
    package var place: String?
    /// What the error is about, as `dataset \(code)`.
    package var object: Message?
    package var message: Message
    /// One a line, indented.
    package var details: [Message]
    /// A command to try, or what to do.
    package var remedy: Message?
    package var status: ExitStatus
    /// The line of the file that it is about; nil if it is about none.
    package var line: Int?
    /// The field that the caller's description of a dataset lacks, if that is the cause.
    package private(set) var missingField: String?

    /// The same error, caused by the lack of this field.
    package func lacking(field name: String?) -> CommandError {
        var error = self
        error.missingField = name
        return error
    }

    package init(_ number: UInt16, _ message: Message, details: [Message] = [], remedy: Message? = nil, status: ExitStatus = .failure) {
        self.number = number
        self.message = message
        self.details = details
        self.remedy = remedy
        self.status = status
    }

    /// The same error at this place.
    package func at(_ place: String) -> CommandError {
        var error = self
        error.place = place
        return error
    }

    /// Place, object and message.
    package var headline: Message {
        let about: Message = object.map { "\($0): \(message)" } ?? message
        return place.map { "\($0): \(about)" } ?? about
    }

    /// `kho: error KHO-2003: …` and the lines below it, without a line feed at the end. Nothing in it can act on a terminal.
    package func text(in localization: Localization) -> String {
        var lines: [Message] = ["kho: error \(ErrorGuide.name(of: number)): \(headline)"]
        lines += details.map { "  \($0)" }
        if let remedy { lines.append("  \(Message("try: \(remedy)"))") }
        return lines.map { HumanText.escaped(localization.text($0)) }.joined(separator: "\n")
    }

    /// In English.
    package var description: String { text(in: Localization(.english)) }
}

extension CommandError {
    // The tool's own numbers, from 8001, which no node uses. They never change their meaning.

    /// 8001: the command line is understood, and asks for what cannot be.
    package static func usage(_ message: Message, remedy: Message? = nil) -> CommandError {
        CommandError(8001, message, remedy: remedy, status: .usage)
    }

    /// 8002: a file or an environment variable that says how to reach the cluster is wrong or missing.
    package static func configuration(_ message: Message, details: [Message] = [], remedy: Message? = nil) -> CommandError {
        CommandError(8002, message, details: details, remedy: remedy, status: .configuration)
    }

    /// 8003: a file cannot be read or written.
    package static func file(_ message: Message, remedy: Message? = nil) -> CommandError {
        CommandError(8003, message, remedy: remedy, status: .failure)
    }

    /// 8003, with what can be done about it.
    package static func file(_ error: FileError, remedy: Message? = nil) -> CommandError {
        .file(error.sentence, remedy: remedy ?? error.remedy)
    }

    /// 8004: what a file holds is not right.
    package static func badData(_ message: Message, details: [Message] = [], remedy: Message? = nil) -> CommandError {
        CommandError(8004, message, details: details, remedy: remedy, status: .badData)
    }

    /// 8005: a check was made, and its answer is no.
    package static func checkFailed(_ message: Message, details: [Message] = [], remedy: Message? = nil) -> CommandError {
        CommandError(8005, message, details: details, remedy: remedy, status: .checkFailed)
    }

    /// 8006: a certificate or a key could not be made or read.
    package static func certificate(_ message: Message, remedy: Message? = nil) -> CommandError {
        CommandError(8006, message, remedy: remedy, status: .failure)
    }

    /// 8099: a fault in Kho.
    package static func bug(_ message: Message) -> CommandError {
        CommandError(8099, message, remedy: "report this with the command line and the output of kho version", status: .bug)
    }
}

extension ConfigurationError: MessageError {
    package var sentence: Message { "\(place): \(Message.relayed(message))" }
}

extension InputError: MessageError {
    package var sentence: Message { commandError.headline }

    private var place: String { line == 0 ? file : column == 0 ? "\(file):\(line)" : "\(file):\(line):\(column)" }

    /// As the end of a command.
    package var commandError: CommandError {
        var error = CommandError.badData(.relayed(message)).at(place)
        if line > 0 { error.line = line }
        return error
    }
}

extension FileError {
    /// What a person can do about it.
    fileprivate var remedy: Message {
        switch code {
        case ENOENT: "ls -l \(shell: folder), then use the right path"
        case EACCES, EPERM, EROFS: "ls -ld \(shell: path); this user lacks the permission"
        case ENOSPC, EDQUOT: "free disk space (df -h shows it), then repeat the command"
        case EISDIR, ENOTDIR: "ls -ld \(shell: path), then use the right path"
        case ENOKEY: "unlock the encrypted directory (fscrypt unlock), then repeat the command"
        default: "check the path and the disk, then repeat the command"
        }
    }

    private var folder: String {
        guard let end = path.utf8.lastIndex(of: UInt8(ascii: "/")) else { return "." }
        return end == path.startIndex ? "/" : String(path[..<end])
    }
}
