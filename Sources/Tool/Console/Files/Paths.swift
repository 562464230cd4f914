import Glibc

/// Paths as people give them.
package enum Paths {
    /// The path from the root, so that it means the same from another folder.
    package static func absolute(_ path: String) -> String {
        if path.utf8.first == UInt8(ascii: "/") { return path }
        guard let folder = getcwd(nil, 0) else { return path }
        defer { free(folder) }
        return String(cString: folder) + "/" + path
    }

    /// A name that no file has, for a remedy that writes one: `system.key`, else `system-2.key`, and so on.
    package static func unusedName(_ stem: String, _ suffix: String) -> String {
        var status = stat()
        var (name, number) = (stem + suffix, 1)
        while lstat(name, &status) == 0 {
            number += 1
            name = "\(stem)-\(number)\(suffix)"
        }
        return name
    }

    /// Whether this is a regular file of at least so many bytes.
    package static func hasContents(_ path: String, bytes: Int = 1) -> Bool {
        var status = stat()
        return stat(path, &status) == 0 && status.st_mode & S_IFMT == S_IFREG && status.st_size >= bytes
    }
}
