import Core
import Records

/// Who used a verb on an object, when and why. No document sets or removes one.
package struct Stamp: Equatable, Sendable {
    package enum Act: String, Sendable, CaseIterable {
        case propose, withdraw, approve, refuse, suspend, revoke, review, confirm, pause, extend
    }

    package var act: Act
    package var time: LogTime
    /// The actor as `agency/system`: a text, so that it outlives the principal.
    package var principal: String
    /// Whether the principal acted as its agency's steward. Otherwise it was an administrator.
    package var isBySteward: Bool
    /// The person who acted, in at most `Limits.disclosureTextBytes`; never empty.
    package var endUser: String?
    /// The reason, in at most `Limits.reasonBytes`; never empty.
    package var reason: String?

    package init(
        act: Act, time: LogTime, principal: String, isBySteward: Bool, endUser: String? = nil, reason: String? = nil
    ) {
        (self.act, self.time, self.principal, self.isBySteward) = (act, time, principal, isBySteward)
        self.endUser = endUser?.isEmpty == true ? nil : endUser
        self.reason = reason?.isEmpty == true ? nil : reason
    }

    /// The stamp as `meta` shows it: `{act, at, by, as, endUser?, reason?}`.
    package var document: Document {
        var members: [Document.Member] = [
            .init("act", .string(act.rawValue)), .init("at", .string(TimestampText.write(time.milliseconds))),
            .init("by", .string(principal)), .init("as", .string(isBySteward ? "steward" : "administrator")),
        ]
        if let endUser { members.append(.init("endUser", .string(endUser))) }
        if let reason { members.append(.init("reason", .string(reason))) }
        return .object(members)
    }

    // Layout: act string16, time i64, principal string16, steward bool, end user string16, reason string16.

    func encode(into out: inout ByteWriter) {
        out.write16(act.rawValue)
        out.write(time.milliseconds)
        out.write16(principal)
        out.write(isBySteward)
        out.write16(endUser ?? "")
        out.write16(reason ?? "")
    }

    init(from reader: inout ByteReader) throws(DecodingError) {
        let act: Act = try reader.readName()
        self.init(
            act: act, time: LogTime(milliseconds: try reader.readInt64()), principal: try reader.readString16(),
            isBySteward: try reader.readBool(), endUser: try reader.readString16(), reason: try reader.readString16())
    }

    func encoded() -> [UInt8] {
        var out = ByteWriter()
        encode(into: &out)
        return out.bytes
    }

    init(decoding bytes: [UInt8]) throws(DecodingError) {
        self = try bytes.reading { reader throws(DecodingError) in try Stamp(from: &reader) }
    }
}
