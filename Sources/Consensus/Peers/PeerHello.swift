import Admission
import Core

/// The first frame of each side: who it is, and whom it believes to talk to.
///
/// Layout, big-endian: version u16, lane u8, cluster 16 bytes, node u32, incarnation u64, expected node u32; then the standing: index of
/// the membership u64, address u16 + UTF-8; then the start: number u64, mark u64; then the newest level that the sender
/// knows u16; then where the sender is reached: the addresses for peers, administrators and clients, each u8 + UTF-8, of which the last two
/// begin with `:` if their host is that of the first; then the mark of the address that was dialled u32; then whether the sender is fenced u8, and whether it is a newcomer u8; zeros at the end are left out. A later
/// release may go on after these. Who receives takes no more than `bytesMax`, so very
/// long addresses are left out.
struct PeerHello: Equatable, Sendable {
    static let version: UInt16 = 1
    static let applicationProtocol = "kho-peer/1"
    /// Bytes of a frame's body before the other side is known.
    static let bytesMax = 512

    var version = PeerHello.version
    var lane: PeerLane
    var sender: PeerIdentity
    /// Whom the sender wants to talk to.
    var expected: NodeID
    /// What the sender's log says of its own place.
    var standing: PeerStanding

    func encoded() -> [UInt8] {
        var out = ByteWriter(capacity: 96)
        out.write(version)
        out.write(lane.rawValue)
        out.write(sender.cluster.high)
        out.write(sender.cluster.low)
        out.write(sender.node.rawValue)
        out.write(sender.incarnation.rawValue)
        out.write(expected.rawValue)
        out.write(standing.membershipIndex.rawValue)
        out.write16(standing.address)
        out.write(sender.start.number)
        out.write(sender.start.mark)
        out.write(standing.knownLevel.rawValue)
        if let places = encodedPlaces, out.bytes.count + places.count <= Self.bytesMax { out.write(raw: places) }
        return out.bytes
    }

    /// Nil where the sender does not tell.
    private var encodedPlaces: [UInt8]? {
        guard let advertised = standing.advertised, let host = Endpoint(advertised.peer)?.host else { return nil }
        var out = ByteWriter(capacity: 64)
        for address in [advertised.peer, advertised.admin, advertised.client] {
            let isAtHost = address != advertised.peer && Endpoint(address)?.host == host
            let text = Array((isAtHost ? ":\(Endpoint(address)?.port ?? 0)" : address).utf8)
            guard let count = UInt8(exactly: text.count) else { return nil }
            out.write(count)
            out.write(raw: text)
        }
        out.write(standing.dialled)
        if standing.isFenced || standing.isNewcomer { out.write(standing.isFenced) }
        if standing.isNewcomer { out.write(true) }
        return out.bytes
    }

    private static func places(_ reader: inout ByteReader) throws(DecodingError) -> Membership.Addresses {
        var texts: [String] = []
        for place in 0..<3 {
            let start = reader.position
            var text = String(decoding: try reader.copiedBytes(Int(try reader.readUInt8())), as: UTF8.self)
            if text.utf8.isEmpty, place == 2 {
                texts.append("")
                continue
            }
            if text.utf8.first == UInt8(ascii: ":"), let first = texts.first, let port = first.utf8.lastIndex(of: UInt8(ascii: ":")) {
                text = first[..<port] + text
            }
            guard let endpoint = Endpoint(text) else { throw .invalid(at: start, "not host:port") }
            texts.append(endpoint.description)
        }
        return Membership.Addresses(peer: texts[0], admin: texts[1], client: texts[2])
    }

    init(lane: PeerLane, sender: PeerIdentity, expected: NodeID, standing: PeerStanding = .none) {
        self.lane = lane
        self.sender = sender
        self.expected = expected
        self.standing = standing
    }

    init(decoding bytes: [UInt8]) throws(DecodingError) {
        guard bytes.count <= Self.bytesMax else { throw .invalid(at: Self.bytesMax, "too long for a hello") }
        self = try bytes.reading { reader throws(DecodingError) in
            let version = try reader.readUInt16()
            guard let lane = PeerLane(rawValue: try reader.readUInt8()) else {
                throw DecodingError.invalid(at: 2, "unknown lane")
            }
            let cluster = ClusterID(high: try reader.readUInt64(), low: try reader.readUInt64())
            let node = NodeID(try reader.readUInt32())
            let incarnation = Incarnation(try reader.readUInt64())
            var hello = PeerHello(
                lane: lane, sender: PeerIdentity(cluster: cluster, node: node, incarnation: incarnation),
                expected: NodeID(try reader.readUInt32()))
            hello.version = version
            hello.standing = PeerStanding(membershipIndex: LogIndex(try reader.readUInt64()), address: try reader.readString16())
            hello.sender.start = PeerStart(number: try reader.readUInt64(), mark: try reader.readUInt64())
            // A hello without a level is read, so that its refusal can name the remedy.
            hello.standing.knownLevel = Level(rawValue: reader.isAtEnd ? 0 : try reader.readUInt16())
            if !reader.isAtEnd {
                hello.standing.advertised = try Self.places(&reader)
                hello.standing.dialled = try reader.readUInt32()
                if !reader.isAtEnd { hello.standing.isFenced = try reader.readUInt8() == 1 }
                if !reader.isAtEnd { hello.standing.isNewcomer = try reader.readUInt8() == 1 }
            }
            return hello
        }
    }

    /// What is wrong with this hello of the other side, or nil. `dialled` is the node that was looked for, nil on the side that was called;
    /// `lane` likewise.
    func fault(seenBy own: PeerIdentity, dialled: NodeID?, lane: PeerLane?) -> PeerRefusal? {
        guard version == Self.version else { return .wrongVersion }
        guard sender.cluster == own.cluster else { return .wrongCluster }
        guard expected == own.node, sender.node != own.node, sender.node != .none else { return .wrongNode }
        if let dialled, sender.node != dialled { return .wrongNode }
        if let lane, self.lane != lane { return .malformed }
        return nil
    }
}
