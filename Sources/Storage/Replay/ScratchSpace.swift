import Core
import Glibc
import Store

/// Why a decrypted state was not completed, although its disk is not full.
package enum ScratchShortage: Error, Equatable, Sendable, CustomStringConvertible {
    /// It would take from the bytes that a node on the same disk needs.
    case reserve(path: String, bytes: Int)
    /// It does not fit into the process's address space of so many bytes.
    case addressSpace(bytes: Int)

    package var description: String {
        switch self {
        case .reserve(let path, let bytes):
            "a decrypted copy in \(path) would leave the node less than \(ByteSize.text(bytes)) free"
        case .addressSpace(let bytes):
            "ulimit -v allows \(ByteSize.text(bytes)) of virtual memory, too little for the decrypted data"
        }
    }
}

/// The disk space and the address space that a decrypted state may take.
package struct ScratchSpace: Sendable {
    /// The file of a `ScratchFolder` that says how many bytes of its disk must stay free.
    static let reserveName: String = ".reserve"
    /// A store has two maps while it installs a state, and half of the limit is left to the heap and the threads.
    private static let limitPerMap: Int = 4

    private let folder: String
    private let reserveBytes: Int

    /// The space of a scratch folder. Any other folder has no reserve.
    package init(in folder: String) {
        self.folder = folder
        reserveBytes = (try? FileAccess.text(folder + "/" + Self.reserveName)).flatMap { Int($0) } ?? 0
    }

    /// Nil while the disk has its reserve. A writer asks before each portion.
    package var shortage: ScratchShortage? {
        var disk: statvfs = .init()
        guard reserveBytes > 0, statvfs(folder, &disk) == 0, disk.f_bavail * disk.f_frsize < reserveBytes else {
            return nil
        }
        return .reserve(path: ScratchFolder.parent(of: folder), bytes: reserveBytes)
    }

    /// The size of the map for a state that is made of so many sealed bytes. Deflate compresses up to 1,032 times,
    /// and pages may be a quarter full; no state beyond 256 GiB compresses more than 64 times.
    ///
    /// - Parameter grows: whether entries of the log are applied after these bytes.
    package static func mapBytes(sealedBytes: UInt64, grows: Bool = false) -> Int {
        let bytes: Int = Int(min(sealedBytes, 256 << 30))
        let ample: Int = max(256 << 30, bytes * 64)
        let wanted: Int = grows ? ample : min(ample, (64 << 20) + bytes * 4_096)
        return (min(wanted, (addressLimit ?? .max) / limitPerMap) >> 20) << 20
    }

    /// The shortage that this error comes from, if `ulimit -v` can explain it.
    package static func shortage(behind error: StoreError) -> ScratchShortage? {
        guard case .environment(let cause) = error, cause.code == ENOMEM || error.shortage == .map else { return nil }
        return addressLimit.map { .addressSpace(bytes: $0) }
    }

    private static var addressLimit: Int? {
        var limit: rlimit = .init()
        return getrlimit(__rlimit_resource_t(RLIMIT_AS.rawValue), &limit) == 0 ? Int(exactly: limit.rlim_cur) : nil
    }
}
