import Core

/// How one member stands under an agreement with a group, where that differs from the agreement's own state.
///
/// It goes by the member's code and is never removed, so it outlasts the membership and the object.
package struct MemberState: Equatable, Sendable {
    /// What keeps a member from the agreement's rights. The raw values are bits in the store.
    struct Holds: OptionSet, Sendable {
        let rawValue: UInt8

        /// It joined after the owner's decision, or is stopped under another agreement, and was not accepted yet.
        static let waiting: Holds = Holds(rawValue: 1)
        static let suspendedByOwner: Holds = Holds(rawValue: 2)
        static let suspendedByAdministrator: Holds = Holds(rawValue: 4)
        static let revoked: Holds = Holds(rawValue: 8)
        static let suspended: Holds = [.suspendedByOwner, .suspendedByAdministrator]
    }

    /// The agency's code, or `agency/system`.
    package let code: String
    var holds: Holds = []
    /// Who last accepted, suspended or revoked the member.
    package internal(set) var stamp: Stamp?
    /// The entry that last gave it the rights. A copy of the change feed from before begins anew.
    var grantedAt: LogIndex = LogIndex(0)
    /// The owner's last `Limits.pastReferences` letters about this member, the oldest first.
    package internal(set) var letters: [String] = []

    /// Beside the holds in the store: letters follow.
    private static let lettersBit: UInt8 = 16

    /// The state that an agreement of its own would have. A member that waits has `proposed`.
    package var state: AgreementState {
        if holds.contains(.revoked) { return .revoked }
        return !holds.isDisjoint(with: .suspended) ? .suspended : holds.isEmpty ? .approved : .proposed
    }

    /// Whether an administrator needs the owner's letter to give the member its rights.
    package var needsLetter: Bool { !holds.isDisjoint(with: [.waiting, .suspendedByOwner]) }

    /// `{code, state, last?, reference?}`, where `last` is the stamp and `reference` the last letter.
    package var document: Document {
        let members: [Document.Member] = [.init("code", .string(code)), .init("state", .string(state.rawValue))]
        let letter: [Document.Member] = letters.suffix(1).map { .init("reference", .string($0)) }
        return .object(members + (stamp.map { [.init("last", $0.document)] } ?? []) + letter)
    }

    /// Adds what holds the other one.
    mutating func restrict(to other: MemberState) {
        guard !holds.isSuperset(of: other.holds) else { return }
        // The stamp says who can lift the strongest hold.
        if other.holds.rawValue > holds.rawValue { stamp = other.stamp ?? stamp }
        holds.formUnion(other.holds)
    }

    // Layout: code string16, holds u8, granted at u64, has a stamp bool, stamp · with `lettersBit`: count u8, each
    // letter string16.
    func encode(into out: inout ByteWriter) {
        out.write16(code)
        out.write(holds.rawValue | (letters.isEmpty ? 0 : Self.lettersBit))
        out.write(grantedAt.rawValue)
        out.write(stamp != nil)
        stamp?.encode(into: &out)
        if !letters.isEmpty { out.write(UInt8(letters.count)) }
        for letter in letters { out.write16(letter) }
    }
}

extension MemberState {
    init(from reader: inout ByteReader) throws(DecodingError) {
        code = try reader.readString16()
        let bits = try reader.readUInt8()
        holds = Holds(rawValue: bits & ~Self.lettersBit)
        guard holds.rawValue < 16 else { throw .invalid(at: reader.position - 1, "unknown name") }
        grantedAt = LogIndex(try reader.readUInt64())
        stamp = try reader.readBool() ? try Stamp(from: &reader) : nil
        guard bits & Self.lettersBit != 0 else { return }
        let count = try reader.readUInt8()
        guard count > 0 else { throw .invalid(at: reader.position - 1, "unknown name") }
        for _ in 0..<count { letters.append(try reader.readString16()) }
    }
}

extension Agreement {
    /// The codes for which it is suspended or revoked.
    package var stoppedMembers: [String] {
        memberStates.filter { $0.state == .suspended || $0.state == .revoked }.map(\.code)
    }

    /// What is stored under this code.
    package internal(set) subscript(member code: String) -> MemberState {
        get { memberStates.element(code, by: \.code) ?? MemberState(code: code) }
        set {
            guard newValue != self[member: code] else { return }
            let place = memberStates.place(of: code, by: \.code)
            let count = memberStates.element(code, by: \.code) == nil ? 0 : 1
            memberStates.replaceSubrange(place..<place + count, with: [newValue])
        }
    }

    /// The state of a member. A system's and its agency's suspensions count, whichever of the two is the member.
    ///
    /// - Parameter system: `agency/system` of the one that uses an agency's membership.
    package func state(ofMember code: String, system: String? = nil) -> MemberState {
        var state = self[member: code]
        let other = system ?? Group.agency(in: code)
        guard other != code else { return state }
        var stopped = self[member: other]
        stopped.holds.remove(.waiting)
        state.restrict(to: stopped)
        state.grantedAt = max(state.grantedAt, stopped.grantedAt)
        return state
    }
}
