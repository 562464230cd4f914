import Core
import Records

/// Asks for the datasets that the principal sees something of: `preamble | code string16 | after u32`.
package struct Describe: WireMessage {
    /// Its dataset, if not 0, is the one asked for.
    package var preamble: RequestPreamble
    /// The dataset asked for, if not empty and the preamble names none. Neither: all of them.
    package var code: String
    /// Of all of them, those with a larger number.
    package var after: DatasetID
    /// Asks for the one dataset's `ImportTerms`, by a further byte 1.
    package var isForImport: Bool = false
    /// Why the client has refused a call by its description of the one dataset.
    package var missing: MissingRight?

    package init(preamble: RequestPreamble, code: String = "", after: DatasetID = DatasetID(0)) {
        self.preamble = preamble
        self.code = code
        self.after = after
    }

    package var opcode: Opcode { .describe }

    package func encode(into out: inout ByteWriter) {
        preamble.encode(into: &out)
        out.write16(code)
        out.write(after.rawValue)
        if isForImport || missing != nil { out.write(isForImport) }
        missing?.encode(into: &out)
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        preamble = try RequestPreamble(from: &reader)
        code = try reader.readString16(max: Limits.nameBytes)
        after = DatasetID(try reader.readUInt32())
        if !reader.isAtEnd { isForImport = try reader.readUInt8() == 1 }
        // Released nodes ignore any bytes here.
        if !reader.isAtEnd { missing = try? MissingRight(from: &reader) }
    }
}

/// Who may see a dataset without an agreement.
public enum SharingClass: UInt8, Sendable, CaseIterable {
    case open = 1
    case sharedByDefault = 2
    case sharedOnRequest = 3
}

/// What the principal may do with a dataset, for some records at the least.
public struct DatasetActions: OptionSet, Hashable, Sendable {
    public let rawValue: UInt8
    public init(rawValue: UInt8) { self.rawValue = rawValue }

    public static let get = DatasetActions(rawValue: 1)
    public static let scan = DatasetActions(rawValue: 2)
    public static let count = DatasetActions(rawValue: 4)
    public static let watch = DatasetActions(rawValue: 8)
    public static let export = DatasetActions(rawValue: 16)
    public static let write = DatasetActions(rawValue: 32)
    public static let probe = DatasetActions(rawValue: 64)
    /// By an agreement. The owner may ask without it.
    public static let match = DatasetActions(rawValue: 128)
}

/// A dataset as the principal sees it: fields that it never sees are not there.
///
///     id u32 | code string16 | name string16 | owner string16 | key name string16 | class u8 | actions u8 | schema version u32 |
///     count u16, field …
public struct DatasetDescription: Equatable, Sendable {
    public var id: DatasetID
    public var code: String
    public var name: String
    /// The owning agency's code.
    public var owner: String
    /// What the record's key is called.
    public var keyName: String
    /// The key's heading for people; nil where that is its name. Sent after the datasets.
    public var keyTitle: String?
    public var sharing: SharingClass
    public var actions: DatasetActions
    /// The visible schema with the fields that may only be written, ascending by field number.
    public var schema: Schema
    /// Fields that the principal may write and not read: withheld in every record. Sent after the datasets.
    public var writeOnly: [FieldID]
    /// What pauses keep out of `actions` and `schema`, in the order in which it comes back.
    package var pausedRights: [PausedRights] = []
    /// Whether the keys are personal or sensitive.
    package var hasPersonalKey: Bool = false
    /// What `fold()` means in its queries. Equality ignores it, since no field and no right depends on it.
    package var folding: Folding = .one
    /// Nil unless they were asked for. Equality ignores them.
    package var importTerms: ImportTerms?
    /// Sent after the datasets.
    public var summary: DatasetSummary?
    /// The policy index of the answer that it came in, for `WriteOptions.describedAt`. Equality ignores it.
    public var describedAt = LogIndex(0)

    public static func == (a: DatasetDescription, b: DatasetDescription) -> Bool {
        (a.id, a.code, a.name, a.owner, a.keyName) == (b.id, b.code, b.name, b.owner, b.keyName)
            && (a.sharing, a.actions, a.schema) == (b.sharing, b.actions, b.schema)
            && a.writeOnly == b.writeOnly && a.summary == b.summary && a.keyTitle == b.keyTitle
            && a.pausedRights == b.pausedRights && a.hasPersonalKey == b.hasPersonalKey
    }

    public init(
        id: DatasetID, code: String, name: String, owner: String, keyName: String, sharing: SharingClass, actions: DatasetActions,
        schema: Schema, writeOnly: [FieldID] = [], summary: DatasetSummary? = nil
    ) {
        self.summary = summary
        self.writeOnly = writeOnly
        self.id = id
        self.code = code
        self.name = name
        self.owner = owner
        self.keyName = keyName
        self.sharing = sharing
        self.actions = actions
        self.schema = schema
    }

