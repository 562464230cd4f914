import Console
import Core
import Recovery
import SimulatedDisk
import Testing

/// An off-site store in memory. It fails before or after a call's effect, leaves names out of a listing, cuts files
/// short, drops a backup without a word, expires old pieces, and never checks whether an upload's name is taken. It
/// omits nothing twice in a row.
final class UnreliableStore: RemoteStore {
    let address: String = "far:kho"
    let isFolder: Bool
    /// The sender's machine. Once its process is killed, no call arrives.
    var disk: SimulatedDisk
    var isSound: Bool = false
    /// The call during which the sender is killed.
    var killAt: Int?
    /// The upload of this file always fails.
    var refused: String?
    /// Pieces whose paths begin so may expire.
    var expiring: String = "?"
    /// From this call on it answers as if it had no file.
    var emptyFrom: Int = .max
    /// Called before a file gets its bytes.
    var willStore: (String, [UInt8]) -> Void = { _, _ in }

    private(set) var files: [String: (bytes: [UInt8], time: Int)] = [:]
    private(set) var expired: [String: [[UInt8]]] = [:]
    private(set) var calls: Int = 0
    private var unsynced: Set<String> = []
    private var hasOmitted: Bool = false
    private var random: SeededRandom

    init(seed: UInt64, isFolder: Bool, disk: SimulatedDisk) {
        random = SeededRandom(seed: seed)
        self.isFolder = isFolder
        self.disk = disk
    }

    var hasKilled: Bool { killAt.map { calls > $0 } ?? false }

    /// Whether the piece would survive a power cut, under either of its names, or has expired.
    func keeps(_ bytes: [UInt8], as path: String) -> Bool {
        files.contains { $0.key.hasPrefix(path) && $0.value.bytes == bytes && !unsynced.contains($0.key) }
            || expired.contains { $0.key.hasPrefix(path) && $0.value.contains(bytes) }
    }

    func list(_ folder: String) throws(CommandError) -> [StoredFile] {
        var found: [String: StoredFile] = [:]
        try call {
            let prefix = folder.isEmpty ? "" : folder + "/"
            for (path, file) in files where path.hasPrefix(prefix) {
                let parts = path.dropFirst(prefix.count).split(separator: "/").map(String.init)
                let bytes = parts.count == 1 ? file.bytes.count : nil
                found[parts[0]] = StoredFile(name: parts[0], bytes: bytes, storedAt: String(1_000_000 + file.time))
            }
        }
        return omitting(found.values.sorted { $0.name < $1.name })
    }

    func paths(below folder: String) throws(CommandError) -> [String] {
        try call {}
        return omitting(files.keys.filter { $0.hasPrefix(folder + "/") }.sorted())
    }

    func download(_ paths: [String], to folder: String) throws(CommandError) {
        for path in paths {
            try call {
                guard let bytes = files[path]?.bytes, !isUnlucky() else { return }
                var above = folder
                for name in path.split(separator: "/").dropLast() {
                    above += "/" + name
                    _ = try? disk.makeFolder(above)
                }
                disk.absorb(folder + "/" + path, bytes)
            }
        }
    }

    private func omitting<T>(_ all: [T]) -> [T] {
        hasOmitted = !hasOmitted && isUnlucky()
        return hasOmitted ? Array(all.prefix(Int.random(in: 0...all.count, using: &random))) : all
    }

    func download(_ path: String, _ take: ([UInt8]) -> Void) throws(CommandError) {
        try call {
            let bytes = files[path]?.bytes ?? []
            for byte in isUnlucky() ? beginning(of: bytes) : bytes { take([byte]) }
        }
    }

    func upload(_ paths: [String], from folder: String) throws(CommandError) {
        for path in paths {
            guard path != refused else { throw failure("refused", at: path) }
            var isCut = false
            try call {
                #expect(files[path] == nil, "\(path) is overwritten")
                if path.hasSuffix(".kho"), !isFolder, isUnlucky() { return }
                let bytes = disk.contents(folder + "/" + path) ?? []
                isCut = isFolder && isUnlucky()
                put(isCut ? beginning(of: bytes) : bytes, at: path)
            }
            if isCut { throw failure("interrupted", at: path) }
        }
    }

    func matching(_ paths: [String], in folder: String) throws(CommandError) -> [String] {
        try call {}
        return paths.filter { files[$0]?.bytes == disk.contents(folder + "/" + $0) && !isUnlucky() }
    }

    func write(_ bytes: [UInt8], to path: String) throws(CommandError) {
        try call {
            #expect(files[path]?.bytes ?? bytes == bytes || !path.contains(/~|\.piece/), "\(path) is overwritten")
            put(bytes, at: path)
        }
    }

    func copy(_ path: String, to copy: String) throws(CommandError) {
        try call { put(files[path]?.bytes ?? [], at: copy) }
    }

    func remove(_ path: String) throws(CommandError) {
        try call {
            let own = disk.contents("/archive/outbox/" + path) ?? []
            #expect(isFolder && own.starts(with: files[path]?.bytes ?? []), "\(path) is lost")
            files[path] = nil
        }
    }

    func sync(_ paths: [String]) throws(CommandError) { try call { unsynced.subtract(paths) } }

    private func put(_ bytes: [UInt8], at path: String) {
        willStore(path, bytes)
        if isFolder, files[path]?.bytes != bytes { unsynced.insert(path) }
        files[path] = (bytes, calls)
    }

    private func beginning(of bytes: [UInt8]) -> [UInt8] {
        Array(bytes.prefix(Int.random(in: 0..<max(1, bytes.count), using: &random)))
    }

    private func isUnlucky() -> Bool { !isSound && Int.random(in: 0..<25, using: &random) == 0 }

    /// A store that is too slow looks like one that fails after the effect.
    private func call(_ effect: () -> Void) throws(CommandError) {
        guard !hasKilled, !disk.isKilled else { throw failure("killed", at: "") }
        calls += 1
        if calls >= emptyFrom { files = [:] }
        if isUnlucky(), let path = files.keys.filter({ $0.hasPrefix(expiring) && !unsynced.contains($0) }).min() {
            expired[path, default: []].append(files.removeValue(forKey: path)?.bytes ?? [])
        }
        if isUnlucky() { throw failure("refused", at: "") }
        effect()
        if isUnlucky() || hasKilled { throw failure("timed out", at: "") }
    }
}
