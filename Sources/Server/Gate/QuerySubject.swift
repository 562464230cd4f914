import Access
import Core
import Store
import Wire

/// The persons whom a scan or count singles out by their keys. Its answer tells of them whether or not the filter holds,
/// so the filter's other terms play no part here.
struct QuerySubject {
    private(set) var keys: [String] = []
    /// For each key; nil if the dataset or the record names no person.
    private(set) var persons: [String?] = []

    /// Nil if the request singles nobody out.
    init?(
        of selection: Selection, _ query: Query, in read: LoggedRead, _ view: borrowing ReadView
    ) throws(StoreError) {
        let terms: KeyTerms? = query.keys
        guard selection.hasKeys || terms != nil else { return nil }
        var bounds: Selection = selection
        if let terms { (bounds.from, bounds.to) = terms.narrowing(from: selection.from, to: selection.to) }
        if bounds.hasKeys, terms?.sought == nil { try addOnlyPerson(within: bounds, read, view) }
        let bounded: [String] = keys
        for key in terms?.named ?? [] where !bounded.contains(where: { $0.utf8.elementsEqual(key) }) {
            try add(named: key, read, view)
        }
        if terms != nil, let filter = query.filter, let folded = FoldedKeys(filter, text: selection.filter) {
            try add(folded, read, view)
        }
        if keys.isEmpty { return nil }
    }

    /// Adds nothing if the bounds hold visible records of several persons. Reads at most `Limits.subjectRecords` records,
    /// and usually two.
    private mutating func addOnlyPerson(
        within bounds: Selection, _ read: LoggedRead, _ view: borrowing ReadView
    ) throws(StoreError) {
        var (found, person, isAlone): ([String], String?, Bool) = ([], nil, true)
        _ = try view.scan(
            from: .at(bounds.from), to: bounds.to, prefix: bounds.prefix, through: read.plan, for: read.action,
            examinedMax: Limits.subjectRecords
        ) { key, record in
            let number: String? = Self.person(of: record)
            isAlone = found.isEmpty || number != nil && number == person
            person = number
            if found.count < Limits.subjectKeys {
                found.append(key.withUnsafeBytes { String(decoding: $0, as: UTF8.self) })
            }
            return isAlone
        }
        if isAlone { (keys, persons) = (found, found.map { _ in person }) }
    }

    /// Adds the key even if its record is absent or hidden, as a GET does.
    private mutating func add(named key: [UInt8], _ read: LoggedRead, _ view: borrowing ReadView) throws(StoreError) {
        let text: String = String(decoding: key, as: UTF8.self)
        keys.append(text)
        guard case .field? = read.personal.person else {
            return persons.append(read.personal.person == nil ? nil : text)
        }
        let person: String?? = try view.get(key, through: read.plan, for: read.action) { Self.person(of: $0) }
        persons.append(person ?? nil)
    }

    /// Adds only the keys of visible records, since most spellings are nobody's.
    private mutating func add(_ folded: FoldedKeys, _ read: LoggedRead, _ view: borrowing ReadView) throws(StoreError) {
        let known: Set<[UInt8]> = Set(keys.map { Array($0.utf8) })
        for key in folded.spellings where !known.contains(key) {
            let fits: Bool? = try view.get(key, through: read.plan, for: read.action) { $0.fulfils(folded.condition) }
            if fits == true { try add(named: key, read, view) }
        }
    }

    /// The number of the person whom the record is about; nil if it names none.
    static func person(of record: borrowing MaskedRecord) -> String? {
        var number: String?
        record.withPersonForLog { number = $0.map { String(decoding: $0, as: UTF8.self) } }
        return number
    }
}

extension Limits {
    /// Records, hidden ones included, that are read to find a query's subject: about a millisecond of an event loop.
    static let subjectRecords: Int = 10_000
    /// Keys within the bounds in an `asked` line. All are of one person.
    static let subjectKeys: Int = 4
    /// Keys that are looked up for a filter that folds the key. With the 2,048 that a filter can name, and persons'
    /// numbers of 3 KB when escaped, a line stays below the 8 MiB that the archive reads.
    static let subjectSpellings: Int = 512
}
