import Core

/// An administrator's signed statement that a cluster has a successor and must serve no more, or that it may again.
///
///     cluster 16 | successor 16 | time i64 | lifted u8 | certificates | signature, each with a length u16
package struct Fence: Equatable, Sendable {
    /// Bytes of a whole fence at most: a chain of several RSA certificates.
    package static let bytesMax: Int = 16 << 10

    /// The cluster that must not serve.
    package let cluster: ClusterID
    package let successor: ClusterID
    /// When the fence was made, in milliseconds since 1970. A statement that lifts a fence has that fence's time, so no
    /// clock is compared with another to lift one.
    package let time: Int64
    package let isLifted: Bool
    /// The signer's certificate and those between it and the authority, as PEM.
    package var certificates: [UInt8] = []
    /// The signature of the SHA-256 of `signedBytes`.
    package var signature: [UInt8] = []

    /// Makes a statement that is not signed yet.
    package init(on cluster: ClusterID, by successor: ClusterID, time: Int64, isLifted: Bool = false) {
        self.cluster = cluster
        self.successor = successor
        self.time = time
        self.isLifted = isLifted
    }

    /// What the signature covers. The prefix keeps a signature for another purpose from being taken for a fence.
    package var signedBytes: [UInt8] {
        var out = ByteWriter()
        out.write(raw: Array("kho fence 1\n".utf8))
        writeStatement(to: &out)
        return out.bytes
    }

    /// Whether `encoded` can be called, and returns at most `bytesMax`. The statement and the lengths have 45 bytes.
    package var fits: Bool { 45 + certificates.count + signature.count <= Self.bytesMax }

    /// Whether both speak of the same two clusters.
    func hasSubject(of other: Fence) -> Bool { cluster == other.cluster && successor == other.successor }

    /// Whether it takes the place of a statement with the same subject.
    func supersedes(_ other: Fence) -> Bool { time == other.time ? isLifted && !other.isLifted : time > other.time }

    /// The bytes that are shown to a node of the fenced cluster.
    package func encoded() -> [UInt8] {
        var out = ByteWriter()
        writeStatement(to: &out)
        out.write16(certificates)
        out.write16(signature)
        return out.bytes
    }

    private func writeStatement(to out: inout ByteWriter) {
        cluster.write(to: &out)
        successor.write(to: &out)
        out.write(time)
        out.write(isLifted)
    }

    /// Reads what `encoded` has written. The signature is not checked.
    package init(decoding bytes: [UInt8]) throws(DecodingError) {
        guard bytes.count <= Self.bytesMax else { throw .invalid(at: Self.bytesMax, "too long for a fence") }
        self = try bytes.reading { reader throws(DecodingError) in
            let cluster = try ClusterID.read(from: &reader)
            let successor = try ClusterID.read(from: &reader)
            let time = try reader.readInt64()
            var fence = Fence(on: cluster, by: successor, time: time, isLifted: try reader.readBool())
            fence.certificates = try reader.copiedBytes16()
            fence.signature = try reader.copiedBytes16()
            try reader.expectEnd()
            return fence
        }
    }
}

extension ClusterID {
    func write(to out: inout ByteWriter) {
        out.write(high)
        out.write(low)
    }

    static func read(from reader: inout ByteReader) throws(DecodingError) -> ClusterID {
        let high = try reader.readUInt64()
        return ClusterID(high: high, low: try reader.readUInt64())
    }
}
