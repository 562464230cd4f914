import Catalogue
import Core
import Glibc
import Store

/// The folder `later` in a restored data directory whose level cannot close the cluster. The state may lack erasures
/// and withdrawals, so the node adds no member until somebody has reviewed its rights.
package struct RightsReview: Sendable {
    static let name: String = "later"
    package let path: String

    package init(directory: String) { path = directory + "/" + Self.name }

    /// Also true if the folder cannot be examined.
    package var isDue: Bool { !FileAccess.isMissing(path) }

    /// Makes the folder durably, if the verdict would close a cluster of a later level.
    func begin(for verdict: Founding.Verdict, at level: Level) throws(RestoreError) {
        guard verdict.closing != nil, !level.knowsClosings else { return }
        do throws(FileError) {
            try FileAccess.makeFolders(path)
            try FileAccess.syncFolder(of: path)
        } catch { throw .node(.file(error)) }
    }

    /// Removes the folder durably.
    package func end() throws(FileError) {
        FileAccess.removeTree(path)
        guard rmdir(path) == 0 || errno == ENOENT else { throw FileError(operation: "remove", path: path, code: errno) }
        try FileAccess.syncFolder(of: path)
    }
}
