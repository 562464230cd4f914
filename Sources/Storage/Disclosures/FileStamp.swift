import CStatx
import Core
import Glibc

/// Which file a path names, and its size. Only the system's disk has inodes.
struct FileStamp: Equatable {
    /// What a file keeps when it is renamed.
    struct Identity: Equatable {
        var device: UInt64 = 0
        var inode: UInt64 = 0
    }

    var identity: Identity = Identity()
    var bytes: Int = 0
}

extension Disk {
    /// The stamp of a file or folder; nil if there is none. One system call.
    func stamp(of path: String, isFolder: Bool = false) throws(DiskError) -> FileStamp? {
        guard self is SystemDisk else {
            guard try exists(path) else { return nil }
            return FileStamp(bytes: isFolder ? 0 : try open(path, .read).size())
        }
        var status = kho_stamp()
        if kho_stamp_of(AT_FDCWD, path, &status) { return FileStamp(status) }
        guard errno == ENOENT else { throw DiskError("examine", path, errno) }
        return nil
    }
}

extension FileStamp {
    /// The stamp of an open file, whatever its name is by now.
    init(of file: any OpenFile) throws(DiskError) {
        var status = kho_stamp()
        if let descriptor = (file as? SystemFile)?.descriptor {
            guard kho_stamp_of(descriptor, "", &status) else { throw DiskError("examine", file.path, errno) }
        } else {
            status.bytes = try file.size()
        }
        self.init(status)
    }

    fileprivate init(_ status: kho_stamp) {
        self.init(identity: Identity(device: status.device, inode: status.inode), bytes: status.bytes)
    }
}
