import Archive
import Console
import Core

/// Sends a node's pieces to the off-site store, and then the notes of their ends. Owned by one thread; it blocks.
///
/// It holds only what spares calls, so it can be killed at any moment. It keeps two orders:
/// - No file is sent before every series is inspected.
/// - A note is sent after the pieces that it names.
package struct PieceSender {
    /// A bucket keeps every copy of a note as a version, so a series' note is sent at most so often.
    private static let noteMilliseconds: UInt64 = 60_000

    private let folder: SenderFolder
    private let store: any RemoteStore
    private var delivery: OutboxDelivery
    /// The series whose inspection has succeeded.
    package private(set) var inspected: Set<String> = []
    /// By series: the note that this sender has stored last, and when it may try the next.
    private var sentNotes: [String: [UInt8]] = [:]
    private var nextNotes: [String: MonotonicTime] = [:]

    package init(from folder: ArchiveFolder, to store: any RemoteStore) {
        self.folder = SenderFolder(path: folder.path, disk: folder.disk)
        self.store = store
        delivery = OutboxDelivery(from: self.folder, to: store)
    }

    /// Inspects the series that this sender has not met.
    package mutating func inspect() throws(CommandError) {
        for series in try folder.series() where !inspected.contains(series) {
            try SeriesInspection(series: series, folder: folder, store: store).run()
            inspected.insert(series)
        }
    }

    /// One round. Returns false if it has left files for the next, as it may when it throws.
    @discardableResult
    package mutating func send(at now: MonotonicTime) throws(CommandError) -> Bool {
        // The node makes a series' folder, then the piece, then the note. So they are read in the opposite order.
        var notes: [(series: String, bytes: [UInt8])] = []
        for path in try folder.paths(below: "ends", depth: 3) {
            if let bytes = try folder.bytes(of: path) { notes.append((String(path.trimmingPrefix("ends/")), bytes)) }
        }
        var days: [OutboxDelivery.Waiting] = []
        for tree in PieceName.Tree.allCases {
            for day in try folder.paths(below: "outbox/" + tree.rawValue, depth: 3) {
                let names = try folder.names(in: day).filter { $0.hasSuffix(".piece") }
                days.append((String(day.trimmingPrefix("outbox/")), names))
            }
        }
        try inspect()
        guard try delivery.deliver(days) else { return false }
        for (series, bytes) in notes where bytes != sentNotes[series] && nextNotes[series] ?? now <= now {
            try send(bytes, of: series)
            nextNotes[series] = now.adding(milliseconds: Self.noteMilliseconds)
        }
        return true
    }

    private mutating func send(_ note: [UInt8], of series: String) throws(CommandError) {
        // A snapshot with the machine's memory also puts back a sender that runs.
        let inspection = SeriesInspection(series: series, folder: folder, store: store)
        if inspected.contains(series), let sent = sentNotes[series], try inspection.storedNote() != sent {
            try inspection.run()
        }
        try store.write(note, to: "ends/" + series)
        try store.sync(["ends/" + series])
        sentNotes[series] = note
    }
}
