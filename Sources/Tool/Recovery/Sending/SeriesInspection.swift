import Archive
import Console

/// Looks at the store's end of one series for pieces that the folder lacks, as after the machine was put back to a
/// snapshot. Only the node's log tells whether they are of a lost history, so they go to `fetched/` for the node.
///
/// It must succeed before anything of the series is sent: new pieces and a new note would hide the store's end.
struct SeriesInspection {
    /// The last piece would do, unless it is damaged.
    private static let lastCount: Int = 3

    /// `TREE/CLUSTER-ID/NODE`
    let series: String
    let folder: SenderFolder
    let store: any RemoteStore

    /// The pieces of the store's last day that may end a history which the folder does not have.
    ///
    /// - Parameters:
    ///   - stored: ascending by name.
    ///   - held: the names that the folder has on that day.
    static func suspects(among stored: [StoredFile], held: Set<String>) -> [StoredFile] {
        let lacking = stored.filter { !held.contains(PiecePath.originalName(of: $0.name)) }
        // The node may have given the last names to other pieces since.
        let last = Array(stored.suffix(lastCount) + lacking.suffix(lastCount))
        // After a second rewind, the first lost history may have the highest names.
        let newest = stored.max { ($0.storedAt, $0.name) < ($1.storedAt, $1.name) }
        return stored.filter { $0 == newest || last.contains($0) }
    }

    /// The store's note of the series' ends; nil if it has none.
    func storedNote() throws(CommandError) -> [UInt8]? {
        let parts = ("ends/" + series).split(separator: "/")
        let directory = parts.dropLast().joined(separator: "/")
        guard let file = try store.confirmedListing(of: directory).first(where: { $0.name[...] == parts.last }) else {
            return nil
        }
        return try store.bytes(of: file, in: directory)
    }

    /// Fetches what differs. The store's note is then kept as `NODE~HASH`, since the sender will replace it.
    func run() throws(CommandError) {
        let note = try storedNote()
        var isForeign = false
        // The node takes the first lost piece that it finds for the end of that history.
        for (directory, file) in try lastPieces().reversed() + notedPiece(in: note ?? []) {
            let bytes = try store.bytes(of: file, in: directory)
            let path = directory + "/" + PiecePath.originalName(of: file.name)
            // An interrupted upload leaves the beginning of an own piece.
            if try folder.bytes(of: path)?.starts(with: bytes) == true { continue }
            isForeign = true
            if series.hasPrefix("pieces/") { try folder.write(bytes, to: "fetched/" + path) }
        }
        guard isForeign, let note, !note.isEmpty else { return }
        let kept = OutboxDelivery.secondName(of: "ends/" + series, for: note)
        try store.write(note, to: kept)
        try store.sync([kept])
    }

    private func lastPieces() throws(CommandError) -> [(String, StoredFile)] {
        for day in try store.confirmedListing(of: series).reversed() where day.bytes == nil {
            let directory = series + "/" + day.name
            let stored = try pieces(in: directory)
            guard !stored.isEmpty else { continue }
            return try Self.suspects(among: stored, held: Set(folder.names(in: directory))).map { (directory, $0) }
        }
        return []
    }

    /// The last piece that the note names, unless it has expired.
    private func notedPiece(in note: [UInt8]) throws(CommandError) -> [(String, StoredFile)] {
        let lines = String(decoding: note, as: UTF8.self).split(separator: "\n")
        guard let parts = lines.last(where: { $0.hasSuffix(".piece") })?.split(separator: "/"), parts.count == 2 else {
            return []
        }
        let directory = series + "/" + parts[0]
        return try pieces(in: directory).filter { $0.name[...] == parts[1] }.map { (directory, $0) }
    }

    private func pieces(in directory: String) throws(CommandError) -> [StoredFile] {
        try store.confirmedListing(of: directory).filter { file in
            file.bytes != 0 && PiecePath.originalName(of: file.name).hasSuffix(".piece")
        }
    }
}
