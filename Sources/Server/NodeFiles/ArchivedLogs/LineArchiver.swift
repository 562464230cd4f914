import Archive
import Core
import Disclosures
import Glibc

/// Turns the synced lines of a node's disclosure log and audit files into pieces: a minute after the first new one,
/// before a mark, and when the node starts and stops. It reads the files, so a request pays nothing for it. Owned by
/// the archiving thread.
package final class LineArchiver: LineSource {
    /// The ends of the disclosure log and of the audit file at one moment.
    private struct Ends: Equatable {
        var disclosures: LogEnd?
        var audit: LoggedFile?
        var held: [LoggedFile]
    }

    /// One pass over the files.
    private struct Round {
        let ends: Ends
        var files: ArraySlice<LoggedFile>
        var failure: DiskError?
    }

    private let disclosures: String
    private let audit: String
    private let held: HeldAudits
    private let keepDays: Int
    private let syncedEnd: () -> LogEnd?
    private let flush: LineFlush
    /// By the files' names; nil until the archive's folder was read.
    private var cursors: [String: LineCursor]?
    /// What the last round has archived; nil before the first one, and after one that must be repeated.
    private var archived: Ends?
    private var round: Round?
    package private(set) var oldestUnwritten: Int64?

    /// Pieces that one call writes, so that a backlog does not hold up the replicated log.
    private static let piecesMax: Int = 4

    /// Touches no file.
    ///
    /// - Parameters:
    ///   - disclosures: the folder of the disclosure log.
    ///   - audit: the path of the audit file.
    ///   - keepDays: for how long the node keeps the pieces.
    ///   - syncedEnd: returns `DisclosureLog.syncedEnd`.
    package init(
        disclosures: String, audit: String, keepDays: Int, flush: LineFlush, syncedEnd: @escaping () -> LogEnd?
    ) {
        (self.disclosures, self.audit, self.flush, self.syncedEnd) = (disclosures, audit, flush, syncedEnd)
        (held, self.keepDays) = (HeldAudits(path: audit), keepDays)
    }

    package func archive(to store: PieceStore, now: Int64, isLast: Bool) throws(DiskError) {
        if round == nil {
            let ends: Ends = Ends(disclosures: syncedEnd(), audit: LoggedFile("", at: audit), held: held.refresh())
            guard ends != archived else { return oldestUnwritten = nil }
            let since: Int64 = min(oldestUnwritten ?? now, now)
            oldestUnwritten = since
            let isDue: Bool = isLast || flush.isWanted || now - since >= Limits.idlePieceMilliseconds
            // The lines of a rotated file may not outlive this process.
            let hasRotated: Bool = ends.held.dropLast() != archived?.held.dropLast()
            guard isDue || archived == nil || hasRotated else { return }
            round = Round(ends: ends, files: try files(through: ends, store, at: now)[...])
        }
        guard var current = round.take() else { return }
        advance(&current, to: store, at: now)
        guard current.files.isEmpty else { return round = current }
        archived = current.failure == nil ? current.ends : nil
        if let failure = current.failure {
            // A file was rotated or compressed meanwhile, and the next round finds it.
            guard failure.errno == ENOENT, failure.operation == "open" else { throw failure }
            return
        }
        oldestUnwritten = nil
        flush.reach(current.ends.disclosures)
        archived?.held = held.release(archived: current.ends.held)
        let firstKept: LocalDay = LocalDay(at: now - Int64(keepDays) * 86_400_000)
        let last: [PiecePath] = (cursors ?? [:]).values.compactMap(\.last).filter { $0.day >= firstKept }
        try SeriesEnds(keepDays: keepDays, pieces: last.sorted { $0.name < $1.name }).write(in: .logs, to: store)
    }

    /// A file that fails does not hold up the others.
    private func advance(_ round: inout Round, to store: PieceStore, at now: Int64) {
        var pieces: Int = 0
        while pieces < Self.piecesMax, let file = round.files.first {
            let cursor: LineCursor = cursors?[file.name] ?? LineCursor(file: file.name, after: nil, at: now)
            cursors?[file.name] = cursor
            do throws(DiskError) {
                if cursor.finished != file {
                    pieces += 1
                    try cursor.advance(in: file, to: store, on: LocalDay(at: now))
                }
                if cursor.finished == file { round.files.removeFirst() }
            } catch {
                round.failure = round.failure ?? error
                // If the archive's folder fails, no later file may get ahead: see `resume`.
                round.files.removeFirst(error.path == file.path ? 1 : round.files.count)
            }
        }
    }

    private func files(through ends: Ends, _ store: PieceStore, at now: Int64) throws(DiskError) -> [LoggedFile] {
        var logs: [LoggedFile] = []
        if let end = ends.disclosures { logs = try LoggedFile.disclosures(in: disclosures, through: end) }
        if cursors == nil { cursors = try Self.resume(store.series(in: .logs), logs: logs, at: now) }
        return logs + LoggedFile.audits(at: audit, held: ends.held)
    }

    /// Finds each file's last piece, in the noted ends and the days since. The files of `logs` are archived in order,
    /// so of those that have pieces only the last is read again.
    private static func resume(
        _ series: PieceSeries, logs: [LoggedFile], at now: Int64
    ) throws(DiskError) -> [String: LineCursor] {
        var last: [String: (name: ArchivedName, piece: PiecePath)] = [:]
        func take(_ piece: PiecePath) {
            let name: ArchivedName = ArchivedName(piece)
            let known: ArchivedName = last[name.file]?.name ?? name
            if (name.edition, name.offset) >= (known.edition, known.offset) { last[name.file] = (name, piece) }
        }
        let noted: [PiecePath] = SeriesEnds(of: series)?.pieces ?? []
        for piece in noted where try series.folder.disk.exists(series.folder.path(of: piece)) { take(piece) }
        let newest: LocalDay? = noted.map(\.day).max()
        for day in try series.days() where day >= newest ?? day { try series.pieces(on: day).forEach(take) }
        let cursors: [String: LineCursor] = last.mapValues { LineCursor(file: $0.name.file, after: $0.piece, at: now) }
        for file in logs.filter({ last[$0.name] != nil }).dropLast() { cursors[file.name]?.finished = file }
        return cursors
    }
}
