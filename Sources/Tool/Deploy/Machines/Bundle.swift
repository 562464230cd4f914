import Core
import Localization
import Resources

/// All that one machine gets for one action: the script `apply`, its arguments, and files. Names and values are only in
/// these files, so no shell reads them as commands. It is kept in memory, since it may have secrets.
struct Bundle {
    /// A file that the script installs.
    struct File {
        /// The owner of a secret of root. To the script, the name "root" means a file that all may read.
        static let root: String = "0"

        let path: String
        let bytes: [UInt8]
        /// The user who alone may read it; nil if it is no secret.
        var owner: String?

        init(_ path: String, _ text: String, owner: String? = nil) {
            self.path = path
            bytes = Array(text.utf8)
            self.owner = owner
        }
    }

    private var entries: [(name: String, bytes: [UInt8])]
    /// The time after which the action is aborted.
    let seconds: Int

    /// The deadlines that are not ten minutes, in seconds. The long ones are of actions that may copy all data.
    private static let deadlines: [String: Int] = [
        "look": 240, "reach": 180, "packages": 3_600, "list": 3_600, "position": 3_600, "start": 21_600,
        "backup": 86_400, "drill": 86_400, "recover": 86_400, "restore": 86_400,
    ]

    /// - Parameters:
    ///   - words: a function of `machine.sh`, and its arguments. None has a line feed.
    ///   - packages: the contents of `.deb` files.
    ///   - others: the names of the system's packages to install with them.
    init(_ words: [String], for node: String, files: [File] = [], packages: [[UInt8]] = [], others: [String] = []) {
        seconds = Self.deadlines[words[0]] ?? 600
        func lines(_ lines: [String]) -> [UInt8] { Array(lines.map { $0 + "\n" }.joined().utf8) }
        let language = Localization.current.language == .english ? "en" : "vi"
        entries = files.enumerated().map { ("file-\($0.offset)", $0.element.bytes) }
        entries += packages.enumerated().map { ("package-\($0.offset).deb", $0.element) }
        entries.append(("files", lines(files.map { "\($0.owner ?? "root") \($0.path)" })))
        entries.append(("others", lines(others)))
        entries.append(("seconds", lines([String(seconds)])))
        entries.append(("arguments", lines([language, node] + words)))
        let script = UnsafeRawBufferPointer(start: kho_machine_script_pointer(), count: kho_machine_script_length)
        // It is last, so a transfer that breaks off leaves nothing to run.
        entries.append(("apply", Array(script)))
    }

    /// The bundle as an archive of tar (POSIX ustar).
    var archive: [UInt8] {
        var out: [UInt8] = []
        for (name, bytes) in entries {
            var header = [UInt8](repeating: 0, count: 512)
            func put(_ text: String, at offset: Int) {
                header.replaceSubrange(offset..<offset + text.utf8.count, with: text.utf8)
            }
            func put(_ number: Int, digits: Int, at offset: Int) {
                let octal = String(number, radix: 8)
                put(String(repeating: "0", count: digits - octal.count) + octal + "\0", at: offset)
            }
            put(name, at: 0)
            for (offset, number) in [(100, 0o600), (108, 0), (116, 0)] { put(number, digits: 7, at: offset) }
            put(bytes.count, digits: 11, at: 124)
            put(0, digits: 11, at: 136)
            // The checksum counts its own field as spaces. The type of a regular file follows it.
            put("        0", at: 148)
            put("ustar\u{0}00", at: 257)
            put(header.reduce(0) { $0 + Int($1) }, digits: 6, at: 148)
            out += header
            out += bytes
            out += [UInt8](repeating: 0, count: -bytes.count & 511)
        }
        return out + [UInt8](repeating: 0, count: 1_024)
    }

    /// Writes the bundle into a new folder that only its owner can read.
    func write(to folder: String) throws(FileError) {
        try FileAccess.makeFolders(folder, mode: 0o700)
        for (name, bytes) in entries {
            try FileAccess.create(folder + "/" + name, bytes, mode: name == "apply" ? 0o700 : 0o600)
        }
    }
}
