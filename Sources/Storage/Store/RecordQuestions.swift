import Catalogue
import Core
import LMDB
import Records

/// What a new schema or an inspection asks of the records that are there: how many hold a value of a field, lack one,
/// or hold one that is not in its code list. Questions in the order of their fields cost one pass over a record.
package struct RecordQuestions: Sendable {
    package enum Question: Sendable, Equatable {
        case hasValue(FieldID)
        case hasNone(FieldID)
        /// A retired code counts as its successor.
        case isNotListed(FieldID, list: DatasetID)
        case isAmong(FieldID, Set<[UInt8]>)
    }

    package let dataset: DatasetID
    package let questions: [Question]
    /// Only records that were written after this entry count.
    package var writtenAfter = LogIndex(0)
    /// Records for which the answer is yes, for each question.
    package private(set) var counts: [UInt64]
    /// Records that count, by the year in Vietnam of their last write.
    package private(set) var years: [Int: UInt64] = [:]
    /// The last write of any of them.
    package private(set) var newest: LogTime?
    /// The values that `isAmong` has found.
    package private(set) var found: Set<[UInt8]> = []
    /// The last record that was read.
    private var last: [UInt8]?
    private let monitor = DiskMonitor()

    package init(dataset: DatasetID, _ questions: [Question]) {
        (self.dataset, self.questions) = (dataset, questions)
        counts = questions.map { _ in 0 }
    }

    /// Goes through the dataset, some hundred nanoseconds a record, in snapshots that follow each other. Blocks for the
    /// disk.
    package mutating func ask(_ store: StateStore) throws(StoreError) {
        while try askNext(store) {}
    }

    /// Reads the next `Limits.questionRecords` in one snapshot; false at the dataset's end.
    package mutating func askNext(_ store: StateStore) throws(StoreError) -> Bool {
        var next = self
        let goesOn = try store.withReadView { view throws(StoreError) in
            try next.look(view.reader.transaction, view.databases, view.catalogue)
        }
        self = next
        return goesOn
    }

    private mutating func look(
        _ transaction: borrowing ReadTransaction, _ databases: Databases, _ catalogue: Catalogue
    ) throws(StoreError) -> Bool {
        do {
            var cursor = try transaction.bulkCursor(databases.records, named: Databases.recordsName, monitor)
            var start = ByteWriter(capacity: 512)
            start.write(dataset.rawValue)
            if let last {
                start.write(raw: last)
                // The first key after it.
                start.write(UInt8(0))
            }
            var more = try cursor.seek(start.bytes.span.bytes)
            for left in (0..<Limits.questionRecords).reversed() {
                if let damage = cursor.pageDamage { throw damage }
                guard more, cursor.key.withUnsafeBytes({ DatasetID(ofStored: $0) }) == dataset else { return false }
                // What is borrowed from the cursor must end before it moves.
                do {
                    let record = try RecordView(cursor.value), key = cursor.key
                    try record.verify(key: key.extracting(min(4, key.byteCount)..<key.byteCount))
                    if record.modifiedAt > writtenAfter {
                        count(writtenAt: record.modifiedTime)
                        try answer(about: record, transaction, databases, catalogue)
                    }
                }
                if left == 0 { last = cursor.key.withUnsafeBytes { Array($0.dropFirst(4)) } }
                more = try cursor.next()
            }
            return true
        } catch let error as LMDBError { throw .environment(error) } catch { throw .corruptRecord(dataset: dataset) }
    }

    private mutating func count(writtenAt time: LogTime) {
        years[CalendarDate(day: LocalDay(at: time.milliseconds).rawValue).components.year, default: 0] += 1
        newest = max(newest ?? time, time)
    }

    private mutating func answer(
        about record: RecordView, _ transaction: borrowing ReadTransaction, _ databases: Databases,
        _ catalogue: Catalogue
    ) throws(LMDBError) {
        var table = record.start
        var (found, slot): (FieldID?, RecordView.Slot?) = (nil, nil)
        for (index, question) in questions.enumerated() {
            switch question {
            case let .hasValue(field), let .hasNone(field), let .isNotListed(field, _), let .isAmong(field, _):
                if found != field { (found, slot) = (field, record.slot(of: field, from: &table)) }
            }
            let hasValue = slot.map { !$0.isNull } ?? false
            switch question {
            case .hasValue: counts[index] += hasValue ? 1 : 0
            case .hasNone: counts[index] += hasValue ? 0 : 1
            case let .isNotListed(_, list):
                guard let slot, hasValue else { continue }
                let code = record.content(slot)
                let isKey = (1...Limits.recordKeyBytes).contains(code.byteCount)
                if isKey, try transaction.get(databases.records, list.rawValue, code) != nil { continue }
                if let successors = catalogue.dataset(list)?.successors, successors.isRetired(code) {
                    let text = code.withUnsafeBytes { String(decoding: $0, as: UTF8.self) }
                    let current = Array(successors.current(of: text).utf8)
                    if try transaction.get(databases.records, list.rawValue, current.span.bytes) != nil { continue }
                }
                counts[index] += 1
            case let .isAmong(_, values):
                guard let slot, hasValue else { continue }
                let value = record.content(slot).withUnsafeBytes { Array($0) }
                guard values.contains(value) else { continue }
                counts[index] += 1
                self.found.insert(value)
            }
        }
    }
}
