import Access
import Core
import Store
import Wire

/// The one person whom the key bounds of a scan or count single out. Its answer tells of that person whether or not the
/// filter holds, so the filter plays no part here.
struct QuerySubject {
    private(set) var keys: [String] = []
    /// Nil if the dataset or the record names no person.
    private(set) var person: String?

    /// Nil if the bounds hold no record that the caller sees, or records of several persons. Reads at most
    /// `Limits.subjectRecords` records, and usually two.
    init?(of selection: Selection, in read: LoggedRead, _ view: borrowing ReadView) throws(StoreError) {
        guard selection.hasKeys else { return nil }
        var isAlone = true
        _ = try view.scan(
            from: .at(selection.from), to: selection.to, prefix: selection.prefix, through: read.plan, for: read.action,
            examinedMax: Limits.subjectRecords
        ) { key, record in
            var number: String?
            record.withPersonForLog { number = $0.map { String(decoding: $0, as: UTF8.self) } }
            isAlone = keys.isEmpty || number != nil && number == person
            person = number
            if keys.count < Limits.subjectKeys {
                keys.append(key.withUnsafeBytes { String(decoding: $0, as: UTF8.self) })
            }
            return isAlone
        }
        guard isAlone, !keys.isEmpty else { return nil }
    }
}

extension Limits {
    /// Records, hidden ones included, that are read to find a query's subject: about a millisecond of an event loop.
    static let subjectRecords: Int = 10_000
    /// Keys of one person in an `asked` line, so that it stays one line and is charged once.
    static let subjectKeys: Int = 4
}
