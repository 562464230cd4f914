import Core
import Glibc
import NodeFiles
import Replay
import Volumes

/// The folders of this machine in which a command without `--scratch` can decrypt.
package struct ScratchDefaults {
    /// The folder that the user has set for all programs.
    var chosen: String? = getenv("TMPDIR").map { String(cString: $0) }.flatMap { $0.isEmpty ? nil : $0 }
    var temporary: String = "/tmp"
    /// The most that a copy may take in memory. Other programs, and the command itself, need the rest.
    var memoryBytes: Int = AvailableMemory().bytes / 2
    /// The installed node, if this user may read its configuration.
    var node: NodeConfiguration? = try? NodeConfiguration.load("/etc/kho/khod.toml")

    static let memory: String = "/dev/shm"
    /// A state is usually two or three times as large as its backup.
    private static let usualExpansion: Int = 4
    /// Memory is taken only with a wide margin, since other programs need it.
    private static let memoryExpansion: Int = 16
    /// What a replay writes beyond its state.
    private static let slackBytes: Int = 256 << 20

    /// - Parameter node: takes the place of the installed one.
    package init(node: NodeConfiguration? = nil) { self.node = node ?? self.node }

    /// A plain `/tmp` comes last: it often shares its disk with the backups.
    func folder(sealedBytes: () -> Int) -> String {
        if let chosen { return chosen }
        let bytes: Int = min(sealedBytes(), 1 << 50)
        if Volume(of: temporary).hidesTemporaryFiles, holds(temporary, sealedBytes: bytes) { return temporary }
        if let node, FileAccess.exists(node.data), case let own = NodeScratch(node), (try? own.make()) != nil,
            holds(own.path, sealedBytes: bytes)
        {
            return own.path
        }
        return Volume(of: Self.memory).isInMemory && holds(Self.memory, sealedBytes: bytes) ? Self.memory : temporary
    }

    /// The free space of `memory` that a copy must leave, so that it takes no more than `memoryBytes`.
    var memoryReserveBytes: Int { max(0, (DiskSpace(at: Self.memory)?.freeBytes ?? 0) - memoryBytes) }

    private func holds(_ path: String, sealedBytes: Int) -> Bool {
        guard access(path, W_OK) == 0, var free = DiskSpace(at: path)?.freeBytes else { return false }
        let volume: Volume = .init(of: path)
        if let node, volume.sharesFileSystem(with: Volume(of: node.data)) { free -= node.archiveFreeBytesMin }
        guard volume.isInMemory else { return free >= sealedBytes * Self.usualExpansion + Self.slackBytes }
        return min(free, memoryBytes) >= sealedBytes * Self.memoryExpansion + Self.slackBytes
    }

    /// Removes what killed commands have left, whichever folder they took.
    func removeLeftovers() {
        for path in [chosen, temporary, Self.memory, node.map { NodeScratch($0).path }].compactMap(\.self) {
            ScratchFolder.removeAbandoned(in: path)
        }
    }
}

extension ArchivedCluster {
    /// The size of the largest backup and of the pieces after the newest: about the most that one state is made of.
    package func sealedBytes() -> Int {
        let newest: LogIndex = backups.last?.point.index ?? LogIndex(0)
        return pieces.filter { $0.last > newest }.reduce(Int(clamping: backups.map(\.bytes).max() ?? 0)) { sum, piece in
            var status: stat = .init()
            return sum + (stat(piece.path, &status) == 0 ? status.st_size : 0)
        }
    }
}
