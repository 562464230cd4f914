import Archive
import Console
import Core

/// Sends a node's backups to the off-site store. Owned by one thread; it blocks.
///
/// A bucket expires backups by age, also when no new ones come. So the newest gets a copy that no rule expires.
package struct BackupSender {
    private static let lastPath: String = "last/backup.kho"

    private let folder: SenderFolder
    private let store: any RemoteStore
    private var delivery: OutboxDelivery
    /// The newest backup that has no such copy yet.
    private var uncopied: String?

    package init(from folder: ArchiveFolder, to store: any RemoteStore) {
        self.folder = SenderFolder(path: folder.path, disk: folder.disk)
        self.store = store
        delivery = OutboxDelivery(from: self.folder, to: store)
    }

    /// One round. Call it only after `PieceSender.inspect` has succeeded.
    package mutating func send() throws(CommandError) {
        let names = try folder.names(in: "outbox").filter { $0.hasSuffix(".kho") }
        uncopied = names.last ?? uncopied
        try delivery.deliver(names, in: "")
        guard let newest = uncopied, !store.isFolder else { return }
        // The copy stays as it is until the node has found its fetched pieces to be of its own history.
        for piece in try folder.paths(below: "fetched/pieces", levels: 4) {
            if newest.hasPrefix(piece.split(separator: "/")[3] + "-") { return }
        }
        try store.copy(newest, to: Self.lastPath)
        uncopied = nil
    }
}
