import Console
import Core
import Localization

/// A file or a folder in a listing of the off-site store.
package struct StoredFile: Equatable, Sendable {
    package let name: String
    /// Nil for a folder.
    package let bytes: Int?
    /// When the store took the file, as a text that sorts by time.
    package let storedAt: String

    package init(name: String, bytes: Int?, storedAt: String) {
        self.name = name
        self.bytes = bytes
        self.storedAt = storedAt
    }
}

/// The off-site store as the sender and `StoreCopy` use it. Paths are relative to its top. All methods block.
///
/// A call that throws may have taken effect. A call that returns may have left something out, so the sender reads only
/// through `confirmedListing` and `read(_:in:_:)`.
package protocol RemoteStore {
    /// The store's address, for messages.
    var address: String { get }
    /// Whether it is a directory of this machine. There an interrupted upload leaves the beginning of its file.
    var isFolder: Bool { get }

    /// A folder that does not exist is empty. Throws if the top does not exist.
    func list(_ folder: String) throws(CommandError) -> [StoredFile]
    /// Passes the file's bytes in parts. A missing file may read as empty.
    func download(_ path: String, _ take: ([UInt8]) -> Void) throws(CommandError)
    /// The paths of all files below a folder. A folder that does not exist is empty.
    func paths(below folder: String) throws(CommandError) -> [String]
    /// Makes these files in a local folder equal to the store's. It may omit some, and leaves no part of one if it returns.
    func download(_ paths: [String], to folder: String) throws(CommandError)
    /// Uploads these files of a local folder. Throws if it sees that the store has another file under one of the names.
    func upload(_ paths: [String], from folder: String) throws(CommandError)
    /// Those of these files whose bytes it has compared with a local folder's, and found equal. It may omit some.
    func matching(_ paths: [String], in folder: String) throws(CommandError) -> [String]
    /// Makes or replaces a file.
    func write(_ bytes: [UInt8], to path: String) throws(CommandError)
    /// Makes or replaces a file by a copy inside the store.
    func copy(_ path: String, to copy: String) throws(CommandError)
    /// Only a folder allows it.
    func remove(_ path: String) throws(CommandError)
    /// Returns when these files would survive the store's power cut.
    func sync(_ paths: [String]) throws(CommandError)
}

extension RemoteStore {
    /// A listing whose names the store has given twice. One answer is too little to conclude that a file is absent.
    package func confirmedListing(of folder: String) throws(CommandError) -> [StoredFile] {
        let first = try list(folder).map(\.name).sorted()
        let second = try list(folder).sorted { $0.name < $1.name }
        guard first == second.map(\.name) else { throw failure("two listings differ", at: folder) }
        return second
    }

    /// Reads a listed file. Throws after the last part unless the file had the listed size.
    func read(_ file: StoredFile, in folder: String, _ take: ([UInt8]) -> Void) throws(CommandError) {
        let path = folder.isEmpty ? file.name : folder + "/" + file.name
        var count = 0
        try download(path) { part in
            count += part.count
            take(part)
        }
        guard count == file.bytes else { throw failure("the file does not have its listed size", at: path) }
    }

    /// The whole of a listed piece or note.
    func bytes(of file: StoredFile, in folder: String) throws(CommandError) -> [UInt8] {
        var all: [UInt8] = []
        try read(file, in: folder) { all += $0 }
        return all
    }

    /// The error for a listing that has lost all the files of an earlier one.
    func emptyListing(of path: String) -> CommandError { failure("two listings differ", at: path) }

    /// - Parameter details: the store's own words.
    package func failure(_ message: Message, at path: String, details: [Message] = []) -> CommandError {
        let remedy: Message =
            isFolder
            ? "check the store's disk, its free space and its permissions"
            : "check the store's address, bucket, region and key, and this machine's clock"
        return CommandError(8003, message, details: details, remedy: remedy, status: .unreachable)
            .at(address + "/" + path)
    }
}

extension CommandError {
    /// A call on a local file has failed.
    init(disk error: DiskError, remedy: Message? = nil) {
        self = .file(FileError(operation: error.operation, path: error.path, code: error.errno), remedy: remedy)
    }
}
