import Core

/// How much space a state has, at one moment.
package struct StateSpace: Equatable, Sendable {
    /// The last entry that the figures include.
    package var applied: LogIndex = LogIndex(0)
    /// `[storage] map_size`.
    package var limitBytes: Int = 0
    /// What the file can grow to: the limit, and the overflow beyond it.
    package var mapBytes: Int = 0
    package var fileBytes: Int = 0
    /// Pages that hold something.
    package var dataBytes: Int = 0
    /// Pages that are free, or will be after a checkpoint. Those that an image keeps are not among them.
    package var freeBytes: Int = 0
    package var diskFreeBytes: Int = 0
    /// Whether a backup, a rescan or a snapshot is being read, so that no page is freed.
    package var hasImage: Bool = false

    package init() {}

    package var reserveBytes: Int { Fullness.reserve(ofMap: limitBytes) }

    /// What may be added before the reserve begins; negative within it.
    package var roomBytes: Int { limitBytes - reserveBytes - fileBytes + freeBytes }
}
