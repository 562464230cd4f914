import Backup
import Console
import Core
import Localization

/// The part of `kho archive list` that says which lines of the key file are still needed.
package struct KeyReport {
    private let folder: String
    /// Nil if there was nothing to search for.
    private let usage: KeyUsage?
    private let needs: [(line: BackupKey.Line, need: KeyUsage.Need)]

    /// Searches the folder, unless the file has one key and `opensAll` is false. Blocks.
    package init(_ key: BackupKey, in folder: String, opensAll: Bool) {
        let piecesMax: Int = opensAll ? .max : KeyUsage.quickPiecesMax
        let usage: KeyUsage? = opensAll || key.lines.count > 1 ? .init(of: key, in: folder, piecesMax: piecesMax) : nil
        (self.folder, self.usage) = (folder, usage)
        needs = key.lines.map { ($0, usage?.need(of: $0) ?? .seals) }
    }

    /// For programs. `needed` is false only if that is proven.
    package var document: Document {
        .array(
            needs.map { line, need in
                let state: String =
                    switch need {
                    case .seals: "encrypts"
                    case .needed: "needed"
                    case .unused: "unused"
                    case .unknown: "unknown"
                    }
                return [
                    "line": .int(Int64(line.number)), "fingerprint": .string(line.fingerprint),
                    "state": .string(state), "needed": .bool(need != .unused),
                ]
            })
    }

    /// For people: a sentence for each line.
    package var sentences: [Message] {
        guard usage != nil else { return [] }
        return needs.map { line, need -> Message in
            let (key, number): (String, Int) = (line.fingerprint, line.number)
            return switch need {
            case .seals: "\(key) on line \(number) encrypts new files"
            case .needed(let path): "\(key) on line \(number) is still needed, as by \(path)"
            case .unused: "\(key) on line \(number) opens no file in \(folder)"
            case .unknown: "\(key) on line \(number) may still be needed"
            }
        }
    }

    /// Says on standard error what the list cannot show.
    package func advise() {
        guard let usage else { return }
        if let path = usage.keyless.first {
            StandardStreams.doubt("no line of the key file opens \(path); such files found: \(usage.keyless.count)")
            StandardStreams.note("kho node backup-key FILE --merge COPY adds the keys of another node or a spare copy")
        }
        if needs.contains(where: { $0.need == .unused }) {
            StandardStreams.note("before you delete a line, check the other copies of the archive and other backups")
        }
        guard needs.contains(where: { $0.need == .unknown }) else { return }
        if let path = usage.unreadable.first { StandardStreams.doubt("\(path) cannot be read, so it may need any key") }
        if usage.skipped > 0 { StandardStreams.note("pieces that only --keys opens: \(usage.skipped)") }
    }
}
