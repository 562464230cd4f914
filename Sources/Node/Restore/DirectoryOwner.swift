import Core
import Glibc

/// The user to whom root gives a data directory that it fills, so that `khod` can open it.
struct DirectoryOwner {
    private let path: String
    private let user: uid_t
    private let group: gid_t
    /// The directory and those above it that do not exist yet.
    private let missing: [String]

    /// The owner of the directory, else of the folder above it, else the user `kho`. Nil if the caller is not root, or
    /// if there is no such user. To be called before the directory is made.
    init?(of path: String) {
        guard geteuid() == 0 else { return nil }
        var status = stat()
        var folder = path
        // A disk's own root directory is root's, and says nothing.
        if stat(folder, &status) != 0 || status.st_uid == 0 {
            repeat { folder = DataDirectory.folder(above: folder) } while stat(folder, &status) != 0 && folder != "/"
        }
        if status.st_uid != 0 {
            (user, group) = (status.st_uid, status.st_gid)
        } else if let kho = getpwnam("kho") {
            (user, group) = (kho.pointee.pw_uid, kho.pointee.pw_gid)
        } else {
            return nil
        }
        self.path = path
        missing = Array(sequence(first: path) { DataDirectory.folder(above: $0) }.prefix(while: FileAccess.isMissing))
    }

    /// Gives away the directory, the folders that were made for it, and the node's files in it.
    func give() throws(NodeError) {
        // With the dot, a directory that is named by a link is meant, not the link.
        for folder in missing + [path + "/."] { try give(folder) }
        for name in ["lock", "identity", "identity.new", "state", "log"] { try giveTree(path + "/" + name) }
    }

    private func give(_ path: String) throws(NodeError) {
        guard lchown(path, user, group) == 0 else {
            throw .file(FileError(operation: "chown", path: path, code: errno))
        }
    }

    /// Follows no link.
    private func giveTree(_ path: String) throws(NodeError) {
        var status = stat()
        guard lstat(path, &status) == 0 else { return }
        if status.st_mode & S_IFMT == S_IFDIR, let folder = opendir(path) {
            defer { closedir(folder) }
            while let entry = readdir(folder) {
                let name = withUnsafeBytes(of: entry.pointee.d_name) {
                    String(decoding: $0.prefix { $0 != 0 }, as: UTF8.self)
                }
                if name != ".", name != ".." { try giveTree(path + "/" + name) }
            }
        }
        try give(path)
    }
}
