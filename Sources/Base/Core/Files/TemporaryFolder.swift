import Glibc

/// A new folder that only this user may enter. It is removed with its contents when its owner releases it.
package final class TemporaryFolder: Sendable {
    package let path: String

    /// Makes `prefix-XXXXXX` in `folder`; without one, in `TMPDIR` or `/tmp`.
    package init(prefix: String, in folder: String? = nil) throws(FileError) {
        let base = folder ?? getenv("TMPDIR").map { String(cString: $0) } ?? "/tmp"
        var template = Array("\(base)/\(prefix)-XXXXXX".utf8CString)
        guard mkdtemp(&template) != nil else { throw FileError(operation: "write", path: base, code: errno) }
        path = String(decoding: template.dropLast().map { UInt8(bitPattern: $0) }, as: UTF8.self)
    }

    /// Removes the folder now; does nothing the second time.
    package func remove() { FileAccess.removeTree(path) }

    deinit { remove() }
}
