import Glibc

/// New contents for a file, which wait under a temporary name in its folder until they are complete.
///
/// The name changes at once, so a reader sees the earlier file or the new one. The change is durable only after the
/// caller has synced the folder.
package struct StagedFile: Sendable {
    /// The name that the contents are to get.
    package let path: String
    /// The temporary name.
    package let part: String

    /// Touches no file. The part is `FILE.kho-part` unless another is named, as by writers that hold no lock.
    package init(_ path: String, part: String? = nil) {
        self.path = path
        self.part = part ?? path + ".kho-part"
    }

    /// Writes and syncs the part, which must not exist, with exactly this mode. An error names `path`.
    package func write(_ bytes: [UInt8], mode: mode_t) throws(FileError) {
        do throws(FileError) { try FileAccess.create(part, bytes, mode: mode) } catch {
            throw FileError(operation: error.operation, path: path, code: error.code)
        }
    }

    /// Renames the part to `path`, and so replaces a file of that name.
    package func commit() throws(FileError) {
        guard rename(part, path) == 0 else { throw FileError(operation: "rename", path: path, code: errno) }
    }

    /// Gives the part its name unless a file has it: that throws `EEXIST`. The part stays after any error.
    package func commitIfAbsent() throws(FileError) {
        if link(part, path) == 0 { return discard() }
        guard errno != EEXIST, !FileAccess.exists(path) else {
            throw FileError(operation: "name", path: path, code: EEXIST)
        }
        // Not every file system has hard links.
        do throws(FileError) { try commit() } catch { throw FileError(operation: "name", path: path, code: error.code) }
    }

    /// Removes the part, if it exists.
    package func discard() { unlink(part) }
}
