import Console
import Core
import Glibc
import Localization
import Replay

extension CommandError {
    /// Files of the archive cannot be read, and are not known to be absent. That is no result of a drill.
    package static func unanswered(_ folder: String, details: [Message]) -> CommandError {
        CommandError(
            8003, "the archive \(folder) does not answer, so the drill has no result", details: details.abridged,
            remedy: "check the store and the network, then repeat the drill", status: .unreachable)
    }
}

extension FileAccess {
    /// Whether a file that could not be read is neither absent nor forbidden to this user.
    static func isUnanswered(_ path: String) -> Bool {
        guard access(path, R_OK) != 0 else { return true }
        let code: Int32 = errno
        return code != ENOENT && code != ENOTDIR && code != EACCES
    }
}

extension ArchiveFault {
    /// Whether the file cannot be read although it may be there, as in the mount of a store that is down. Blocks.
    package var isUnanswered: Bool {
        switch cause {
        case .piece(.frames(.unreadable)), .backup(.unreadable): return FileAccess.isUnanswered(path)
        default: return false
        }
    }
}
