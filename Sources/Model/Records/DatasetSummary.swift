import Core

/// What a dataset's owner tells people and harvesters about it.
public struct AboutDataset: Equatable, Sendable {
    /// How often the dataset is renewed.
    public enum Frequency: String, Sendable, CaseIterable {
        case continuous, daily, weekly, monthly, quarterly, semiannual, annual, irregular, never
    }

    /// The dataset's English name. Like the other members, it is nil if the owner does not give it.
    public var nameEnglish: String?
    /// The description in Vietnamese, perhaps of several lines.
    public var description: String?
    /// The description in English.
    public var descriptionEnglish: String?
    /// Words by which people look for it.
    public var keywords: [String] = []
    /// How often it is renewed.
    public var frequency: Frequency?
    /// An address of the licence's text.
    public var licence: String?
    /// An email address.
    public var contact: String?
    /// How its records are collected.
    public var source: String?

    /// Creates an empty description.
    public init() {}

    // Layout: count of keywords u8, each a string16 · then six of string16, empty for what is not said: English name,
    // description, English description, frequency, licence, contact. What holds these bytes writes `source`.

    package func encode(into out: inout ByteWriter) {
        out.write(UInt8(keywords.count))
        for keyword in keywords { out.write16(keyword) }
        for text in [nameEnglish, description, descriptionEnglish, frequency?.rawValue, licence, contact] {
            out.write16(text ?? "")
        }
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        for _ in 0..<(try reader.readUInt8()) { keywords.append(try reader.readString16()) }
        nameEnglish = try reader.readSaid()
        description = try reader.readSaid()
        descriptionEnglish = try reader.readSaid()
        // A frequency that a newer build knows is none here.
        frequency = try reader.readSaid().flatMap(Frequency.init)
        licence = try reader.readSaid()
        contact = try reader.readSaid()
    }
}

extension ByteReader {
    fileprivate mutating func readSaid() throws(DecodingError) -> String? {
        let text = try readString16()
        return text.isEmpty ? nil : text
    }
}

/// What people want to know of a dataset before they read it.
public struct DatasetSummary: Equatable, Sendable {
    /// Statistics of the current records.
    public struct Figures: Equatable, Sendable {
        /// The number of records.
        public var records: UInt64
        /// A digest that is equal for equal records.
        public var digest: UInt128
        /// Milliseconds since 1970 of the last change of a record; nil if it is not known.
        public var changedAt: Int64?

        /// Creates the statistics of a state.
        public init(records: UInt64, digest: UInt128, changedAt: Int64? = nil) {
            (self.records, self.digest, self.changedAt) = (records, digest, changedAt)
        }
    }

    /// A time in which a dataset serves only its owner, or in which an agreement grants nothing.
    public struct Pause: Equatable, Sendable {
        /// Milliseconds since 1970 of its beginning and of its end.
        public var from: Int64, until: Int64
        /// The reason that the owner gave.
        public var reason: String
        /// Whether it is in force by the cluster's time.
        public var hasBegun: Bool

        /// A pause as it was announced.
        public init(from: Int64, until: Int64, reason: String, hasBegun: Bool = false) {
            (self.from, self.until, self.reason, self.hasBegun) = (from, until, reason, hasBegun)
        }
    }

    /// The owning agency's name.
    public var ownerName: String
    /// The statistics; nil if anything in the dataset is hidden from the principal, since they would reveal it.
    public var figures: Figures?
    /// The owner's description; nil if there is none.
    public var about: AboutDataset?
    /// The dataset keeps its changes, so that WATCH can follow it.
    public var keepsChanges = false
    /// The columns by which this principal can order a scan without a filter, as `licence_date` or `fold(owner)`.
    public var orders: [String] = []
    /// The name of the field, or of the key, that holds the number of the person whom a record is about. Nil if there
    /// is none, or the principal cannot see it.
    public var person: String?
    /// The announced or current pause of the dataset, or of an agreement of the principal, that begins first.
    public var pause: Pause?
    /// The day on which the owner last confirmed an open dataset. Nil beside `figures`, in whose place it is sent.
    package var confirmedOn: LocalDay?
    /// Milliseconds since 1970 at which the owner's last load was committed. Nil if there was none, or without `figures`.
    public var loadedAt: Int64?
    /// Whether that load is still being applied.
    public var isLoading: Bool = false

