import Backup
import Core
import Cryptography

@testable import Archive

/// A piece of an archive. The bytes are sealed before they are read: a first frame and chunks, each after its length
/// as one byte. They are also tried as the names of a piece and of a day's folder.
let pieceTarget: FuzzTarget = .init(
    name: "piece-file",
    run: { bytes in
        let text: String = String(decoding: bytes, as: UTF8.self)
        for tree in PieceName.Tree.allCases { _ = PieceName(text, in: tree)?.indexes }
        _ = LocalDay(folderName: text)?.folderName
        if (try? content(of: bytes)) != nil { throw FuzzFinding(what: "a forged piece") }
        guard let (description, items) = try? content(of: sealed(bytes)) else { return }
        guard try PieceDescription(decoding: description.encoded()) == description else {
            throw FuzzFinding(what: "a first frame is written as another")
        }
        for stamp in items.compactMap({ EntryStamp($0) }) where !stamp.fits(stamp) {
            throw FuzzFinding(what: "a stamp does not fit itself")
        }
        guard let span = description.span else { return }
        let again: PieceWriter = .init(items, after: span.before, origin: description.origin)
        var file: [UInt8] = []
        again.write(key: key) { file += $0 }
        guard again.path.description.hasSuffix("/\(description.name)"), try content(of: file).items == items else {
            throw FuzzFinding(what: "a piece has other entries than it names")
        }
    },
    seeds: {
        let origin: PieceOrigin = .init(cluster: .init(high: 1, low: 2), clusterName: "thu", node: "n1", version: "1")
        let items: [PieceItem] = [
            .entry(LogEntry(index: LogIndex(1), term: Term(1), kind: .command, time: .zero, payload: [7, 8])),
            .digest(index: LogIndex(1), scheme: 1, value: Digest(words: (1, 2, 3, 4))),
            .entry(LogEntry(index: LogIndex(2), term: Term(2), kind: .time, time: .zero)),
        ]
        let chunks: [[UInt8]] = items.map { item in
            var out: ByteWriter = .init(capacity: 64)
            item.encode(into: &out)
            return out.bytes
        }
        let log: PieceDescription = PieceWriter(items, after: .zero, origin: origin).description
        let lines: PieceDescription = .init(origin: origin, content: .file(name: "audit", offset: 3))
        func joined(_ frames: [[UInt8]]) -> [UInt8] { frames.flatMap { [UInt8($0.count)] + $0 } }
        let sound: [[UInt8]] = [joined([log.encoded()] + chunks), joined([lines.encoded(), Array("a\n".utf8)])]
        for seed in sound { _ = try content(of: sealed(seed)) }
        return sound + [Array(log.name.description.utf8), Array("2026-12-28".utf8)]
    })

private let key: BackupKey = BackupKey(text: [UInt8](repeating: UInt8(ascii: "7"), count: 64)) ?? BackupKey()

/// Reads a whole piece.
private func content(of file: [UInt8]) throws(PieceError) -> (description: PieceDescription, items: [PieceItem]) {
    var rest: ArraySlice<UInt8> = file[...]
    var reader: PieceReader = try .init(
        { (count: Int) throws(BackupError) in
            defer { rest = rest.dropFirst(count) }
            return Array(rest.prefix(count))
        }, key: key)
    var items: [PieceItem] = []
    if reader.description.span == nil {
        while try reader.nextLines() != nil {}
    } else {
        while let more = try reader.nextItems() { items += more }
    }
    return (reader.description, items)
}

private func sealed(_ bytes: [UInt8]) -> [UInt8] {
    var (rest, frames): (ArraySlice<UInt8>, [[UInt8]]) = (bytes[...], [])
    while frames.count < 16, let count = rest.popFirst() {
        frames.append(Array(rest.prefix(Int(count))))
        rest = rest.dropFirst(Int(count))
    }
    var writer: BackupWriter = .init(frames.first ?? [], as: .piece, key: key)
    var file: [UInt8] = writer.beginning()
    for chunk in frames.dropFirst() where !chunk.isEmpty { file += writer.bytes(for: chunk) }
    return file + writer.end()
}
