import Core

/// Where a connection is between a request and its answer.
extension HTTPConnection {
    enum Phase {
        /// No request is there, or not its whole head.
        case idle
        /// The body is coming.
        case receiving
        /// Somebody works on the answer, or it goes out.
        case answering
        /// The last answer went out, or nothing more is said. What comes is not looked at.
        case closing
    }

    struct Outgoing {
        /// The answer without its body, which the channel has.
        let response: WebResponse
        let began: MonotonicTime
        /// Whether the connection closes after this answer.
        let closes: Bool
        var bytes = 0
    }
}
