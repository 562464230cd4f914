import Archive
import Console
import Core
import Glibc

/// Copies files of the off-site store to a directory, where the store cannot be mounted. All methods block.
///
/// A restoration cannot tell a copy that lacks files from a store with less history. So a file is wanted if either of
/// two listings has it, and a wanted file that has not arrived is a failure unless two later listings show it gone,
/// and still show others.
package struct StoreCopy {
    /// What `fetch` copies.
    package enum Part: Equatable, Sendable {
        case all
        /// What a restoration reads. That leaves out the disclosure logs, which are most of the store.
        case history
        /// The disclosure logs and audit files of the nodes with this name. There may be none.
        case logs(node: String)
    }

    /// A file in each copy, with the store's address.
    private static let mark: String = ".fetched"
    /// A file that expires during its download fails one attempt.
    private static let attempts: Int = 3

    private let store: any RemoteStore
    private let disk: any LinkingDisk

    package init(of store: any RemoteStore, on disk: any LinkingDisk = SystemDisk.shared) {
        self.store = store
        self.disk = disk
    }

    /// Makes the directory, or replaces an earlier copy. The new one is in `DIRECTORY.part` until it is complete.
    ///
    /// - Returns: the paths of the copied files.
    @discardableResult
    package func fetch(_ part: Part, to directory: String) throws(CommandError) -> [String] {
        let unfinished = directory + ".part"
        // The other parts go to directories of Kho's own.
        for path in [directory, unfinished] where part == .all { try checkIsCopy(path) }
        try onDisk { () throws(DiskError) in
            _ = try disk.makeFolder(unfinished)
            try disk.open(unfinished + "/" + Self.mark, .replace).write(Array(store.address.utf8), at: 0)
            try disk.removeTree(unfinished + "/ends")
        }
        // The store replaces the files of `ends` and `last`, and rclone would write into the earlier copy's.
        for name in (try? disk.names(in: directory)) ?? [] where !["ends", "last", Self.mark].contains(name) {
            link(directory + "/" + name, as: unfinished + "/" + name)
        }
        var copied: [String] = []
        if case .logs(let node) = part {
            let folders = try folders(below: "logs", depth: 1).map { $0 + "/" + node }
            copied = try copy(to: unfinished) { () throws(CommandError) in try files(below: folders) }
        } else {
            // The notes come first, since each follows the pieces that it names.
            copied = try copy(to: unfinished) { () throws(CommandError) in try files(below: "ends") }
            let skipped = part == .all ? ["ends"] : ["ends", "logs", "restorations"]
            copied += try copy(to: unfinished) { () throws(CommandError) in
                let top = try names(in: "")
                return try top.files + files(below: top.folders.filter { !skipped.contains($0) })
            }
            guard copied.contains(where: { $0.hasPrefix("pieces/") || part == .all && $0.hasSuffix(".kho") }) else {
                throw .configuration(
                    "\(store.address) has no archive", remedy: "check the store's address and the bucket's name")
            }
        }
        try onDisk { () throws(DiskError) in
            try prune(unfinished, below: "", keeping: Set(copied + [Self.mark]))
            // A half-deleted copy must not have the name of a complete one.
            let earlier = unfinished + "-earlier"
            try disk.removeTree(earlier)
            if try disk.exists(directory) { try disk.rename(directory, to: earlier) }
            try disk.rename(unfinished, to: directory)
            try disk.removeTree(earlier)
        }
        return copied
    }

    /// Throws unless the directory is missing, empty, or a copy of this store.
    private func checkIsCopy(_ path: String) throws(CommandError) {
        let isCopy = try onDisk { () throws(DiskError) in
            guard try disk.exists(path), try !disk.names(in: path).isEmpty else { return true }
            guard try disk.exists(path + "/" + Self.mark) else { return false }
            let mark = try disk.open(path + "/" + Self.mark, .read)
            return try [[], Array(store.address.utf8)].contains(mark.read(mark.size(), at: 0))
        }
        guard isCopy else {
            throw .usage("\(path) exists, and is no copy of the store", remedy: "name a new directory")
        }
    }

    /// Spares downloads by hard links. What cannot be linked is downloaded again.
    private func link(_ path: String, as new: String) {
        guard let names = try? disk.names(in: path) else { return (try? disk.link(path, as: new)) ?? () }
        _ = try? disk.makeFolder(new)
        for name in names { link(path + "/" + name, as: new + "/" + name) }
    }

    // MARK: For a drill

    /// Makes a new directory with the notes, and an empty folder for each day. A drill chooses among those.
    package func outline(in directory: String) throws(CommandError) {
        try onDisk { () throws(DiskError) in
            // An earlier copy would hide damage in the store.
            try disk.removeTree(directory)
            _ = try disk.makeFolder(directory)
        }
        _ = try copy(to: directory) { () throws(CommandError) in try files(below: "ends") }
        for day in try days() {
            var path = directory
            for name in day.split(separator: "/") {
                path += "/" + name
                _ = try onDisk { () throws(DiskError) in try disk.makeFolder(path) }
            }
        }
    }

    /// Adds the pieces of all days but these, and those backups that the node's archive folder still has.
    package func fill(_ directory: String, skipping skipped: Set<String>, keptIn archive: String) throws(CommandError) {
        let kept = try onDisk { () throws(DiskError) in try disk.names(in: archive) }.filter { $0.hasSuffix(".kho") }
        _ = try copy(to: directory) { () throws(CommandError) in
            let folders = try skipped.isEmpty ? ["pieces", "logs"] : days().filter { !skipped.contains($0) }
            return try names(in: "").files.filter(kept.contains) + files(below: folders)
        }
    }

    /// As in `pieces/CLUSTER/NODE/DAY`.
    private func days() throws(CommandError) -> [String] {
        try folders(below: "pieces", depth: 3) + folders(below: "logs", depth: 3)
    }

    // MARK: Listings

    /// The paths that either of two listings has, ascending.
    package func files(below folder: String) throws(CommandError) -> [String] {
        Set(try store.paths(below: folder) + store.paths(below: folder)).sorted()
    }

    private func files(below folders: [String]) throws(CommandError) -> [String] {
        var all: [String] = []
        for folder in folders { all += try files(below: folder) }
        return all
    }

    private func names(in folder: String) throws(CommandError) -> (files: [String], folders: [String]) {
        let both = try store.list(folder) + store.list(folder)
        return (
            Set(both.filter { $0.bytes != nil }.map(\.name)).sorted(),
            Set(both.filter { $0.bytes == nil }.map(\.name)).sorted()
        )
    }

    private func folders(below folder: String, depth: Int) throws(CommandError) -> [String] {
        guard depth > 0 else { return [folder] }
        var all: [String] = []
        for name in try names(in: folder).folders { all += try folders(below: folder + "/" + name, depth: depth - 1) }
        return all
    }

    // MARK: Copying

    /// Downloads what the closure lists, and returns those paths without the expired ones.
    private func copy(
        to directory: String, _ list: () throws(CommandError) -> [String]
    ) throws(CommandError) -> [String] {
        var wanted = try list()
        var failure: CommandError?
        for _ in 0..<Self.attempts where !wanted.isEmpty {
            failure = nil
            do throws(CommandError) { try store.download(wanted, to: directory) } catch {
                failure = error
                failure?.remedy = "check the store, and the free space in \(directory)"
            }
            var missing: Set<String> = []
            for path in wanted where try !onDisk({ () throws(DiskError) in try disk.exists(directory + "/" + path) }) {
                missing.insert(path)
            }
            if failure == nil, missing.isEmpty { return wanted }
            let listed = Set(try list())
            guard !listed.isDisjoint(with: wanted) else { throw failure ?? store.emptyListing(of: wanted[0]) }
            let expired = missing.subtracting(listed)
            wanted.removeAll(where: expired.contains)
            if failure == nil, missing == expired { return wanted }
            failure = failure ?? store.failure("the file has not arrived", at: missing.subtracting(expired).min() ?? "")
        }
        if let failure { throw failure }
        return wanted
    }

    /// Removes the files that an earlier copy has left, and the store no longer has.
    private func prune(_ directory: String, below folder: String, keeping kept: Set<String>) throws(DiskError) {
        for name in try disk.names(in: directory + "/" + folder) where !kept.contains(folder + name) {
            do throws(DiskError) {
                try prune(directory, below: folder + name + "/", keeping: kept)
                if try disk.names(in: directory + "/" + folder + name).isEmpty {
                    try disk.removeFolder(directory + "/" + folder + name)
                }
            } catch {
                guard error.errno == ENOTDIR || error.errno == ENOENT else { throw error }
                try disk.remove(directory + "/" + folder + name)
            }
        }
    }

    private func onDisk<T>(_ body: () throws(DiskError) -> T) throws(CommandError) -> T {
        do throws(DiskError) { return try body() } catch { throw CommandError(disk: error) }
    }
}
