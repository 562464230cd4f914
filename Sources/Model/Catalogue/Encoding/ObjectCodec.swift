import Core
import Records

/// An object of the catalogue, as it lies in the store.
protocol CatalogueObject: Equatable, Sendable {
    static var kind: ObjectKind { get }
    /// Unlike that of any other object of any kind.
    var number: UInt32 { get }
    /// What the catalogue finds it by, besides its number.
    var lookupKeys: [ObjectIndex.Key] { get }
    func encoded() -> [UInt8]
    init(decoding bytes: [UInt8]) throws(DecodingError)
}

// An object's bytes in the store. Each begins with a format byte, 1; a dataset whose keys are not public has 2, one with
// something about it 3, one with tagged members 4, a principal with identities 2, a steward 3, and a clerk 4.
// A principal with a list among its attributes has 5, and then one of the other formats.
// A limited one has 6 before all that.
// Strings have a length of 2 bytes, texts of 4.

extension Agency: CatalogueObject {
    static var kind: ObjectKind { .agency }
    var number: UInt32 { id.rawValue }

    func encoded() -> [UInt8] {
        var out = ByteWriter()
        out.write(UInt8(1))
        out.write(id.rawValue)
        out.write16(code)
        out.write16(name)
        return out.bytes
    }

    init(decoding bytes: [UInt8]) throws(DecodingError) {
        self = try bytes.reading { reader throws(DecodingError) in
            try reader.expectFormat()
            return Agency(id: AgencyID(try reader.readUInt32()), code: try reader.readString16(), name: try reader.readString16())
        }
    }
}

extension Principal: CatalogueObject {
    static var kind: ObjectKind { .principal }
    var number: UInt32 { id.rawValue }

    func encoded() -> [UInt8] {
        var out = ByteWriter()
        let hasLists = attributes.contains { $0.value.kind == .list }
        if isLimited { out.write(UInt8(6)) }
        if hasLists { out.write(UInt8(5)) }
        // States of the first level have no identities, and are read by builds that know none.
        out.write(UInt8(clerk ? 4 : steward ? 3 : identities.isEmpty ? 1 : 2))
        out.write(id.rawValue)
        out.write(agency.rawValue)
        out.write16(role.rawValue)
        out.write(active)
        out.write16(code)
        out.write16(name)
        out.write(UInt16(attributes.count))
        for attribute in attributes {
            out.write16(attribute.name)
            if hasLists { out.write(attribute.value.kind == .list) }
            if case let .list(texts) = attribute.value {
                out.write(UInt16(texts.count))
                for text in texts { out.write16(text) }
            } else {
                out.write16(attribute.value.text ?? "")
            }
        }
        guard steward || !identities.isEmpty else { return out.bytes }
        out.write(UInt8(identities.count))
        for identity in identities {
            out.write(identity.issuer.rawValue)
            out.write16(identity.value)
        }
        return out.bytes
    }

    init(decoding bytes: [UInt8]) throws(DecodingError) {
        self = try bytes.reading { reader throws(DecodingError) in
            let isLimited = bytes.first == 6
            if isLimited { _ = try reader.readUInt8() }
            let first = try reader.readUInt8()
            let format = first == 5 ? try reader.readUInt8() : first
            guard (1...4).contains(format) else { throw .invalid(at: 0, "unknown format of an object") }
            let id = PrincipalID(try reader.readUInt32())
            let agency = AgencyID(try reader.readUInt32())
            let role: Role = try reader.readName()
            let active = try reader.readBool()
            let code = try reader.readString16()
            let name = try reader.readString16()
            var attributes: [Attribute] = []
            for _ in 0..<(try reader.readCount16(minimumSize: 4)) {
                let name = try reader.readString16()
                guard first == 5, try reader.readBool() else {
                    attributes.append(Attribute(name: name, value: .string(try reader.readString16())))
                    continue
                }
                var texts: [String] = []
                for _ in 0..<(try reader.readCount16(minimumSize: 2)) { texts.append(try reader.readString16()) }
                attributes.append(Attribute(name: name, value: .list(texts)))
            }
            guard first != 5 || attributes.contains(where: { $0.value.kind == .list }) else {
                throw .invalid(at: 0, "unknown format of an object")
            }
            var identities: [Identity] = []
            if format > 1 {
                let count = try reader.readUInt8()
                guard count > 0 || format >= 3 else { throw .invalid(at: reader.position - 1, "identities are at least one") }
                for _ in 0..<count {
                    identities.append(Identity(issuer: IssuerID(try reader.readUInt32()), value: try reader.readString16()))
                }
            }
            return Principal(
                id: id, code: code, agency: agency, role: role, name: name, attributes: attributes, active: active, identities: identities,
                steward: format >= 3, clerk: format == 4, isLimited: isLimited)
        }
    }
}

