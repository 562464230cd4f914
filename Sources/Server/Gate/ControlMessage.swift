import Core
import Wire

/// The messages that never need a line in the disclosure log. It is an enum so that no other module can add one.
package enum ControlMessage {
    case welcome(Welcome)
    case pong(Pong)
    case goAway(GoAway)
    case bound(Bound)
    case description(Description)
    case sessionOpened(SessionOpened)
    case written(Written)
    /// It names lines, and no key or value. A writer whose duplicates need a line cannot load.
    case loaded(LoadStatus)
    case steward(StewardReply)

    func write(to out: inout ByteWriter, stream: UInt32, max: Int) throws(FrameError) {
        switch self {
        case let .welcome(message): try out.writeFrame(message, stream: stream, max: max)
        case let .pong(message): try out.writeFrame(message, stream: stream, max: max)
        case let .goAway(message): try out.writeFrame(message, stream: stream, max: max)
        case let .bound(message): try out.writeFrame(message, stream: stream, max: max)
        case let .description(message): try out.writeFrame(message, stream: stream, max: max)
        case let .sessionOpened(message): try out.writeFrame(message, stream: stream, max: max)
        case let .written(message): try out.writeFrame(message, stream: stream, max: max)
        case let .loaded(message): try out.writeFrame(message, stream: stream, max: max)
        case let .steward(message): try out.writeFrame(message, stream: stream, max: max)
        }
    }
}
