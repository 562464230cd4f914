import Archive
import Console
import Core
import Localization
import NodeFiles

/// Where an archive and its key are. What the command line leaves out is taken from the folder of `kho start` that
/// holds the context's certificate.
package struct ArchivePlace {
    package let folder: String
    package let key: String

    /// - Parameter settings: read only if something is left out.
    package init(folder: String?, key: String?, settings: () throws(CommandError) -> Settings) throws(CommandError) {
        if let folder, let key {
            (self.folder, self.key) = (folder, key)
            return
        }
        guard let started = StartFolder.current(try settings()) else {
            throw .usage("name the archive's directory, and its key with --backup-key")
        }
        let node: NodeConfiguration = try StartLayout(started).storage
        guard let folder = folder ?? node.archive?.folder, let key = key ?? node.backupKey else {
            throw .configuration(
                "\(started.path) has no archive", details: ["one can be added for the writes from now on"],
                remedy: .verbatim("\(started.command("stop")) && \(started.command("start")) --archive"))
        }
        (self.folder, self.key) = (folder, key)
    }

    /// The node of a `kho start` that requires encryption, if its folder holds this file or the context's certificate.
    package static func nodeRequiringEncryption(of file: String?, settings: Settings?) -> NodeConfiguration? {
        let path: String = file.map { Paths.absolute($0) } ?? ""
        let above: [StartFolder] = path.ranges(of: "/").dropFirst().map { StartFolder(String(path[..<$0.lowerBound])) }
        return (above.filter { (try? $0.stage()) != nil } + [settings.flatMap(StartFolder.current)].compactMap(\.self))
            .compactMap { try? NodeConfiguration.load($0.file("n1.toml"), isStandalone: true) }.first {
                $0.encryption == .required
            }
    }
}
