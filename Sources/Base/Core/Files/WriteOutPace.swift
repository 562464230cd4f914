/// How a file is written out beside others that are synced on the same disk: how much at a time, how long the disk rests after it, and when the rest is left to the file's own sync. A pure value; its
/// times are nanoseconds.
struct WriteOutPace {
    /// Bytes of the next stretch: as many as are written within some milliseconds.
    private(set) var stretch = Limits.writeOutBytes
    private var rested: UInt64 = 0
    /// What counts against the bound: writing, and rests once more waits to be written. Others are no reason to leave more to the sync, which holds everybody up.
    private var spent: UInt64 = 0

    var isOver: Bool { spent >= Limits.writeOutMilliseconds * 1_000_000 }

    /// A stretch of which nothing was to be written takes some microseconds.
    static let nothing: UInt64 = 100_000
    /// So long another file's sync may wait for a stretch.
    private static let long: UInt64 = 2_000_000
    /// What a rest is counted by, however long the stretch took.
    private static let restMax: UInt64 = 20_000_000

    /// The stretch took so long. How long the disk rests now.
    mutating func rest(after took: UInt64, _ haste: Haste) -> UInt64 {
        if took > Self.long { stretch = max(stretch / 2, Limits.writeOutBytes) }
        if took < Self.long / 4 { stretch = min(stretch * 2, Limits.writeOutBytesMax) }
        spent += took
        guard took > Self.nothing, haste == .none || haste == .some && rested < Limits.writeOutRestMilliseconds * 1_000_000 else { return 0 }
        let rest = min(took, Self.restMax) * (haste == .none ? 3 : 1)
        rested += rest
        if haste == .some { spent += rest }
        return rest
    }
}
