import Archive
import Console
import Core
import Disclosures
import Localization
import NodeFiles

extension ArchivedFile {
    /// The first file of each run that a disclosure log skips between two of these, which are in order.
    static func skipped(among files: [ArchivedFile]) -> [LogFile] {
        let logs: [LogFile] = files.compactMap(\.log)
        return zip(logs, logs.dropFirst()).filter { $0.log == $1.log && Int($1.number) - Int($0.number) > 1 }
            .map { before, _ in LogFile(log: before.log, number: before.number + 1) }
    }
}

extension ArchivedFile.Fault {
    /// The fault as a line for people.
    var message: Message {
        switch self {
        case .unreadable(let piece, let error): "\(piece.description): \(Message.relayed(error.description))"
        case .missing(let bytes, let piece):
            "the lines from byte \(bytes.lowerBound) on are missing before \(piece.description)"
        }
    }
}

extension [Message] {
    /// The first ten findings, and how many more there are.
    package var abridged: [Message] { count > 10 ? prefix(10) + ["and \(count - 10) more"] : self }
}

extension CommandError {
    /// A call on a file has failed.
    static func file(_ error: DiskError) -> CommandError {
        .file(FileError(operation: error.operation, path: error.path, code: error.errno))
    }
}
