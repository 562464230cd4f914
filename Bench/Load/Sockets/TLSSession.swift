import CLoadSockets

/// TLS on one socket, which it does not own. Used by one thread at a time.
final class TLSSession {
    let session: OpaquePointer

    init(_ session: OpaquePointer) { self.session = session }
    deinit { SSL_free(session) }

    /// What a call came to.
    enum Progress: Equatable {
        case done(Int)
        case wantsRead, wantsWrite
        /// The other side said that it is over.
        case closed
    }

    func handshake() throws(ProtocolFailure) -> Progress { try progress(of: SSL_do_handshake(session)) }

    /// At most a TLS record's content.
    @inline(__always)
    func read(into room: UnsafeMutableRawBufferPointer) throws(ProtocolFailure) -> Progress {
        try progress(of: SSL_read(session, room.baseAddress, Int32(clamping: room.count)))
    }

    /// As much as the socket takes. After `wantsWrite` the same bytes must be written next, and more may follow them.
    @inline(__always)
    func write(_ bytes: UnsafeRawBufferPointer) throws(ProtocolFailure) -> Progress {
        try progress(of: SSL_write(session, bytes.baseAddress, Int32(clamping: bytes.count)))
    }

    /// Whether bytes that were taken from the socket wait to be read; they may be less than a record.
    var holdsMore: Bool { SSL_has_pending(session) == 1 }

    @inline(__always)
    private func progress(of result: Int32) throws(ProtocolFailure) -> Progress {
        if result > 0 { return .done(Int(result)) }
        return try whatElse(result)
    }

    private func whatElse(_ result: Int32) throws(ProtocolFailure) -> Progress {
        switch SSL_get_error(session, result) {
        case SSL_ERROR_WANT_READ: return .wantsRead
        case SSL_ERROR_WANT_WRITE: return .wantsWrite
        case SSL_ERROR_ZERO_RETURN: return .closed
        default: throw ProtocolFailure("TLS: \(TLSContext.reason())")
        }
    }
}