    package func encode(into out: inout ByteWriter) {
        out.write(id.rawValue)
        for text in [code, name, owner, keyName] { out.write16(text) }
        out.write(sharing.rawValue)
        out.write(actions.rawValue)
        out.write(schema.version)
        out.write(UInt16(schema.fields.count))
        for field in schema.fields { field.encode(into: &out) }
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        id = DatasetID(try reader.readUInt32())
        code = try reader.readString16()
        name = try reader.readString16()
        owner = try reader.readString16()
        keyName = try reader.readString16()
        guard let sharing = SharingClass(rawValue: try reader.readUInt8()) else { throw .invalid(at: reader.position - 1, "unknown class") }
        self.sharing = sharing
        actions = DatasetActions(rawValue: try reader.readUInt8())
        let version = try reader.readUInt32()
        var fields: [FieldDefinition] = []
        for _ in 0..<(try reader.readCount16(minimumSize: 17)) { fields.append(try FieldDefinition(from: &reader)) }
        schema = Schema(version: version, fields: fields)
        writeOnly = []
        summary = nil
    }

    /// Bytes of a DESCRIPTION that tell of this dataset.
    package var encodedBytes: Int {
        var out = ByteWriter(capacity: 1_024)
        encode(into: &out)
        summary?.encode(into: &out)
        for rights in pausedRights { rights.encode(into: &out) }
        let marks: Int = (hasPersonalKey ? 10 : 0) + (folding == .two ? 12 : 0)
        return out.count + 8 * pausedRights.count + 16 + 2 * writeOnly.count + (keyTitle.map { 8 + $0.utf8.count } ?? 0)
            + marks
    }
}

extension ByteReader {
    fileprivate mutating func readWriteOnly() throws(DecodingError) -> [(dataset: DatasetID, fields: [FieldID])] {
        var all: [(dataset: DatasetID, fields: [FieldID])] = []
        for _ in 0..<(try readCount16(minimumSize: 6)) {
            let dataset = DatasetID(try readUInt32())
            var fields: [FieldID] = []
            for _ in 0..<(try readCount16(minimumSize: 2)) { fields.append(FieldID(try readUInt16())) }
            all.append((dataset, fields))
        }
        return all
    }
}

extension Description {
    /// What follows the datasets. Empty lists at the end are left out.
    fileprivate func encodeRest(into out: inout ByteWriter) {
        if let lapse, datasets.isEmpty {
            // The six lists, which are empty without a dataset.
            for _ in 0..<6 { out.write(UInt16(0)) }
            return out.write(lapse.rawValue)
        }
        let partial = datasets.filter { !$0.writeOnly.isEmpty }
        let summed = datasets.filter { $0.summary != nil }
        let titled = datasets.filter { $0.keyTitle != nil }
        let paused = datasets.flatMap { dataset in dataset.pausedRights.map { (dataset.id, $0) } }
        let personal: [DatasetDescription] = datasets.filter(\.hasPersonalKey)
        let refolded: [DatasetDescription] = datasets.filter { $0.folding == .two }
        let terms = datasets.count == 1 ? datasets[0].importTerms : nil
        let saysMore: Bool = !personal.isEmpty || !refolded.isEmpty || terms != nil
        guard !partial.isEmpty || !summed.isEmpty || !titled.isEmpty || !paused.isEmpty || saysMore else {
            return
        }
        out.write(UInt16(partial.count))
        for dataset in partial {
            out.write(dataset.id.rawValue)
            out.write(UInt16(dataset.writeOnly.count))
            for field in dataset.writeOnly { out.write(field.rawValue) }
        }
        guard !summed.isEmpty || !titled.isEmpty || !paused.isEmpty || saysMore else { return }
        out.write(UInt16(summed.count))
        for dataset in summed {
            out.write(dataset.id.rawValue)
            var summary = ByteWriter(capacity: 256)
            dataset.summary?.encode(into: &summary)
            // With its length, so that a later release can tell more.
            out.write32(summary.bytes)
        }
        guard !titled.isEmpty || !paused.isEmpty || saysMore else { return }
        out.write(UInt16(titled.count))
        for dataset in titled {
            out.write(dataset.id.rawValue)
            out.write16(dataset.keyTitle ?? "")
        }
        guard !paused.isEmpty || saysMore else { return }
        out.write(UInt16(paused.count))
        for (dataset, rights) in paused {
            out.write(dataset.rawValue)
            rights.encode(into: &out)
        }
        guard saysMore else { return }
        out.write(UInt16(personal.count))
        for dataset in personal { out.write(dataset.id.rawValue) }
        guard !refolded.isEmpty || terms != nil else { return }
        out.write(UInt16(refolded.count))
        for dataset in refolded { out.write(dataset.id.rawValue) }
        terms?.encode(into: &out)
    }

