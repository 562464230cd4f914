import Archive
import Console
import Core
import Glibc
import NodeFiles
import Records

/// Sets the data directories of stopped nodes aside, and puts others in their place: all of them, or none.
///
/// The first may get restored data, which the caller writes to `prepared`. The others begin empty. For a directory `D`:
///
///     1. prepare   D.new is made, with the audit files of D
///     2. hold      D.replacing is made, and no node starts on D. The first directory's comes last, and decides
///     3. rename    D becomes D.DATE, and D.new becomes D
///     4. release   D.replacing is removed, the first directory's last
///
/// So a node can start on old data only before the decision, and on new data only when no old data is in place.
/// `resume` undoes steps 1 and 2 before the decision, and does steps 3 and 4 after it. Neither deletes a node's data.
/// It locks the folders above the directories while it lives. Owned by one task; all methods block.
package final class DataDirectories {
    /// No erasure reaches data that was set aside, and the answer to an erasure promises seven days.
    private static let keptMilliseconds: Int64 = 6 * 86_400_000
    private static let audit: String = "audit.jsonl"

    private let paths: [String]
    private let disk: any LinkingDisk
    /// The folder above each directory.
    private let folders: [any OpenFolder]
    /// By directory, the lock that a running node would have.
    private var locks: [String: FileLock] = [:]

    /// Where the caller puts the first directory's new data.
    package var prepared: String { paths[0] + ".new" }

    /// Throws if another process is replacing one of them.
    package init(_ directories: [String], on disk: any LinkingDisk = SystemDisk.shared) throws(CommandError) {
        paths = directories.map { String($0.reversed().drop { $0 == "/" }.reversed()) }
        self.disk = disk
        var folders: [any OpenFolder] = []
        for path in paths {
            do throws(DiskError) {
                folders.append(try disk.openFolder(DataDirectory.folder(above: path)))
                try folders[folders.count - 1].lock()
            } catch {
                guard error.errno == EWOULDBLOCK else { throw CommandError(disk: error) }
                throw CommandError(
                    8005, "another restoration is working on \(path)", remedy: "wait for its end", status: .tryAgain)
            }
        }
        self.folders = folders
    }

    /// Whether a replacement is decided, and not finished.
    package var isInterrupted: Bool { (try? disk.exists(DataDirectory.hold(on: paths[0]))) == true }

    /// From now on no node can start on the old data, whose later writes and erasures the new data would lack. Throws if a
    /// node runs, or if a directory cannot be renamed because it is a mount point.
    package func lockOutNodes() throws(CommandError) {
        for path in paths where FileAccess.exists(path) {
            var (own, above) = (stat(), stat())
            if stat(path, &own) == 0, stat(DataDirectory.folder(above: path), &above) == 0, own.st_dev != above.st_dev {
                throw .configuration(
                    "\(path) is a disk of its own, so it cannot be set aside", remedy: "mount the disk one level higher"
                )
            }
            guard locks[path] == nil, FileAccess.exists(path + "/lock") else { continue }
            do throws(FileLock.Failure) { locks[path] = try FileLock(path + "/lock") } catch {
                guard case .taken = error else { continue }
                throw .configuration("a node still runs on \(path)", remedy: "stop all nodes, and repeat the command")
            }
        }
    }

    /// Brings an interrupted replacement to its end or back to its beginning, and removes what was prepared in vain.
    ///
    /// - Returns: the purpose of the replacement that it has finished.
    @discardableResult
    package func resume() throws(CommandError) -> String? {
        do throws(DiskError) {
            // A killed process may have left its decision unsynced.
            for folder in folders { try folder.sync() }
            let mark = DataDirectory.hold(on: paths[0])
            guard try disk.exists(mark) else {
                try release()
                for path in paths { try disk.removeTree(path + ".new") }
                return nil
            }
            let file = try disk.open(mark, .read)
            let decision = String(decoding: try file.read(file.size(), at: 0), as: UTF8.self)
            // An empty mark is that of a directory which is not the first, so the decision is in another place.
            guard let end = decision.firstIndex(of: " ") else { throw DiskError("read", mark, EBUSY) }
            try rename(to: String(decision[..<end]))
            locks = [:]
            try release()
            return String(decision[end...].dropFirst())
        } catch { throw CommandError(disk: error, remedy: "correct this, and repeat the command") }
    }

    /// Does the four steps. A failure before the decision leaves the old directories, and removes `prepared`.
    ///
    /// - Parameters:
    ///   - purpose: a text by which the same command knows its own work.
    ///   - time: milliseconds since 1970.
    /// - Returns: where the old data is now.
    @discardableResult
    package func replace(for purpose: String, at time: Int64) throws(CommandError) -> [String] {
        var stamp = Self.stamp(time)
        var used: [String] = []
        do throws(CommandError) {
            do throws(DiskError) {
                var time = time
                for path in paths where try disk.exists(path) { used.append(path) }
                while try isTaken(stamp) {
                    time += 1_000
                    stamp = Self.stamp(time)
                }
                for path in paths { try prepare(path, stamp: stamp) }
                for path in paths.dropFirst() { _ = try disk.open(DataDirectory.hold(on: path), .replace) }
                for folder in folders { try folder.sync() }
            } catch { throw CommandError(disk: error, remedy: "correct this, and repeat the command") }
            try lockOutNodes()
            try decide(stamp + " " + purpose)
        } catch {
            _ = try? resume()
            throw error
        }
        try resume()
        return used.map { $0 + "." + stamp }
    }

    /// Deletes the data that was set aside over six days ago, and what an interrupted restoration has prepared.
    ///
    /// - Returns: the directories that it has deleted.
    package func deleteExpired(at time: Int64) throws(CommandError) -> [String] {
        var deleted: [String] = []
        do throws(DiskError) {
            for (path, folder) in zip(paths, folders) where try !disk.exists(DataDirectory.hold(on: path)) {
                let start = String(path.split(separator: "/").last ?? "") + "."
                for name in try disk.names(in: folder.path) where name.hasPrefix(start) {
                    let rest = String(name.dropFirst(start.count))
                    let isAside = rest.wholeMatch(of: /[0-9]{8}T[0-9]{6}Z/) != nil
                    guard rest == "new" || isAside && rest < Self.stamp(time - Self.keptMilliseconds) else { continue }
                    try disk.removeTree(path + "." + rest)
                    deleted.append(path + "." + rest)
                }
            }
        } catch { throw CommandError(disk: error) }
        return deleted
    }

    // MARK: The steps

    /// The audit files become rotated files of the new directory, so that `kho audit` still shows the old acts.
    private func prepare(_ path: String, stamp: String) throws(DiskError) {
        _ = try disk.makeFolder(path + ".new")
        for name in try disk.exists(path) ? disk.names(in: path) : [] where name.hasPrefix(Self.audit) {
            let rest = name.dropFirst(Self.audit.count)
            let rotated = rest.hasPrefix("-") ? name : Self.audit + "-" + stamp + rest
            try disk.link(path + "/" + name, as: path + ".new/" + rotated)
        }
        try disk.openFolder(path + ".new").sync()
    }

    private func decide(_ decision: String) throws(CommandError) {
        let mark = DataDirectory.hold(on: paths[0])
        do throws(DiskError) {
            let file = try disk.open(mark + ".part", .replace)
            try file.write(Array(decision.utf8), at: 0)
            try file.syncData()
            try disk.rename(file.path, to: mark)
        } catch { throw CommandError(disk: error, remedy: "correct this, and repeat the command") }
    }

    private func rename(to stamp: String) throws(DiskError) {
        for (path, folder) in zip(paths, folders) where try disk.exists(path + ".new") {
            if try disk.exists(path) { try disk.rename(path, to: path + "." + stamp) }
            try folder.sync()
            try disk.rename(path + ".new", to: path)
            try folder.sync()
        }
    }

    private func release() throws(DiskError) {
        try disk.remove(DataDirectory.hold(on: paths[0]) + ".part")
        for (path, folder) in zip(paths, folders).reversed() {
            try disk.remove(DataDirectory.hold(on: path))
            try folder.sync()
        }
    }

    private func isTaken(_ stamp: String) throws(DiskError) -> Bool {
        for path in paths where try disk.exists(path + "." + stamp) { return true }
        return false
    }

    /// As in `20270110T120000Z`.
    private static func stamp(_ time: Int64) -> String {
        TimestampText.write(time / 1_000 * 1_000).filter { $0 != "-" && $0 != ":" }
    }
}

extension Disk {
    /// Removes a file, or a folder with all in it. It follows no symbolic link.
    func removeTree(_ path: String) throws(DiskError) {
        do throws(DiskError) { try remove(path) } catch { if error.errno != EISDIR { throw error } }
        guard try exists(path) else { return }
        for name in try names(in: path) { try removeTree(path + "/" + name) }
        try removeFolder(path)
    }
}