extension Dataset: CatalogueObject {
    static var kind: ObjectKind { .dataset }
    var number: UInt32 { id.rawValue }

    func encoded() -> [UInt8] {
        var out = ByteWriter()
        // States of the first level have public keys alone, and are read by builds that know no others.
        let tagged = taggedMembers
        let format: UInt8 = !tagged.isEmpty ? 4 : about != nil ? 3 : keySensitivity == .public ? 1 : 2
        out.write(format)
        out.write(id.rawValue)
        out.write(owner.rawValue)
        out.write16(sharing.rawValue)
        out.write16(kind.rawValue)
        out.write16(code)
        out.write16(name)
        out.write16(keyName)
        out.write(nextField)
        out.write(schema.version)
        out.write(UInt16(schema.fields.count))
        for field in schema.fields {
            out.write(field.id.rawValue)
            out.write16(field.name)
            out.write16(field.title)
            out.write(field.kind.rawValue)
            out.write(field.scale)
            out.write(field.required)
            out.write(field.sensitivity.rawValue)
            out.write(field.codeList?.rawValue ?? 0)
            out.write(UInt32(field.maxBytes ?? 0))
        }
        if format > 1 { out.write(keySensitivity.rawValue) }
        if format == 4 { out.write(about != nil) }
        about?.encode(into: &out)
        if format == 4 { out.write(tagged: tagged) }
        return out.bytes
    }

    /// The tagged members in which format 4 ends.
    private enum Tag: UInt8 {
        case keyTitle = 1, person, changes, indexes, listed, source, reviewed, confirmed, pauses, successors, entered
        case keyParts, retiredCodes
    }

    private var taggedMembers: [(tag: Tag, value: [UInt8])] {
        var members: [(tag: Tag, value: [UInt8])] = []
        if let keyTitle { members.append((.keyTitle, Array(keyTitle.utf8))) }
        switch person {
        case nil: break
        case .key: members.append((.person, [0, 0]))
        case let .field(field): members.append((.person, field.rawValue.bigEndianBytes))
        }
        if keepsChanges { members.append((.changes, [])) }
        if !indexes.isEmpty {
            var out = ByteWriter()
            for index in indexes { index.encode(into: &out) }
            members.append((.indexes, out.bytes))
        }
        if listed { members.append((.listed, [])) }
        if let source = about?.source { members.append((.source, Array(source.utf8))) }
        if let reviewed { members.append((.reviewed, reviewed.encoded())) }
        if let confirmed { members.append((.confirmed, confirmed.encoded())) }
        if pauses != Pauses() { members.append((.pauses, pauses.encoded())) }
        if indexes.contains(where: \.isReplaced) { members.append((.successors, IndexSuccession.encoded(indexes))) }
        if enteredDay != 0 { members.append((.entered, UInt32(enteredDay).bigEndianBytes)) }
        if !keyParts.isEmpty { members.append((.keyParts, keyParts.map { UInt8($0.rawValue) })) }
        if !successors.isEmpty {
            var out = ByteWriter()
            successors.encode(into: &out)
            members.append((.retiredCodes, out.bytes))
        }
        return members
    }

