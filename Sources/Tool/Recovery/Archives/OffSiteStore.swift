import Console
import Core
import Glibc
import LocalCluster
import Localization
import Replay

/// The store to which this machine's transport sends the archive.
///
/// A node with such a store keeps its pieces for `keep_days`, but only two backups. The store has the others.
package enum OffSiteStore {
    private static let transport: String = "kho-archive"

    /// Adds the store's earlier backups, if this is a node's folder that lacks one for the moment. The store then stays
    /// mounted until the process ends. If it cannot be read, this returns the inventory as it is, with a doubt.
    package static func extend(_ inventory: ArchiveInventory, to moment: Moment) -> ArchiveInventory {
        guard inventory.lacksBackup(from: moment), FileAccess.exists(inventory.folder + "/outbox"),
            Environment.value("KHO_ARCHIVE_TO") != nil || FileAccess.exists("/etc/kho/archive.env"),
            let script = script
        else { return inventory }
        StandardStreams.note("looking for an earlier backup in the off-site store")
        if let folder = mount(by: script), let extended = try? inventory.addingEarlierBackups(from: folder) {
            return extended
        }
        StandardStreams.doubt("the off-site store cannot be read, so only the backups in \(inventory.folder) count")
        return inventory
    }

    /// The transport beside this program, or else on the `PATH`.
    package static var script: String? {
        let path = (Environment.value("PATH") ?? "").split(separator: ":").map { String($0) }
        return ([InstalledPrograms.folder] + path).map { $0 + "/" + transport }.first { access($0, X_OK) == 0 }
    }

    /// Returns the folder with the store's files; nil if the script ends without one, after it has said why.
    private static func mount(by script: String) -> String? {
        var ends: [Int32] = [0, 0]
        guard socketpair(AF_UNIX, Int32(SOCK_STREAM.rawValue), 0, &ends) == 0 else { return nil }
        var settings: [String: String] = [:]
        for name in ["KHO_ARCHIVE_TO", "RCLONE_CONFIG"] { settings[name] = Environment.value(name) }
        let child = try? ChildProcess(
            script, ["mount"], environment: settings,
            descriptors: [(ends[1], STDIN_FILENO), (ends[1], STDOUT_FILENO), (STDERR_FILENO, STDERR_FILENO)])
        close(ends[1])
        // The script unmounts when the other end is closed, so also after this process was killed.
        var line: [UInt8] = []
        var byte: UInt8 = 0
        while read(ends[0], &byte, 1) == 1 {
            if byte == UInt8(ascii: "\n") { return String(decoding: line, as: UTF8.self) }
            line.append(byte)
        }
        close(ends[0])
        child?.wait()
        return nil
    }
}
