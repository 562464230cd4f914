import Core
import Glibc

/// The user to whom root gives a data directory that it fills, so that `khod` can open it.
struct DirectoryOwner {
    private let path: String
    private let user: uid_t
    private let group: gid_t
    /// The directory and those above it that do not exist yet.
    private let missing: [String]

    /// Finds the owner of the directory, else of the folder above it, else the user `kho`. Nil if the caller is not
    /// root, or if there is no such user. To be called before the directory is made.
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
        for folder in missing { try give(folder, in: AT_FDCWD, shown: folder) }
        let directory = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
        guard directory >= 0 else { throw .file(FileError(operation: "open", path: path, code: errno)) }
        defer { close(directory) }
        for name in ["lock", "identity", "identity.new", "state", "log", "fences", GapFile.name, EarlierTerms.name] {
            try giveTree(name, in: directory, shown: path + "/" + name)
        }
        try give(".", in: directory, shown: path)
    }

    /// A name that does not exist is no error.
    private func give(_ name: String, in folder: Int32, shown: String) throws(NodeError) {
        guard fchownat(folder, name, user, group, AT_SYMLINK_NOFOLLOW) == 0 || errno == ENOENT else {
            throw .file(FileError(operation: "chown", path: shown, code: errno))
        }
    }

    /// Walks by descriptors, so that a folder that its new owner replaces by a link leads nowhere else.
    private func giveTree(_ name: String, in parent: Int32, shown: String) throws(NodeError) {
        let descriptor = openat(parent, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC)
        if descriptor >= 0, let folder = fdopendir(descriptor) {
            defer { closedir(folder) }
            while let entry = readdir(folder) {
                let name = withUnsafeBytes(of: entry.pointee.d_name) {
                    String(decoding: $0.prefix { $0 != 0 }, as: UTF8.self)
                }
                if name != ".", name != ".." { try giveTree(name, in: descriptor, shown: shown + "/" + name) }
            }
        }
        try give(name, in: parent, shown: shown)
    }
}
