import Core

/// The methods of STEWARD, by their names on the wire. The administration port carries the same ones in
/// `StewardshipRequest`. The table is repeated in docs/reference/protocol.md, and a test compares the two.
package enum StewardMethod: String, CaseIterable, Sendable {
    case catalogue, agreements, due, usage, annex, sharing, published
    case propose = "agreement.propose"
    case withdraw = "agreement.withdraw"
    case approve = "agreement.approve"
    case refuse = "agreement.refuse"
    case suspend = "agreement.suspend"
    case revoke = "agreement.revoke"
    case pauseAgreement = "agreement.pause"
    case pauseDataset = "dataset.pause"
    case review = "dataset.review"
    case confirm = "dataset.confirm"

    /// Whether it changes the catalogue. A client does not send such a request again when its answer is lost: somebody
    /// may have decided otherwise since.
    package var changes: Bool {
        switch self {
        case .catalogue, .agreements, .due, .usage, .annex, .sharing, .published: false
        case .propose, .withdraw, .approve, .refuse, .suspend, .revoke, .pauseAgreement, .pauseDataset, .review,
            .confirm:
            true
        }
    }

    /// What an audit line says a change is about, as `agreement thue-ho`. A refused proposal has no code, and names its
    /// dataset. Empty for a reading method.
    package func target(of request: Document, answer: Document) -> String {
        guard changes else { return "" }
        let isOfDataset = [.pauseDataset, .review, .confirm].contains(self)
        var (kind, code) = (isOfDataset ? "dataset" : "agreement", answer["code"] ?? request["code"])
        if self == .propose, answer["code"] == nil { (kind, code) = ("dataset", request["dataset"]) }
        return code?.string.map { kind + " " + $0.shortened(toBytes: Limits.nameBytes) } ?? ""
    }
}

/// STEWARD: `handle u32 | end user string16 | method string16 | body document`.
package struct StewardRequest: WireMessage {
    /// Whose request it is, as BOUND gave it on this connection.
    package var handle: UInt32
    /// The person who acts, in at most `Limits.disclosureTextBytes`; empty means not said.
    package var endUser: String
    /// A `StewardMethod`, or one of a newer release.
    package var method: String
    package var body: Document

    package init(handle: UInt32, endUser: String = "", method: String, body: Document = .null) {
        (self.handle, self.endUser, self.method, self.body) = (handle, endUser, method, body)
    }

    package var opcode: Opcode { .steward }

    package func encode(into out: inout ByteWriter) {
        out.write(handle)
        out.write16(endUser)
        out.write16(method)
        body.encode(into: &out)
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        handle = try reader.readUInt32()
        endUser = try reader.readString16(max: Limits.disclosureTextBytes)
        method = try reader.readString16(max: Limits.nameBytes)
        body = try Document(from: &reader)
    }
}

/// STEWARD_REPLY: `body document`.
package struct StewardReply: WireMessage {
    package var body: Document

    package init(body: Document) { self.body = body }

    package var opcode: Opcode { .stewardReply }
    package func encode(into out: inout ByteWriter) { body.encode(into: &out) }
    package init(from reader: inout ByteReader) throws(DecodingError) { body = try Document(from: &reader) }
}
