import Foundation

/// Writes the files of a result so that a failure leaves no part of one, and the earlier files as they were.
package enum WholeFiles {
    /// A file or folder that cannot be written, with the system's reason.
    package struct Failure: Error, CustomStringConvertible {
        package let path: String, reason: String

        init(_ path: String, code: Int32) { (self.path, reason) = (path, String(cString: strerror(code))) }

        package var description: String { "\(path) cannot be written: \(reason)\n  give --out another folder" }
    }

    /// About what the files of a short run take.
    private static let probeBytes = 256 << 10

    /// Makes the folder and writes all files under other names; only then they replace those that are there.
    package static func write(_ files: [(name: String, bytes: Data)], to folder: String) throws(Failure) {
        try make(folder)
        defer { for file in files { unlink(draft(of: file.name, in: folder)) } }
        for file in files {
            let code = put(file.bytes, at: draft(of: file.name, in: folder))
            if code != 0 { throw Failure("\(folder)/\(file.name)", code: code) }
        }
        for file in files where rename(draft(of: file.name, in: folder), "\(folder)/\(file.name)") != 0 {
            let code = errno
            throw Failure("\(folder)/\(file.name)", code: code)
        }
    }

    /// Throws unless a result can be written to the folder now. Leaves nothing behind, not even the folder.
    package static func probe(_ folder: String) throws(Failure) {
        guard !folder.isEmpty else { throw Failure("\"\"", code: ENOENT) }
        var existing = URL(fileURLWithPath: folder)
        while existing.path != "/", !FileManager.default.fileExists(atPath: existing.path) {
            existing = existing.deletingLastPathComponent().standardized
        }
        let path = draft(of: "probe", in: existing.path)
        defer { unlink(path) }
        let code = put(Data(count: probeBytes), at: path)
        if code != 0 { throw Failure(folder, code: code) }
    }

    private static func draft(of name: String, in folder: String) -> String { "\(folder)/.\(name).\(getpid())" }

    private static func make(_ folder: String) throws(Failure) {
        guard !folder.isEmpty else { throw Failure("\"\"", code: ENOENT) }
        var path = folder.hasPrefix("/") ? "" : "."
        for name in folder.split(separator: "/") {
            path += "/" + name
            guard mkdir(path, 0o777) != 0 else { continue }
            let code = errno
            if !FileManager.default.fileExists(atPath: path) { throw Failure(folder, code: code) }
        }
    }

    /// Returns 0, or the `errno` of what failed.
    private static func put(_ bytes: Data, at path: String) -> Int32 {
        guard let file = fopen(path, "we") else { return errno }
        let code = fwrite([UInt8](bytes), 1, bytes.count, file) == bytes.count ? 0 : errno
        return fclose(file) == 0 ? code : errno
    }
}
