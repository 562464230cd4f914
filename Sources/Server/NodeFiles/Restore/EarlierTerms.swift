import Core

/// The folder `before` of a new cluster's first data directory. It lists the rights that were narrowed there, and has
/// the files that take this back. No node reads it.
package struct EarlierTerms: Sendable {
    /// A file of the folder.
    package typealias File = (name: String, bytes: [UInt8])

    static let name: String = "before"
    package let path: String

    package init(directory: String) { path = directory + "/" + Self.name }

    /// Replaces the folder durably. Without files there is none.
    func write(_ files: [File]) throws(RestoreError) {
        FileAccess.removeTree(path)
        guard !files.isEmpty else { return }
        do throws(FileError) {
            try FileAccess.makeFolders(path)
            for file in files { try FileAccess.replace(path + "/" + file.name, file.bytes) }
        } catch { throw .node(.file(error)) }
    }
}
