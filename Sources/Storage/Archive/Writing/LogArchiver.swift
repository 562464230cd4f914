import Core
import Store

/// Turns the committed log into one node's pieces, and keeps the node's note. It has no clock and no thread: its owner
/// passes `request` to the replica and the answer to `take`, also after an error. Its methods block.
package final class LogArchiver {
    /// How long an entry may have waited in the replica. That counts towards its piece's time.
    private static let waitedMillisecondsMax: Int64 = 2_000

    private let store: PieceStore
    private(set) var note: ArchiveNote
    /// The node's last piece.
    package private(set) var lastPiece: PiecePath?
    /// The last command that this process has taken, and the last that it has written.
    private var lastCommand: LogIndex = .init(0)
    private(set) var lastWrittenCommand: LogIndex = .init(0)
    /// Nil until the replica has answered.
    private var open: OpenPiece?
    /// Whether writing `open` has failed. It then takes no more entries, since it may have its name already.
    private var isClosing: Bool = false
    /// The time of the folder's last entry, until the log is found to have the same entry.
    private var unconfirmed: LogTime?
    private var hasDiverged: Bool = false
    /// Whether the folder has a `LostEnd`. It outlasts the log's entry that showed the difference.
    private var isEndLost: Bool = false

    private var written: LogIndex { lastPiece?.name.indexes?.upperBound ?? LogIndex(0) }
    /// How often the pieces have skipped entries.
    package var gaps: Int64 { note.gaps }
    /// The folder's last entry, once the log is found to have another one there.
    package var lostEnd: LostEnd? { hasDiverged ? LostEnd(index: written, time: unconfirmed) : nil }
    /// Whether the log is still to be compared with the folder.
    package var isComparing: Bool { unconfirmed != nil && !hasDiverged }
    /// Whether every command that it has taken is in a piece.
    package var hasWrittenCommands: Bool { lastWrittenCommand == lastCommand }

    /// Continues after the folder's last piece. `wall` is in milliseconds since 1970.
    package init(_ store: PieceStore, wall: Int64 = 0) throws(DiskError) {
        self.store = store
        try store.recover()
        let found: ArchiveNote? = try .read(of: store.origin.node, cluster: store.origin.cluster, in: store.folder)
        note = found ?? ArchiveNote(since: wall)
        lastPiece = try store.series(in: .pieces).last()
        if let lastPiece {
            unconfirmed = (try? PieceReader(lastPiece, in: store.folder, key: store.key))?.description.span?.lastTime
            // Without the note, or with another key, the pieces so far cannot be relied on.
            if found == nil || unconfirmed == nil, note.runStart < written {
                (note.runStart, note.runSince) = (written, wall)
            }
        }
        if let lost = try LostEnd(of: store.series(in: .pieces)) {
            isEndLost = lastPiece != nil && written <= lost.index
            if !isEndLost { try LostEnd.remove(from: store) }
        }
        if store.hasOutbox, !note.hasOutbox { try store.linkAllIntoOutbox() }
        note.hasOutbox = store.hasOutbox
        if note != found { try note.write(to: store) }
    }

    /// What to ask the replica next.
    package func request(isLast: Bool = false) -> CommittedRequest {
        let after: LogIndex = open?.last.index ?? (unconfirmed == nil ? written : written.previous)
        return CommittedRequest(after: after, written: open?.before.index ?? written, isLast: isLast)
    }

    /// Takes the answer to `request`, and writes the open piece if it is due or `isLast`.
    package func take(
        _ answer: CommittedItems?, at now: MonotonicTime, wall: Int64 = 0, isLast: Bool = false
    ) throws(ArchiveError) {
        let answer: CommittedItems? = answer.flatMap(confirm)
        guard !hasDiverged else {
            if !isEndLost { isEndLost = (try? LostEnd(index: written).write(to: store)) != nil }
            throw .diverged(written)
        }
        do throws(DiskError) {
            // The data directory that has these pieces' history is back.
            if isEndLost, answer != nil {
                try LostEnd.remove(from: store)
                isEndLost = false
            }
            if isClosing { try close() }
            if let answer { try append(answer, at: now, wall: wall) }
            if isLast || open?.isDue(at: now) == true { try close() }
            if let index = answer?.urgentThrough, written < index, open?.last.index ?? written >= index { try close() }
        } catch { throw .disk(error) }
    }

    /// Takes a committed entry's index and time. Time never runs backwards, so an entry that is before the folder's
    /// end and later than it is of another history.
    package func compare(_ index: LogIndex, time: LogTime) {
        if let unconfirmed, index <= written, time > unconfirmed { hasDiverged = true }
    }

    /// Moves the node's pieces to `NODE~TIME`, where readers still find them. The next archiver of this folder then
    /// begins a new history with what the log has. This one must not be used again.
    package func setAside(noting lost: LostEnd, wall: Int64) throws(DiskError) {
        try lost.write(to: store)
        try changeNote { note in
            note.linkedBackup = LogIndex(0)
            note.runSince = wall
        }
        let path = "\(store.folder.path)/\(store.series(in: .pieces).path)"
        let digits = String(wall)
        try store.disk.rename(path, to: path + "~" + String(repeating: "0", count: 16 - digits.count) + digits)
        try store.makeFolder("pieces/\(store.origin.cluster)").sync()
    }

    /// Changes the note durably.
    func changeNote(_ change: (inout ArchiveNote) -> Void) throws(DiskError) {
        var changed: ArchiveNote = note
        change(&changed)
        if changed != note { try changed.write(to: store) }
        note = changed
    }

    /// The first answer repeats the folder's last entry, if the log still has it. Returns its stamp and the rest.
    private func confirm(_ answer: CommittedItems) -> CommittedItems? {
        guard let time = unconfirmed, answer.before.index < written else {
            if isEndLost { hasDiverged = true }
            return answer
        }
        for case (let offset, .entry(let entry)) in answer.items.enumerated() {
            if entry.time != time { hasDiverged = true }
            let position: LogPosition = .init(index: entry.index, term: entry.term)
            return CommittedItems(before: position, items: [EntryStamp.item(of: entry)] + answer.items[(offset + 1)...])
        }
        return nil
    }

    private func append(_ answer: CommittedItems, at now: MonotonicTime, wall: Int64) throws(DiskError) {
        if open?.last != answer.before {
            try close()
            if answer.before.index != written || lastPiece == nil { try beginRun(after: answer.before.index, at: wall) }
            (open, unconfirmed) = (OpenPiece(after: answer.before), nil)
        }
        var waited: Int64 = 0
        for case .entry(let entry) in answer.items where entry.kind == .command {
            lastCommand = entry.index
            waited = max(waited, min(wall - entry.time.milliseconds, Self.waitedMillisecondsMax))
            if !Command.erasures(entry.payload).isEmpty {
                waited = Int64(Limits.pieceMilliseconds - Limits.erasurePieceMilliseconds)
            }
        }
        let arrival: UInt64 = now.nanoseconds - min(now.nanoseconds, UInt64(waited) * 1_000_000)
        open?.append(answer.items, at: MonotonicTime(nanoseconds: arrival))
    }

    /// Notes a gap before the piece that follows it is written, so that no crash hides it. A gap that grows is one gap.
    private func beginRun(after index: LogIndex, at wall: Int64) throws(DiskError) {
        try changeNote { note in
            if lastPiece != nil, note.runStart <= written { (note.gaps, note.runSince) = (note.gaps + 1, wall) }
            note.runStart = index
        }
    }

    private func close() throws(DiskError) {
        guard let piece = open?.closed(by: store.origin, previousLast: written) else { return }
        let isNamed: Bool = try isClosing ? store.disk.exists(store.folder.path(of: piece.path)) : false
        isClosing = true
        if isNamed { try store.recover() } else { try store.write(piece) }
        (open, lastPiece, isClosing) = (open?.next, piece.path, false)
        lastWrittenCommand = lastCommand
    }
}
