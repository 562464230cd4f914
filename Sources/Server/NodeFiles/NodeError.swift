import Core
import Glibc
import Peers
import Replica
import SegmentLog
import Store
import Transport
import Volumes

/// What keeps a node from starting, or ends it. Each has the process's exit code and what a person can do.
package enum NodeError: WriteError, CustomStringConvertible {
    case file(FileError)
    case damaged(path: String, what: String)
    /// The data directory belongs to another node or cluster.
    case foreignDirectory(path: String, says: String, expected: String)
    /// Another process has the directory.
    case inUse(path: String)
    /// There is no node's data where some must be.
    case noDirectory(path: String)
    /// `kho node recover` was interrupted there.
    case recovering(path: String)
    /// The data directory lies on a file system across a network.
    case networkFileSystem(path: String, name: String)
    /// The certificate does not name this node.
    case wrongCertificate(path: String, says: String, expected: String)
    case transport(TransportError)
    case peers(PeerError)
    case listen(service: String, address: String, reason: String)
    case replica(ReplicaFailure)
    case log(LogError)
    case store(StoreError)
    /// `kho node restore` was interrupted there.
    case restoring(path: String)
    /// A restoration has not finished to put another directory there.
    case replacing(path: String)
    /// The configuration requires encryption, and a place is exposed.
    case unencrypted(finding: String)
    /// Another node has heard this directory's original beside it.
    case copy(path: String)
    /// The configuration requires volumes, and a place is on none.
    case noVolume(finding: String)

    package var description: String {
        switch self {
        case let .file(error): error.description
        case let .damaged(path, what): "\(path) is damaged: \(what)"
        case let .foreignDirectory(path, says, expected): "\(path) is the data directory of \(says), not of \(expected)"
        case let .inUse(path): "\(path) is in use by another khod"
        case let .noDirectory(path): "\(path) is not the data directory of a node"
        case let .recovering(path): "kho node recover was interrupted in \(path)"
        case let .restoring(path): "kho node restore was interrupted in \(path)"
        case let .replacing(path): "a restoration has not finished to replace \(path)"
        case let .networkFileSystem(path, name): "\(path) is on a network file system (\(name)), where file locks and memory maps are not reliable"
        case let .wrongCertificate(path, says, expected): "\(path): the certificate says \(says), but this node needs \(expected)"
        case let .unencrypted(finding): EncryptionPolicy.refusal(finding)
        case let .copy(path): "\(path) is a copy of a data directory, and was started while its original ran; it never starts again"
        case let .noVolume(finding): finding
        case let .transport(error): error.description
        case let .peers(error): error.description
        case let .listen(service, address, reason): "cannot listen for \(service) on \(address): \(reason)"
        case let .replica(failure): failure.description
        case let .log(error): error.description
        case let .store(error): error.description
        }
    }

    package var shortage: SpaceShortage? {
        switch self {
        case let .file(error): error.shortage
        case let .log(error): error.shortage
        case let .store(error): error.shortage
        default: nil
        }
    }

    /// The stable number, from 8101, where those of `khod` begin; 8101 is a wrong configuration. They never change their meaning.
    package var number: UInt16 {
        switch self {
        case .file: 8102
        case .damaged: 8103
        case .foreignDirectory: 8104
        case .inUse: 8105
        case .wrongCertificate: 8106
        case .transport: 8107
        case .peers: 8108
        case .listen: 8109
        case .replica: 8110
        case .log: 8111
        case .store: 8112
        case .networkFileSystem: 8113
        case .noDirectory: 8114
        case .recovering, .restoring, .replacing: 8115
        case .unencrypted: 8116
        case .copy: 8117
        case .noVolume: 8118
        }
    }

    package var remedy: String {
        switch self {
        case let .file(error) where error.code == ENOSPC || error.code == EDQUOT: "free disk space, then start khod again"
        case let .file(error) where error.code == EACCES || error.code == EROFS || error.code == EPERM:
            "make \(error.path) writable for the user that runs khod, then start khod again"
        case let .file(error) where error.code == EFBIG: Remedy.fileTooLarge
        case .file: "check the path and the disk, then start khod again"
        case .damaged: Remedy.damagedDirectory
        case .foreignDirectory: "set data in the configuration to the directory of this node"
        case .inUse: "stop the other process; a data directory serves one node"
        case .noDirectory: "mount its disk, or kho node new if it never had data"
        case .recovering: "repeat kho node recover"
        case .restoring: "repeat kho node restore"
        case .replacing: "repeat the command that restores"
        case .networkFileSystem: "set data in the configuration to a directory on a local disk"
        case .wrongCertificate: "issue a certificate with kho cert node --name NAME, where NAME is the name in the configuration"
        case .unencrypted: EncryptionPolicy.remedy
        case .copy: "use the original, or replace the node; to test this copy in another network, see kho node recover --help"
        case .noVolume: "one volume for the directory above the data holds all that a node keeps"
        case .transport: "check the files named in [tls]"
        case let .listen(_, address, _) where MachineCheck.isForeign(address),
            let .peers(.listen(address, _)) where MachineCheck.isForeign(address):
            "the host of \(address) is no name or address of this machine: correct [listen] or /etc/hosts"
        case .peers: "check listen.peer and the files named in [tls]"
        case .listen: "choose a free port in [listen], or stop the process that uses this one (ss -ltnp)"
        case let .replica(failure): failure.remedy
        case let .log(error): error.remedy
        case let .store(error): error.remedy
        }
    }

    /// The process's exit code, by sysexits: 74 for the disk, 75 for what passes, 78 for the configuration.
    package var exitCode: Int32 {
        switch self {
        case .file, .damaged, .replica, .log, .store: 74
        case .inUse, .noDirectory, .recovering, .restoring, .replacing: 75
        case .foreignDirectory, .networkFileSystem, .wrongCertificate, .transport, .peers, .listen, .unencrypted, .copy, .noVolume: 78
        }
    }
}
