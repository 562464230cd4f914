import Core
import Glibc

/// Where the paths in a configuration file lead: a relative one begins at the folder of the file.
///
/// The first release began at the working directory. What is there and not beside the file is still found, with a
/// warning.
package struct ConfigurationFolder {
    private let file: String
    /// The folder, with a slash at its end; empty for the working directory.
    private let folder: String
    /// A line for each path that was found in the working directory: what it is, and what to write instead.
    package private(set) var warnings: [String] = []

    package init(of file: String) {
        self.file = file
        var status = stat()
        // What comes through a pipe, as `/dev/fd/63`, has no folder of its own.
        let isFile = stat(file, &status) == 0 && status.st_mode & S_IFMT == S_IFREG
        folder = isFile ? Self.folder(of: file) : ""
    }

    /// The path relative to the file's folder, without trying the working directory.
    package func beside(_ path: String) -> String { path.utf8.starts(with: "/".utf8) ? path : folder + path }

    /// The path as the program has to use it.
    package mutating func path(_ path: String, of key: String) -> String {
        let beside = beside(path)
        guard beside != path else { return path }
        guard FileAccess.isMissing(beside), FileAccess.exists(path) else { return beside }
        warnings.append(
            "\(file): \(key) was found in the working directory, not in \(folder); write \(key) = \"\(Self.absolute(path))\""
        )
        return path
    }

    private static func folder(of path: String) -> String {
        path.utf8.lastIndex(of: UInt8(ascii: "/")).map { String(decoding: path.utf8[...$0], as: UTF8.self) } ?? ""
    }

    private static func absolute(_ path: String) -> String {
        guard let folder = getcwd(nil, 0) else { return path }
        defer { free(folder) }
        return String(cString: folder) + "/" + path
    }
}
