import Core
import Glibc

/// A file that keeps space for the hour when the disk is full: it is given up when a segment finds no room, and made again when there is
/// room enough. The node's other writes shorten it through `shared`.
struct Reserve {
    static let name = "reserve"

    let bytes: Int
    let shared: SpaceReserve?
    private(set) var isKept = false

    init(bytes: Int, shared: SpaceReserve?) { (self.bytes, self.shared) = (bytes, shared) }

    /// Makes the file if it is missing or short and at least `spareBytes` remain free beside it. A full disk is no error here.
    mutating func restore(_ directory: borrowing LogDirectory, freeBytes: Int, spareBytes: Int) throws(LogError) {
        guard bytes > 0 else { return isKept = true }
        let size: Int = try directory.contains(Self.name) ? directory.open(Self.name).size() : 0
        isKept = size == bytes
        guard size > bytes || size < bytes && freeBytes - (bytes - size) >= spareBytes else { return }
        do throws(LogError) {
            let file = try directory.open(Self.name, (1..<bytes).contains(size) ? .readWrite : .replace)
            try file.allocate(bytes)
            try file.syncData()
        } catch {
            // A part of it is a reserve too.
            if case let .file(_, _, code) = error, code == ENOSPC || code == EDQUOT || code == EFBIG { return }
            throw error
        }
        try directory.sync()
        isKept = true
    }

    /// Gives the space up. False if it was given up before.
    mutating func release(_ directory: borrowing LogDirectory) throws(LogError) -> Bool {
        guard try directory.contains(Self.name) else { return false }
        try directory.remove(Self.name)
        try directory.sync()
        isKept = false
        return true
    }
}
