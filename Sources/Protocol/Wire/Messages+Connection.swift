import Core

/// The client's first frame, on stream 0: what it speaks.
///
///     magic "KHO/" | count u8, version u8 … | features u64 | frame bytes u32 | client string16 | client version string16
package struct Hello: WireMessage {
    /// Versions of the protocol that the client speaks, the preferred one first.
    package var versions: [UInt8]
    /// Bits for what the client can do beyond the version: `Feature`.
    package var features: UInt64
    /// Bytes of the largest frame that the client takes, header included.
    package var frameBytes: UInt32
    /// What the client's program is called, and its version; for the node's log.
    package var client: String, clientVersion: String

    package init(
        versions: [UInt8] = [FrameHeader.version], features: UInt64 = 0, frameBytes: UInt32 = UInt32(Limits.frameBytes), client: String,
        clientVersion: String
    ) {
        self.versions = versions
        self.features = features
        self.frameBytes = frameBytes
        self.client = client
        self.clientVersion = clientVersion
    }

    static let magic: [UInt8] = Array("KHO/".utf8)

    package var opcode: Opcode { .hello }

    package func encode(into out: inout ByteWriter) {
        out.write(raw: Self.magic)
        out.write(UInt8(versions.count))
        for version in versions { out.write(version) }
        out.write(features)
        out.write(frameBytes)
        out.write16(client)
        out.write16(clientVersion)
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        guard try reader.copiedBytes(4) == Self.magic else { throw .invalid(at: 0, "HELLO begins with KHO/") }
        versions = try reader.copiedBytes(Int(try reader.readUInt8()))
        features = try reader.readUInt64()
        frameBytes = try reader.readUInt32()
        client = try reader.readString16(max: Limits.nameBytes)
        clientVersion = try reader.readString16(max: Limits.nameBytes)
    }
}

/// The node's answer to HELLO, on stream 0.
///
///     version u8 | features u64 | frame bytes u32 | requests in flight u32 | handles u32 | node string16 | node version string16 |
///     cluster string16 | cluster id, 16 bytes | time i64 (ms) | [count u16, address string16 …]
package struct Welcome: WireMessage {
    /// The version that both sides use from here.
    package var version: UInt8
    /// Bits that both sides know.
    package var features: UInt64
    /// Bytes of the largest frame that the node takes, header included.
    package var frameBytes: UInt32
    /// The largest stream number, and so how many requests may be under way.
    package var requestsInFlight: UInt32
    /// Principal handles that the connection may have.
    package var handles: UInt32
    package var node: String, nodeVersion: String
    package var clusterName: String
    package var clusterID: ClusterID
    /// The node's wall clock, milliseconds since 1970.
    package var time: Int64
    /// Where clients reach the cluster's query nodes, `host:port`.
    package var queryNodes: [String]
    /// Whether the node is impaired or knows no leader, so that no client should leave another node for it.
    package var isImpaired: Bool = false

    package init(
        version: UInt8 = FrameHeader.version, features: UInt64 = 0, frameBytes: UInt32 = UInt32(Limits.frameBytes),
        requestsInFlight: UInt32 = UInt32(Limits.requestsInFlight), handles: UInt32 = UInt32(Limits.handlesPerConnection), node: String,
        nodeVersion: String, clusterName: String, clusterID: ClusterID, time: Int64, queryNodes: [String] = []
    ) {
        self.version = version
        self.features = features
        self.frameBytes = frameBytes
        self.requestsInFlight = requestsInFlight
        self.handles = handles
        self.node = node
        self.nodeVersion = nodeVersion
        self.clusterName = clusterName
        self.clusterID = clusterID
        self.time = time
        self.queryNodes = queryNodes
    }

    /// As many of these addresses, from the first on, as a frame has room for that is sent before its receiver's limit is known.
    package static func fitting(_ addresses: [String]) -> [String] {
        var room = Limits.greetingFrameBytes - Limits.frameHeaderBytes - 64 - 3 * (2 + Limits.nameBytes)
        return Array(
            addresses.prefix { address in
                room -= 2 + address.utf8.count
                return room >= 0
            })
    }

    package var opcode: Opcode { .welcome }

    package func encode(into out: inout ByteWriter) {
        out.write(version)
        out.write(features)
        out.write(frameBytes)
        out.write(requestsInFlight)
        out.write(handles)
        out.write16(node)
        out.write16(nodeVersion)
        out.write16(clusterName)
        out.write(clusterID.high)
        out.write(clusterID.low)
        out.write(time)
        guard !queryNodes.isEmpty || isImpaired else { return }
        out.write(UInt16(queryNodes.count))
        for address in queryNodes { out.write16(address) }
        if isImpaired { out.write(true) }
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        version = try reader.readUInt8()
        features = try reader.readUInt64()
        frameBytes = try reader.readUInt32()
        requestsInFlight = try reader.readUInt32()
        handles = try reader.readUInt32()
        node = try reader.readString16(max: Limits.nameBytes)
        nodeVersion = try reader.readString16(max: Limits.nameBytes)
        clusterName = try reader.readString16(max: Limits.nameBytes)
        clusterID = ClusterID(high: try reader.readUInt64(), low: try reader.readUInt64())
        time = try reader.readInt64()
        // Bytes behind what a release knows never make a body malformed.
        do throws(DecodingError) {
            queryNodes = try reader.readAddresses()
            if !reader.isAtEnd { isImpaired = try reader.readUInt8() == 1 }
        } catch { queryNodes = [] }
    }
}

