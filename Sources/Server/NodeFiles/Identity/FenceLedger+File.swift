import Admission
import Core

/// The file `fences` of a data directory: `CRC-32C u32 | FenceLedger`. These methods block.
extension FenceLedger {
    static let fileName: String = "fences"

    /// Reads the ledger; it is empty if there is no file. A damaged file is an error, since it may hold a fence.
    package static func open(in directory: String) throws(NodeError) -> FenceLedger {
        let path = directory + "/" + fileName
        guard !FileAccess.isMissing(path) else { return FenceLedger() }
        let bytes: [UInt8]
        do throws(FileError) { bytes = try FileAccess.bytes(path) } catch { throw .file(error) }
        let body = Array(bytes.dropFirst(4))
        guard checksummed(body) == bytes, let ledger = try? FenceLedger(decoding: body) else {
            throw .damaged(path: path, what: "remove only this file, and the other members tell the fences again")
        }
        return ledger
    }

    /// Writes the ledger durably.
    package func save(in directory: String) throws(FileError) {
        try FileAccess.replace(directory + "/" + Self.fileName, Self.checksummed(encoded()))
    }

    /// Notes that the directory's new cluster begins with the data of another. What the directory knew of earlier
    /// clusters stays, so the successor of a successor still shows their fences.
    static func notePredecessor(
        _ cluster: ClusterID, members: [Membership.Member], in directory: String
    ) throws(NodeError) {
        var ledger = (try? open(in: directory)) ?? FenceLedger()
        ledger.add(Predecessor(cluster, addresses: members.map(\.adminAddress), peers: members.map(\.peerAddress)))
        do throws(FileError) { try ledger.save(in: directory) } catch { throw .file(error) }
    }

    private static func checksummed(_ body: [UInt8]) -> [UInt8] {
        var out = ByteWriter(capacity: 4)
        out.write(CRC32C.of(body))
        return out.bytes + body
    }
}
