import Console
import Core
import Cryptography

/// Moves files from the outbox to the store. Owned by one thread; its methods block.
///
/// A file leaves the outbox only when the store has its bytes. A name that the store has is never uploaded to: the
/// listing must lack it, and the upload checks once more.
struct OutboxDelivery {
    /// How a stored file relates to the outbox's file of the same name.
    enum Likeness {
        case same
        /// It is shorter, and equal as far as it goes.
        case beginning
        case different
    }

    /// Files of one upload.
    private static let batchFiles: Int = 500
    /// Folders whose listings are kept. Each series adds to one folder a day.
    private static let listingsMax: Int = 16

    private let folder: SenderFolder
    private let store: any RemoteStore
    /// A day has up to 17,000 pieces, so it is listed once, and again after any failure. Own uploads are added.
    private var listings: [String: Set<String>] = [:]

    init(from folder: SenderFolder, to store: any RemoteStore) {
        self.folder = folder
        self.store = store
    }

    /// `NAME~HASH`: the name beside a stored file that has other bytes.
    static func secondName(of path: String, for bytes: [UInt8]) -> String {
        path + "~" + SHA256.digest(of: bytes).description.prefix(16)
    }

    /// Delivers these files of one folder, in their order. The top of the store is the folder "".
    mutating func deliver(_ names: [String], in directory: String) throws(CommandError) {
        guard !names.isEmpty else { return }
        if listings.count > Self.listingsMax { listings = [:] }
        func path(_ name: String) -> String { directory.isEmpty ? name : directory + "/" + name }
        var taken = listings.removeValue(forKey: directory)
        var stored: [StoredFile] = []
        if taken.map({ names.contains(where: $0.contains) }) ?? true {
            stored = try store.confirmedListing(of: directory)
            taken = Set(stored.map(\.name))
        }
        let new = names.filter { taken?.contains($0) == false }.map(path)
        for start in stride(from: 0, to: new.count, by: Self.batchFiles) {
            let batch = Array(new[start...].prefix(Self.batchFiles))
            try store.upload(batch, from: folder.path + "/outbox")
            try finish(batch, storedAs: batch)
        }
        let waiting = Set(names)
        for file in stored where waiting.contains(file.name) {
            try settle(path(file.name), likeness: likeness(of: file, in: directory, to: path(file.name)))
        }
        listings[directory] = taken?.union(names)
    }

    /// Handles a file whose name the store has: after a crash, or since this folder is new or was put back.
    private func settle(_ path: String, likeness: Likeness) throws(CommandError) {
        var stored = path
        if likeness == .beginning, store.isFolder {
            try store.remove(path)
            try store.upload([path], from: folder.path + "/outbox")
        } else if likeness != .same {
            guard path.hasSuffix(".piece"), let bytes = try folder.bytes(of: "outbox/" + path) else {
                throw CommandError.file("the store has another file of this name").at(store.address + "/" + path)
            }
            // Readers compare the two.
            stored = Self.secondName(of: path, for: bytes)
            try store.write(bytes, to: stored)
        }
        try finish([path], storedAs: [stored])
    }

    private func finish(_ paths: [String], storedAs stored: [String]) throws(CommandError) {
        try store.sync(stored)
        for path in paths { try folder.remove("outbox/" + path) }
    }

    /// Compares part by part, since a backup may be larger than the memory.
    private func likeness(of file: StoredFile, in directory: String, to path: String) throws(CommandError) -> Likeness {
        guard let own = try folder.open("outbox/" + path) else { return .different }
        var offset = 0
        var isEqual = true
        var failure: DiskError?
        try store.read(file, in: directory) { part in
            do throws(DiskError) {
                if isEqual { isEqual = try own.read(part.count, at: offset) == part }
            } catch { failure = error }
            offset += part.count
        }
        do throws(DiskError) {
            if let failure { throw failure }
            return try !isEqual ? .different : own.size() == offset ? .same : .beginning
        } catch { throw CommandError(archiveFolder: error) }
    }
}