    private mutating func readTaggedMembers(from reader: inout ByteReader) throws(DecodingError) {
        for (tag, value) in try reader.readTagged(Tag.self) {
            switch tag {
            case .keyTitle:
                guard !value.isEmpty, let title = String(validating: value, as: UTF8.self) else {
                    throw .invalid(at: reader.position, "a title is a text in UTF-8")
                }
                keyTitle = title
            case .person:
                guard let number = UInt16(bigEndianBytes: value), number == 0 || schema.fields.contains(where: { $0.id.rawValue == number }) else {
                    throw .invalid(at: reader.position, "the person is the key or a field")
                }
                person = number == 0 ? .key : .field(FieldID(number))
            case .changes:
                guard value.isEmpty else { throw .invalid(at: reader.position, "the member changes has no value") }
                keepsChanges = true
            case .indexes:
                indexes = try value.reading { [schema] reader throws(DecodingError) in
                    var all: [IndexDefinition] = []
                    repeat { all.append(try IndexDefinition(from: &reader, schema)) } while !reader.isAtEnd
                    let most = Limits.indexesPerDataset + Limits.replacedIndexes
                    guard all.count <= most, zip(all, all.dropFirst()).allSatisfy({ $0.id < $1.id }) else {
                        throw .invalid(at: reader.position, "too many indexes, or their numbers do not ascend")
                    }
                    return all
                }
            case .listed:
                guard value.isEmpty, about != nil else { throw .invalid(at: reader.position, "listed has no value, and needs about") }
                listed = true
            case .source:
                guard var about else { throw .invalid(at: reader.position, "a source needs about") }
                about.source = try reader.text(of: value)
                told = .about(about)
            case .reviewed: reviewed = try Stamp(decoding: value)
            case .confirmed: confirmed = try Stamp(decoding: value)
            case .pauses: pauses = try Pauses(decoding: value)
            case .successors: try IndexSuccession.decode(value, into: &indexes)
            case .keyParts:
                keyParts = value.map { FieldID(UInt16($0)) }
                guard !value.isEmpty, keyParts.allSatisfy(schema.mask.contains) else {
                    throw .invalid(at: reader.position, "the parts of a key are fields")
                }
            case .retiredCodes:
                successors = try value.reading { reader throws(DecodingError) in
                    let codes = try CodeSuccessors(from: &reader)
                    guard reader.isAtEnd, !codes.isEmpty else { throw .invalid(at: reader.position, "unknown name") }
                    return codes
                }
            case .entered:
                guard let day = UInt32(bigEndianBytes: value).flatMap({ Int32(exactly: $0) }), day > 0 else {
                    throw .invalid(at: reader.position, "the day of entry is a positive number of 4 bytes")
                }
                enteredDay = day
            }
        }
        guard listedIndexes.count <= Limits.indexesPerDataset else {
            throw .invalid(at: reader.position, "too many indexes, or their numbers do not ascend")
        }
    }

    init(decoding bytes: [UInt8]) throws(DecodingError) {
        self = try bytes.reading { reader throws(DecodingError) in
            let format = try reader.readUInt8()
            guard (1...4).contains(format) else { throw .invalid(at: 0, "unknown format of an object") }
            let id = DatasetID(try reader.readUInt32())
            let owner = AgencyID(try reader.readUInt32())
            let sharing: DatasetClass = try reader.readName()
            let kind: DatasetKind = try reader.readName()
            let code = try reader.readString16()
            let name = try reader.readString16()
            let keyName = try reader.readString16()
            let nextField = try reader.readUInt16()
            let version = try reader.readUInt32()
            var fields: [FieldDefinition] = []
            for _ in 0..<(try reader.readCount16(minimumSize: 17)) {
                let number = try reader.readUInt16()
                guard number <= Limits.fieldID else { throw .invalid(at: reader.position - 2, "impossible field number") }
                let field = FieldID(number)
                let name = try reader.readString16()
                let title = try reader.readString16()
                let start = reader.position
                guard let kind = ValueKind(rawValue: try reader.readUInt8()) else { throw .invalid(at: start, "unknown kind of value") }
                let scale = try reader.readUInt8()
                let required = try reader.readBool()
                let sensitivity = try reader.readSensitivity()
                let codeList = try reader.readUInt32()
                let most = try reader.readUInt32()
                fields.append(
                    FieldDefinition(
                        id: field, name: name, title: title, kind: kind, scale: scale, required: required, sensitivity: sensitivity,
                        codeList: codeList == 0 ? nil : DatasetID(codeList), maxBytes: most == 0 ? nil : Int(most)))
            }
            let keySensitivity = format == 1 ? Sensitivity.public : try reader.readSensitivity()
            let hasAbout = format == 4 ? try reader.readBool() : format == 3
            var dataset = Dataset(
                id: id, code: code, name: name, owner: owner, sharing: sharing, kind: kind, keyName: keyName,
                keySensitivity: keySensitivity, schema: Schema(version: version, fields: fields), nextField: nextField,
                told: hasAbout ? .about(try AboutDataset(from: &reader)) : nil)
            if format == 4 { try dataset.readTaggedMembers(from: &reader) }
            return dataset
        }
    }
}

extension ByteReader {
    mutating func expectFormat() throws(DecodingError) {
        guard try readUInt8() == 1 else { throw .invalid(at: position - 1, "unknown format of an object") }
    }

    mutating func readSensitivity() throws(DecodingError) -> Sensitivity {
        guard let sensitivity = Sensitivity(rawValue: try readUInt8()) else {
            throw .invalid(at: position - 1, "unknown sensitivity")
        }
        return sensitivity
    }

    mutating func readName<T: RawRepresentable>() throws(DecodingError) -> T where T.RawValue == String {
        let start = position
        guard let value = T(rawValue: try readString16()) else { throw .invalid(at: start, "unknown name") }
        return value
    }
}
