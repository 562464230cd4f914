/// The byte that says which `Command` a payload is.
///
/// A command cannot be encoded without a case here, and `effect` then demands an answer for it.
package enum CommandKind: UInt8, Sendable {
    case genesis = 1, openSession, write, catalogue, level, catalogueChanges
    /// The bearer follows, and then the kind of the command that came by the token.
    case byToken
    case mark, indexStep, act
    case gaps = 14
    case indexHint, fence, shares, close, open, load, wrongAnswers

    /// What a command can change of the things that a read shows.
    package enum Effect: Sendable {
        /// No record and no right, so a read need not wait for it.
        case nothing
        /// The records that it names.
        case records
        /// Any record of the dataset that it names.
        case dataset
        /// The catalogue, and so who may see any record.
        case rights
        /// Any record, but no right of anybody.
        case anyRecord
    }

    package var effect: Effect {
        switch self {
        case .openSession, .mark, .gaps, .indexStep, .indexHint, .fence, .shares, .wrongAnswers: .nothing
        case .write: .records
        case .load: .dataset
        case .catalogue, .catalogueChanges, .act, .byToken, .close, .open: .rights
        case .genesis, .level: .anyRecord
        }
    }
}
