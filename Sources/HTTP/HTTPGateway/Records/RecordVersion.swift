import Core
import KhoClient
import Records

/// The version of a record that its reader sees whole, as an entity tag: the log index of its last change. A writer
/// that sees only some records has an opaque number in its place, and such a record counts as older than the schema.
///
/// A record reads otherwise once a field of its dataset is added, renamed or deleted. So a record that is older than
/// the schema has the schema's version before the 14 digits of its index. The tag stays one number of 63 bits, which is
/// what programs and their OpenAPI documents expect. A condition looks at the index alone.
struct RecordVersion: Equatable, Sendable {
    /// More entries than a log gets: 150 years at 20,000 a second.
    private static let indexes: UInt64 = 100_000_000_000_000
    /// Versions of a schema that fit before them.
    private static let schemas: UInt32 = 90_000

    let index: LogIndex
    /// The schema's version; 0 if the record was written under today's schema.
    private var schema: UInt32 = 0

    var tag: String { "\"\(UInt64(schema) * Self.indexes + index.rawValue)\"" }

    /// The version of a record that was just written.
    init(_ index: LogIndex) { self.index = index }

    /// Returns nil where the node gives no version: it would tell that a hidden part was changed.
    init?(_ record: RawSpan, shownAs today: Schema) {
        guard let view = try? RecordView(record), view.modifiedAt.rawValue != 0 else { return nil }
        index = view.modifiedAt
        if view.schemaVersion != today.version { schema = 1 + today.version % Self.schemas }
    }

    /// The condition that a record still has the version with this number. No record has the index 0.
    static func condition(number: UInt64) throws(Problem) -> WriteCondition {
        guard number % indexes > 0 else { throw Problem(.conflict) }
        return .modifiedAt(LogIndex(number % indexes))
    }

    /// The condition of `If-Match`: `*`, or a tag, also as proxies change and repeat it.
    static func condition(ifMatch text: String) throws(Problem) -> WriteCondition {
        if text.utf8.drop(while: { $0 == 0x20 }).elementsEqual("*".utf8) { return .present }
        let values = EntityTag.values(in: text)
        guard let value = values.first ?? nil, values.allSatisfy({ $0 == value }) else {
            throw .invalid("If-Match must be one ETag, such as \"82\", or *")
        }
        // No record has any other.
        guard let number = UInt64(value) else { throw Problem(.conflict) }
        return try condition(number: number)
    }
}
