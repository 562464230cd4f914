import Core
import KhoClient
import Records
import Tabular

/// The entity tag of a dataset as a file: other bytes have another one (RFC 9110, 8.8.3). It is made of what the
/// cluster tells of the dataset, so that no record is read for it.
///
/// A file that is streamed while records change holds some of them as they were and others as they are. So it has the
/// tag of the state before, and that must not come back: beside the records' digest, which does when a record is added
/// and deleted, the tag has the time of the last change. Two changes may have the same time, and a copy that anonymous
/// callers read may lack the last one. Both are ruled out once the change is older than any copy may be.
struct FileTag: Equatable, Sendable {
    /// The tag in quotation marks.
    let text: String

    /// Returns nil where something of the dataset is hidden from the caller, whose changes must not show; where the
    /// cluster does not keep the time of the last change, or that was just now; and for a workbook, which tells when it
    /// was read.
    ///
    /// - Parameters:
    ///   - view: known before the first record is asked for.
    ///   - now: in milliseconds since 1970, before that too.
    init?(
        _ kind: Route.FileKind, _ query: PageQuery, _ view: DatasetView, _ now: Int64, restMilliseconds: Int
    ) {
        guard kind != .xlsx, let figures = view.description.summary?.figures, let changedAt = figures.changedAt,
            changedAt <= now - Int64(restMilliseconds)
        else { return nil }
        var out = ByteWriter(capacity: 1_024)
        // Another release may write them otherwise.
        out.write16(Version.current)
        out.write16(kind.rawValue)
        view.description.encode(into: &out)
        out.write(figures.records)
        out.write(UInt64(truncatingIfNeeded: figures.digest >> 64))
        out.write(UInt64(truncatingIfNeeded: figures.digest))
        out.write(changedAt)
        for text in [query.condition, query.prefix, query.order, query.after] { out.write32(text) }
        if [query.condition, query.order].contains(where: Column.mayBeFolded) {
            out.write(view.description.folding.rawValue)
        }
        out.write16(query.dialect.separator.rawValue)
        out.write(query.dialect.hasByteOrderMark)
        out.write(query.dialect.isExact)
        out.write(query.fields != nil)
        for name in query.fields ?? [] { out.write32(name) }
        let none: [UInt8] = []
        let digits = String(XXH3.hash(out.bytes.span.bytes, none.span.bytes), radix: 16)
        text = "\"" + digits + "\""
    }
}

extension Limits {
    /// Seconds without a change until a dataset's files have a tag: the most that an anonymous caller's copy may be
    /// old, and as much for clocks that differ.
    package static let webRestSeconds = 2 * Int(webAnonymousStalenessMilliseconds) / 1_000
}
