import Console
import Core
import Glibc
import Localization
import NodeFiles
import Replay
import Volumes

/// Where a command decrypts a backup or an archive. An unlinked file stays in its disk's blocks, so the place should be
/// encrypted or in memory. Keep the value for as long as the copy exists: it holds off the node's rewrite.
package struct ScratchPlace: Sendable {
    package let path: String
    /// The bytes that must stay free there.
    private var reserveBytes: Int = 0
    private var exclusion: RewriteExclusion?

    /// A folder as it is, for output that the user has asked for in plain form.
    init(unchecked path: String) { self.path = path }

    /// The place of a command that is given a node: `--scratch`, or else the node's scratch folder.
    package init(_ given: String?, of node: NodeConfiguration) throws(CommandError) {
        let own: NodeScratch = .init(node)
        path = given ?? own.path
        try Self.admit(path, for: node, isGiven: given != nil)
        do throws(FileError) { if given == nil { try own.make() } } catch { throw Self.failure(error) }
        try yield(to: node)
    }

    /// The place for the restoration of a node, which does not run: `--scratch`, or else its disk.
    package init(_ given: String?, restoring node: NodeConfiguration) throws(CommandError) {
        path = given ?? DirectoryRestore.scratch(of: node)
        try Self.admit(path, for: node, isGiven: given != nil)
    }

    /// The place of a command that may run on any machine: `--scratch`, or else the best that the machine has.
    ///
    /// - Parameter sealedBytes: the size of the files that the state is made of.
    package init(_ given: String?, on machine: ScratchDefaults = .init(), sealedBytes: () -> Int) throws(CommandError) {
        machine.removeLeftovers()
        let node: NodeConfiguration? = machine.node
        path = given ?? machine.folder(sealedBytes: sealedBytes)
        if let node, given == nil, node.encryption == .required || path == NodeScratch(node).path {
            try Self.admit(path, for: node, isGiven: false)
        } else {
            Self.warnIfExposed(path)
        }
        let isDefault: Bool = given == nil && machine.chosen == nil
        if isDefault, path == ScratchDefaults.memory {
            reserveBytes = machine.memoryReserveBytes
        } else if let node, FileAccess.exists(node.data), isDefault || path == NodeScratch(node).path {
            try yield(to: node)
        }
    }

    /// Makes a private folder there.
    func makeFolder() throws(CommandError) -> ScratchFolder {
        do throws(FileError) { return try ScratchFolder(in: path, leaving: reserveBytes) } catch {
            throw Self.failure(error)
        }
    }

    /// On the node's disk, its rewrite and its free space come first.
    private mutating func yield(to node: NodeConfiguration) throws(CommandError) {
        guard Volume(of: path).sharesFileSystem(with: Volume(of: node.data)) else { return }
        reserveBytes = node.archiveFreeBytesMin
        exclusion = try RewriteExclusion(node: node.name, data: node.data)
    }

    /// Applies the node's `[storage] encryption` to the folder.
    private static func admit(_ path: String, for node: NodeConfiguration, isGiven: Bool) throws(CommandError) {
        let volume: Volume = .init(of: path)
        guard !volume.hidesTemporaryFiles else { return }
        guard node.encryption != .required else {
            throw .configuration(
                .relayed(EncryptionPolicy.refusal(volume.protection.finding(path))),
                remedy: "--scratch with a directory on an encrypted volume")
        }
        // The node's own volume has all records anyway, and kho cluster health reports it.
        if isGiven || volume != Volume(of: node.data) { warnIfExposed(path) }
    }

    private static func warnIfExposed(_ path: String) {
        let volume: Volume = .init(of: path)
        // Nothing is written to a folder that is missing.
        guard !volume.hidesTemporaryFiles, FileAccess.exists(path) else { return }
        let finding: Message = .relayed(volume.protection.finding(path))
        StandardStreams.warn(
            "\(finding), so its disk may keep the decrypted data; use --scratch with a directory on an encrypted volume"
        )
    }

    private static func failure(_ error: FileError) -> CommandError {
        guard !error.isDiskFull else { return CommandError(ReplayError.diskFull(path: error.path)) }
        return .file(error, remedy: "--scratch with a directory that you can write to")
    }
}

extension CommandError {
    init(_ shortage: ScratchShortage) {
        let remedy: Message =
            switch shortage {
            case .reserve: "--scratch with a directory that has more free space"
            case .addressSpace: .verbatim("ulimit -v unlimited")
            }
        if case .reserve(let path, _) = shortage, path == ScratchDefaults.memory {
            self = .file("a decrypted copy in \(path) would take more than half of the free memory", remedy: remedy)
        } else {
            self = .file(.relayed(shortage.description), remedy: remedy)
        }
    }
}
