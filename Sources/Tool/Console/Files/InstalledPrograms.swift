import Core
import Glibc

/// Kho's programs beside this one: in `/usr/lib/kho`, or in a build folder.
package enum InstalledPrograms {
    /// This program, without symbolic links.
    package static let own = SymbolicLinks.resolved("/proc/self/exe") ?? "./kho"
    /// The folder of this program.
    package static let folder = String(SymbolicLinks.split(own).folder.dropLast())

    /// How a person calls this program: by its name if the shell finds it so.
    package static var command: String {
        let candidates = (Environment.value("PATH") ?? "").utf8.split(separator: UInt8(ascii: ":"))
            .map { String(Substring($0)) + "/kho" }
        return candidates.first { access($0, X_OK) == 0 }.flatMap(SymbolicLinks.resolved) == own ? "kho" : own
    }

    /// Where the program of this name is expected.
    package static func path(_ name: String) -> String { "\(folder)/\(name)" }
    /// Whether the program of this name is installed.
    package static func has(_ name: String) -> Bool { access(path(name), X_OK) == 0 }

    /// Throws unless all are there. Each is in the Debian package of its name.
    package static func expect(_ names: String...) throws(CommandError) {
        let missing = names.filter { !has($0) }.joined(separator: ", ")
        guard missing.isEmpty else {
            throw .file(
                "these programs are not installed in \(folder): \(missing)",
                remedy: "install the Debian packages of the same names, or build them with Cluster/build")
        }
    }
}
