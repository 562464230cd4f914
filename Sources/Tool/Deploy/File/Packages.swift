import Console
import Core
import Localization

/// The folder of Kho's Debian packages.
struct Packages {
    struct Package {
        let name: String
        let version: String
        let architecture: String
        let path: String
    }

    private let all: [Package]
    /// That of `khod`, which all of them have.
    let version: String

    /// Has `dpkg-deb` read each file. Throws unless the folder has one release.
    init(in folder: String) throws {
        let remedy: Message = "put the .deb files of one release there, or correct packages in the file"
        var all: [Package] = []
        for name in ((try? SystemDisk.shared.names(in: folder)) ?? []).sorted() where name.hasSuffix(".deb") {
            let path = Paths.absolute(folder + "/" + name)
            let reader = try Program(["dpkg-deb", "--showformat=${Package} ${Version} ${Architecture}", "--show", path])
            let words = reader.wait() == 0 ? reader.output.split(separator: " ").map(String.init) : []
            guard words.count == 3 else {
                throw CommandError.badData("\(path) is not a Debian package", details: reader.lastErrors)
            }
            guard Self.names.contains(words[0]) else { continue }
            all.append(Package(name: words[0], version: words[1], architecture: words[2], path: path))
        }
        guard let node = all.first(where: { $0.name == "khod" }) else {
            throw CommandError.configuration("\(folder) lacks the package \("khod")", remedy: remedy)
        }
        guard all.allSatisfy({ $0.version == node.version }) else {
            throw CommandError.configuration("\(folder) has packages of several releases", remedy: remedy)
        }
        self.all = all
        version = node.version
    }

    private static let names: [String] = ["kho", "khod", "kho-http", "kho-bench"]

    /// The packages that a machine needs, and those that it has: all are upgraded together.
    static func names(for node: ClusterFile.Node, _ report: MachineReport?) -> [String] {
        names.filter { name in
            ["kho", "khod"].contains(name) || name == "kho-http" && !node.gateways.isEmpty
                || report?.version(of: name) != nil
        }
    }

    /// - Parameter architecture: nil takes any.
    func package(_ name: String, for architecture: String?) -> Package? {
        all.first { $0.name == name && $0.architecture == architecture ?? $0.architecture }
    }

    /// Whether this release is older, by its three numbers and that of its build.
    func precedes(_ other: String) -> Bool { Self.isOlder(version, than: other) }

    /// Whether a release is before the last one, so that this program cannot talk to its nodes.
    static func isOutdated(_ version: String) -> Bool {
        isOlder(version, than: Level.oldestServed.release ?? Version.current)
    }

    private static func isOlder(_ version: String, than other: String) -> Bool {
        func numbers(_ version: String) -> [Int] { version.split { !$0.isNumber }.prefix(4).compactMap { Int($0) } }
        return numbers(version).lexicographicallyPrecedes(numbers(other))
    }

    /// Whether this release can run a cluster of the level.
    func knows(level: Int64) -> Bool {
        // A level that this program does not know is newer than it.
        !precedes(Level(rawValue: UInt16(clamping: level)).release ?? Version.current)
    }
}
