import Core
import Records

/// An agreement's bytes in the store. They begin with the format 1, 2 with tagged members, or 3 with the states of members
/// before any tagged ones.
extension Agreement: CatalogueObject {
    static var kind: ObjectKind { .agreement }
    var number: UInt32 { id.rawValue }

    func encoded() -> [UInt8] {
        var out = ByteWriter()
        let tagged = taggedMembers
        invariant(membership == nil, "an expansion of \(code) is to be stored")
        out.write(UInt8(!memberStates.isEmpty ? 3 : tagged.isEmpty ? 1 : 2))
        out.write(id.rawValue)
        out.write(dataset.rawValue)
        consumer.encode(into: &out)
        out.write(actions.byte)
        out.write(UInt16(fields.fields.count))
        for field in fields.fields { out.write(field.rawValue) }
        out.write32(condition?.encoded() ?? [])
        out.write16(code)
        out.write16(purpose)
        out.write(from?.milliseconds ?? .min)
        out.write(until?.milliseconds ?? .max)
        out.write16(state.rawValue)
        if !memberStates.isEmpty { out.write(UInt32(memberStates.count)) }
        for member in memberStates { member.encode(into: &out) }
        if !tagged.isEmpty { out.write(tagged: tagged) }
        return out.bytes
    }

    /// The tagged members in which format 2 ends.
    private enum Tag: UInt8 {
        case starBound = 1, recordsADay, reference, proposed, decided, suspended, pauses, ownersDecision,
            pastReferences, answered, ownersWord, extended, shortening, wasWhole, match, caseRequired
    }

    private var taggedMembers: [(tag: Tag, value: [UInt8])] {
        var members: [(tag: Tag, value: [UInt8])] = []
        if let starBound { members.append((.starBound, starBound.bigEndianBytes)) }
        if let recordsADay { members.append((.recordsADay, recordsADay.bigEndianBytes)) }
        if let reference { members.append((.reference, Array(reference.utf8))) }
        if let proposed { members.append((.proposed, proposed.encoded())) }
        if let decided { members.append((.decided, decided.encoded())) }
        if let suspended { members.append((.suspended, suspended.encoded())) }
        if pauses != Pauses() { members.append((.pauses, pauses.encoded())) }
        if isOwnersDecision { members.append((.ownersDecision, [])) }
        if !pastReferences.isEmpty {
            var out = ByteWriter()
            for reference in pastReferences { out.write16(reference) }
            members.append((.pastReferences, out.bytes))
        }
        if let answered { members.append((.answered, answered.encoded())) }
        if let ownersWord { members.append((.ownersWord, [ownersWord.rawValue])) }
        if let extended { members.append((.extended, extended.encoded())) }
        if let notedShortening { members.append((.shortening, [notedShortening.rawValue])) }
        if wasWhole { members.append((.wasWhole, [])) }
        if actions.contains(.match) { members.append((.match, [])) }
        if isCaseRequired { members.append((.caseRequired, [])) }
        return members
    }

