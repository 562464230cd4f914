import Core
import Glibc

/// The folder `later`, which release 0.5.0 leaves in a data directory that it restores to an earlier moment. Such a
/// state has not passed the `RestoreGate`, so the node adds no member until somebody has reviewed its rights.
package struct RightsReview: Sendable {
    static let name: String = "later"
    package let path: String

    package init(directory: String) { path = directory + "/" + Self.name }

    /// Also true if the folder cannot be examined.
    package var isDue: Bool { !FileAccess.isMissing(path) }

    /// Removes the folder durably.
    package func end() throws(FileError) {
        FileAccess.removeTree(path)
        guard rmdir(path) == 0 || errno == ENOENT else { throw FileError(operation: "remove", path: path, code: errno) }
        try FileAccess.syncFolder(of: path)
    }
}