    /// The retired codes of a code list that the principal sees whole.
    package var successors: CodeSuccessors = CodeSuccessors()

    /// A summary without what is not known.
    public init(ownerName: String, figures: Figures? = nil, about: AboutDataset? = nil) {
        (self.ownerName, self.figures, self.about) = (ownerName, figures, about)
    }

    // Layout: owner's name string16 · records u64, digest 16, last change i64, all 0 where they are not told · whether
    // they are u8 · whether the owner says more u8, and then what `AboutDataset` writes · changes bool · count u8,
    // order string16 … · person string16, source string16, both empty for none · pause: from i64, until i64, reason
    // string16, begun bool; it ends at 0 if there is none · with `Feature.loads`: loaded at i64 or 0, loading bool · `CodeSuccessors`. Parts that say nothing are left out from the end. Without figures, the last change is the
    // start of `confirmedOn`, which earlier releases ignore: they would read anything appended as a pause.

    package func encode(into out: inout ByteWriter) {
        out.write16(ownerName)
        out.write(figures?.records ?? 0)
        out.write(UInt64(truncatingIfNeeded: (figures?.digest ?? 0) >> 64))
        out.write(UInt64(truncatingIfNeeded: figures?.digest ?? 0))
        out.write((figures == nil ? confirmedOn?.start : figures?.changedAt) ?? 0)
        out.write(figures != nil)
        out.write(about != nil)
        about?.encode(into: &out)
        let saysMore =
            person != nil || about?.source != nil || pause != nil || self.loadedAt != nil || !successors.isEmpty
        if keepsChanges || !orders.isEmpty || saysMore { out.write(keepsChanges) }
        guard !orders.isEmpty || saysMore else { return }
        out.write(UInt8(orders.count))
        for order in orders { out.write16(order) }
        guard saysMore else { return }
        out.write16(person ?? "")
        out.write16(about?.source ?? "")
        let loadedAt = loadedAt ?? (successors.isEmpty ? nil : 0)
        guard let pause = pause ?? loadedAt.map({ _ in Pause(from: 0, until: 0, reason: "") }) else { return }
        out.write(pause.from)
        out.write(pause.until)
        out.write16(pause.reason)
        out.write(pause.hasBegun)
        guard let loadedAt else { return }
        out.write(loadedAt)
        out.write(isLoading)
        if !successors.isEmpty { successors.encode(into: &out) }
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        ownerName = try reader.readString16()
        let records = try reader.readUInt64()
        let digest = UInt128(try reader.readUInt64()) << 64 | UInt128(try reader.readUInt64())
        let changedAt = try reader.readInt64()
        let hasFigures = try reader.readBool()
        figures =
            hasFigures ? Figures(records: records, digest: digest, changedAt: changedAt == 0 ? nil : changedAt) : nil
        if !hasFigures, changedAt != 0 { confirmedOn = LocalDay(at: changedAt) }
        about = try reader.readBool() ? try AboutDataset(from: &reader) : nil
        if !reader.isAtEnd { keepsChanges = try reader.readBool() }
        guard !reader.isAtEnd else { return }
        for _ in 0..<(try reader.readUInt8()) { orders.append(try reader.readString16()) }
        guard !reader.isAtEnd else { return }
        person = try reader.readSaid()
        let source = try reader.readSaid()
        about?.source = source
        guard !reader.isAtEnd else { return }
        pause = Pause(
            from: try reader.readInt64(), until: try reader.readInt64(), reason: try reader.readString16(),
            hasBegun: try reader.readBool())
        guard pause?.until == 0 || reader.remaining >= 9 else { return }
        if pause?.until == 0 { pause = nil }
        loadedAt = try reader.readInt64()
        if loadedAt == 0 { loadedAt = nil }
        isLoading = try reader.readBool()
        if !reader.isAtEnd { successors = try CodeSuccessors(from: &reader) }
    }
}
