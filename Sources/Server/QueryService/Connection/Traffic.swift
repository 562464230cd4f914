import ServerSockets

/// Tells when a connection has fallen idle, and reports what it frees. A value that is asked once a second.
struct Traffic {
    /// Bytes of traffic below which nothing has grown that is worth freeing.
    private static let bytesMin = 2 << 10
    /// Bytes of traffic up to which a connection's buffers occupy next to nothing.
    private static let bytesFree = 16 << 10
    /// Bytes of the heap that a connection occupies without buffers, roughly.
    private static let connectionBytes = 16 << 10

    /// The connection's bytes in all, when it was last asked and when it last fell idle.
    private var seen = 0, freed = 0

    /// Whether it was busy, and has had no traffic since the last call. Its buffers are to be freed then.
    mutating func hasFallenIdle(atBytes bytes: Int) -> Bool {
        defer { seen = bytes }
        guard bytes == seen, bytes - freed >= Self.bytesMin else { return false }
        FreedMemory.add(bytes: max(0, bytes - freed - Self.bytesFree))
        freed = bytes
        return true
    }

    /// The connection has ended.
    func ended(atBytes bytes: Int) { FreedMemory.add(bytes: Self.connectionBytes + bytes - freed) }
}
