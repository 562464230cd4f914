import Core
import NIOCore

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
        let status: UInt
        let note: AnswerNote
        /// Held until the last byte was taken.
        let permit: ConcurrencyPermit?
        let began: MonotonicTime
        let encoder: ResponseEncoder
        /// Bytes of the body so far.
        var bytes: Int = 0
        /// What is sent at the answer's end: all of a small one, or the last chunk.
        var tail: ByteBuffer = ByteBuffer()
    }
}
