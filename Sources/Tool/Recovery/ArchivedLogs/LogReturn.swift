import Console
import Core
import Disclosures
import Glibc

/// `kho archive logs --put-back`: returns archived files to a node's disclosure log. The node may be running.
package struct LogReturn {
    /// The folder of the log.
    package let folder: String
    /// The owner of the node's data, to whom root gives what it makes.
    private let user: uid_t
    private let group: gid_t

    /// Makes the folder if it is missing.
    package init(to folder: String, besides data: String) throws(CommandError) {
        var status = stat()
        guard stat(data, &status) == 0 else { throw .file(FileError(operation: "open", path: data, code: errno)) }
        self.folder = folder
        user = status.st_uid
        group = status.st_gid
        guard FileAccess.isMissing(folder) else { return }
        do throws(FileError) { try FileAccess.makeFolders(folder) } catch { throw .file(error) }
        do throws(DiskError) { try give(folder) } catch { throw .file(error) }
    }

    /// Moves the logs' files from a folder on the same disk, and returns their number. No file is replaced by one that
    /// is not longer.
    package func take(from extracted: String) throws(CommandError) -> Int {
        let disk = SystemDisk.shared
        var count = 0
        do throws(DiskError) {
            for file in try LogFile.all(in: extracted, on: disk) {
                let source = extracted + "/" + file.name
                let target = folder + "/" + file.name
                // A node compresses only a file that has all its marked lines.
                guard FileAccess.isMissing(target + ".gz"), Self.size(of: source) > Self.size(of: target) else {
                    continue
                }
                chmod(source, 0o640)
                try give(source)
                try disk.rename(source, to: target)
                count += 1
            }
            try disk.openFolder(folder).sync()
        } catch { throw .file(error) }
        return count
    }

    private func give(_ path: String) throws(DiskError) {
        guard geteuid() != 0 || lchown(path, user, group) == 0 else { throw DiskError("chown", path, errno) }
    }

    private static func size(of path: String) -> Int {
        var status = stat()
        return stat(path, &status) == 0 ? Int(status.st_size) : 0
    }
}
