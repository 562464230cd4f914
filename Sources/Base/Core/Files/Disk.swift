/// A call on a file or folder that the system refused.
package struct DiskError: Error, Equatable, Sendable {
    /// A verb in the words of the room: `open`, `make`, `examine`, `read`, `write`, `allocate`, `sync`, `rename`, `remove`, `list`, `lock`.
    package var operation: String
    package var path: String
    package var errno: Int32

    package init(_ operation: String, _ path: String, _ errno: Int32) {
        self.operation = operation
        self.path = path
        self.errno = errno
    }
}

/// How a file is opened.
package enum OpenMode: Sendable {
    case read
    case readWrite
    /// Made if it is not there, and empty in any case.
    case replace
}

/// What a room asks of a file system. `SystemDisk` is the real one; tests and the simulator put another in its place, so whatever a room does
/// with durable files goes through here. Calls block. A name that was made, changed or removed is durable after `OpenFolder.sync`, bytes
/// are after `OpenFile.syncData`; both in any order until then, or never.
package protocol Disk: AnyObject, Sendable {
    func open(_ path: String, _ mode: OpenMode) throws(DiskError) -> any OpenFile
    func openFolder(_ path: String) throws(DiskError) -> any OpenFolder
    /// A file by a descriptor that somebody else opened and will close.
    func borrow(descriptor: Int32, path: String) -> any OpenFile
    /// Makes the folder, but not those above it. False if it was there.
    func makeFolder(_ path: String) throws(DiskError) -> Bool
    /// Removes an empty folder; one that is not there is removed already.
    func removeFolder(_ path: String) throws(DiskError)
    /// In place of a file that has the new name, if there is one.
    func rename(_ old: String, to new: String) throws(DiskError)
    /// As `rename`, but a file that had the new name gets the old one, if the file system can do that.
    func exchange(_ old: String, with new: String) throws(DiskError)
    /// Removes the file; one that is not there is removed already.
    func remove(_ path: String) throws(DiskError)
    func exists(_ path: String) throws(DiskError) -> Bool
    /// The names in the folder, sorted as bytes, without `.` and `..`.
    func names(in folder: String) throws(DiskError) -> [String]
}

extension Disk {
    package func exchange(_ old: String, with new: String) throws(DiskError) { try rename(old, to: new) }
}

/// An open file. It closes with its last reference.
package protocol OpenFile: AnyObject {
    var path: String { get }
    func size() throws(DiskError) -> Int
    /// At most `count` bytes from `offset`; fewer at the file's end.
    func read(_ count: Int, at offset: Int) throws(DiskError) -> [UInt8]
    /// All of the bytes, or an error after which any part of them may have been written.
    func write(_ bytes: [UInt8], at offset: Int) throws(DiskError)
    /// Makes the file at least so large, with space that is its own.
    func allocate(_ bytes: Int) throws(DiskError)
    /// Allocates so many bytes after the file's end, so that it can grow on a full disk. Its size stays. Does nothing
    /// if space is short already, or if the file system cannot.
    func keepHeadroom(_ bytes: Int)
    /// Has the system write what it still holds back of the file, one piece after the other, so that whoever syncs another file of the same disk meanwhile waits for a piece
    /// and not for all of it. Makes nothing durable: `syncData` does, which then finds little left to write. Blocks for `Limits.writeOutMilliseconds`
    /// at the most, and three times as long in rests between two pieces while there is time; or until its `haste`, which is asked for before each piece, is great. After an error the same holds as there.
    func writeOut(haste: () -> Haste) throws(DiskError)
    /// Makes the bytes durable, and the size if it changed. After an error nothing is known of them, and a second try proves nothing.
    func syncData() throws(DiskError)
}

extension OpenFile {
    package func keepHeadroom(_ bytes: Int) {}

    /// It may do nothing: the sync writes everything.
    package func writeOut(haste: () -> Haste) throws(DiskError) {}
}

/// How soon something is to be written to a disk on which others sync too.
package enum Haste: Sendable {
    /// There is time.
    case none
    /// More of its kind waits to be written after it.
    case some
    /// Somebody waits for it.
    case great
}

/// An open folder. It closes, and its lock ends, with its last reference.
package protocol OpenFolder: AnyObject {
    var path: String { get }
    /// Locks it against other processes; EWOULDBLOCK if one of them has it.
    func lock() throws(DiskError)
    /// Makes the names in it durable.
    func sync() throws(DiskError)
    /// Bytes of its file system that this process may still use. About a microsecond.
    func freeBytes() throws(DiskError) -> Int
}
