import Core
import Glibc
import Transport
import Volumes

/// A node's data directory, held for this process as long as this lives; and who the node is by its certificate.
package struct DataDirectory: Sendable {
    /// The directory, as the configuration names it.
    package let path: String
    /// The node's certificate, key and authorities.
    package let tls: TLSIdentity
    /// Whether a node's files were there before.
    package let wasUsed: Bool
    private let lock: FileLock

    /// Checks certificate and encryption, makes the directory if it is missing and locks it. Blocks on the disk.
    ///
    /// - Parameter mayBegin: false where a directory without a node's files is an error, since its disk may not be
    ///   mounted; then nothing is made.
    package init(_ configuration: NodeConfiguration, mayBegin: Bool = true) throws(NodeError) {
        path = configuration.data
        guard FileAccess.isMissing(Self.hold(on: path)) else { throw .replacing(path: path) }
        // The key may lie on the same disk, and is then not what the administrator must look for.
        if !mayBegin, [path, configuration.tls.key].allSatisfy(FileAccess.isMissing) { throw .noDirectory(path: path) }
        tls = try NodeCertificate.read(configuration)
        wasUsed = Self.isUsed(path)
        guard wasUsed || mayBegin else { throw .noDirectory(path: path) }
        try configuration.enforceStorage()
        do throws(FileError) { try FileAccess.makeFolders(path) } catch { throw .file(error) }
        if let name = FileSystem.network(at: path) { throw .networkFileSystem(path: path, name: name) }
        let file = path + "/lock"
        do throws(FileLock.Failure) { lock = try FileLock(file) } catch {
            switch error {
            case .taken: throw .inUse(path: path)
            case let .system(operation, code): throw .file(FileError(operation: operation, path: file, code: code))
            }
        }
        // A restoration may have decided while it had the lock.
        guard FileAccess.isMissing(Self.hold(on: path)) else { throw .replacing(path: path) }
    }

    /// While this file exists, a restoration replaces the directory, and no node may start on it.
    package static func hold(on path: String) -> String {
        String(path.reversed().drop { $0 == "/" }.reversed()) + ".replacing"
    }

    /// Whether a node's files are there, or may be: a lack of permission is reported when they are opened. An empty
    /// directory may be a mount point.
    private static func isUsed(_ path: String) -> Bool {
        ["identity", "log", "state", "identity.lost", "restoring"].contains { !FileAccess.isMissing(path + "/" + $0) }
    }

    // MARK: A new node

    /// Makes the directory of a node that has none, so that `khod --existing` starts with it. Root gives it to the
    /// owner of the folder above it or, where that is root's, to the user `kho`. Of a directory that the node has
    /// already, nothing changes.
    ///
    /// - Returns: Whether the directory was made.
    package static func make(_ configuration: NodeConfiguration) throws(NodeError) -> Bool {
        let path = configuration.data
        let clusterName = try NodeCertificate.read(configuration).name.cluster
        // Without the lock: the node may be running.
        guard !isUsed(path) else {
            _ = try NodeIdentity.open(in: path, clusterName: clusterName, name: configuration.name, mayBegin: false)
            return false
        }
        let missing = missingFolders(path)
        let owner = geteuid() == 0 ? owner(of: path) : nil
        let directory = try DataDirectory(configuration)
        _ = try NodeIdentity.open(in: path, clusterName: clusterName, name: configuration.name)
        if let owner {
            for path in missing + [path, path + "/lock", NodeIdentity.path(in: path)] {
                guard chown(path, owner.user, owner.group) == 0 else {
                    throw .file(FileError(operation: "chown", path: path, code: errno))
                }
            }
        }
        withExtendedLifetime(directory) {}
        return true
    }

    /// The folder and those above it that are not there.
    private static func missingFolders(_ path: String) -> [String] {
        var missing: [String] = []
        var path = path
        while FileAccess.isMissing(path) {
            missing.append(path)
            path = folder(above: path)
        }
        return missing
    }

    /// Who is to own the directory; nil if nothing says so.
    private static func owner(of path: String) -> (user: uid_t, group: gid_t)? {
        var status = stat()
        var path = path
        // A disk's own root directory is root's, and says nothing.
        if stat(path, &status) != 0 || status.st_uid == 0 {
            repeat { path = folder(above: path) } while stat(path, &status) != 0 && path != "/"
        }
        if status.st_uid != 0 { return (status.st_uid, status.st_gid) }
        return getpwnam("kho").map { ($0.pointee.pw_uid, $0.pointee.pw_gid) }
    }

    /// Returns `sibling` beside a data directory named `data`, and `NAME-sibling` beside any other, so that nodes whose
    /// directories are siblings do not share one.
    static func folder(_ sibling: String, beside data: String) -> String {
        func name(_ path: String) -> String? { path.utf8.split(separator: UInt8(ascii: "/")).last.flatMap(String.init) }
        let data = name(data) == "." || name(data) == ".." ? Volume.resolved(data) ?? data : data
        let above = folder(above: data)
        let start = above == "." ? "" : above == "/" ? "/" : above + "/"
        return start + (name(data).flatMap { $0 == "data" ? nil : $0 + "-" } ?? "") + sibling
    }

    /// The folder that has this one.
    package static func folder(above path: String) -> String {
        let parts = path.utf8.split(separator: UInt8(ascii: "/")).map { String(decoding: $0, as: UTF8.self) }
        let above = parts.dropLast().joined(separator: "/")
        return path.utf8.starts(with: "/".utf8) ? "/" + above : above.isEmpty ? "." : above
    }
}
