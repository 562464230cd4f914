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

    /// The waiting files of one folder of the outbox, ascending. The top is the folder "".
    typealias Waiting = (directory: String, names: [String])

    /// Files of one upload, and taken names that one round compares. New files wait for no more comparisons.
    private static let batchFiles: Int = 500
    /// Listings that are kept of folders in which nothing waits. Each series adds to one folder a day.
    private static let idleListingsMax: Int = 16

    private let folder: SenderFolder
    private let store: any RemoteStore
    /// The sizes of a folder's stored files, by name. A day has up to 17,000 pieces, so it is listed once, and again
    /// after a failure. Own uploads are added.
    private var listings: [String: [String: Int]] = [:]

    init(from folder: SenderFolder, to store: any RemoteStore) {
        self.folder = folder
        self.store = store
    }

    /// `NAME~HASH`: the name beside a stored file that has other bytes.
    static func secondName(of path: String, for bytes: [UInt8]) -> String {
        path + "~" + SHA256.digest(of: bytes).description.prefix(16)
    }

    /// Uploads the new files, and then compares a batch of the others. Returns whether no file is left.
    ///
    /// A file that fails holds back no other, and its error is thrown at the end. Only a failed listing ends the round.
    mutating func deliver(_ all: [Waiting]) throws(CommandError) -> Bool {
        let waiting = all.filter { !$0.names.isEmpty }
        if listings.count > waiting.count + Self.idleListingsMax { listings = [:] }
        var failure: CommandError?
        func attempt(in directory: String, _ work: () throws(CommandError) -> Void) {
            do throws(CommandError) { try work() } catch {
                failure = failure ?? error
                listings[directory] = nil
            }
        }

        var taken: [(directory: String, file: StoredFile)] = []
        for (directory, names) in waiting {
            if listings[directory] == nil { listings[directory] = try sizes(in: directory) }
            let stored = listings[directory] ?? [:]
            var new: [(name: String, bytes: Int)] = []
            for name in names {
                if let bytes = stored[name] {
                    taken.append((directory, StoredFile(name: name, bytes: bytes, storedAt: "")))
                    continue
                }
                do throws(CommandError) {
                    if let bytes = try folder.size(of: "outbox/" + Self.path(name, in: directory)) {
                        new.append((name, bytes))
                    }
                } catch { failure = failure ?? error }
            }
            for start in stride(from: 0, to: new.count, by: Self.batchFiles) {
                attempt(in: directory) { () throws(CommandError) in
                    try upload(Array(new[start...].prefix(Self.batchFiles)), to: directory)
                }
            }
        }

        let batch = taken.prefix(Self.batchFiles).map {
            ($0.directory, $0.file, Self.path($0.file.name, in: $0.directory))
        }
        let same = batch.isEmpty ? [] : Set(try store.matching(batch.map(\.2), in: folder.path + "/outbox"))
        if !same.isEmpty { try finish(same.sorted(), storedAs: same.sorted()) }
        for (directory, file, path) in batch where !same.contains(path) {
            attempt(in: directory) { () throws(CommandError) in
                try settle(path, likeness: likeness(of: file, in: directory, to: path))
            }
        }
        if let failure { throw failure }
        return batch.count == taken.count
    }

    private static func path(_ name: String, in directory: String) -> String {
        directory.isEmpty ? name : directory + "/" + name
    }

    private func sizes(in directory: String) throws(CommandError) -> [String: Int] {
        let files = try store.confirmedListing(of: directory)
        return Dictionary(files.map { ($0.name, $0.bytes ?? 0) }) { first, _ in first }
    }

    private mutating func upload(_ files: [(name: String, bytes: Int)], to directory: String) throws(CommandError) {
        let paths = files.map { Self.path($0.name, in: directory) }
        try store.upload(paths, from: folder.path + "/outbox")
        // A backup goes in parts. Before 1.56, an rclone that a signal stops aborts those, and ends with status 0.
        if directory.isEmpty {
            let stored = try sizes(in: directory)
            if let lacking = files.first(where: { stored[$0.name] != $0.bytes }) {
                throw store.failure("the file has not arrived", at: lacking.name)
            }
        }
        for file in files { listings[directory]?[file.name] = file.bytes }
        try finish(paths, storedAs: paths)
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
        } catch { throw CommandError(disk: error) }
    }
}
