extension Limits {
    /// A query node that is delayed so long ends its requests, if another one is well. That leaves them within 2 s.
    package static let stalledNodeMilliseconds: Int64 = 1_500
    /// A disk hangs if a sync of a log has lasted so long.
    package static let hungSyncMilliseconds: Int64 = 3_000
    /// Bytes of an export or a backup between two syncs. A log on the same disk waits for all that one sync writes.
    package static let unsyncedOutputBytes: Int = 1 << 20
}
