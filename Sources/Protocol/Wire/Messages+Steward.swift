import Core

/// The methods of STEWARD, by their names on the wire. The administration port carries the same ones in
/// `StewardshipRequest`.
package enum StewardMethod: RawRepresentable, CaseIterable, Hashable, Sendable {
    case catalogue, agreements, due, usage, annex, sharing, published, erasure, agency, preview
    /// The sums of the disclosure logs about an agency's datasets, and their lines about one record.
    case readers, reads
    /// Which of some codes of a list records still have.
    case codesUsed
    /// Announces an undo, whose writes are ordinary ones, to the audit file.
    case undo
    case change(StewardVerb)

    /// The methods that change nothing, then the verbs.
    package static let allCases: [StewardMethod] =
        [.catalogue, .agreements, .due, .usage, .annex, .sharing, .published, .erasure, .agency, .preview]
        + [.readers, .reads, .codesUsed, .undo] + StewardVerb.allCases.map(change)

    /// The method of this name; nil for an unknown one.
    package init?(rawValue: String) {
        guard let method = Self.allCases.first(where: { $0.rawValue == rawValue }) else { return nil }
        self = method
    }

    /// The method's name on the wire.
    package var rawValue: String {
        switch self {
        case .catalogue: "catalogue"
        case .agreements: "agreements"
        case .due: "due"
        case .usage: "usage"
        case .annex: "annex"
        case .sharing: "sharing"
        case .published: "published"
        case .erasure: "erasure"
        case .agency: "agency"
        case .preview: "preview"
        case .readers: "readers"
        case .reads: "reads"
        case .codesUsed: "codes.used"
        case .undo: "dataset.undo"
        case .change(let verb): verb.rawValue
        }
    }

    /// Whether it changes the catalogue. A client does not send such a request again when its answer is lost: somebody
    /// may have decided otherwise since.
    package var changes: Bool { if case .change = self { true } else { false } }

    /// Whether it gets an audit line even if it is not denied.
    package var isAudited: Bool { changes || self == .undo }

    /// What an audit line says a change is about, as `agreement thue-ho`. A refused proposal has no code, and names its
    /// dataset. Empty for a reading method.
    package func target(of request: Document, answer: Document) -> String {
        if self == .undo, let code = request["dataset"]?.string {
            return "dataset " + code.shortened(toBytes: Limits.nameBytes)
        }
        guard case .change(let verb) = self else { return "" }
        var (kind, code) = (verb.subject.rawValue, answer["code"] ?? request["code"])
        if verb == .offer, answer["code"] != nil { kind = "agreement" }
        if verb == .propose, answer["code"] == nil { (kind, code) = ("dataset", request["dataset"]) }
        return code?.string.map { kind + " " + $0.shortened(toBytes: Limits.nameBytes) } ?? ""
    }
}

extension WireError {
    /// The refusal of a verb whose `seen` is not that of its object any longer.
    package static var changedSinceSeen: WireError {
        WireError(.refused, path: "seen", detail: "it has changed since you saw it; look at it again, and decide anew")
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
