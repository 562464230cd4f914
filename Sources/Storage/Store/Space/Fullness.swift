/// How full a state's map is right now, by what its file can still grow and the pages that it can use again. Pages that
/// wait for a checkpoint count as used; `StateSpace`, by which commands are admitted, counts them as free.
package enum Fullness: Int, Comparable, Sendable {
    /// There is more than the reserve.
    case roomy
    case nearlyFull
    /// Less than a quarter of the reserve is left.
    case full

    /// Bytes: an eighth of the map, 1 GiB at the most.
    package static func reserve(ofMap bytes: Int) -> Int { min(1 << 30, bytes / 8) }

    /// Bytes of pages after which a checkpoint is due at the latest, since until then nothing that is let go can be used again.
    package static func checkpointBytesMax(ofMap bytes: Int) -> Int { reserve(ofMap: bytes) / 4 }

    package static func < (one: Fullness, other: Fullness) -> Bool { one.rawValue < other.rawValue }

    init(left bytes: Int, reserve: Int) { self = bytes >= reserve ? .roomy : bytes >= reserve / 4 ? .nearlyFull : .full }
}
