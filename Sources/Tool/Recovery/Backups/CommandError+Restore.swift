import Backup
import Console
import Core
import Localization
import NodeFiles

extension CommandError {
    /// Why a backup was not restored or, with `check`, not verified.
    package static func restoring(_ error: RestoreError, file: String, check: Bool) -> CommandError {
        let remedy: Message
        switch error {
        case .backup(.wrongKey): remedy = "--backup-key with the key that the node had when the backup was made"
        case .backup(.unreadable): remedy = "ls -l \(shell: file)"
        case .backup, .content: remedy = "another backup, or copy the file again"
        case .notAStorageNode: remedy = "restore to a storage node, then add this one with kho member add"
        case .otherCluster: remedy = "certificates that were issued by that cluster's authority"
        case let .occupied(path, _):
            remedy =
                "start khod if this node is restored already; otherwise mv \(shell: path) \(shell: aside(path)), then repeat the command"
        case .noDataset: remedy = "kho node verify \(shell: file), which lists the datasets"
        case .noMember: remedy = "the data directory of a node that had data, in the configuration's data"
        case .damagedState: remedy = "another node that is left, or kho node restore with a backup"
        case let .otherUser(_, user): remedy = "the same command by sudo -u \(user)"
        case let .leftOver(path):
            remedy =
                "start khod if this node is recovered already; otherwise mv \(shell: path) \(shell: aside(path)), then repeat the command"
        case let .shortage(shortage): return CommandError(shortage)
        case .diskFull: return .file("\(error)", remedy: "free disk space (df -h shows it), then repeat the command")
        case let .node(error):
            // What a node says to do ends in starting it, which is too early here.
            remedy =
                error.exitCode == 78
                ? .relayed(error.remedy) : "correct this, then repeat the command before khod starts"
            return CommandError(
                error.number, Message(error), remedy: remedy, status: error.exitCode == 78 ? .configuration : .failure)
        }
        switch error {
        case .backup, .content:
            return check
                ? .checkFailed("\(file) cannot be restored: \(error)", remedy: remedy)
                : .badData(Message(error), remedy: remedy).at(file)
        default: return .usage("\(error)", remedy: remedy)
        }
    }

    /// A new name for a directory that is in the way.
    private static func aside(_ path: String) -> String {
        "\(path.hasSuffix("/") ? String(path.dropLast()) : path).\(WallClock.now() / 1_000)"
    }
}
