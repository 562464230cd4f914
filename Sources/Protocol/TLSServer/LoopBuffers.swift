import CTLSServer

/// The memory through which all `TLSSocket`s of one event loop read and write. It holds nothing between two events, so
/// it stays in the processor's caches, and an idle connection needs none. Used on that event loop only.
package final class LoopBuffers {
    /// Bytes that one event reads at most, before other connections have their turn.
    static let receivedBytes = 256 << 10
    /// Bytes of plaintext that are encrypted for one system call.
    static let pieceBytes = 128 << 10
    /// Bytes beyond a piece: the records' heads and tags, and session tickets, which hold a client's certificates.
    private static let outgoingBytesMore = 256 << 10

    let received = UnsafeMutableRawBufferPointer.allocate(byteCount: receivedBytes, alignment: 64)
    private let plain = LoopBuffers.allocate(receivedBytes + Int(KHO_TLS_RECORD_BYTES))
    private let outgoing = LoopBuffers.allocate(pieceBytes + outgoingBytesMore)

    package init() {}

    deinit {
        received.deallocate()
        plain.bytes.deallocate()
        outgoing.bytes.deallocate()
    }

    /// The emptied buffer for decrypted bytes. Taking it ends its previous use.
    var emptyPlain: kho_tls_buffer { plain }
    /// The emptied buffer for outgoing bytes. Taking it ends its previous use.
    var emptyOutgoing: kho_tls_buffer { outgoing }

    private static func allocate(_ bytes: Int) -> kho_tls_buffer {
        kho_tls_buffer(bytes: .allocate(capacity: bytes), count: 0, capacity: bytes)
    }
}

extension kho_tls_buffer {
    /// What was appended.
    var content: UnsafeRawBufferPointer { UnsafeRawBufferPointer(start: bytes, count: count) }
}
