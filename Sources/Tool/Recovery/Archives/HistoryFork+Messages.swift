import Console
import Localization
import Replay

extension HistoryFork {
    /// What every command says of such an archive.
    package static let finding: Message =
        "the archive ends with a history that the cluster has lost, and lacks its present writes"

    /// How that is known.
    package var evidence: Message {
        switch self {
        case .noted(let node): "the log of \(node) does not continue its pieces, as after its data was put back"
        case .contradicted(let lost, let later): "\(later) is newer than \(lost), but has no higher log index"
        }
    }

    /// The refusal of a command that needs the present history.
    package var error: CommandError {
        .checkFailed(
            Self.finding, details: [evidence],
            remedy: """
                begin a new archive: with outbox = false rename its directory, otherwise stop all nodes and run \
                kho node recover on the last leader
                """)
    }
}
