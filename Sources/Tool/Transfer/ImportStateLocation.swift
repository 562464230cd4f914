import Core
import Cryptography
import Glibc

/// Where the state of an import is kept: beside its file or, if that folder is not writable, in the user's state
/// folder.
package enum ImportStateLocation {
    /// The path for a new state; nil, with the reason, if no folder is writable.
    package static func path(for file: String) -> (path: String?, obstacle: FileError?) {
        let beside = file + ".kho-import"
        guard let obstacle = obstacle(toWritingBeside: file) else { return (beside, nil) }
        guard let own = ownPath(for: file) else { return (nil, obstacle) }
        return (own, nil)
    }

    /// The path of an existing state.
    package static func existing(for file: String) -> String? {
        [file + ".kho-import", ownPath(for: file, creating: false)].compactMap { $0 }.first { isRegular($0) }
    }

    /// A symbolic link in the state's place may lead to somebody else's file.
    private static func isRegular(_ path: String) -> Bool {
        var status = stat()
        return lstat(path, &status) == 0 && status.st_mode & S_IFMT == S_IFREG
    }

    private static func obstacle(toWritingBeside file: String) -> FileError? {
        let folder =
            file.utf8.lastIndex(of: UInt8(ascii: "/")).map { String(decoding: file.utf8[...$0], as: UTF8.self) } ?? "."
        return access(folder, W_OK | X_OK) == 0 ? nil : FileError(operation: "write to", path: folder, code: errno)
    }

    /// The path in `$XDG_STATE_HOME/kho`, else `~/.local/state/kho` (XDG Base Directory Specification), under a name
    /// made of the file's path.
    private static func ownPath(for file: String, creating: Bool = true) -> String? {
        func variable(_ name: String) -> String? {
            getenv(name).map { String(cString: $0) }.flatMap { $0.utf8.first == UInt8(ascii: "/") ? $0 : nil }
        }
        guard let folder = variable("XDG_STATE_HOME") ?? variable("HOME").map({ $0 + "/.local/state" }),
            let real = realpath(file, nil)
        else { return nil }
        defer { free(real) }
        let own = folder + "/kho"
        if creating {
            for end in own.utf8.indices.dropFirst() where own.utf8[end] == UInt8(ascii: "/") {
                mkdir(String(decoding: own.utf8[..<end], as: UTF8.self), 0o700)
            }
            mkdir(own, 0o700)
            guard access(own, W_OK | X_OK) == 0 else { return nil }
        }
        let digest = Hex.encode(Array(SHA256.digest(of: Array(String(cString: real).utf8)).bytes.prefix(12)))
        return "\(own)/\(digest).kho-import"
    }
}
