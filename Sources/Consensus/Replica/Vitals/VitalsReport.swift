import Core

/// What a member tells each other member of its speed, five times a second. All times are milliseconds.
///
/// Two reports in opposite directions measure a round trip, as in NTP. None waits for a disk.
struct VitalsReport: Equatable, Sendable {
    /// By the sender's monotonic clock.
    var sentAt: Int64 = 0
    /// `sentAt` of the receiver's last report, and how long ago the sender got it.
    var echo: Int64?
    var echoAge: Int64 = 0
    /// The longest of the sender's latest delays: of its syncs, its links and its pauses.
    var delay: Int64 = 0
    /// The last sync of the log, or the one in progress if that is longer.
    var sync: Int64 = 0
    /// How long ago the last finished sync of the log began.
    var syncAge: Int64?
    /// For how long another member has seemed clearly better.
    var troubleAge: Int64?
    var isQueryNode: Bool = false
    /// Whether the sender would take the office or the clients of another member.
    var isAvailable: Bool = false
    /// Whether the sender has been in touch with a query node for some seconds.
    var reachesQueryNode: Bool = false
    /// The bulk work that the sender bears (`BulkWindow`); nil if it is impaired, and no job is to wait for it.
    var windowBytes: Int64?

    /// Eight numbers as i64, with -1 for none, and three booleans.
    func encode(into out: inout ByteWriter) {
        for time in [sentAt, echo, echoAge, delay, sync, syncAge, troubleAge, windowBytes] { out.write(time ?? -1) }
        for flag in [isQueryNode, isAvailable, reachesQueryNode] { out.write(flag) }
    }
}

extension VitalsReport {
    init(from reader: inout ByteReader) throws(DecodingError) {
        sentAt = try Self.time(&reader) ?? 0
        echo = try Self.time(&reader)
        echoAge = try Self.time(&reader) ?? 0
        delay = try Self.time(&reader) ?? 0
        sync = try Self.time(&reader) ?? 0
        syncAge = try Self.time(&reader)
        troubleAge = try Self.time(&reader)
        windowBytes = try Self.time(&reader)
        isQueryNode = try reader.readBool()
        isAvailable = try reader.readBool()
        reachesQueryNode = try reader.readBool()
    }

    private static func time(_ reader: inout ByteReader) throws(DecodingError) -> Int64? {
        let time = try reader.readInt64()
        guard time < 1 << 53 else { throw .invalid(at: reader.position - 8, "no such time") }
        return time < 0 ? nil : time
    }
}