    fileprivate mutating func readRest(_ reader: inout ByteReader) throws(DecodingError) {
        func place(_ id: DatasetID) -> Int? { datasets.firstIndex { $0.id == id } }
        for (dataset, fields) in try reader.readWriteOnly() {
            if let place = place(dataset) { datasets[place].writeOnly = fields }
        }
        guard !reader.isAtEnd else { return }
        for _ in 0..<(try reader.readCount16(minimumSize: 8)) {
            let dataset = DatasetID(try reader.readUInt32())
            let summary = try reader.copiedBytes32().reading { reader throws(DecodingError) in
                try DatasetSummary(from: &reader)
            }
            if let place = place(dataset) { datasets[place].summary = summary }
        }
        guard !reader.isAtEnd else { return }
        for _ in 0..<(try reader.readCount16(minimumSize: 6)) {
            let (dataset, title) = (DatasetID(try reader.readUInt32()), try reader.readString16())
            if let place = place(dataset) { datasets[place].keyTitle = title }
        }
        guard !reader.isAtEnd else { return }
        for _ in 0..<(try reader.readCount16(minimumSize: 9)) {
            let (dataset, rights) = (DatasetID(try reader.readUInt32()), try PausedRights(from: &reader))
            if let place = place(dataset) { datasets[place].pausedRights.append(rights) }
        }
        guard !reader.isAtEnd else { return }
        for _ in 0..<(try reader.readCount16(minimumSize: 4)) {
            if let place = place(DatasetID(try reader.readUInt32())) { datasets[place].hasPersonalKey = true }
        }
        guard !reader.isAtEnd else { return }
        for _ in 0..<(try reader.readCount16(minimumSize: 4)) {
            if let place = place(DatasetID(try reader.readUInt32())) { datasets[place].folding = .two }
        }
        if datasets.count == 1, !reader.isAtEnd { datasets[0].importTerms = try ImportTerms(from: &reader) }
        if datasets.isEmpty, !reader.isAtEnd { lapse = AgreementLapse(rawValue: try reader.readUInt8()) }
    }
}

extension FieldDefinition {
    // Layout: id u16 | name string16 | title string16 | kind u8 | scale u8 | required u8 | sensitivity u8 | code list u32 (0 none) |
    // bytes u32 (0 no limit of its own).

    func encode(into out: inout ByteWriter) {
        out.write(id.rawValue)
        out.write16(name)
        out.write16(title)
        out.write(kind.rawValue)
        out.write(scale)
        out.write(required)
        out.write(sensitivity.rawValue)
        out.write(codeList?.rawValue ?? 0)
        out.write(UInt32(clamping: maxBytes ?? 0))
    }

    init(from reader: inout ByteReader) throws(DecodingError) {
        let id = FieldID(try reader.readUInt16())
        guard id.rawValue <= Limits.fieldID else { throw .invalid(at: reader.position - 2, "impossible field number") }
        let name = try reader.readString16()
        let title = try reader.readString16()
        guard let kind = ValueKind(rawValue: try reader.readUInt8()) else {
            throw .invalid(at: reader.position - 1, "unknown kind of value")
        }
        let scale = try reader.readUInt8()
        let required = try reader.readBool()
        guard let sensitivity = Sensitivity(rawValue: try reader.readUInt8()) else {
            throw .invalid(at: reader.position - 1, "unknown sensitivity")
        }
        let list = try reader.readUInt32()
        let bytes = try reader.readUInt32()
        self.init(
            id: id, name: name, title: title, kind: kind, scale: scale, required: required, sensitivity: sensitivity,
            codeList: list == 0 ? nil : DatasetID(list), maxBytes: bytes == 0 ? nil : Int(bytes))
    }
}

/// The answer to DESCRIBE: `info | count u16, dataset … | more u8`, ascending by number; then what was added since. None for a dataset that there is not or that
/// the principal sees nothing of.
package struct Description: WireMessage {
    package var info: ReplyInfo
    package var datasets: [DatasetDescription]
    /// The list goes on: ask again with the last number as `after`.
    package var more: Bool
    /// Why the one dataset that was asked for is no longer shown. Nil for a principal that never had a right to it.
    package var lapse: AgreementLapse?

    package init(info: ReplyInfo, datasets: [DatasetDescription], more: Bool = false) {
        self.info = info
        self.datasets = datasets
        self.more = more
    }

    package var opcode: Opcode { .description }

    package func encode(into out: inout ByteWriter) {
        info.encode(into: &out)
        out.write(UInt16(datasets.count))
        for dataset in datasets { dataset.encode(into: &out) }
        out.write(more)
        encodeRest(into: &out)
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        info = try ReplyInfo(from: &reader)
        datasets = []
        for _ in 0..<(try reader.readCount16(minimumSize: 20)) { datasets.append(try DatasetDescription(from: &reader)) }
        more = try reader.readBool()
        for place in datasets.indices { datasets[place].describedAt = info.policyIndex }
        guard !reader.isAtEnd else { return }
        // Bytes behind what a release knows never make a body malformed.
        try? readRest(&reader)
    }
}
