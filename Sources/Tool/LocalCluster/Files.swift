import Core
import Glibc

/// The few file calls that a local cluster needs.
package enum Files {
    package static func text(_ path: String) throws(ProcessError) -> String { String(decoding: try bytes(path), as: UTF8.self) }

    package static func bytes(_ path: String) throws(ProcessError) -> [UInt8] {
        let file = open(path, O_RDONLY | O_CLOEXEC)
        guard file >= 0 else { throw .file(path, errno: errno) }
        defer { close(file) }
        var all: [UInt8] = []
        var buffer = [UInt8](repeating: 0, count: 1 << 16)
        while true {
            let n = read(file, &buffer, buffer.count)
            guard n >= 0 else { throw .file(path, errno: errno) }
            if n == 0 { return all }
            all += buffer[..<n]
        }
    }

    package static func write(_ text: String, to path: String) throws(ProcessError) { try write(Array(text.utf8), to: path) }

    package static func write(_ bytes: [UInt8], to path: String) throws(ProcessError) {
        let file = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0o644)
        guard file >= 0 else { throw .file(path, errno: errno) }
        defer { close(file) }
        var done = 0
        while done < bytes.count {
            let n = bytes.withUnsafeBytes { Glibc.write(file, $0.baseAddress! + done, bytes.count - done) }
            guard n > 0 else { throw .file(path, errno: errno) }
            done += n
        }
    }

    package static func makeFolder(_ path: String) throws(ProcessError) {
        guard mkdir(path, 0o755) == 0 || errno == EEXIST else { throw .file(path, errno: errno) }
    }

    package static func exists(_ path: String) -> Bool { access(path, F_OK) == 0 }

    /// Names in the folder, sorted; none if there is no such folder.
    package static func names(in folder: String) -> [String] {
        guard let handle = opendir(folder) else { return [] }
        defer { closedir(handle) }
        var names: [String] = []
        while let entry = readdir(handle) {
            let name = withUnsafePointer(to: &entry.pointee.d_name) {
                $0.withMemoryRebound(to: CChar.self, capacity: 256) { String(cString: $0) }
            }
            if name != "." && name != ".." { names.append(name) }
        }
        return names.sorted()
    }
}
