import Archive
import Backup
import Core
import Cryptography
import Store

/// A piece of the log in an archive. A month has a million of them, so they share their strings.
package struct ArchivedPiece: Equatable, Sendable {
    /// The folder of its day.
    let folder: String
    package let node: String
    package internal(set) var first: LogIndex
    package internal(set) var last: LogIndex
    /// The file's name, unless it follows from the indexes.
    var foundName: String?

    var name: String { foundName ?? PieceName.log(first: first, last: last).description }
    /// Such as `2026-12-28`.
    var day: Substring { folder.suffix(10) }
    package var path: String { folder + "/" + name }

    /// Reads the first frame, and checks that it agrees with the path.
    func open(of cluster: ClusterID, key: BackupKey) throws(ArchiveFault) -> (reader: PieceReader, span: PieceSpan) {
        let file: BackupFile
        do throws(BackupError) { file = try BackupFile(path: path) } catch { throw fault(.frames(error)) }
        let reader: PieceReader
        do throws(PieceError) { reader = try PieceReader(file.read, key: key) } catch { throw fault(error) }
        let origin: PieceOrigin = reader.description.origin
        guard origin.cluster == cluster else { throw ArchiveFault(path: path, cause: .otherCluster(origin.cluster)) }
        guard let span = reader.description.span else { throw fault(.malformed) }
        let day: LocalDay = .init(at: span.firstTime.milliseconds)
        let proper: PiecePath = .init(cluster: cluster, node: origin.node, day: day, name: reader.description.name)
        let found = path.split(separator: "/").suffix(5).map { PiecePath.originalName(of: String($0)) }
        guard found.joined(separator: "/") == proper.description else {
            throw fault(.misplaced(proper))
        }
        return (reader, span)
    }

    fileprivate func fault(_ error: PieceError) -> ArchiveFault { ArchiveFault(path: path, cause: .piece(error)) }
}

/// All that a piece of the log holds, after its whole file was authenticated.
package struct PieceContent: Sendable {
    package let path: String
    package let span: PieceSpan
    package private(set) var entries: [LogEntry] = []
    /// Of the entry before them; nil if the node did not know it, or was of a release before 0.8.0.
    private(set) var before: EntryStamp?
    /// The digests of the scheme that this version knows, by ascending index.
    package private(set) var digests: [(index: LogIndex, value: Digest)] = []

    init(_ piece: ArchivedPiece, of cluster: ClusterID, key: BackupKey) throws(ArchiveFault) {
        var reader: PieceReader
        (reader, span) = try piece.open(of: cluster, key: key)
        path = piece.path
        do throws(PieceError) {
            while let items = try reader.nextItems() {
                for item in items {
                    switch item {
                    case .entry(let entry): entries.append(entry)
                    case .digest(let index, let scheme, let value):
                        if scheme == DigestScheme.current { digests.append((index, value)) }
                        if index == span.before.index { before = before ?? EntryStamp(item) }
                    }
                }
            }
        } catch { throw piece.fault(error) }
    }

    /// The entries in a part of its span.
    func entries(after start: LogIndex, through end: LogIndex) -> ArraySlice<LogEntry> {
        let base: UInt64 = span.before.index.rawValue
        return entries[Int(start.rawValue - base)..<Int(end.rawValue - base)]
    }

    /// The term of one of its entries, or of the entry before them.
    func term(at index: LogIndex) -> Term {
        entries(after: span.before.index, through: index).last?.term ?? span.before.term
    }
}
