import Glibc

/// Finds the name to rename a new file to, so that a symbolic link stays a link and its target gets the contents.
package enum SymbolicLinks {
    /// The name that the links lead to, which need not exist.
    ///
    /// - Parameter isLast: whether a link is returned instead of followed.
    package static func target(of path: String, stoppingAt isLast: (String) -> Bool) -> String {
        var path = path
        var buffer = [CChar](repeating: 0, count: Int(PATH_MAX))
        // The kernel follows as many.
        for _ in 0..<40 {
            let count = readlink(path, &buffer, buffer.count)
            guard count > 0, !isLast(path) else { break }
            let link = String(decoding: buffer[..<count].map { UInt8(bitPattern: $0) }, as: UTF8.self)
            path = link.utf8.starts(with: "/".utf8) ? link : split(path).folder + link
        }
        return path
    }

    /// The name that the links lead to, but `path` itself if it leads to a device or the like, which a rename must not
    /// replace.
    package static func file(at path: String) -> String {
        var status = stat()
        return target(of: path) { stat($0, &status) == 0 && status.st_mode & S_IFMT != S_IFREG }
    }

    /// The absolute path without links; nil if nothing is there.
    package static func resolved(_ path: String) -> String? {
        guard let real = realpath(path, nil) else { return nil }
        defer { free(real) }
        return String(cString: real)
    }

    /// Splits a path at its last slash. The folder ends with a slash.
    package static func split(_ path: String) -> (folder: String, name: String) {
        guard let slash = path.utf8.lastIndex(of: UInt8(ascii: "/")) else { return ("./", path) }
        return (
            String(decoding: path.utf8[...slash], as: UTF8.self),
            String(decoding: path.utf8[slash...].dropFirst(), as: UTF8.self)
        )
    }
}
