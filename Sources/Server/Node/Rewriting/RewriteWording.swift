import Core
import Replica

/// What a rewrite does or waits for.
enum RewriteActivity: CustomStringConvertible {
    case waitsForRemoval
    case waitsForVerification
    case waitsForMember(String)
    case works(RewritePhase)

    var description: String {
        switch self {
        case .waitsForRemoval: "waiting for the removal of a field or index"
        case .waitsForVerification: "waiting for the verification of a backup or a drill or an undo"
        case .waitsForMember(let name): "waiting for the rewrite of \(name)"
        case .works(.starting): "starting the rewrite"
        case .works(.copying): "copying the state"
        case .works(.catchingUp): "applying the latest writes to the copy"
        case .works(.cleaning): "waiting until no archive or follower or backup needs the old files"
        }
    }
}

/// Why a rewrite does not count, and what to do.
enum RewriteTrouble: Error, CustomStringConvertible {
    case aborted(RewriteFailure)
    case removalUnfinished
    case diskFilled

    var description: String {
        switch self {
        case .removalUnfinished: "a field or index was still being removed"
        case .diskFilled: "its disk lost half of its free space during the copy"
        case .aborted(.alreadyRunning): "another rewrite was in progress"
        case .aborted(.noRoom(let needed, let free)):
            "its disk needs \(ByteSize.text(needed)) of free space and has \(ByteSize.text(free))"
        case .aborted(.outrun): "writes outran the copy (write less or raise log_retention)"
        case .aborted(.snapshotArrived): "a snapshot replaced its state meanwhile"
        case .aborted(.notCommitted): "it had no leader or lagged too far"
        case .aborted(.stillNeeded): "an archive or follower or backup needed the old files for two hours"
        case .aborted(.damaged): "its state is damaged"
        case .aborted(.failed(let reason)): reason
        case .aborted(.stopped): "the node stops"
        }
    }
}
