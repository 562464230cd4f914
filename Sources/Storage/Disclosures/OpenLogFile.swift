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
    /// Nil before it is made, and after it has failed.
    private var journal: LineJournal?
    private var hasMadeJournal: Bool = false
    /// The last bytes of the file, which are durable only in the journal, and where they begin.
    private var journaled: [UInt8] = []
    private var journaledFrom: Int = 0
    /// The last write has failed, so nothing is known of the pages that were not synced before.
    private var hasFailed: Bool = false
    private var batches: Int = 0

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
        // Also after a write that has succeeded, but was not confirmed.
        let isRetry = exchange(&hasFailed, with: true) || journaledFrom + journaled.count != confirmedBytes
        if isRetry, !journaled.isEmpty { try handle.write(journaled, at: journaledFrom) }
        try handle.write(bytes, at: confirmedBytes)
        let start: MonotonicTime = .now()
        if !isRetry, try addToJournal(bytes) {
            journaled += bytes
        } else {
            try handle.syncData()
            journal?.rewind()
            journaled.removeAll(keepingCapacity: true)
            journaledFrom = end
        }
        hasFailed = false
        sizes = end...end
        return MonotonicTime.now().nanoseconds(since: start)
    }

    private mutating func addToJournal(_ bytes: [UInt8]) throws(DiskError) -> Bool {
        guard journal?.takes(bytes.count) == true, var used = journal.take(), try used.add(bytes, at: confirmedBytes)
        else { return false }
        journal = used
        return true
    }

    /// Accepts the last write, which has succeeded.
    mutating func confirm() { confirmedBytes = sizes.upperBound }

    /// Counts a batch, and makes the journal when that is due. Without one, the file itself is synced.
    mutating func addJournalIfDue(in folder: any OpenFolder, _ options: DisclosureLog.Options) {
        batches += 1
        guard journal == nil, journaled.isEmpty, batches % options.batchesBeforeJournal == 0 else { return }
        hasMadeJournal = true
        journal = try? LineJournal(of: handle.path, bytes: options.journalBytes, in: folder, on: disk)
    }

    /// Syncs the file and removes its journal. If that fails twice, the journal stays for `JournalLines.complete`.
    func close() {
        guard hasMadeJournal else { return }
        if hasFailed || (try? handle.syncData()) == nil {
            do throws(DiskError) {
                try handle.write(Array(journaled.prefix(max(0, confirmedBytes - journaledFrom))), at: journaledFrom)
                try handle.syncData()
            } catch { return }
        }
        try? disk.remove(LineJournal.path(of: handle.path))
    }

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