    private mutating func readTaggedMembers(from reader: inout ByteReader) throws(DecodingError) {
        for (tag, value) in try reader.readTagged(Tag.self) {
            switch tag {
            case .starBound:
                guard let bound = UInt16(bigEndianBytes: value) else {
                    throw .invalid(at: reader.position, "a field's number has 2 bytes")
                }
                starBound = bound
            case .recordsADay:
                guard let limit = UInt32(bigEndianBytes: value), limit > 0 else {
                    throw .invalid(at: reader.position, "a limit has 4 bytes and is not 0")
                }
                recordsADay = limit
            case .reference: reference = try reader.text(of: value)
            case .proposed: proposed = try Stamp(decoding: value)
            case .decided: decided = try Stamp(decoding: value)
            case .suspended: suspended = try Stamp(decoding: value)
            case .pauses: pauses = try Pauses(decoding: value)
            case .answered: answered = try Stamp(decoding: value)
            case .ownersWord:
                guard value.count == 1, let word = OwnersWord(rawValue: value[0]) else {
                    throw .invalid(at: reader.position, "unknown word of the owner")
                }
                ownersWord = word
            case .extended: extended = try Stamp(decoding: value)
            case .shortening:
                guard value.count == 1, let noted = Shortening(rawValue: value[0]) else {
                    throw .invalid(at: reader.position, "unknown name")
                }
                notedShortening = noted
            case .ownersDecision:
                guard value.isEmpty else { throw .invalid(at: reader.position, "the owner's decision has no value") }
                isOwnersDecision = true
            case .wasWhole, .match, .caseRequired:
                guard value.isEmpty else { throw .invalid(at: reader.position, "unknown name") }
                if tag == .wasWhole { wasWhole = true }
                if tag == .match { actions.insert(.match) }
                if tag == .caseRequired { isCaseRequired = true }
            case .pastReferences:
                pastReferences = try value.reading { reader throws(DecodingError) in
                    var all: [String] = []
                    repeat { all.append(try reader.readString16()) } while !reader.isAtEnd
                    return all
                }
            }
        }
    }

    private mutating func readMemberStates(from reader: inout ByteReader) throws(DecodingError) {
        let count = try reader.readUInt32()
        repeat {
            let member = try MemberState(from: &reader)
            guard count > 0, memberStates.last?.code ?? "" < member.code else {
                throw .invalid(at: reader.position, "members are no groups, and their codes ascend")
            }
            memberStates.append(member)
        } while memberStates.count < count
    }

    init(decoding bytes: [UInt8]) throws(DecodingError) {
        self = try bytes.reading { reader throws(DecodingError) in
            let format = try reader.readUInt8()
            guard (1...3).contains(format) else { throw .invalid(at: 0, "unknown format of an object") }
            let id = AgreementID(try reader.readUInt32())
            let dataset = DatasetID(try reader.readUInt32())
            let consumer = try Consumer(from: &reader)
            let actions = Actions(byte: try reader.readUInt8())
            var fields = FieldMask()
            for _ in 0..<(try reader.readCount16(minimumSize: 2)) {
                let field = try reader.readUInt16()
                guard field <= Limits.fieldID else {
                    throw .invalid(at: reader.position - 2, "impossible field number")
                }
                fields.insert(FieldID(field))
            }
            let condition = try reader.copiedBytes32()
            let code = try reader.readString16()
            let purpose = try reader.readString16()
            let from = try reader.readInt64()
            let until = try reader.readInt64()
            var agreement = Agreement(
                id: id, code: code, dataset: dataset,
                consumer: consumer,
                actions: actions, fields: fields,
                condition: condition.isEmpty ? nil : try Condition(decoding: condition),
                purpose: purpose, from: from == .min ? nil : LogTime(milliseconds: from),
                until: until == .max ? nil : LogTime(milliseconds: until), state: try reader.readName())
            if format == 3 { try agreement.readMemberStates(from: &reader) }
            if format == 2 || (format == 3 && !reader.isAtEnd) { try agreement.readTaggedMembers(from: &reader) }
            return agreement
        }
    }
}

extension Agreement.Consumer {
    // Layout: kind u8 (1 principal, 2 agency, 3 group), number u32.
    func encode(into out: inout ByteWriter) {
        let (kind, number): (UInt8, UInt32) =
            switch self {
            case .principal(let id): (1, id.rawValue)
            case .agency(let id): (2, id.rawValue)
            case .group(let id): (3, id.rawValue)
            }
        out.write(kind)
        out.write(number)
    }

    init(from reader: inout ByteReader) throws(DecodingError) {
        switch (try reader.readUInt8(), try reader.readUInt32()) {
        case (1, let number): self = .principal(PrincipalID(number))
        case (2, let number): self = .agency(AgencyID(number))
        case (3, let number): self = .group(GroupID(number))
        default: throw .invalid(at: reader.position - 5, "unknown kind of consumer")
        }
    }
}
