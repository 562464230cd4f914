import Archive
import Console
import Core

/// Sends a node's backups to the off-site store. Owned by one thread; it blocks.
///
/// A bucket expires backups by age, also when no new ones come. So the newest gets a copy that no rule expires.
package struct BackupSender {
    private static let lastName: String = "backup.kho"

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

    /// One round. It sends nothing until `PieceSender` has inspected all series.
    package mutating func send(inspected: Set<String>) throws(CommandError) {
        let names = try folder.names(in: "outbox").filter { $0.hasSuffix(".kho") }
        guard try inspected.isSuperset(of: folder.series()) else { return }
        uncopied = names.last ?? uncopied
        guard try delivery.deliver([("", names)]) else { return }
        guard let newest = uncopied, !store.isFolder else { return }
        // The copy stays as it is until the node has found its fetched pieces to be of its own history.
        for piece in try folder.paths(below: "fetched/pieces", depth: 4) {
            if newest.hasPrefix(piece.split(separator: "/")[3] + "-") { return }
        }
        try store.copy(newest, to: "last/" + Self.lastName)
        // rclone copies nothing if its HEAD request fails, and ends with status 0. A backup that has expired has no size.
        let bytes = try store.confirmedListing(of: "").first { $0.name == newest }?.bytes
        let copy = try store.list("last").first { $0.name == Self.lastName }
        guard bytes == nil || copy?.bytes == bytes else {
            throw store.failure("the file has not arrived", at: "last/" + Self.lastName)
        }
        uncopied = nil
    }
}
