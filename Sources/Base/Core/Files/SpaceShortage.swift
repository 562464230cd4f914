import Glibc

/// Why a write has to wait. Its description names the cause and the remedy.
package enum SpaceShortage: Equatable, Sendable, CustomStringConvertible {
    case disk(path: String)
    case quota(path: String)
    /// The state has reached the size of its map.
    case map
    /// A snapshot did not fit into so many free bytes beside the state.
    case snapshot(freeBytes: Int)

    /// Nil unless the errno means a lack of space.
    package init?(errno code: Int32, path: String) {
        guard code == ENOSPC || code == EDQUOT else { return nil }
        self = code == ENOSPC ? .disk(path: path) : .quota(path: path)
    }

    package var description: String {
        switch self {
        case let .disk(path): "the disk is full: the node waits until you free space for \(path)"
        case let .quota(path): "the disk quota is used up: the node waits until you free space for \(path)"
        case .map: "the state has filled [storage] map_size: raise it and restart the node"
        case let .snapshot(bytes):
            "a new state does not fit into \(ByteSize.text(bytes)) beside the old one: free disk space"
        }
    }
}

/// An error that a lack of space may have caused.
package protocol WriteError: Error {
    /// The lack of space, if that is the cause and the work may be done again.
    var shortage: SpaceShortage? { get }
}

extension FileError: WriteError {
    package var shortage: SpaceShortage? { SpaceShortage(errno: code, path: path) }
}
