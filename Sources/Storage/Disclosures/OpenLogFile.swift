import Core
import Glibc

/// The file that a log appends to. It notices when another program removes, renames or truncates it.
struct OpenLogFile {
    /// What another program has done to the file.
    enum Displacement: String {
        case removed
        case replaced
        case resized = "truncated or extended"
    }

    /// The day of all its lines.
    let day: LocalDay
    private let disk: any Disk
    private let handle: any OpenFile
    private let identity: FileStamp.Identity
    /// Bytes that `confirm` has accepted.
    private var confirmedBytes: Int = 0
    /// The sizes that this process may have given the file.
    private var sizes: ClosedRange<Int> = 0...0

    /// Creates an empty file.
    init(_ path: String, day: LocalDay, on disk: any Disk) throws(DiskError) {
        (self.day, self.disk) = (day, disk)
        handle = try disk.makePrivateFile(path)
        identity = try FileStamp(of: handle).identity
    }

    /// Writes after the confirmed bytes, syncs, and returns the nanoseconds of the sync.
    ///
    /// After an error, call it with the same bytes or more. A second sync alone would prove nothing, since the kernel
    /// has marked the pages clean; writing them again makes them dirty.
    mutating func write(_ bytes: [UInt8]) throws(DiskError) -> UInt64 {
        let end: Int = confirmedBytes + bytes.count
        sizes = confirmedBytes...end
        try handle.write(bytes, at: confirmedBytes)
        let start: MonotonicTime = .now()
        try handle.syncData()
        sizes = end...end
        return MonotonicTime.now().nanoseconds(since: start)
    }

    /// Accepts the last write, which has succeeded.
    mutating func confirm() { confirmedBytes = sizes.upperBound }

    /// Returns nil if the path still names this file, with what was written.
    func displacement() throws(DiskError) -> Displacement? {
        guard let stamp = try disk.stamp(of: handle.path) else { return .removed }
        guard stamp.identity == identity else { return .replaced }
        guard sizes.contains(stamp.bytes) else { return .resized }
        // A truncation just before the write leaves the right size, with a hole of zeros.
        guard confirmedBytes > 0, stamp.bytes > confirmedBytes else { return nil }
        return try handle.read(1, at: confirmedBytes - 1) == [0x0A] ? nil : .resized
    }

    /// Takes back an unconfirmed write whose lines go into another file, so that this one ends at its last mark.
    func retract() {
        guard let file = handle as? SystemFile, let size = try? file.size() else { return }
        if size > confirmedBytes, sizes.contains(size) { _ = ftruncate(file.descriptor, confirmedBytes) }
    }
}
