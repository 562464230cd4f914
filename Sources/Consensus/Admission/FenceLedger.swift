import Core

/// What a node knows of fences: those on its own cluster, which it obeys, and those on others, which it shows to their
/// nodes. It also lists the clusters whose data this one began with.
///
/// It holds the newest statement for each pair of clusters, and forgets none. So members that exchange their ledgers in
/// any order come to the same fences, and a fence that was lifted stays lifted when it is shown again. It is not in the
/// replicated log, since a node must obey a fence without a quorum.
///
///     predecessors u16 | each: cluster 16, addresses, peers | fences u16 | each with a length u16
///
/// Addresses and peers are lists: a count u16, and each as a string16.
package struct FenceLedger: Equatable, Sendable {
    /// A cluster whose data this one began with.
    package struct Predecessor: Equatable, Sendable {
        package let cluster: ClusterID
        /// Its members' administration addresses.
        package let addresses: [String]
        /// Its members' peer addresses.
        package let peers: [String]

        package init(_ cluster: ClusterID, addresses: [String], peers: [String] = []) {
            self.cluster = cluster
            self.addresses = addresses
            self.peers = peers
        }
    }

    /// A fence, and where a node may be that has to obey it.
    package struct Call: Hashable, Sendable {
        /// `Fence.encoded`
        package let fence: [UInt8]
        package let peer: Endpoint
    }

    /// The first byte of a message between members that carries a ledger.
    package static let messageKind: UInt8 = 40
    /// Fences at most, and predecessors too. Each takes a disaster.
    package static let countMax: Int = 64

    package private(set) var predecessors: [Predecessor] = []
    package private(set) var fences: [Fence] = []

    package init() {}

    package var isEmpty: Bool { predecessors.isEmpty && fences.isEmpty }

    /// The fences on a cluster that are not lifted, the newest first.
    package func inForce(on cluster: ClusterID) -> [Fence] {
        fences.filter { $0.cluster == cluster && !$0.isLifted }.sorted { $0.time > $1.time }
    }

    /// Whether a node of this cluster tells the ledger again and again: it has a statement on the cluster itself. A
    /// member may have lost the message, or lacked the signer in its catalogue.
    package func isRepeated(in own: ClusterID) -> Bool { fences.contains { $0.cluster == own } }

    /// What every member repeats each second: it shows the fence on each predecessor at that cluster's addresses.
    ///
    /// No answer ends that, since an old node may lose the fence to a full disk, or return with an older directory.
    ///
    /// - Parameters:
    ///   - members: the peer addresses of the own cluster, which are left out.
    ///   - isExpired: whether the signer's certificate has expired, so that no node would take the fence.
    package func calls(sparing members: [String], isExpired: (Fence) -> Bool) -> [Call] {
        predecessors.flatMap { predecessor -> [Call] in
            guard let fence = inForce(on: predecessor.cluster).first(where: { !isExpired($0) }) else { return [] }
            let peers = predecessor.peers.filter { !members.contains($0) }.compactMap { Endpoint($0) }
            return peers.map { Call(fence: fence.encoded(), peer: $0) }
        }
    }

    /// Whether the ledger has this statement, or one that supersedes it.
    package func knows(_ fence: Fence) -> Bool { fences.contains { $0.hasSubject(of: fence) && !fence.supersedes($0) } }

    /// Adds a predecessor, unless it is known or the list is full.
    package mutating func add(_ predecessor: Predecessor) {
        guard predecessors.count < Self.countMax, !predecessors.contains(where: { $0.cluster == predecessor.cluster })
        else { return }
        predecessors.append(predecessor)
    }

    /// Adds a statement that has been checked, unless it is known or the list is full.
    package mutating func add(_ fence: Fence) {
        guard !knows(fence) else { return }
        fences.removeAll { $0.hasSubject(of: fence) }
        if fences.count < Self.countMax { fences.append(fence) }
    }

    /// Takes what a node of another cluster has shown. Only a genuine statement on the own cluster counts.
    ///
    /// - Parameter isGenuine: whether an administrator of the own cluster has signed it. Asked only about news.
    package mutating func take(shown fence: Fence, own: ClusterID, isGenuine: (Fence) -> Bool) {
        guard fence.cluster == own, fence.successor != own, !knows(fence), isGenuine(fence) else { return }
        add(fence)
    }

    /// Takes a member's ledger. A member's word stops no node: a statement on the own cluster is checked as if a
    /// stranger had shown it. The others are for their own clusters to check.
    package mutating func take(told ledger: FenceLedger, own: ClusterID, isGenuine: (Fence) -> Bool) {
        for predecessor in ledger.predecessors { add(predecessor) }
        for fence in ledger.fences {
            if fence.cluster == own { take(shown: fence, own: own, isGenuine: isGenuine) } else { add(fence) }
        }
    }

    /// The bytes that members exchange and keep.
    package func encoded() -> [UInt8] {
        var out = ByteWriter()
        out.write(UInt16(predecessors.count))
        for predecessor in predecessors {
            predecessor.cluster.write(to: &out)
            for list in [predecessor.addresses, predecessor.peers] {
                out.write(UInt16(list.count))
                for address in list { out.write16(address) }
            }
        }
        out.write(UInt16(fences.count))
        for fence in fences { out.write16(fence.encoded()) }
        return out.bytes
    }

    /// Reads what `encoded` has written. A later release may append more.
    package init(decoding bytes: [UInt8]) throws(DecodingError) {
        self = try bytes.reading { reader throws(DecodingError) in
            var ledger = FenceLedger()
            for _ in 0..<(try reader.readUInt16()) {
                let cluster = try ClusterID.read(from: &reader)
                let addresses = try Self.list(from: &reader)
                ledger.add(Predecessor(cluster, addresses: addresses, peers: try Self.list(from: &reader)))
            }
            for _ in 0..<(try reader.readUInt16()) { ledger.add(try Fence(decoding: try reader.copiedBytes16())) }
            return ledger
        }
    }

    private static func list(from reader: inout ByteReader) throws(DecodingError) -> [String] {
        var addresses: [String] = []
        for _ in 0..<(try reader.readUInt16()) { addresses.append(try reader.readString16()) }
        return addresses
    }
}