extension ByteReader {
    fileprivate mutating func readAddresses() throws(DecodingError) -> [String] {
        guard !isAtEnd else { return [] }
        var addresses: [String] = []
        for _ in 0..<(try readCount16(minimumSize: 2)) { addresses.append(try readString16(max: Limits.nameBytes)) }
        return addresses
    }
}

/// Asks for a principal's handle: `token bytes16 | [grace u64]`. Empty: the certificate's own principal. For gateways
/// also `anonymous`, or a signed token that names the principal.
package struct Bind: WireMessage {
    /// The token that stands for nobody in particular.
    package static let anonymous = "anonymous"

    /// The longest grace that a node grants, 12 hours: the largest upload at the lowest rate of `kho-http` takes 8.5.
    package static let graceMillisecondsMax: UInt64 = 12 * 3_600_000

    package var token: [UInt8]
    /// How long after its expiry a signed token still counts, for a request that began before. Not sent if 0.
    package var graceMilliseconds: UInt64

    package init(token: [UInt8] = [], graceMilliseconds: UInt64 = 0) {
        self.token = token
        self.graceMilliseconds = graceMilliseconds
    }

    package var opcode: Opcode { .bind }

    package func encode(into out: inout ByteWriter) {
        out.write16(token)
        if graceMilliseconds != 0 { out.write(graceMilliseconds) }
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        token = try reader.copiedBytes16(max: Limits.bindTokenBytes)
        graceMilliseconds = reader.remaining >= 8 ? try reader.readUInt64() : 0
    }
}

/// The answer to BIND: `handle u32 | principal string16 | [ends i64]`, the last part only behind a signed token.
package struct Bound: WireMessage {
    /// Stands for the principal in requests of this connection; never 0.
    package var handle: UInt32
    /// `role/agency/system`.
    package var principal: String
    /// When the handle ends, milliseconds since 1970; nil: with the connection.
    package var endsAt: Int64?

    package init(handle: UInt32, principal: String, endsAt: Int64? = nil) {
        self.handle = handle
        self.principal = principal
        self.endsAt = endsAt
    }

    package var opcode: Opcode { .bound }

    package func encode(into out: inout ByteWriter) {
        out.write(handle)
        out.write16(principal)
        if let endsAt { out.write(endsAt) }
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        handle = try reader.readUInt32()
        principal = try reader.readString16()
        endsAt = reader.isAtEnd ? nil : try reader.readInt64()
    }
}

/// A sign of life, on stream 0: `number u64`, which PONG brings back.
package struct Ping: WireMessage {
    package var number: UInt64
    package init(number: UInt64) { self.number = number }

    package var opcode: Opcode { .ping }
    package func encode(into out: inout ByteWriter) { out.write(number) }
    package init(from reader: inout ByteReader) throws(DecodingError) { number = try reader.readUInt64() }
}

package struct Pong: WireMessage {
    package var number: UInt64
    package init(number: UInt64) { self.number = number }

    package var opcode: Opcode { .pong }
    package func encode(into out: inout ByteWriter) { out.write(number) }
    package init(from reader: inout ByteReader) throws(DecodingError) { number = try reader.readUInt64() }
}

/// The client no longer wants the answer on the frame's stream. No body. The stream still gets its last frame: the answer if it
/// was ready, otherwise the error CANCELLED.
package struct Cancel: WireMessage {
    package init() {}
    package var opcode: Opcode { .cancel }
    package func encode(into out: inout ByteWriter) {}
    package init(from reader: inout ByteReader) throws(DecodingError) {}
}

/// The node takes no new requests on this connection, answers those under way and then closes: `reason u16`, an error's number.
/// Stream 0.
package struct GoAway: WireMessage {
    package var reason: UInt16
    package init(reason: ErrorCode) { self.reason = reason.rawValue }

    package var opcode: Opcode { .goAway }
    package func encode(into out: inout ByteWriter) { out.write(reason) }
    package init(from reader: inout ByteReader) throws(DecodingError) { reason = try reader.readUInt16() }
}

/// Opens a session for the principal: `handle u32`.
package struct OpenSession: WireMessage {
    package var handle: UInt32
    package init(handle: UInt32) { self.handle = handle }

    package var opcode: Opcode { .openSession }
    package func encode(into out: inout ByteWriter) { out.write(handle) }
    package init(from reader: inout ByteReader) throws(DecodingError) { handle = try reader.readUInt32() }
}

/// The answer to OPEN_SESSION: `session u64 | answers u32 | idle u64 (ms)`.
package struct SessionOpened: WireMessage {
    package var session: SessionID
    /// Writes of the session that may be under way at once: so many answers are kept.
    package var answers: UInt32
    /// The session ends when it was not used for so long.
    package var idleMilliseconds: UInt64

    package init(
        session: SessionID, answers: UInt32 = UInt32(Limits.sessionAnswers),
        idleMilliseconds: UInt64 = UInt64(Limits.sessionIdleMilliseconds)
    ) {
        self.session = session
        self.answers = answers
        self.idleMilliseconds = idleMilliseconds
    }

    package var opcode: Opcode { .session }

    package func encode(into out: inout ByteWriter) {
        out.write(session.rawValue)
        out.write(answers)
        out.write(idleMilliseconds)
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        session = SessionID(try reader.readUInt64())
        answers = try reader.readUInt32()
        idleMilliseconds = try reader.readUInt64()
    }
}
